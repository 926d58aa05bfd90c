package io.cadastre.core.bucket;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The servers with a dangerous difference from S3 that no harmless request reveals. All other
 * differences are recognized by behavior. {@link AwsHosts} recognizes S3 itself.
 */
public enum S3Product {
  /**
   * Apache Ozone. In the layout FILE_SYSTEM_OPTIMIZED, DeleteObjects removes a directory with all
   * its contents. A name that it cannot store gets status 500. Its listings need a {@link
   * MixedOrderCheck}.
   */
  OZONE,

  /** Google Cloud Storage. If-Match and If-None-Match apply only to reads. */
  GOOGLE,

  /** Neither of those. */
  OTHER,

  /** No response has shown a server or excluded Ozone, as behind a proxy that removes headers. */
  UNKNOWN;

  /** The mount option that names the server. */
  public static final String OPTION = "s3.product";

  /**
   * The global, regional, locational, mTLS and Private Service Connect endpoints. The name of a
   * bucket may come first.
   */
  private static final Pattern GOOGLE_HOST =
      Pattern.compile(
          "(?i)(.+\\.)?([a-z0-9-]+-)?storage(-[a-z0-9-]+)?"
              + "(\\.[a-z0-9-]+\\.rep|\\.mtls|\\.p)?\\.googleapis\\.com\\.?");

  private static final String REQUEST_ID = "x-amz-request-id";
  private static final Pattern OZONE_REQUEST_ID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern OZONE_HOST_ID = Pattern.compile("\\p{Alnum}{8,15}");

  /** Swift's request ids end before the second hyphen. */
  private static final Pattern CEPH_REQUEST_ID =
      Pattern.compile("tx\\p{XDigit}{21}-\\p{XDigit}{10}-.+");

  /**
   * Whether a response is from Ceph, which before release 18 gives an object a new time when its
   * tags or its ACL change. No response shows the release.
   */
  public static boolean isCeph(Function<String, Optional<String>> header) {
    return header.apply(REQUEST_ID).filter(id -> CEPH_REQUEST_ID.matcher(id).matches()).isPresent();
  }

  /** What the name of an endpoint shows. Sends nothing. */
  public static S3Product ofEndpoint(URI endpoint) {
    if (GOOGLE_HOST.matcher(endpoint.getHost()).matches()) {
      return GOOGLE;
    }
    return AwsHosts.isS3(endpoint) ? OTHER : UNKNOWN;
  }

  /** Reads a value of {@link #OPTION}; empty if it is invalid. */
  public static Optional<S3Product> ofOption(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "auto" -> Optional.of(UNKNOWN);
      case "ozone" -> Optional.of(OZONE);
      case "google" -> Optional.of(GOOGLE);
      case "other" -> Optional.of(OTHER);
      default -> Optional.empty();
    };
  }

  /** Combines two findings. Nothing undoes the recognition of a server. */
  public S3Product and(S3Product other) {
    return isRecognized() || other == UNKNOWN ? this : other;
  }

  /** Whether Ozone's faults must be guarded against. */
  public boolean mayBeOzone() {
    return this == OZONE || this == UNKNOWN;
  }

  private boolean isRecognized() {
    return this == OZONE || this == GOOGLE;
  }

  /**
   * What is known after one more response.
   *
   * @param header finds a header of the response, ignoring case
   */
  public S3Product after(Function<String, Optional<String>> header) {
    return isRecognized() ? this : and(ofResponse(header));
  }

  /** Proxies replace the server's name, but most pass on its two IDs. Ozone always sends both. */
  private static S3Product ofResponse(Function<String, Optional<String>> header) {
    if (header.apply("x-guploader-uploadid").isPresent()) {
      return GOOGLE;
    }
    if (header.apply("server").filter("Ozone"::equals).isPresent()) {
      return OZONE;
    }
    Optional<Boolean> request =
        header.apply(REQUEST_ID).map(id -> OZONE_REQUEST_ID.matcher(id).matches());
    Optional<Boolean> host =
        header.apply("x-amz-id-2").map(id -> OZONE_HOST_ID.matcher(id).matches());
    if (!request.orElse(true) || !host.orElse(true)) {
      return OTHER;
    }
    return request.isPresent() && host.isPresent() ? OZONE : UNKNOWN;
  }

  /** Whether a response is the store's own. An error without a request ID may be a proxy's. */
  public static boolean isFromStore(int status, Function<String, Optional<String>> header) {
    return status < 300 || header.apply(REQUEST_ID).isPresent() || ofResponse(header) != UNKNOWN;
  }
}
