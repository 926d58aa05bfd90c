package io.cadastre.gateway;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the headers that pass through the gateway. The store sees the gateway's credentials, so a
 * header that is not listed here could grant a client more than its key allows.
 */
final class ForwardedHeaders {
  static final String COPY_SOURCE = "x-amz-copy-source";

  private static final Pattern FORWARDED =
      Pattern.compile(
          "cache-control|content-(disposition|language|md5|type)|expires|range|if-.+"
              + "|x-amz-(checksum-.+|sdk-checksum-algorithm|copy-source-.+|if-match-.+"
              + "|server-side-encryption.*|storage-class|tagging|(metadata|tagging|object-annotation)-directive"
              + "|(source-)?expected-bucket-owner|request-payer|mp-object-size"
              + "|(optional-)?object-attributes|max-parts|part-number-marker"
              // With this metadata, MinIO unpacks an archive to keys of the archive's choice.
              + "|meta-(?!snowball-auto-extract).*)");

  private static final Pattern CONSUMED =
      Pattern.compile(
          "x-amz-(date|content-sha256|decoded-content-length|trailer|copy-source"
              + "|security-token|user-agent|api-version|te)");

  private static final Set<String> PRIVATE_ACLS =
      Set.of("", "private", "bucket-owner-full-control");

  /** These describe the connection to the store, or name its address. */
  private static final List<String> NOT_RETURNED =
      List.of(
          "connection",
          "keep-alive",
          "transfer-encoding",
          "upgrade",
          "trailer",
          "alt-svc",
          "location",
          "set-cookie",
          "content-location",
          "strict-transport-security");

  private ForwardedHeaders() {}

  /**
   * Refuses an unknown {@code x-amz-} header, because ignoring it could change the call's effect.
   */
  static HttpHeaders toStore(HttpHeaders given) {
    HttpHeaders forwarded = new DefaultHttpHeaders();
    for (Map.Entry<String, String> header : given) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      String value = header.getValue();
      if (FORWARDED.matcher(name).matches()
          || (name.equals("x-amz-acl") && PRIVATE_ACLS.contains(value))) {
        forwarded.add(name, value);
      } else if (name.equals("content-encoding")) {
        String stored =
            Stream.of(value.split(","))
                .filter(coding -> !coding.strip().equalsIgnoreCase(ChunkDecoder.ENCODING))
                .collect(Collectors.joining(","))
                .strip();
        if (!stored.isEmpty()) {
          forwarded.add(name, stored);
        }
      } else if (S3Request.isAmz(name) && !CONSUMED.matcher(name).matches()) {
        throw S3Error.unsupported(
            "the header " + name + (name.equals("x-amz-acl") ? ": " + value : ""));
      }
    }
    return forwarded;
  }

  static HttpHeaders toClient(HttpHeaders given) {
    HttpHeaders returned = given.copy();
    NOT_RETURNED.forEach(returned::remove);
    return returned;
  }
}
