package io.cadastre.bench.compare;

import io.cadastre.bench.http.HttpCall;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Turns requests into calls of the HTTP API. Like one Hadoop or Python client, it gives each change
 * an operation id, and acknowledges the responses that it has received. For one thread.
 */
final class HttpCalls {
  private static final String HEADERS =
      " HTTP/1.1\r\nHost: localhost\r\nCadastre-User: " + System.getProperty("user.name") + "\r\n";

  private final long client = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  private final TreeSet<Long> unanswered = new TreeSet<>();
  private long lastSequence;

  /** The names of a {@link Lake} need no escaping in JSON, and only that of '=' in a query. */
  HttpCall of(Request request) {
    String path = "\"path\":\"" + request.path() + "\"";
    return switch (request.kind()) {
      case STAT -> get("status", request, 200, path);
      case ABSENT -> get("status", request, 404, "NOT_FOUND");
      case LIST -> get("list", request, 200, "\"entries\":" + Lake.FILES_PER_PARTITION + ",");
      case CREATE -> post("create", path + ",\"complete\":true", "\"changed\":true");
      case MKDIR -> post("mkdir", path, "\"changed\":true");
      case SETATTR ->
          post(
              "attributes",
              path + ",\"mode\":\"0" + Integer.toOctalString(request.mode()) + "\"",
              path);
      case RENAME -> {
        String destination = "\"destination\":\"" + request.destination() + "\"";
        yield post("rename", "\"source\":\"" + request.path() + "\"," + destination, destination);
      }
      case DELETE -> post("delete", path, "\"deleted\":true");
    };
  }

  private static HttpCall get(String route, Request request, int status, String bodyPart) {
    String target = "/v1/" + route + "?path=" + request.path().replace("=", "%3D");
    return new HttpCall("GET " + target + HEADERS + "\r\n", status, bodyPart, false, () -> {});
  }

  private HttpCall post(String route, String fields, String bodyPart) {
    Long sequence = ++lastSequence;
    unanswered.add(sequence);
    String body = "{" + fields + "}";
    String request =
        ("POST /v1/" + route + HEADERS)
            + ("Operation-Id: " + System.currentTimeMillis() + "-" + client + "-" + sequence)
            + ("\r\nOperations-Answered-Below: " + unanswered.first())
            + ("\r\nContent-Type: application/json\r\nContent-Length: " + body.length())
            + ("\r\n\r\n" + body);
    return new HttpCall(request, 200, bodyPart, true, () -> unanswered.remove(sequence));
  }
}
