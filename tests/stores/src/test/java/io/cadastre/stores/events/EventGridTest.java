package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.azure.AzureMountTest;
import io.cadastre.ufs.azure.Azurite;
import io.cadastre.ufs.azure.BlobServer;
import io.cadastre.ufs.azure.MemoryBlobs;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * A webhook with the requests that Event Grid's documentation describes. The mount has no sync
 * interval.
 */
class EventGridTest {
  private static final String SECRET = "a-secret-of-event-grid";
  private static final String ACCOUNT =
      "/subscriptions/1/resourceGroups/g/providers/Microsoft.Storage/storageAccounts/acct";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path directory;
  private BlobServer blobs;
  private String container;
  private TestMaster master;
  private MetadataClient client;
  private String printed;

  private void start(BlobServer server) throws Exception {
    blobs = server;
    container = blobs.newContainer();
    List.of("top/root/d/a b", "top/root/d/e/f", "top/root/kept").forEach(this::put);
    master =
        TestMaster.in(directory.resolve("master"))
            .withInMemoryJournal()
            .withHttp()
            .with("cadastre.master.ufs.events.max.delay", "4s")
            .start();
    client = master.client();
    List<String> command =
        new ArrayList<>(
            List.of(
                "fs",
                "mount",
                "/m",
                BlobServer.uri(container, "top/root"),
                "--owner=etl",
                "--mode=750"));
    Map<String, String> options = blobs.mountOptions(directory);
    options.put(
        "azure.events.secret", "file:" + Files.writeString(directory.resolve("secret"), SECRET));
    options.forEach((name, value) -> command.add("--option=" + name + "=" + value));
    printed = new Shell(directory, master.address()).run(command.toArray(String[]::new)).toString();
    // The first batch of a new source invalidates the whole mount.
    report("BlobCreated", "top/root/kept", "");
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  @AfterEach
  void stop() {
    master.close();
    blobs.close();
  }

  private void put(String name) {
    blobs.put(container, name, new byte[1]);
  }

  private String event(String type, String name, String source) {
    return """
    {"topic":"%s","subject":"/blobServices/default/containers/%s/blobs/%s","eventType":"Microsoft.Storage.%s",
     "eventTime":"2026-06-26T18:41:00.9584103Z","id":"1","dataVersion":"","metadataVersion":"1",
     "data":{"api":"Test","sourceUrl":"https://acct.dfs.core.windows.net/%2$s/%s"}}
    """
        .formatted(ACCOUNT, container, name, type, source);
  }

  private HttpResponse<String> send(String method, String secret, String body, String... headers)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/events/m?secret=" + secret))
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    for (int i = 0; i < headers.length; i += 2) {
      request.header(headers[i], headers[i + 1]);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private void report(String type, String name, String source) throws Exception {
    String batch = "[" + event(type, name, source) + "]";
    assertThat(send("POST", SECRET, batch, "aeg-event-type", "Notification").body())
        .isEqualToIgnoringWhitespace("{}");
  }

  private List<String> paths() {
    return AzureMountTest.paths(client, "/m", ListOptions.DEFAULT);
  }

  @Test
  void anOutsideWriteReachesAFeed() throws Exception {
    start(new MemoryBlobs());
    assertWriteReachesFeed();
    assertThat(printed)
        .contains("az storage account show --name acct ", "containers/" + container + "/");
  }

  @Test
  @EnabledIfSystemProperty(named = "cadastre.stores", matches = Azurite.SELECTED)
  @Needs(Tool.AZURITE)
  void anOutsideWriteInAzuriteReachesAFeed() throws Exception {
    start(new Azurite(directory));
    assertWriteReachesFeed();
  }

  private void assertWriteReachesFeed() throws Exception {
    client.feeds().create("/m", FeedOptions.DEFAULT);
    put("top/root/new/a+b %41");
    assertThat(feed()).contains("/m/kept").doesNotContain("/m/new/a+b %41");
    report("BlobCreated", "top/root/new/a+b %41", "");
    Awaitility.await().atMost(Waits.TIMEOUT).until(() -> feed().contains("/m/new/a+b %41"));
  }

  private List<String> feed() {
    List<String> paths = new ArrayList<>();
    client
        .feeds()
        .changes("/m", FeedStart.EXISTING)
        .forEachRemaining(change -> paths.add(change.getPath()));
    return paths;
  }

  @Test
  void cloudEventsReportFoldersAndDeletes() throws Exception {
    start(new MemoryBlobs());
    blobs.folder(container, "top/root/empty");
    blobs.delete(container, "top/root/d/e/f");
    UnaryOperator<String> cloudEvent =
        event ->
            event
                .replace("\"topic\"", "\"specversion\":\"1.0\",\"source\"")
                .replace("eventType", "type");
    String created = cloudEvent.apply(event("BlobCreated", "top/root/empty", ""));
    String deleted = "[" + cloudEvent.apply(event("BlobDeleted", "top/root/d/e/f", "")) + "]";
    for (String body : List.of(created, deleted)) {
      assertThat(send("POST", SECRET, body, "Origin", "eventgrid.azure.net").statusCode())
          .isEqualTo(200);
    }
    assertThat(paths()).containsExactlyInAnyOrder("/m/d", "/m/d/a b", "/m/empty", "/m/kept");
    assertThat(send("POST", SECRET, created, "Origin", "https://example.com").statusCode())
        .isEqualTo(403);
  }

  @Test
  void oneEventRenamesOrDeletesARealDirectory() throws Exception {
    MemoryBlobs model = new MemoryBlobs();
    model.hierarchical = true;
    start(model);
    put("top/root/b");
    blobs.delete(container, "top/root/d/a b");
    report("BlobRenamed", "top/root/b", "top/root/d/a%20b");
    assertThat(paths()).containsExactlyInAnyOrder("/m/b", "/m/d", "/m/d/e", "/m/d/e/f", "/m/kept");

    List.of("top/root/d/e/f", "top/root/d/e", "top/root/d")
        .forEach(name -> blobs.delete(container, name));
    put("top/root/n/e/f");
    report("DirectoryRenamed", "top/root/n", "top/root/d");
    assertThat(paths()).containsExactlyInAnyOrder("/m/b", "/m/n", "/m/n/e", "/m/n/e/f", "/m/kept");

    // The directory has been deleted and created again.
    blobs.delete(container, "top/root/n/e/f");
    report("DirectoryDeleted", "top/root/n", "");
    assertThat(paths()).doesNotContain("/m/n/e/f");

    put("top/root/n/e/swapped");
    report("DirectoryRenamed", "top", "staging");
    assertThat(paths()).contains("/m/n/e/swapped");
    assertThat(check()).containsEntry("long writes", MountCheck.Status.WARNING);
  }

  @Test
  void bothHandshakesNeedTheSecretAndCallNoUrl() throws Exception {
    MemoryBlobs model = new MemoryBlobs();
    start(model);
    String url = model.endpoint() + "/validate?id=1";
    String validation =
        """
        [{"id":"1","topic":"%s","subject":"","eventType":"Microsoft.EventGrid.SubscriptionValidationEvent",
          "data":{"validationCode":"512d38b6","validationUrl":"%s"}}]
        """
            .formatted(ACCOUNT, url);
    String[] grid = {"aeg-event-type", "SubscriptionValidation"};
    assertThat(send("POST", SECRET, validation, grid).body())
        .isEqualToIgnoringWhitespace("{\"validationResponse\":\"512d38b6\"}");
    assertThat(send("POST", "wrong", validation, grid))
        .matches(response -> response.statusCode() == 401 && !response.body().contains("512d38b6"));
    assertThat(send("POST", SECRET, "[]", grid).statusCode()).isEqualTo(400);

    String[] cloud = {
      "WebHook-Request-Origin", "eventgrid.azure.net", "WebHook-Request-Callback", url
    };
    assertThat(send("OPTIONS", SECRET, "", cloud).headers().firstValue("WebHook-Allowed-Origin"))
        .contains("eventgrid.azure.net");
    assertThat(send("OPTIONS", "wrong", "", cloud).headers().firstValue("WebHook-Allowed-Origin"))
        .isEmpty();
    assertThat(model.requests).noneMatch(request -> request.query().containsKey("id"));
  }

  @Test
  void otherEventsChangeNothingAndAWrongSecretShowsInTheCheck() throws Exception {
    start(new MemoryBlobs());
    put("top/root/unreported");
    String event = event("BlobCreated", "top/root/unreported", "");
    String policy =
        event.replace("BlobCreated", "LifecyclePolicyCompleted").replace("/blobServices", "Policy");
    for (String other :
        List.of(event.replace("/acct\"", "/other\""), event.replace(container, "pond"), policy)) {
      assertThat(send("POST", SECRET, "[" + other + "]").statusCode()).isEqualTo(200);
    }
    assertThat(paths()).doesNotContain("/m/unreported");
    assertThat(check())
        .containsEntry("delivery", MountCheck.Status.OK)
        .containsEntry("dfs writes", MountCheck.Status.WARNING);

    assertThat(send("POST", "wrong", "[" + event + "]").statusCode()).isEqualTo(401);
    Awaitility.await()
        .atMost(Waits.TIMEOUT)
        .until(
            () -> client.listMounts().value().getMounts(0).getCondition().contains("wrong secret"));
    for (String malformed :
        List.of("null", "{\"Records\":[]}", "[1]", event.replace("/blobServices", ""))) {
      assertThat(send("POST", SECRET, malformed).statusCode()).as(malformed).isEqualTo(400);
    }
  }

  private Map<String, MountCheck.Status> check() {
    return AzureMountTest.check(client);
  }
}
