package io.cadastre.ufs.s3;

import io.cadastre.core.testing.Slow;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.util.Map;

/**
 * The two combinations of {@link BucketMode} on which whole test suites run. One is not enough,
 * because a store without UploadPartCopy never completes a multipart copy.
 */
@Slow("each transient error costs a backoff")
public enum DemandingBucket {
  /** Every mode that AWS has. The mount trusts conditions, and copies in parts above 5 MB. */
  AWS(BucketMode.NO_PART_COPY, Map.of("s3.conditions", "on", "s3.single.copy.max", "5MB")),

  /** A compatible store without UploadPartCopy, with the default options of a custom endpoint. */
  LIMITED(BucketMode.SLOW_COMPLETION, Map.of());

  private final BucketMode omitted;
  private final Map<String, String> options;

  DemandingBucket(BucketMode omitted, Map<String, String> options) {
    this.omitted = omitted;
    this.options = options;
  }

  /** Starts an empty bucket. Only masters get its transient errors. */
  public MemoryS3 start() {
    MemoryBucket bucket = new MemoryBucket(BucketMode.values());
    bucket.faults().disable(omitted);
    bucket.faults().limitTo(Request::isFromMaster);
    return new MemoryS3(bucket);
  }

  /** A mutable map of the mount options. */
  public Map<String, String> options(MemoryS3 server) {
    Map<String, String> all = server.options();
    all.putAll(options);
    return all;
  }
}
