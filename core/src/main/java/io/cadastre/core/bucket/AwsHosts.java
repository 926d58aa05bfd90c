package io.cadastre.core.bucket;

import java.net.URI;
import java.util.regex.Pattern;

/**
 * Decides whether an endpoint is Amazon S3, whose documented behavior needs no verification. Most
 * hosts below amazonaws.com are not: load balancers, instances and endpoint services lead to any
 * server that a customer runs. An unknown host is never S3, which costs only requests.
 *
 * <p>The Python client has the same rule. Both are tested with {@code s3-hosts.csv}.
 */
public final class AwsHosts {
  /** Stands for all endpoints of S3 in the identity and the place of a mount. */
  public static final String S3 = "aws";

  private static final String REGION = "[a-z]{2,4}(-[a-z]+)+-[0-9]+";
  private static final String DOMAIN = "\\.amazonaws\\.com(\\.cn)?";

  /**
   * Only the endpoints of general purpose buckets. Directory buckets, Outposts and Object Lambda
   * list differently. The name of a bucket, an access point or a VPC endpoint may come first.
   */
  private static final Pattern S3_HOST =
      Pattern.compile(
          "(.+\\.)?(?i:"
              + String.join(
                  "|",
                  "s3(-accesspoint)?(-fips)?(\\.dualstack)?\\." + REGION,
                  "s3(-fips)?\\." + REGION + "\\.vpce",
                  "s3(-external-1|-" + REGION + ")?",
                  "s3-accelerate(\\.dualstack)?",
                  "accesspoint\\.s3-global")
              + ")"
              + "("
              + DOMAIN
              + "|\\.amazonaws\\.eu)");

  private static final Pattern AMAZON_HOST = Pattern.compile(".+" + DOMAIN);

  private AwsHosts() {}

  public static boolean isS3(URI endpoint) {
    return S3_HOST.matcher(endpoint.getHost()).matches();
  }

  /**
   * Whether this is another service that earlier releases named {@link #S3}. Such a name stays in a
   * mount until the leader has migrated it, and in backups for good.
   */
  public static boolean wasMistakenForS3(URI endpoint) {
    return AMAZON_HOST.matcher(endpoint.getHost()).matches() && !isS3(endpoint);
  }

  /**
   * The name of an endpoint's service in the identity and the place of a mount. The European
   * Sovereign Cloud has its own buckets, so it is named by its host.
   */
  public static String serviceName(URI endpoint) {
    return isS3(endpoint) && !endpoint.getHost().endsWith(".eu") ? S3 : endpoint.getAuthority();
  }
}
