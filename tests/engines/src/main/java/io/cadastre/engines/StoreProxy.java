package io.cadastre.engines;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;

/** Controls the proxy through which every program reaches the server behind the gateway. */
final class StoreProxy {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private StoreProxy() {}

  static void setLatency(int millis) throws IOException, InterruptedException {
    post("/latency", String.valueOf(millis));
  }

  /**
   * Counts the requests since the last call, by kind. It omits the masters' background work: the
   * periodic check of a mount's root, and syncs of other jobs' directories.
   */
  static Map<String, Integer> takeCounts(Place place) throws IOException, InterruptedException {
    Map<String, Integer> counts = new TreeMap<>(Map.of("LIST", 0, "HEAD", 0, "GET", 0));
    for (String request : post("/requests", "").lines().toList()) {
      boolean background =
          request.contains(Matrix.DIRECTORY_PREFIX) || request.matches(".*max-keys=1\\b.*");
      if (request.contains(place.name()) || !background) {
        boolean listing = request.matches("GET /[^/]+/?(\\?.*)?");
        counts.merge(listing ? "LIST" : request.split(" ")[0], 1, Integer::sum);
      }
    }
    return counts;
  }

  private static String post(String path, String body) throws IOException, InterruptedException {
    URI uri = URI.create(System.getenv("TEST_GATEWAY_PROXY") + path);
    HttpRequest request =
        HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
