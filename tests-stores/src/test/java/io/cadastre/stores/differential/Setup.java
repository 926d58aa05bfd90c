package io.cadastre.stores.differential;

import io.cadastre.ufs.s3.BucketMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;

/** The stores on which the test runs. */
enum Setup {
  LOCAL,
  HDFS,
  S3,
  S3_KMS,
  S3_ARCHIVE,
  S3_NO_PART_COPY,
  S3_SLOW_COMPLETION,
  S3_ERRORS;

  static Setup named(String name) {
    return Stream.of(values())
        .filter(setup -> setup.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "Unknown store " + name + "; use one of " + Arrays.toString(values())));
  }

  Store open(Path directory) throws IOException {
    return switch (this) {
      case LOCAL -> new LocalStore(directory);
      case HDFS -> new HdfsStore();
      case S3 -> new BucketStore(directory);
      case S3_KMS ->
          new BucketStore(directory, BucketMode.NEW_ETAGS, BucketMode.ENCRYPTION_REQUIRED)
              .withTrustedConditions();
      case S3_ARCHIVE -> new BucketStore(directory, BucketMode.NEW_ETAGS).withArchivedObjects();
      case S3_NO_PART_COPY -> new BucketStore(directory, BucketMode.NO_PART_COPY);
      case S3_SLOW_COMPLETION -> new BucketStore(directory, BucketMode.SLOW_COMPLETION);
      case S3_ERRORS ->
          new BucketStore(directory, BucketMode.FAILING_DELETES, BucketMode.CONFLICTS)
              .withTrustedConditions()
              .withExpiringCredentials();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
