package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.block.Frames;
import io.cadastre.server.api.http.transport.RawClient;
import io.cadastre.server.testing.TestMaster;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Listings over HTTP, and clients that are many, slow or gone. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
class ListingsAndLoadTest {
  /** With their long paths, the listing is larger than the kernel's buffers. */
  private static final int ENTRIES = 3_000;

  private static final String DEEP = ("/" + "d".repeat(250)).repeat(15);
  private static final String LARGE = "/v1/list?path=" + DEEP;

  private final HttpClient http = HttpClient.newHttpClient();
  private TestMaster master;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    master =
        TestMaster.in(directory)
            .withHttp()
            .with("cadastre.master.list.view.idle", "1h")
            .with("cadastre.master.list.view.ttl", "1h")
            .with("cadastre.master.list.page.entries", "100")
            .start();
    DirectoryOptions parents = DirectoryOptions.DEFAULT.withParents(true);
    for (String path : List.of(DEEP, "/small/a", "/small/b")) {
      master.client().createDirectory(path, parents);
    }
    master.client().createDirectory("/small/closed", DirectoryOptions.DEFAULT.withMode(0700));
    List<RawClient> clients = connect(100);
    for (int i = 0; i < ENTRIES; i += clients.size()) {
      for (int j = 0; j < clients.size(); j++) {
        clients.get(j).send(mkdir(entry(i + j)));
      }
      for (RawClient client : clients) {
        assertThat(client.response()).contains("\"changed\":true");
      }
    }
    close(clients);
  }

  @AfterAll
  void stop() {
    master.close();
  }

  private static String entry(int number) {
    return DEEP + "/" + (10_000 + number);
  }

  private static String mkdir(String path) {
    String body = "{\"path\":\"" + path + "\"}";
    return "POST /v1/mkdir HTTP/1.1\r\nHost: localhost\r\nCadastre-User: admin\r\n"
        + "Content-Type: application/json\r\n"
        + ("Content-Length: " + body.length() + "\r\n\r\n" + body);
  }

  private RawClient connect() throws IOException {
    return new RawClient(new InetSocketAddress("127.0.0.1", master.httpAddress().getPort()));
  }

  private List<RawClient> connect(int count) throws IOException {
    List<RawClient> clients = new ArrayList<>();
    while (clients.size() < count) {
      clients.add(connect());
    }
    return clients;
  }

  private static void close(List<RawClient> clients) throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
  }

  private HttpResponse<byte[]> get(String target, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(master.httpAddress().resolve(target));
    if (headers.length > 0) {
      request.headers(headers);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private List<String> lines(String target, String... headers) throws Exception {
    return lines(get(target, headers).body());
  }

  private static List<String> lines(byte[] body) {
    return new String(body, StandardCharsets.UTF_8).lines().toList();
  }

  private static String last(List<String> lines) {
    return lines.get(lines.size() - 1);
  }

  private void awaitMetric(String line) {
    await().until(() -> master.http("/metrics").lines().anyMatch(line::equals));
  }

  /**
   * Covers {@code fields=siez} in a listing. The error is INVALID_ARGUMENT. The error suggests
   * {@code size}. The status is 400.
   */
  @Test
  @Tag("bad-input:http.fields")
  void fieldsAreSelectedByParameterOrHeader() throws Exception {
    String selected = "{\"path\":\"/small/a\",\"type\":\"directory\",\"size\":0}";
    String list = "/v1/list?path=/small";

    assertThat(lines(list + "&fields=size,type", "Cadastre-Fields", "id")).startsWith(selected);
    assertThat(lines(list, "Cadastre-Fields", "type, size, ofALaterRelease")).startsWith(selected);
    assertThat(last(lines(list + "&fields=path"))).contains("\"entries\":3", "\"stateIndex\"");
    assertThat(last(lines(list + "&fields=siez")))
        .contains("INVALID_ARGUMENT", "did you mean 'size'?");
  }

  @Test
  void anEtagHoldsForAnotherEncodingButNotForOtherFields() throws Exception {
    String list = "/v1/list?path=/small";
    String tag = get(list, "Cadastre-Fields", "size").headers().firstValue("ETag").orElseThrow();

    HttpResponse<byte[]> same =
        get(list, "If-None-Match", tag, "Cadastre-Fields", "size", "Accept-Encoding", "gzip");
    HttpResponse<byte[]> other = get(list, "If-None-Match", tag);

    assertThat(same.statusCode()).isEqualTo(304);
    assertThat(other.statusCode()).isEqualTo(200);
    for (HttpResponse<byte[]> response : List.of(same, other)) {
      assertThat(response.headers().firstValue("Vary"))
          .contains("Accept, Accept-Encoding, Cadastre-Fields");
    }
  }

  @Test
  void onlyAClientThatNamesBlocksGetsThemAndNeverCompressed() throws Exception {
    String blocks = Frames.MEDIA_TYPE;
    for (String accept : List.of("*/*", blocks + ";q=0", blocks + "0", "application/*")) {
      assertThat(get("/v1/list?path=/small", "Accept", accept).headers().firstValue("Content-Type"))
          .as(accept)
          .contains("application/x-ndjson");
    }
    String tag = get(LARGE + "&limit=500").headers().firstValue("ETag").orElseThrow();

    HttpResponse<byte[]> response =
        get(
            LARGE + "&limit=500",
            "Accept",
            "text/plain, " + blocks + "; q=0.5",
            "Accept-Encoding",
            "gzip",
            "If-None-Match",
            tag);

    assertThat(response.headers().firstValue("Content-Type")).contains(blocks);
    assertThat(response.headers().firstValue("Content-Encoding")).isEmpty();
    assertThat(new String(response.body(), StandardCharsets.ISO_8859_1))
        .contains("\"end\":true,\"entries\":500,\"truncated\":true");
    String own = response.headers().firstValue("ETag").orElseThrow();
    assertThat(get(LARGE, "Accept", blocks, "If-None-Match", own).statusCode()).isEqualTo(304);
  }

  @Test
  void truncatedSaysWhetherEntriesWereLeftOut() throws Exception {
    String list = "/v1/list?path=/small";
    assertThat(last(lines(list + "&limit=2"))).contains("\"entries\":2,\"truncated\":true");
    for (String whole : List.of("", "&limit=3", "&limit=4", "/a&limit=1", "&limit=1&after=b")) {
      assertThat(last(lines(list + whole))).as(whole).contains("\"truncated\":false");
    }
    assertThat(last(lines(list + "&recursive&limit=3")))
        .as("the next entry would be in a directory that the caller may not read")
        .contains("\"truncated\":true");
  }

  @Test
  void aCompressedListingHasTheSameEntries() throws Exception {
    for (int limit : List.of(50, 500)) {
      HttpResponse<byte[]> packed = get(LARGE + "&limit=" + limit, "Accept-Encoding", "gzip");
      assertThat(packed.headers().firstValue("Content-Encoding")).contains("gzip");
      try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(packed.body()))) {
        List<String> unpacked = lines(in.readAllBytes());
        assertThat(unpacked.subList(0, limit))
            .isEqualTo(lines(LARGE + "&limit=" + limit).subList(0, limit));
        assertThat(last(unpacked)).contains("\"end\":true");
      }
    }
    assertThat(last(lines(LARGE + "&limit=10", "Accept-Encoding", "gzip")))
        .as("too small to compress")
        .contains("\"end\":true");
  }

  @Test
  void aPageIsLimitedByTheSizeOfItsLines() throws Exception {
    String directory = DEEP.replace('d', '"');
    List<String> expected = new ArrayList<>();
    for (int name = 100; name < 200; name++) {
      String path = directory + "/" + name;
      master.client().createDirectory(path, DirectoryOptions.DEFAULT.withParents(true));
      expected.add("{\"path\":\"" + path.replace("\"", "\\\"") + "\"}");
    }
    for (String options : List.of("", "&recursive")) {
      String target = "/v1/list?fields=path&path=" + directory.replace("\"", "%22") + options;
      try (RawClient client = connect()) {
        assertThat(client.get(target).head().status()).isEqualTo(200);
        assertThat(Integer.parseInt(client.line(), 16)).as("first chunk").isLessThan(640 << 10);
      }
      List<String> lines = lines(target);
      assertThat(lines.subList(0, lines.size() - 1)).isEqualTo(expected);
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aStalledListingLosesItsViewAndContinuesOnlyIfItAllowsANewerOne() throws Exception {
    master.with("cadastre.master.list.view.idle", "1s").with("cadastre.master.list.view.ttl", "1s");
    master.restart();
    try (RawClient strict = connect().get(LARGE);
        RawClient lenient =
            connect().get(LARGE + "&allowNewerView&fields=path&limit=" + (ENTRIES - 1))) {
      RawClient.Head strictHead = strict.head();
      RawClient.Head lenientHead = lenient.head();
      awaitMetric("cadastre_views_open 0");

      try {
        assertThat(last(strict.body(strictHead).lines().toList())).contains("VIEW_EXPIRED");
      } catch (EOFException cutOff) {
        // The usual end: the socket had no room for the error.
      }
      List<String> lines = lenient.body(lenientHead).lines().toList();
      assertThat(lines).hasSize(ENTRIES);
      for (int i = 0; i < ENTRIES - 1; i++) {
        assertThat(lines.get(i)).isEqualTo("{\"path\":\"" + entry(i) + "\"}");
      }
      assertThat(last(lines))
          .contains("\"entries\":" + (ENTRIES - 1), "\"truncated\":true", "\"resumed\":true");
    }
  }

  @Test
  void stalledListingsHoldNoThreadAndReleaseTheirViewsWhenTheClientsAreGone() throws Exception {
    // More than the scan pool has threads.
    List<RawClient> stalled = connect(Math.min(20, 5 + Runtime.getRuntime().availableProcessors()));
    for (RawClient client : stalled) {
      assertThat(client.get(LARGE).head().status()).isEqualTo(200);
    }
    assertThat(last(lines("/v1/list?path=/small"))).contains("\"end\":true");
    awaitMetric("cadastre_views_open " + stalled.size());

    close(stalled);

    awaitMetric("cadastre_views_open 0");
  }

  @Test
  void aCancelledListingFreesItsViewBeforeItsClientReadsTheError() throws Exception {
    try (RawClient stalled = connect()) {
      RawClient.Head head = stalled.get(LARGE + "&allowNewerView").head();
      TopRequest top = TopRequest.getDefaultInstance();
      String id =
          master.client().admin().top(top).getRunningList().stream()
              .filter(work -> work.getPath().startsWith("/ddd"))
              .findAny()
              .orElseThrow()
              .getId();

      master.client().admin().cancelCall(id);

      awaitMetric("cadastre_views_open 0");
      assertThat(last(stalled.body(head).lines().toList())).contains("CANCELLED");
    }
  }

  @Test
  void aBurstOfConnectionsIsQueuedAndNotRefused() throws Exception {
    List<String> targets = List.of("/v1/status?path=/", "/v1/list?path=/small", "/health/live");
    List<RawClient> clients = connect(600);
    try {
      for (int i = 0; i < clients.size(); i++) {
        clients.get(i).get(targets.get(i % 20 == 0 ? 2 : i % 5 == 0 ? 1 : 0));
      }
      for (RawClient client : clients) {
        assertThat(client.head().status()).isEqualTo(200);
      }
    } finally {
      close(clients);
    }
  }
}
