package io.cadastre.checks.soak;

import io.cadastre.core.bucket.SigV4;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends signed S3 requests to the bucket or the gateway. No key may contain a character that XML
 * must escape. Thread-safe.
 */
record BucketClient(Calls calls, URI endpoint, String keyId) {
  static final String BUCKET = "lake";
  static final String SECRET = "a-secret-for-the-soak";

  private static final List<String> SIGNED = List.of("host", SigV4.PAYLOAD_HEADER, "x-amz-date");
  private static final Pattern OBJECT = Pattern.compile("<Key>([^<]*)</Key>.*?<Size>(\\d+)</Size>");
  private static final Pattern TOKEN = Pattern.compile("<NextContinuationToken>([^<]*)<");

  void put(String key, int size) {
    send("PUT", key, Map.of(), "x".repeat(size));
  }

  String get(String key) {
    return send("GET", key, Map.of(), "");
  }

  void delete(String key) {
    send("DELETE", key, Map.of(), "");
  }

  /** The size of each object below a prefix. */
  SortedMap<String, Long> list(String prefix) {
    SortedMap<String, Long> sizes = new TreeMap<>();
    Map<String, String> query = listQuery(prefix);
    while (true) {
      String page = send("GET", "", query, "");
      OBJECT
          .matcher(page)
          .results()
          .forEach(object -> sizes.put(object.group(1), Long.valueOf(object.group(2))));
      Matcher token = TOKEN.matcher(page);
      if (!token.find()) {
        return sizes;
      }
      query.put("continuation-token", token.group(1));
    }
  }

  /** The text of a request for the first page below a prefix. */
  String listRequest(String prefix) {
    Map<String, String> query = listQuery(prefix);
    StringBuilder text = new StringBuilder("GET " + target("", query) + " HTTP/1.1\r\n");
    headers("GET", "", query).forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
    return text + "\r\n";
  }

  private static Map<String, String> listQuery(String prefix) {
    return new HashMap<>(Map.of("list-type", "2", "prefix", prefix));
  }

  private String send(String method, String key, Map<String, String> query, String body) {
    return calls.send(() -> {
      HttpRequest.Builder request =
          Calls.request(endpoint + target(key, query))
              .method(method, HttpRequest.BodyPublishers.ofString(body));
      Map<String, String> headers = headers(method, key, query);
      // The HTTP client sets it.
      headers.remove("host");
      headers.forEach(request::header);
      return request;
    });
  }

  private static String path(String key) {
    return "/" + BUCKET + "/" + key;
  }

  private static String target(String key, Map<String, String> query) {
    return SigV4.encodePath(path(key)) + (query.isEmpty() ? "" : "?" + SigV4.encodeQuery(query));
  }

  private Map<String, String> headers(String method, String key, Map<String, String> query) {
    Instant now = Instant.now();
    Map<String, String> headers = new HashMap<>();
    headers.put("host", endpoint.getAuthority());
    headers.put(SigV4.PAYLOAD_HEADER, SigV4.UNSIGNED);
    headers.put("x-amz-date", SigV4.TIME.format(now));
    SigV4 signer = new SigV4(SECRET, now, "us-east-1");
    String signature =
        signer.request(
            method, path(key), query, SIGNED, name -> List.of(headers.get(name)), SigV4.UNSIGNED);
    headers.put("authorization", signer.authorization(keyId, SIGNED, signature));
    return headers;
  }
}
