package io.cadastre.stores.differential;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.RealS3;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stores on which the test runs.
 *
 * <p>In s3-archive, some objects refuse reads and copies. In s3-slow-completion, a multipart
 * completion gets 504, and takes effect later.
 */
enum Setup {
  LOCAL,
  HDFS,
  S3,
  S3_KMS,
  S3_ARCHIVE,
  S3_NO_PART_COPY,
  S3_SLOW_COMPLETION,
  S3_ERRORS,
  @Needs(Tool.MINIO)
  MINIO,
  @Needs(Tool.SEAWEEDFS)
  SEAWEEDFS,
  @Needs(Tool.CEPH)
  CEPH,
  @Needs(Tool.GARAGE)
  GARAGE,
  @Needs(Tool.SWIFT)
  SWIFT,
  OZONE_FSO,
  OZONE_OBS;

  /** All but the real S3 servers that {@link RealS3#selected} omits. */
  static List<Setup> selected() {
    return Stream.of(values())
        .filter(setup -> setup.server().map(RealS3.selected()::contains).orElse(true))
        .toList();
  }

  private Optional<RealS3> server() {
    return RealS3.named(toString());
  }

  static Setup named(String name) {
    return Stream.of(values())
        .filter(setup -> setup.toString().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "Unknown store " + name + "; use one of " + Arrays.toString(values())));
  }

  Store open(Path directory) throws IOException {
    return switch (this) {
      case LOCAL -> new LocalStore(directory);
      case HDFS -> new HdfsStore();
      case S3 -> new MemoryBucketStore(directory);
      case S3_KMS ->
          new MemoryBucketStore(directory, BucketMode.NEW_ETAGS, BucketMode.ENCRYPTION_REQUIRED)
              .withTrustedConditions();
      case S3_ARCHIVE ->
          new MemoryBucketStore(directory, BucketMode.NEW_ETAGS).withArchivedObjects();
      case S3_NO_PART_COPY -> new MemoryBucketStore(directory, BucketMode.NO_PART_COPY);
      case S3_SLOW_COMPLETION -> new MemoryBucketStore(directory, BucketMode.SLOW_COMPLETION);
      case S3_ERRORS ->
          new MemoryBucketStore(directory, BucketMode.FAILING_DELETES, BucketMode.CONFLICTS)
              .withTrustedConditions()
              .withExpiringCredentials();
      case MINIO, SEAWEEDFS, CEPH, GARAGE, SWIFT, OZONE_FSO, OZONE_OBS ->
          new RealBucketStore(directory, server().orElseThrow());
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
