package io.cadastre.engines;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * The client protocol that Trino and Presto share.
 *
 * @param product the word in the names of the headers
 */
record SqlClient(String product, int port) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Runs a statement with these headers, and returns its rows as {@code [1,2][3,4]}. */
  String execute(String statement, String... headers) throws IOException, InterruptedException {
    HttpRequest.Builder post =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/statement"))
            .POST(HttpRequest.BodyPublishers.ofString(statement));
    JsonNode page = send(headers.length == 0 ? post : post.headers(headers));
    StringBuilder rows = new StringBuilder();
    while (page.has("nextUri")) {
      page = send(HttpRequest.newBuilder(URI.create(page.get("nextUri").asText())));
      page.path("data").forEach(rows::append);
    }
    if (page.has("error")) {
      JsonNode failure = page.get("error").path("failureInfo");
      System.err.println(failure.toPrettyString());
      throw new IOException(failure.findValuesAsText("message") + " in " + statement);
    }
    return rows.toString();
  }

  private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
    request.header("X-" + product + "-User", System.getProperty("user.name"));
    HttpResponse<String> response =
        HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(
          product + " responded with " + response.statusCode() + ": " + response.body());
    }
    return JSON.readTree(response.body());
  }
}
