package io.cadastre.hadoop.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Masters that fail, answer half, or are none; with the oldest Hadoop. */
@Needs(Tool.JAVA_17)
class MastersTest {
  private static final String FILE =
      "{\"path\":\"/t/a\",\"type\":\"file\",\"size\":3,\"mode\":\"0644\",\"modifiedMillis\":7}\n";
  private static final String END = "{\"end\":true,\"entries\":1}\n";
  private static final Path TABLE = new Path("cadastre:///t");

  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> operations = Collections.synchronizedList(new ArrayList<>());

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  /** A server that answers one request after the other with these; the last one stays. */
  private String master(int status, String... answers) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    List<String> left = new ArrayList<>(List.of(answers));
    server.createContext(
        "/",
        exchange -> {
          if (List.of(Epochs.PROBE, HealthCheck.REQUEST)
              .contains(exchange.getRequestURI().toString())) {
            exchange.getResponseHeaders().set("Cadastre-Epoch", "1 c c");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
            return;
          }
          operations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Operation-Id")));
          String answer = left.size() > 1 ? left.remove(0) : left.get(0);
          byte[] body =
              exchange.getRequestURI().getPath().equals("/v1/list")
                  ? SocketServer.blocks(answer).getBytes(StandardCharsets.ISO_8859_1)
                  : answer.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, 0);
          try (OutputStream out = exchange.getResponseBody()) {
            out.write(body);
          }
        });
    server.start();
    servers.add(server);
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private static FileSystem fileSystem(String... masters) throws IOException {
    Configuration configuration = new Configuration();
    configuration.setStrings(Settings.MASTERS, masters);
    configuration.set(Settings.TIMEOUT, "1ms");
    return FileSystem.newInstance(URI.create("cadastre:///"), configuration);
  }

  /**
   * Covers a listing that ends without its last line. The error says that the listing is
   * incomplete, and how many entries arrived.
   */
  @Test
  @Tag("bad-input:hadoop.cut")
  void aListingWithoutItsLastLineIsNeverAWholeOne() throws IOException {
    FileSystem cut = fileSystem(master(200, FILE));
    assertThatThrownBy(() -> cut.listStatus(TABLE))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("The listing of /t was cut off after 1 entries");
    RemoteIterator<LocatedFileStatus> files = cut.listFiles(TABLE, true);
    assertThat(files.next().getLen()).isEqualTo(3);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(files::hasNext).hasMessageContaining("was cut off");
    }
  }

  @Test
  void aListingThatLacksEntriesOrEndsWithAnErrorIsNone() throws IOException {
    FileSystem lacking = fileSystem(master(200, FILE + FILE + END));
    assertThatThrownBy(() -> lacking.listStatus(TABLE)).hasMessageContaining("cut off");
    String error = "{\"error\":{\"code\":\"VIEW_EXPIRED\",\"message\":\"took too long\"}}\n";
    FileSystem failing = fileSystem(master(200, FILE + error));
    assertThatThrownBy(() -> failing.listStatus(TABLE))
        .hasMessageContaining("cut off")
        .hasRootCauseMessage("took too long");
  }

  @Test
  void aListingThatWasCutIsAskedOfTheNextMaster() throws IOException {
    FileStatus[] table = fileSystem(master(200, FILE), master(200, FILE + END)).listStatus(TABLE);
    assertThat(table).hasSize(1);
    assertThat(table[0]).isInstanceOf(LocatedFileStatus.class);
    assertThat(table[0].getPath()).isEqualTo(new Path("cadastre:///t/a"));
    assertThat(table[0].getPermission()).isEqualTo(new FsPermission("644"));
    assertThat(table[0].getModificationTime()).isEqualTo(7);
  }

  @Test
  void aChangeKeepsItsOperationIdFromMasterToMaster() throws IOException {
    String error =
        "{\"error\":{\"code\":\"UNAVAILABLE\",\"message\":\"starting\",\"retry\":\"elsewhere\"}}";
    FileSystem files = fileSystem(master(503, error), master(200, "{\"id\":1}"));
    files.mkdirs(TABLE);
    files.mkdirs(TABLE);
    assertThat(operations).hasSize(3).doesNotContain("null");
    assertThat(operations.get(1)).isEqualTo(operations.get(0)).isNotEqualTo(operations.get(2));
  }

  /**
   * Covers the case that {@code fs.cadastre.masters} is unset, or an address has no port, or has a
   * user or a query. The error asks for the {@code host:port} of a master's HTTP port.
   */
  @Test
  @Tag("bad-input:hadoop.masters")
  void mastersThatAreMissingOrNoneAreNamed() throws IOException {
    assertThatThrownBy(() -> fileSystem()).hasMessageContaining("fs.cadastre.masters is not set");
    assertThatThrownBy(() -> fileSystem("somewhere"))
        .hasMessage(
            "fs.cadastre.masters: expected host:port of a master's HTTP port, got 'somewhere'");
  }

  /**
   * Covers the port of an unrelated HTTP server. The error quotes that server's status and
   * response.
   */
  @Test
  @Tag("bad-input:hadoop.other.server")
  void anotherServerIsQuoted() throws IOException {
    String master = master(404, "<html>");
    assertThatThrownBy(() -> fileSystem(master).getFileStatus(TABLE))
        .hasMessage("HTTP status 404: <html>");
  }

  /**
   * Covers a literal token in {@code fs.cadastre.token}. The error asks for {@code file:PATH} or
   * {@code env:NAME}. Nothing is sent.
   */
  @Test
  @Tag("bad-input:hadoop.token")
  void aTokenItselfIsNoPlaceOfOne() throws IOException {
    Configuration configuration = new Configuration();
    configuration.set(Settings.MASTERS, master(200, END));
    configuration.set(Settings.TOKEN, "cad_secret");
    FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), configuration);
    assertThatThrownBy(() -> files.listStatus(TABLE))
        .hasMessage("fs.cadastre.token: expected file:PATH or env:NAME, and not the token itself");
    assertThat(operations).isEmpty();
  }

  @Test
  void aChangeWhoseAnswerWasLostIsNeverToldAsFailed() throws IOException {
    String error =
        "{\"error\":{\"code\":\"%s\",\"message\":\"no\",\"retry\":\"%s\",\"outcome\":\"%s\"}}";
    String cut = master(200, "{\"id");
    String busy = master(429, error.formatted("BUSY", "later", "attempt_failed"));
    for (String next :
        List.of(busy, master(401, error.formatted("UNAUTHENTICATED", "never", "attempt_failed")))) {
      assertThatThrownBy(() -> fileSystem(cut, next).mkdirs(TABLE))
          .hasMessageStartingWith("It is not known whether the change took effect");
    }
    // The refusal may be the answer to a copy of the request that the client or a proxy has sent.
    assertThatThrownBy(() -> fileSystem(busy).mkdirs(TABLE))
        .hasMessageStartingWith("It is not known whether the change took effect")
        .hasMessageEndingWith("Last error: no");
    assertThatThrownBy(() ->
            fileSystem(cut, master(409, error.formatted("ALREADY_EXISTS", "never", "failed")))
                .mkdirs(TABLE))
        .hasMessage("no");
  }

  @Test
  void aProxysBareStatusIsRetriedAndSettlesNothing() throws IOException {
    String good = master(200, "{\"id\":1}");
    for (int status : new int[] {502, 503, 504}) {
      String proxy = master(status, status == 503 ? "{\"error\":{\"code\":503}}" : "<html>");
      assertThat(fileSystem(proxy, good).mkdirs(TABLE)).isTrue();
      assertThatThrownBy(() -> fileSystem(proxy).mkdirs(TABLE))
          .hasMessageStartingWith("It is not known whether the change took effect");
    }
  }

  @Test
  void aFirstAnswerThatIsNotFinalMayBeThatOfAResentCopy() throws IOException {
    String error =
        "{\"error\":{\"code\":\"UNAUTHENTICATED\",\"message\":\"expired\",\"retry\":\"never\"}}";
    assertThatThrownBy(() -> fileSystem(master(401, error)).mkdirs(TABLE))
        .isInstanceOf(AccessControlException.class)
        .hasMessageStartingWith("It is not known whether the change took effect")
        .hasMessageEndingWith("expired");
  }

  @Test
  void aChangeThatAMasterReadBeforeItDiedIsNotReportedAsUnsent() throws Exception {
    ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    FileSystem files = fileSystem("127.0.0.1:" + port.getLocalPort());
    FutureTask<Integer> dying =
        new FutureTask<>(() -> {
          try (Socket request = port.accept()) {
            port.close();
            return request.getInputStream().read(new byte[8192]);
          }
        });
    new Thread(dying).start();

    assertThatThrownBy(() -> files.mkdirs(TABLE))
        .hasMessageStartingWith("It is not known whether the change took effect");

    assertThat(dying.get()).isPositive();
    assertThatThrownBy(() -> files.mkdirs(TABLE)).hasMessageStartingWith("No master answers at");
  }

  @Test
  void aChangeOutlastsTheTimeoutOnlyWhileItAdvances() throws IOException {
    String[] reports = new String[20];
    for (int i = 0; i < reports.length; i++) {
      reports[i] =
          "{\"error\":{\"code\":\"OUTCOME_UNKNOWN\",\"retry\":\"later\",\"outcome\":\"unknown\","
              + ("\"message\":\"copied " + i + "\",\"context\":{\"progress id\":\"" + i + "\"}}}");
    }
    FileSystem files = fileSystem(master(504, reports));

    assertThatThrownBy(() -> files.mkdirs(TABLE))
        .hasMessageStartingWith("It is not known whether the change took effect")
        .hasMessageEndingWith("copied 19");
    assertThat(operations).containsOnly(operations.get(0));
  }

  @Test
  void aChangeAcknowledgesOnlyThoseThatAreOver() {
    OperationIds ids = new OperationIds();
    Map<String, String> headers = new HashMap<>();
    long slow = ids.open(headers);
    ids.close(ids.open(headers));

    ids.close(ids.open(headers));
    assertThat(headers).containsEntry("Operations-Answered-Below", "1");

    ids.close(slow);
    ids.open(headers);
    assertThat(headers).containsEntry("Operations-Answered-Below", "4");
    assertThat(headers.get("Operation-Id")).endsWith("-4");
  }

  @Test
  void aStoreThatTheEngineCannotReadStopsNoJob() throws IOException {
    String mounts = "{\"mounts\":[{\"storeUri\":\"unknown://b/\"},{\"storeUri\":\"file:///d\"}]}";
    assertThat(fileSystem(master(200, mounts)).getChildFileSystems())
        .extracting(FileSystem::getUri)
        .containsExactly(URI.create("file:///"));
  }

  @Test
  void anHdfsThatTheEngineCannotAddressStopsNoJob() throws IOException {
    String mounts =
        "{\"mounts\":[{\"storeUri\":\"hdfs:///d\"},{\"storeUri\":\"hdfs://127.0.0.1:99999/d\"}]}";
    assertThat(fileSystem(master(200, mounts)).getChildFileSystems()).isEmpty();
  }

  @Test
  void permissionsAndChecksumsAreDeclaredAndAppendIsNot() throws IOException {
    FileSystem files = fileSystem(master(200, "{}"));
    assertThat(files.hasPathCapability(TABLE, CommonPathCapabilities.FS_PERMISSIONS)).isTrue();
    assertThat(files.hasPathCapability(TABLE, CommonPathCapabilities.FS_CHECKSUMS)).isTrue();
    assertThat(files.hasPathCapability(TABLE, CommonPathCapabilities.FS_APPEND)).isFalse();
  }

  /**
   * Covers a token for masters on other machines, without TLS. The error says to set {@code
   * fs.cadastre.tls.ca}. Nothing is sent.
   */
  @Test
  @Tag("bad-input:hadoop.token.clear")
  void aTokenLeavesThisMachineOnlyEncrypted() throws IOException {
    Configuration configuration = new Configuration();
    configuration.set(Settings.TOKEN, "env:TOKEN");
    configuration.set(Settings.MASTERS, "localhost:1,[::1]:1,m1.example:1");
    assertThatThrownBy(() -> Settings.masters(configuration))
        .hasMessage(
            "fs.cadastre.token is not sent unencrypted to another host (m1.example:1); set fs.cadastre.tls.ca");
    configuration.set(Settings.TLS_CA, "ca.pem");
    assertThat(Settings.masters(configuration)).contains("https://m1.example:1");
  }

  @Test
  void aTokenIsReadAsEditorsSaveItAndNeverQuoted(@TempDir java.nio.file.Path directory)
      throws IOException {
    java.nio.file.Path file = directory.resolve("token");
    for (String encoding : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      Files.write(file, "\ufeffcad_secret\r\n".getBytes(encoding));
      assertThat(Settings.token("file:" + file)).isEqualTo("cad_secret");
    }
    Files.writeString(file, "Token of etl:\ncad_secret\n");
    assertThatThrownBy(() -> Settings.token("file:" + file))
        .hasMessage("fs.cadastre.token: expected a token and nothing else in file:" + file);
    Files.write(file, "cad_secret".getBytes("UTF-16LE"));
    assertThatThrownBy(() -> Settings.token("file:" + file))
        .hasMessageStartingWith(file + ", line 1: expected UTF-8");
    Files.write(file, "\ncad_secr\u00e9t".getBytes("ISO-8859-1"));
    assertThatThrownBy(() -> Settings.token("file:" + file))
        .hasMessageStartingWith(file + ", line 2: expected UTF-8")
        .hasMessageNotContaining("cad_secr");
  }
}
