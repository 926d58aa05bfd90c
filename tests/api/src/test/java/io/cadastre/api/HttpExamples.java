package io.cadastre.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MountOptions;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Calls every route of a master, describes the responses and checks their schemas. The fields of
 * these responses must not depend on timing; {@link JsonExamples} covers those that appear only in
 * rare states.
 */
final class HttpExamples {
  private final HttpClient http = HttpClient.newHttpClient();
  private final TestMaster master;
  private final HttpApi api;
  private final ResponseSchemas schemas;

  private HttpExamples(TestMaster master, HttpApi api, ResponseSchemas schemas) {
    this.master = master;
    this.api = api;
    this.schemas = schemas;
  }

  static void addTo(HttpApi api, ResponseSchemas schemas, Path directory) throws Exception {
    try (TestMaster master = TestMaster.in(directory.resolve("master")).withHttp().start()) {
      // The Java client waits for the election.
      master.client().createDirectory("/ready");
      api.addRequests(master.http("/openapi.json"));
      HttpExamples examples = new HttpExamples(master, api, schemas);
      examples.files();
      examples.policies();

      examples.mounts(Files.createDirectory(directory.resolve("store")));
      examples.cluster();
      examples.batches();
    }
  }

  private void files() throws Exception {
    post("/v1/mkdir", "{'path':'/d'}");
    post("/v1/create", "{'path':'/d/f','xattrs':{'user.team':'a'}}");
    post("/v1/complete", "{'path':'/d/f','size':1}");
    post("/v1/attributes", "{'path':'/d/f','mode':'0600'}");
    post("/v1/mkdir", "{'path':'/d/e'}");
    get("/v1/status?path=/d");
    post("/v1/batch/status", "{'paths':['/d','/missing']}");
    post("/v1/batch/open", "{'paths':['/d']}");
    get("/v1/status?path=/d/f");
    get("/v1/wait?path=/d/f");
    get("/v1/list?path=/d");
    get("/v1/count?path=/d");
    get("/v1/count?path=/d&largest=2&skipUnreadable&skipSync");
    post("/v1/rename", "{'source':'/d/f','destination':'/d/g'}");
    post("/v1/delete", "{'path':'/d/g'}");
    send(request("/v1/status?path=/d/g"), 404);
    send(change("/v1/mkdir", "{'path':'/d'}"), 409);
  }

  private void feeds() throws Exception {
    get("/v1/status?path=/m/f&syncInterval=0&verifies=known");
    post("/v1/batch/status", "{'paths':['/m/f'],'verifies':'any'}");
    // Only the feed of a mount that never expires has a notice.
    post(
        "/v1/policies",
        "{'path':'/m','properties':{'cadastre.user.file.metadata.sync.interval':'-1'}}");
    post("/v1/feeds", "{'path':'/m','maxAge':'1h','maxSize':'1MB'}");
    post("/v1/rename", "{'source':'/m/f','destination':'/m/renamed'}");
    get("/v1/changes?path=/m&from=oldest");
    get("/v1/feeds");
    post("/v1/feeds/remove", "{'path':'/m'}");
  }

  private void policies() throws Exception {
    post(
        "/v1/policies",
        "{'path':'/d','properties':{'cadastre.user.file.metadata.sync.interval':'1h'}}");
    get("/v1/policies");
    get("/v1/policies?path=/d&effective");
    post("/v1/policies/remove", "{'path':'/d'}");
  }

  private void mounts(Path store) throws Exception {
    post("/v1/mounts", "{'path':'/m','storeUri':'" + store.toUri() + "'}");
    post("/v1/mounts/update", "{'path':'/m','writable':true}");
    get("/v1/mounts");
    get("/v1/mounts?state=true");
    get("/v1/count?path=/m");
    get("/v1/count?path=/m&skipSync");
    post("/v1/mounts/check", "{'path':'/m'}");
    post("/v1/mounts/check", "{'storeUri':'" + store.resolve("missing").toUri() + "'}");
    post("/v1/create", "{'path':'/m/f'}");
    Files.writeString(store.resolve("f"), "bytes");
    post("/v1/complete", "{'path':'/m/f'}");
    post("/v1/abort", "{'path':'/m/f'}");
    post("/v1/invalidate", "{'paths':['/m/f']}");
    get("/v1/status?path=/m/f");
    Files.writeString(store.resolve("f"), "changed by another program");
    get("/v1/diff?path=/m");
    long id = (Long) post("/v1/loads", "{'path':'/m','recursive':true}").get("taskId");
    await()
        .atMost(Waits.TIMEOUT)
        .until(() -> master.client().listTasks(id, 1).value().getTasks(0).getEndedMillis() > 0);
    get("/v1/loads");
    post("/v1/loads/cancel", "{'id':" + id + "}");
    post("/v1/cancel", "{'id':'" + id + "'}");
    feeds();
    post("/v1/mounts/remove", "{'path':'/m'}");
    post("/v1/attributes", "{'path':'/d','mode':'0700','recursive':true}");
  }

  private void batches() throws Exception {
    MemoryBucket bucket = new MemoryBucket();
    try (MemoryS3 server = new MemoryS3(bucket)) {
      Map<String, String> options =
          Map.of(
              "s3.endpoint",
              server.endpoint().toString(),
              "s3.region",
              "us-east-1",
              "s3.anonymous",
              "true");
      master
          .client()
          .mount(
              "/b",
              "s3://bucket",
              MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
      String paths = "{'paths':['/b/f','/b/g']}";
      post("/v1/batch/create", paths);
      bucket.write("f", new byte[1]);
      bucket.write("g", new byte[1]);
      post("/v1/batch/complete", paths);
      post("/v1/batch/delete", paths);
    }
  }

  private void cluster() throws Exception {
    // The lists of /v1/recent are empty until the master takes its first sample.
    await().atMost(Waits.TIMEOUT).until(() -> !send(request("/v1/recent"), 200).contains("[]"));
    get("/v1/quorum");
    get("/v1/report");
    get("/v1/top");
    // After /v1/top, whose example needs a last call with a path.
    get("/v1/whoami");
    get("/v1/warnings");
    get("/health");
    get("/health/live");
    get("/health/ready");
    get("/health/leader");
    get("/metrics");
  }

  private void get(String target) throws IOException, InterruptedException {
    send(request(target), 200);
  }

  private Map<?, ?> post(String target, String json) throws IOException, InterruptedException {
    return (Map<?, ?>) JsonReader.read(send(change(target, json), 200));
  }

  private HttpRequest.Builder request(String target) {
    return HttpRequest.newBuilder(master.httpAddress().resolve(target))
        .header("Cadastre-User", "admin");
  }

  private HttpRequest.Builder change(String target, String singleQuotedJson) {
    return request(target)
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(singleQuotedJson.replace('\'', '"')));
  }

  private String send(HttpRequest.Builder request, int expectedStatus)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode())
        .as("%s: %s", response.request(), response.body())
        .isEqualTo(expectedStatus);
    api.addResponse(response);
    schemas.checkResponse(
        response.request().method(),
        response.uri().getPath(),
        response.statusCode(),
        HttpApi.mediaType(response),
        response.body());
    return response.body();
  }
}
