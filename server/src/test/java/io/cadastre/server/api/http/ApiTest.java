package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.json.JsonReader;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The HTTP API of one master, beside the command line where both show the same. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class ApiTest {
  private final HttpClient http =
      HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
  private TestMaster master;
  private Shell shell;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    master = TestMaster.in(directory).withHttp().start();
    shell = new Shell(directory, master.address());
    MetadataClient client = master.client();
    client.createDirectory("/data/below", DirectoryOptions.DEFAULT.withParents(true));
    for (String name : List.of("a", "größe 1&2", "<b>\"x\"\u202e", "z")) {
      client.createFile("/data/" + name, FileOptions.DEFAULT.withComplete(true));
    }
    client.createFile("/data/below/c", FileOptions.DEFAULT.withComplete(true));
    Path store = Files.createDirectories(directory.resolve("store/d"));
    Files.writeString(store.resolve("f"), "content");
    client.mount("/w", store.getParent().toUri().toString(), MountOptions.DEFAULT);
  }

  @AfterAll
  void stop() {
    master.close();
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return http.send(
        request.timeout(Duration.ofSeconds(30)).build(),
        HttpResponse.BodyHandlers.ofString(StandardCharsets.UTF_8));
  }

  private HttpRequest.Builder to(String place) {
    return HttpRequest.newBuilder(master.httpAddress().resolve(place));
  }

  private HttpResponse<String> get(String place) throws Exception {
    return send(to(place).header("Cadastre-User", "admin"));
  }

  private static String escaped(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Object> object(String json) {
    return (Map<String, Object>) JsonReader.read(json);
  }

  private static Object error(HttpResponse<String> answer, String member) {
    return ((Map<?, ?>) object(answer.body()).get("error")).get(member);
  }

  @Test
  void aDurationWithoutAUnitGetsAWarning() throws Exception {
    assertThat(get("/v1/status?path=/&syncInterval=3600").headers().firstValue("Cadastre-Warning"))
        .hasValueSatisfying(warning -> assertThat(warning).contains("syncInterval", "3600s"));
    assertThat(get("/v1/status?path=/&timeout=60000").headers().firstValue("Cadastre-Warning"))
        .isEmpty();
    assertThat(get("/v1/wait?path=/absent&timeout=60").body()).contains("Timed out", "such as 60s");
    HttpRequest.Builder feed =
        to("/v1/feeds")
            .header("Cadastre-User", "admin")
            .header("Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"path\":\"/data/below\",\"maxAge\":\"2592000\"}"));
    assertThat(send(feed).body()).contains("INVALID_ARGUMENT", "maxAge", "needs a unit");
  }

  @Test
  void aStatusIsWhatTheCommandShows() throws Exception {
    for (String path : List.of("/", "/data", "/data/größe 1&2", "/w/d/f")) {
      HttpResponse<String> answer = get("/v1/status?path=" + escaped(path));

      assertThat(answer.statusCode()).isEqualTo(200);
      Map<String, Object> told = object(answer.body());
      Map<String, Object> shown = object(shell.run("--json", "fs", "stat", path).succeeds().out());
      // These go on by themselves.
      assertThat(told).containsKey("stateIndex");
      told.keySet().removeAll(List.of("stateIndex", "syncDue", "synced", "syncedMillis"));
      shown.keySet().removeAll(List.of("stateIndex", "syncDue", "synced", "syncedMillis"));
      assertThat(told).isEqualTo(shown);
    }
  }

  /** Each read of an exact mount may renew them. */
  private static List<String> withoutSyncTimes(List<String> lines) {
    return lines.stream()
        .map(line -> line.replaceAll("\"(synced|childrenSynced)(Millis)?\":[^,]*,", ""))
        .toList();
  }

  @Test
  void aListingIsWhatTheCommandShows() throws Exception {
    for (String query : List.of("/data", "/data&recursive", "/data/a", "/", "/w/d")) {
      String path = query.replace("&recursive", "");
      String[] lines = get("/v1/list?path=" + query).body().split("\n");

      String listed =
          query.equals(path)
              ? shell.run("--json", "fs", "ls", path).succeeds().out()
              : shell.run("--json", "fs", "ls", "-R", path).succeeds().out();
      assertThat(withoutSyncTimes(List.of(lines).subList(0, lines.length - 1)))
          .isEqualTo(withoutSyncTimes(listed.lines().toList()));
      assertThat(object(lines[lines.length - 1]))
          .containsEntry("end", true)
          .containsEntry("entries", (long) lines.length - 1)
          .containsEntry("node", "m1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"startAfter", "start-after", "after"})
  void aListingResumesUnderEachNameOfTheField(String name) throws Exception {
    String body = get("/v1/list?path=/data&limit=1&" + name + "=a").body();
    assertThat(object(body.lines().findFirst().orElseThrow())).containsEntry("path", "/data/below");
  }

  /** A wrong value shows that the field is read, and the error names it as the client did. */
  @ParameterizedTest
  @CsvSource({
    "syncInterval, sync-interval",
    "loadType, load-type",
    "allowStale, allow-stale",
    "readLevel, read-level",
    "startAfter, start-after"
  })
  void aFieldIsReadUnderItsReleasedNameToo(String name, String released) throws Exception {
    for (String sent : List.of(name, released)) {
      HttpResponse<String> answer = get("/v1/list?path=/data&" + sent + "=/wrong");
      assertThat(error(answer, "message"))
          .asString()
          .startsWith(sent + ": ")
          .doesNotContain("no such field");
      assertThat(((Map<?, ?>) error(answer, "context")).get("field")).isEqualTo(sent);
    }
    assertThat(error(get("/v1/list?path=/&" + name + "=0&" + released + "=0"), "message"))
        .isEqualTo(released + ": is the same field as " + name + "; remove one");
    assertThat(error(get("/v1/list?path=/&" + released + "s=0"), "message"))
        .asString()
        .endsWith("did you mean '" + name + "'?");
  }

  @Test
  void onlyANewerClientIsRefused() throws Exception {
    assertThat(get("/v1/status?path=/&clientVersion=0.5.9").statusCode()).isEqualTo(200);
    for (String version : List.of("10.0.0", "new")) {
      HttpResponse<String> answer = get("/v1/status?unknown=1&clientVersion=" + version);
      assertThat(((Map<?, ?>) error(answer, "context")).get("field")).isEqualTo("clientVersion");
    }
  }

  @Test
  void aListingGoesOnBehindAnEntry() throws Exception {
    List<Object> paths =
        get("/v1/list?path=/data&limit=2&after=/data/a")
            .body()
            .lines()
            .map(line -> object(line).get("path"))
            .toList();

    assertThat(paths)
        .hasSize(3)
        .startsWith("/data/below", "/data/größe 1&2")
        .endsWith((Object) null);
    assertThat(get("/v1/list?path=/data&recursive=true&after=below/c").body().lines().toList())
        .hasSize(3)
        .first()
        .satisfies(line -> assertThat(object(line)).containsEntry("path", "/data/größe 1&2"));
  }

  @Test
  void whoSaysNothingMaySeeWhatEverybodyMay() throws Exception {
    master.client().createDirectory("/private", DirectoryOptions.DEFAULT.withMode(0700));

    assertThat(send(to("/v1/list?path=/data")).statusCode()).isEqualTo(200);
    HttpResponse<String> refused = send(to("/v1/list?path=/private"));
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(error(refused, "code")).isEqualTo("PERMISSION_DENIED");
  }

  /**
   * Covers {@code GET /v1/status} of a path that does not exist. The error is NOT_FOUND: "No such
   * file or directory: PATH". The status is 404.
   */
  @Test
  @Tag("bad-input:http.missing")
  void nothingIsThere() throws Exception {
    HttpResponse<String> answer = get("/v1/status?path=/no");

    assertThat(answer.statusCode()).isEqualTo(404);
    Map<String, Object> shown = object(shell.run("--json", "fs", "stat", "/no").err());
    assertThat(error(answer, "code")).isEqualTo(((Map<?, ?>) shown.get("error")).get("code"));
    assertThat(error(answer, "message")).isEqualTo(((Map<?, ?>) shown.get("error")).get("message"));
  }

  /** Covers {@code GET /v1/lst}. The error suggests {@code /v1/list}. The status is 404. */
  @Test
  @Tag("bad-input:http.route")
  void anUnknownRouteNamesTheNearest() throws Exception {
    HttpResponse<String> answer = get("/v1/lst?path=/");

    assertThat(answer.statusCode()).isEqualTo(404);
    assertThat(answer.body()).contains("did you mean /v1/list?");
  }

  /**
   * Covers {@code DELETE /v1/list}. The error and the {@code Allow} header list the valid methods.
   * The status is 405.
   */
  @Test
  @Tag("bad-input:http.method")
  void anotherMethodNamesTheRightOne() throws Exception {
    HttpResponse<String> answer = send(to("/v1/list").DELETE());

    assertThat(answer.statusCode()).isEqualTo(405);
    assertThat(answer.headers().firstValue("Allow")).contains("GET, HEAD");
  }

  /**
   * Covers an unknown field: {@code recursiv=true}. The error is INVALID_ARGUMENT. The error
   * suggests {@code recursive}. The status is 400.
   */
  @Test
  @Tag("bad-input:http.field")
  void anUnknownFieldNamesTheNearest() throws Exception {
    HttpResponse<String> answer = get("/v1/list?path=/data&recursiv=true");

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(error(answer, "message")).asString().contains("did you mean 'recursive'?");
  }

  /**
   * Covers a path that is missing, relative, or contains {@code %00}, {@code ..} or {@code %ff}.
   * The error says what is wrong with the path. The status is 400.
   */
  @Test
  @Tag("bad-input:http.path")
  void aPathThatIsNone() throws Exception {
    for (String query : List.of("", "?path=", "?path=data", "?path=/a%00", "?path=/../x")) {
      HttpResponse<String> answer = get("/v1/status" + query);

      assertThat(answer.statusCode()).as(query).isEqualTo(400);
      assertThat(error(answer, "code")).as(query).isEqualTo("INVALID_PATH");
    }
    assertThat(get("/v1/status?path=/%ff").body()).contains("path: is not UTF-8");
  }

  /**
   * Covers {@code limit=ten}, {@code recursive=maybe} or {@code readLevel=old}. The error is
   * INVALID_ARGUMENT, with the field and the expected form. The status is 400.
   */
  @Test
  @Tag("bad-input:http.value")
  void aValueThatIsNone() throws Exception {
    assertThat(error(get("/v1/list?path=/&limit=ten"), "message"))
        .isEqualTo("limit: expected a whole number, got 'ten'");
    assertThat(error(get("/v1/list?path=/&recursive=maybe"), "message"))
        .isEqualTo("recursive: expected true or false");
    assertThat(error(get("/v1/list?path=/&read-level=old"), "message"))
        .asString()
        .contains("linearizable", "bounded=2s");
  }

  private HttpRequest.Builder change(String place, String body) {
    return to(place)
        .header("Cadastre-User", "admin")
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private Map<String, Object> post(String place, String body) throws Exception {
    HttpResponse<String> answer = send(change(place, body));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return object(answer.body());
  }

  @Test
  void aFileFromItsBeginningToItsEnd() throws Exception {
    post("/v1/mkdir", "{\"path\":\"/new/a\",\"parents\":true,\"mode\":\"0750\"}");
    Object id =
        post("/v1/create", "{\"path\":\"/new/a/f\",\"xattrs\":{\"user.x\":\"1\"}}").get("id");
    post("/v1/complete", "{\"path\":\"/new/a/f\",\"size\":42,\"id\":" + id + "}");
    post("/v1/rename", "{\"source\":\"/new/a/f\",\"destination\":\"/new/g\"}");
    post("/v1/attributes", "{\"path\":\"/new/g\",\"owner\":\"bob\",\"modifiedMillis\":5}");

    assertThat(object(get("/v1/status?path=/new/g").body()))
        .containsEntry("id", id)
        .containsEntry("size", 42L)
        .containsEntry("owner", "bob")
        .containsEntry("modifiedMillis", 5L)
        .containsEntry("incomplete", false)
        .hasEntrySatisfying("xattrs", xattrs -> assertThat((List<?>) xattrs).hasSize(1));
    assertThat(object(get("/v1/status?path=/new/a").body())).containsEntry("mode", "0750");
    assertThat(post("/v1/delete", "{\"path\":\"/new\",\"recursive\":true}"))
        .containsEntry("deleted", true);
    assertThat(get("/v1/status?path=/new").statusCode()).isEqualTo(404);
  }

  @Test
  void aChangeTakesEffectOnceUnderItsId() throws Exception {
    String id = System.currentTimeMillis() + "-18446744073709551615-1";
    String body = "{\"path\":\"/once\"}";
    HttpResponse<String> first = send(change("/v1/mkdir", body).header("Operation-Id", id));
    HttpResponse<String> again = send(change("/v1/mkdir", body).header("Operation-Id", id));

    assertThat(object(first.body())).containsEntry("repeated", false);
    assertThat(object(again.body()))
        .containsEntry("repeated", true)
        .containsEntry("id", object(first.body()).get("id"));
    assertThat(again.headers().firstValue("Operation-Id")).contains(id);
    HttpResponse<String> other =
        send(change("/v1/mkdir", "{\"path\":\"/twice\"}").header("Operation-Id", id));
    assertThat(other.statusCode()).isEqualTo(409);
    assertThat(error(other, "code")).isEqualTo("OPERATION_ID_REUSED");
    HttpResponse<String> without = send(change("/v1/mkdir", body));
    assertThat(without.statusCode()).as("a call of its own").isEqualTo(409);
    assertThat(without.headers().firstValue("Operation-Id")).isPresent();
  }

  @Test
  void tagsTellWhetherAnythingHasChanged() throws Exception {
    post("/v1/mkdir", "{\"path\":\"/tagged\"}");
    String tag = get("/v1/status?path=/tagged").headers().firstValue("ETag").orElseThrow();
    HttpRequest.Builder unchanged =
        to("/v1/status?path=/tagged").header("If-None-Match", "\"1-1\", " + tag);
    assertThat(send(unchanged).statusCode()).isEqualTo(304);
    String body = "{\"path\":\"/tagged\",\"mode\":\"700\"}";

    assertThat(send(change("/v1/attributes", body).header("If-Match", tag)).statusCode())
        .isEqualTo(200);
    assertThat(send(change("/v1/attributes", body).header("If-Match", tag)).statusCode())
        .isEqualTo(412);
    assertThat(send(unchanged.header("Cadastre-User", "admin")).statusCode()).isEqualTo(200);
  }

  @Test
  void mountsAndPoliciesChangeAsByTheCommands(@TempDir Path store) throws Exception {
    String id = System.currentTimeMillis() + "-7-1";
    String mount =
        "{\"path\":\"/m\",\"storeUri\":\"%s\",\"options\":{\"file.parallel\":true}}"
            .formatted(store.toUri());
    HttpResponse<String> first = send(change("/v1/mounts", mount).header("Operation-Id", id));
    HttpResponse<String> again = send(change("/v1/mounts", mount).header("Operation-Id", id));
    assertThat(object(first.body())).containsEntry("path", "/m").containsEntry("repeated", false);
    assertThat(object(again.body())).containsEntry("repeated", true);
    post(
        "/v1/mounts/update",
        "{\"path\":\"/m\",\"writable\":true,\"removeOptions\":[\"file.parallel\"]}");
    assertThat(shell.run("--json", "fs", "mounts").out().lines().map(ApiTest::object))
        .filteredOn("path", "/m")
        .singleElement()
        .satisfies(shown ->
            assertThat(shown).containsEntry("writable", true).containsEntry("options", Map.of()));

    post(
        "/v1/policies",
        "{\"path\":\"/m\",\"properties\":{\"cadastre.user.file.metadata.sync.interval\":\"5m\"}}");
    assertThat(shell.run("path-conf", "show", "/m").out()).contains("sync.interval=5m");
    post("/v1/policies/remove", "{\"path\":\"/m\"}");
    assertThat(shell.run("path-conf", "show", "/m").out()).isEmpty();

    assertThat(post("/v1/mounts/remove", "{\"path\":\"/m\"}")).containsEntry("unmounted", true);
    assertThat(get("/v1/status?path=/m").statusCode()).isEqualTo(404);
  }

  /**
   * Covers an unauthorized change of a mount or policy, an empty update, or an unknown key. The
   * error is PERMISSION_DENIED (403), or INVALID_ARGUMENT with the expected form or a similar key
   * (400).
   */
  @Test
  @Tag("bad-input:http.settings")
  void aChangeOfSettingsThatIsNone() throws Exception {
    for (String place : List.of("/v1/mounts/remove", "/v1/policies/remove")) {
      HttpResponse<String> refused =
          send(
              to(place)
                  .header("Content-Type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofString("{\"path\":\"/w\"}")));
      assertThat(refused.statusCode()).as(place).isEqualTo(403);
    }
    assertThat(error(send(change("/v1/mounts/update", "{\"path\":\"/w\"}")), "message"))
        .asString()
        .startsWith("Nothing to change; expected writable");
    assertThat(error(send(change("/v1/policies", "{\"path\":\"/w\"}")), "message"))
        .asString()
        .startsWith("properties is missing");
    assertThat(
            error(
                send(
                    change(
                        "/v1/policies",
                        "{\"path\":\"/w\",\"properties\":{\"cadastre.user.file.metadata.sync.intervall\":\"1s\"}}")),
                "message"))
        .asString()
        .contains("did you mean");
  }

  private HttpResponse<String> list(String query, String tag) throws Exception {
    return send(
        to("/v1/list?path=" + query).header("Cadastre-User", "admin").header("If-None-Match", tag));
  }

  private String listTag(String query) throws Exception {
    return get("/v1/list?path=" + query).headers().firstValue("ETag").orElseThrow();
  }

  @Test
  void tagsOfListingsHoldUntilAnEntryChanges() throws Exception {
    post("/v1/mkdir", "{\"path\":\"/tags/a/b\",\"parents\":true}");
    post("/v1/create", "{\"path\":\"/tags/a/b/f\",\"complete\":true}");
    String flat = listTag("/tags");
    String whole = listTag("/tags&recursive");
    post("/v1/mkdir", "{\"path\":\"/elsewhere\"}");

    HttpResponse<String> unchanged = list("/tags", "\"1-1-x-1\", " + flat);
    assertThat(unchanged.statusCode()).isEqualTo(304);
    assertThat(unchanged.body()).isEmpty();
    assertThat(unchanged.headers().firstValue("ETag")).contains(flat);
    assertThat(list("/tags&recursive", whole).statusCode()).isEqualTo(304);
    assertThat(list("/tags/a", flat).statusCode()).as("another directory's").isEqualTo(200);

    post("/v1/attributes", "{\"path\":\"/tags/a/b/f\",\"mode\":\"600\"}");
    assertThat(list("/tags", flat).statusCode()).as("a change below an entry").isEqualTo(304);
    assertThat(list("/tags&recursive", whole).body()).contains("0600");

    whole = listTag("/tags&recursive");
    post("/v1/delete", "{\"path\":\"/tags/a/b/f\"}");
    assertThat(list("/tags&recursive", whole).body()).contains("/tags/a/b").doesNotContain("/f\"");
    post("/v1/attributes", "{\"path\":\"/tags/a\",\"mode\":\"700\"}");
    assertThat(list("/tags", flat).body()).contains("0700");
    HttpResponse<String> hidden =
        send(
            to("/v1/list?path=/tags&recursive")
                .header("If-None-Match", listTag("/tags&recursive")));
    assertThat(hidden.statusCode()).as("a tag lets nobody see more").isEqualTo(403);
  }

  /**
   * Covers a body that is not a JSON object, has an unknown field, or exceeds 1 MiB. The error
   * gives the position of the syntax error or a similar field (400), or the size limit (413).
   */
  @Test
  @Tag("bad-input:http.body")
  void aBodyThatIsNone() throws Exception {
    assertThat(error(send(change("/v1/mkdir", "{\"path\":")), "message"))
        .asString()
        .startsWith("body: invalid JSON at character 9: Unexpected end-of-input");
    assertThat(error(send(change("/v1/mkdir", "[1]")), "message"))
        .asString()
        .contains("expected a JSON object");
    assertThat(error(send(change("/v1/mkdir", "{\"path\":\"/x\",\"mod\":\"700\"}")), "message"))
        .asString()
        .contains("did you mean 'mode'?");
    assertThat(error(send(change("/v1/mkdir", "{\"path\":\"/x\",\"mode\":\"rwx\"}")), "message"))
        .isEqualTo("mode: expected octal digits such as 0755, got 'rwx'");
    String large = "{\"path\":\"/" + "x".repeat(1 << 20) + "\"}";
    assertThat(send(change("/v1/mkdir", large)).statusCode()).isEqualTo(413);
  }

  /**
   * Covers a POST without {@code Content-Type: application/json}. The error names the required
   * header. The status is 415.
   */
  @Test
  @Tag("bad-input:http.type")
  void aBodyOfAnotherType() throws Exception {
    HttpRequest.Builder form =
        to("/v1/mkdir").POST(HttpRequest.BodyPublishers.ofString("{\"path\":\"/form\"}"));

    assertThat(send(form).statusCode()).isEqualTo(415);
    assertThat(get("/v1/status?path=/form").statusCode()).isEqualTo(404);
  }

  /**
   * Covers a POST with fields in its query string. The error is INVALID_ARGUMENT. The error says to
   * move the fields to the JSON body. The status is 400.
   */
  @Test
  @Tag("bad-input:http.query")
  void theQueryOfAChangeIsNeverOverlooked() throws Exception {
    HttpResponse<String> answer = send(change("/v1/mkdir?mode=0700", "{\"path\":\"/query\"}"));

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(error(answer, "message")).asString().contains("JSON body; move 'mode=0700' there");
    assertThat(get("/v1/status?path=/query").statusCode()).isEqualTo(404);
  }

  /**
   * Covers {@code Operation-Id: 7}. The error explains the form {@code MILLIS-CLIENT-SEQUENCE}. The
   * status is 400.
   */
  @Test
  @Tag("bad-input:http.operation.id")
  void anOperationIdThatIsNone() throws Exception {
    HttpResponse<String> answer =
        send(change("/v1/mkdir", "{\"path\":\"/id\"}").header("Operation-Id", "7"));

    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(error(answer, "message")).asString().contains("expected MILLIS-CLIENT-SEQUENCE");
  }

  /**
   * Covers a request from a web page on another site. The error is PERMISSION_DENIED (403). A
   * request that reaches a loopback master under a foreign host name gets 421.
   */
  @Test
  @Tag("bad-input:http.origin")
  void aPageOfAnotherSite() throws Exception {
    assertThat(
            send(change("/v1/mkdir", "{\"path\":\"/evil\"}")
                    .header("Origin", "http://evil.example"))
                .statusCode())
        .isEqualTo(403);
    try (Socket socket = new Socket("127.0.0.1", master.httpAddress().getPort())) {
      socket
          .getOutputStream()
          .write(
              "GET /v1/status?path=/ HTTP/1.1\r\nHost: evil.example:80\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 421")
          .contains("'evil.example' is not a host name of this master");
    }
  }

  private static List<?> list(Map<String, Object> object, String name) {
    return (List<?>) object.get(name);
  }

  @Test
  void theClusterIsWhatTheCommandsShow() throws Exception {
    assertThat(list(object(get("/v1/mounts").body()), "mounts"))
        .isEqualTo(shell.run("--json", "fs", "mount").out().lines().map(ApiTest::object).toList());
    Map<String, Object> quorum = object(get("/v1/quorum").body());
    assertThat(quorum).containsEntry("leader", "m1").containsEntry("answeredBy", "m1");
    assertThat(((Map<?, ?>) list(quorum, "members").get(0)).get("state")).isEqualTo("serving");
    assertThat(list(object(get("/v1/report").body()), "lines")).hasSizeGreaterThan(10);
    assertThat(object(get("/v1/count?path=/data").body()))
        .containsEntry("files", 5L)
        .containsEntry("directories", 2L);
    shell
        .run("path-conf", "set", "/data", "cadastre.user.file.metadata.sync.interval=1h")
        .succeeds();
    assertThat(list(object(get("/v1/policies").body()), "policies")).hasSize(1);
    assertThat(list(object(get("/v1/policies?path=/data&effective").body()), "properties"))
        .anySatisfy(value -> assertThat(value.toString()).contains("1h", "policy /data"));
    assertThat(object(get("/v1/recent").body())).containsKey("readsPerSecond");
  }

  @Test
  void aLoadIsBegunAndFollowed() throws Exception {
    Object id = post("/v1/loads", "{\"path\":\"/w\",\"recursive\":true}").get("taskId");
    await()
        .until(() -> {
          List<?> loads = list(object(get("/v1/loads?id=" + id).body()), "loads");
          return ((Map<?, ?>) loads.get(0)).get("state").equals("DONE");
        });
    String[] lines = get("/v1/diff?path=/w&recursive").body().split("\n");
    assertThat(object(lines[lines.length - 1]))
        .containsEntry("end", true)
        .containsEntry("differences", (long) lines.length - 1);
  }

  /** With the JDK's own setting nearly each of them takes 40 ms. */
  @Test
  void answersOnAKeptConnectionDoNotWaitForAcknowledgements() throws Exception {
    get("/v1/status?path=/data");
    // A busy machine may make any one round slow.
    await().until(() -> quickOfHundredAnswers() > 25);
  }

  private int quickOfHundredAnswers() throws Exception {
    int quick = 0;
    for (int i = 0; i < 100; i++) {
      long start = System.nanoTime();
      assertThat(get("/v1/list?path=/data").statusCode()).isEqualTo(200);
      quick += System.nanoTime() - start < Duration.ofMillis(40).toNanos() ? 1 : 0;
    }
    return quick;
  }
}
