package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.KeyQuery;
import io.cadastre.core.path.NamespacePath;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;

/**
 * The parameters of ListObjects or ListObjectsV2.
 *
 * @param after the page starts after this key or common prefix; empty for the first page
 */
record ListRequest(
    S3Request request, boolean v2, String prefix, String delimiter, String after, int maxKeys) {
  /** A token is this version and the last key, so it never expires and works on any gateway. */
  private static final String TOKEN_VERSION = "1";

  static ListRequest parse(S3Request request) {
    boolean v2 = request.query().containsKey("list-type");
    if (v2 && !request.parameter("list-type").equals("2")) {
      throw S3Error.invalid("list-type must be 2");
    }
    if (!Set.of("", "url").contains(request.parameter("encoding-type"))) {
      throw S3Error.invalid("encoding-type must be url");
    }
    String token = request.parameter("continuation-token");
    String after =
        token.isEmpty() ? request.parameter(v2 ? "start-after" : "marker") : decodeToken(token);
    return new ListRequest(
        request,
        v2,
        request.parameter("prefix"),
        request.parameter("delimiter"),
        after,
        count(request, "max-keys", BucketKeys.MAX_KEYS));
  }

  static int count(S3Request request, String name, int otherwise) {
    String text = request.parameter(name);
    if (text.isEmpty()) {
      return otherwise;
    }
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw S3Error.invalid(name + " must be a number from 0 to " + Integer.MAX_VALUE);
    }
    return Integer.parseInt(text);
  }

  static String token(String after) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString((TOKEN_VERSION + after).getBytes(UTF_8));
  }

  private static String decodeToken(String token) {
    if (token.matches("[\\w-]+") && token.length() % 4 != 1) {
      String after =
          new String(Base64.getUrlDecoder().decode(token), UTF_8).substring(TOKEN_VERSION.length());
      if (token(after).equals(token)) {
        return after;
      }
    }
    throw S3Error.invalid("The continuation token is not one that a gateway has returned");
  }

  int limit() {
    return Math.min(maxKeys, BucketKeys.MAX_KEYS);
  }

  boolean fetchesOwner() {
    return request.parameter("fetch-owner").equalsIgnoreCase("true");
  }

  boolean urlEncoded() {
    return !request.parameter("encoding-type").isEmpty();
  }

  KeyQuery toQuery(Mount mount) {
    boolean inside = !after.isEmpty() && after.startsWith(prefix);
    boolean beyond = !inside && NamespacePath.compareNames(after, prefix) > 0;
    boolean checksOwner = request.headers().contains("x-amz-expected-bucket-owner");
    return new KeyQuery(
        mount.relative(prefix),
        delimiter,
        inside ? Optional.of(mount.relative(after)) : Optional.empty(),
        limit(),
        beyond || checksOwner || fetchesOwner());
  }
}
