package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.AwsHosts;
import io.cadastre.ufs.spi.RootCheck;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import java.time.Duration;
import java.util.Optional;

/**
 * Names a root: `s3:endpoint:bucket/prefix`. S3 has nothing that would tell a bucket from another
 * that was made later under its name. That the bucket is there is asked now and then only: every
 * listing and lookup fails by itself when it is not.
 */
final class BucketIdentity {
  private static final Duration CHECK_TTL = Duration.ofSeconds(30);
  private static final int LONGEST = 512;

  private final S3Bucket bucket;
  private final String endpoint;
  private final String identity;
  private final RootCheck check = new RootCheck(CHECK_TTL, this::verify);

  BucketIdentity(S3Bucket bucket) {
    this.bucket = bucket;
    this.endpoint = endpoint(bucket.options());
    this.identity = of(endpoint);
  }

  /** Names whom requests with these options go to. */
  static String endpoint(S3Options options) {
    return options.endpoint().map(AwsHosts::serviceName).orElse(AwsHosts.S3);
  }

  /** Like {@link #endpoint}, but includes an endpoint that this host's configuration names. */
  static String foundEndpoint(S3Options options) {
    S3Clients.Connected connected = S3Clients.connect(options, new RequestMeter());
    connected.client().close();
    return endpoint(connected.options());
  }

  /** Names a bucket, as {@link StorePlace#realm} has it. */
  static String realm(String endpoint, String bucket) {
    return "s3:" + endpoint + ":" + bucket;
  }

  /** The whole name, which an identity may have to cut. */
  StorePlace place() {
    return new StorePlace(
        realm(endpoint, bucket.name()), StorePlace.trimmed(bucket.directoryKey("")));
  }

  private String of(String endpoint) {
    String root = "s3:" + endpoint + ":" + bucket.name() + "/" + bucket.directoryKey("");
    // Of a longer one the end says more than the beginning.
    return root.length() <= LONGEST
        ? root
        : Integer.toHexString(root.hashCode()) + ":" + root.substring(root.length() - LONGEST + 16);
  }

  boolean isSame(String mounted, String now) {
    return mounted.equals(now) || corrected(mounted).equals(Optional.of(now));
  }

  /**
   * The identity of a mount that an earlier release took for AWS. That happened if only the
   * master's host named the endpoint, and for every host below amazonaws.com.
   */
  Optional<String> corrected(String mounted) {
    S3Options options = bucket.options();
    boolean mistaken =
        options.foundEndpoint()
            ? !options.hasAwsEndpoint()
            : options.endpoint().filter(AwsHosts::wasMistakenForS3).isPresent();
    return mistaken && mounted.equals(of(AwsHosts.S3)) ? Optional.of(identity) : Optional.empty();
  }

  String get(StoreDeadline deadline) {
    return check.identity(deadline);
  }

  private String verify(StoreDeadline deadline) {
    bucket.checkExists(deadline);
    bucket.learnOrder(deadline);
    return identity;
  }
}
