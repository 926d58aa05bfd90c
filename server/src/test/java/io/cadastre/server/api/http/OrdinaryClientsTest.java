package io.cadastre.server.api.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests as curl, Python and proxies send them, byte for byte. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class OrdinaryClientsTest {
  private static final String HEADERS = " HTTP/1.1\r\nHost: localhost\r\nCadastre-User: admin\r\n";
  private static final String LAST = "Connection: close\r\n\r\n";

  private TestMaster master;
  private TestingApi api;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    master =
        TestMaster.in(directory)
            .withHttp()
            .with("cadastre.master.http.hosts", "meta.example.com, other.example.com:8443")
            .start();
    api = new TestingApi(master);
    master.client().createDirectory("/données");
    Path store = Files.createDirectory(directory.resolve("store"));
    master.client().mount("/m", store.toUri().toString(), MountOptions.DEFAULT);
  }

  @AfterAll
  void stop() {
    master.close();
  }

  private String send(String request, Charset charset) throws IOException {
    try (Socket socket =
        new Socket(master.httpAddress().getHost(), master.httpAddress().getPort())) {
      socket.getOutputStream().write(request.getBytes(charset));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private String get(String target) throws IOException {
    return send("GET " + target + HEADERS + LAST, UTF_8);
  }

  @Test
  void lettersThatAreNotEscapedDoNotBecomeAnotherName() throws IOException {
    assertThat(get("/v1/status?path=/données")).startsWith("HTTP/1.1 200").contains("\"/données\"");
    assertThat(send("GET /v1/status?path=/données" + HEADERS + LAST, ISO_8859_1))
        .startsWith("HTTP/1.1 400")
        .contains("is not UTF-8");
  }

  @Test
  void everyFormOfATargetReachesItsRoute() throws IOException {
    for (String target :
        List.of(
            "http://localhost/v1/status?path=/",
            "/v1/%73tatus?path=/",
            "/v1/status?path=/#fragment",
            "/v1/status?&path=%2f&",
            "/v1/status?path=/" + "&".repeat(300_000))) {
      assertThat(get(target)).startsWith("HTTP/1.1 200").contains("{\"path\":\"/\",");
    }
    assertThat(get("/v1/status?path=/{à|€}")).startsWith("HTTP/1.1 404").contains("/{à|€}");
  }

  /**
   * Covers a request that is not valid HTTP, such as one with a space in its URL. The error is
   * UNSUPPORTED, with likely causes. The master closes the connection. The status is 400.
   */
  @Test
  @Tag("bad-input:http.malformed")
  void aSpaceInTheTargetDoesNotShortenThePath() throws IOException {
    assertThat(get("/v1/status?path=/données 2"))
        .startsWith("HTTP/1.1 400")
        .contains("UNSUPPORTED", "percent-encoded");
  }

  @Test
  void aUserNameIsReadInUtf8AndInLatin1() throws Exception {
    assertThat(api.post("mkdir", "{\"path\":\"/open\"}")).isEqualTo("OK");
    assertThat(api.post("attributes", "{\"path\":\"/open\",\"mode\":\"0777\"}")).isEqualTo("OK");
    for (Charset charset : List.of(UTF_8, ISO_8859_1)) {
      String body = "{\"path\":\"/open/" + charset + "\"}";

      send(
          "POST /v1/mkdir"
              + HEADERS.replace("admin", "jürgen")
              + "Content-Type: application/json\r\nContent-Length: "
              + body.length()
              + "\r\n"
              + LAST
              + body,
          charset);

      assertThat(master.client().getStatus("/open/" + charset).value().getOwner())
          .isEqualTo("jürgen");
    }
  }

  @Test
  void flagsAreReadAsPythonPrintsThem() throws IOException {
    assertThat(get("/v1/list?path=/données&recursive=True")).contains("\"end\":true");
    assertThat(get("/v1/list?path=/données&recursive=False")).contains("\"end\":true");
  }

  @Test
  void headGetsTheHeadersOfGetAndKeepsTheConnection() throws IOException {
    StringBuilder requests = new StringBuilder();
    for (String target :
        List.of("status?path=/", "list?path=/", "diff?path=/m", "status?path=/none")) {
      requests.append("HEAD /v1/").append(target).append(HEADERS).append("\r\n");
    }

    String answers = send(requests + "HEAD /v1/mkdir" + HEADERS + LAST, UTF_8);

    assertThat(
            answers
                .lines()
                .filter(line -> line.startsWith("HTTP/"))
                .map(line -> line.substring(9, 12)))
        .containsExactly("200", "200", "200", "404", "405");
    assertThat(answers).containsIgnoringCase("etag: ").doesNotContain("{");
  }

  @Test
  void theNameOfAProxyIsAcceptedOnceItIsConfigured() throws IOException {
    String request = "GET /v1/status?path=/" + HEADERS + LAST;
    for (String host : List.of("Meta.example.com:8080", "other.example.com:8443")) {
      assertThat(send(request.replace("localhost", host), UTF_8)).startsWith("HTTP/1.1 200");
    }
    assertThat(send(request.replace("localhost", "third.example.com"), UTF_8))
        .startsWith("HTTP/1.1 421")
        .contains("cadastre.master.http.hosts");
  }

  /**
   * Covers {@code "mode":511}, which is how JSON encodes {@code 0o777}. The error is
   * INVALID_ARGUMENT. The error says that the number is ambiguous, and gives the strings to send
   * instead. The status is 400.
   */
  @Test
  @Tag("bad-input:http.mode.number")
  void anOctalLiteralOfAProgramNeverBecomesAnotherMode() throws Exception {
    for (int mode :
        List.of(
            0777, 0775, 0770, 0755, 0750, 0711, 0700, 0666, 0664, 0660, 0644, 0640, 0600, 0555,
            0550, 0500, 0444, 0440, 0400, 01777, 02775, 02755)) {
      assertThat(setMode(Integer.toString(mode))).as("0o%o", mode).isEqualTo("INVALID_ARGUMENT");

      String digits = Integer.toOctalString(mode);
      assertThat(setMode(digits)).as(digits).isEqualTo("OK");
      assertThat(master.client().getStatus("/données").value().getMode()).isEqualTo(mode);
    }
    assertThat(setMode("\"511\"")).isEqualTo("OK");
    assertThat(master.client().getStatus("/données").value().getMode()).isEqualTo(0511);
  }

  private String setMode(String json) throws Exception {
    return api.post("attributes", "{\"path\":\"/données\",\"mode\":" + json + "}");
  }
}
