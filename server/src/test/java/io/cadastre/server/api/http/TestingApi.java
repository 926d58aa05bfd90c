package io.cadastre.server.api.http;

import io.cadastre.core.json.JsonReader;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;

/** Sends changes to a test master over HTTP, as the superuser. */
final class TestingApi {
  private final HttpClient http = HttpClient.newHttpClient();
  private final TestMaster master;

  TestingApi(TestMaster master) {
    this.master = master;
  }

  /** Returns "OK" or the error code. Headers are names and values in turn. */
  String post(String route, String json, String... headers)
      throws IOException, InterruptedException {
    return postAs("admin", route, json, headers);
  }

  /** The same as another user. */
  String postAs(String user, String route, String json, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/v1/" + route))
            .header("Cadastre-User", user)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json));
    if (headers.length > 0) {
      request.headers(headers);
    }
    String body = http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    return ((Map<?, ?>) JsonReader.read(body)).get("error") instanceof Map<?, ?> error
        ? (String) error.get("code")
        : "OK";
  }
}
