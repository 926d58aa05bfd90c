package io.cadastre.gateway;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The head of a client's request, with its path and query decoded. Keys are never normalized.
 *
 * @param bucket empty in ListBuckets
 * @param key empty in a call on a bucket
 */
record S3Request(
    HttpRequest head, String path, Map<String, String> query, String bucket, String key) {
  /** Parses a request in path style, or in virtual-host style if its host is below the domain. */
  static S3Request parse(HttpRequest head, String domain) {
    if (!head.uri().startsWith("/")) {
      throw new S3Error(
          400,
          "InvalidURI",
          "The URI must start with a slash. Use the gateway as the endpoint, not as a proxy");
    }
    String[] target = head.uri().split("\\?", 2);
    String path = UriText.decodePath(target[0]);
    Map<String, String> query = UriText.decodeQuery(target.length == 2 ? target[1] : "");
    String host = head.headers().get("host", "").split(":", 2)[0].toLowerCase(Locale.ROOT);
    if (!domain.isEmpty() && host.endsWith("." + domain)) {
      String bucket = host.substring(0, host.length() - domain.length() - 1);
      return new S3Request(head, path, query, bucket, path.substring(1));
    }
    String[] parts = path.substring(1).split("/", 2);
    return new S3Request(head, path, query, parts[0], parts.length == 2 ? parts[1] : "");
  }

  HttpHeaders headers() {
    return head.headers();
  }

  /** Returns "" for an absent parameter. */
  String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  /**
   * The parameters of the operation itself. Those with {@code x-} are signatures, headers or notes
   * for a log. MinIO's {@code metadata} would add to a listing what only a file's reader may see.
   */
  Map<String, String> operationQuery() {
    Map<String, String> own = new HashMap<>(query);
    own.keySet().removeIf(name -> name.regionMatches(true, 0, "x-", 0, 2));
    if (key.isEmpty()) {
      own.remove("metadata");
    }
    return own;
  }

  static boolean isAmz(String name) {
    return name.toLowerCase(Locale.ROOT).startsWith("x-amz-");
  }
}
