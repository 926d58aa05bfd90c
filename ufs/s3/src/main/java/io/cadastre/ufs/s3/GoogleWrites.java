package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.S3Product;
import io.cadastre.ufs.s3.S3Options.Conditions;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.List;

/**
 * Decides whether a mount may write to Google Cloud Storage, which applies no condition of S3 to a
 * write. A mount writes only if `s3.conditions=off` accepts that. Sends nothing; thread-safe.
 */
public final class GoogleWrites {

  /** What can happen on any endpoint that enforces no condition. */
  public static final String LOSSES =
      "a create, rename or delete can destroy an object that another program writes at the same"
          + " time, and two writers can both commit one version of a table";

  private static final String RISK =
      "Google Cloud Storage ignores If-None-Match and If-Match on writes, so " + LOSSES;

  private static final String REMEDY =
      "Make the mount read-only. If nothing else writes these paths, "
          + S3Options.CONDITIONS
          + "=off allows writes, which are untested";

  private final S3Bucket bucket;

  GoogleWrites(S3Bucket bucket) {
    this.bucket = bucket;
  }

  /** Whether the bucket is known to be Google's. */
  public boolean applies() {
    return bucket.product() == S3Product.GOOGLE;
  }

  private boolean isAccepted() {
    return bucket.options().conditions() == Conditions.OFF;
  }

  /**
   * Call this before a mount becomes writable, and before each request that changes the bucket.
   *
   * @throws UfsException REFUSED
   */
  void checkWritable() {
    if (applies() && !isAccepted()) {
      throw new UfsException(Kind.REFUSED, RISK + ". " + REMEDY);
    }
  }

  /** For the user who makes a mount writable. */
  List<String> warnings() {
    return applies() ? List.of(RISK) : List.of();
  }

  /** The line of `fs check-mount`, if this class {@link #applies}. */
  public Finding finding(boolean writable) {
    if (!writable) {
      return Finding.ok("The mount is read-only, and should stay so: " + RISK);
    }
    return isAccepted()
        ? Finding.warning(RISK, "Let no other program write these paths")
        : Finding.failed(RISK, REMEDY);
  }
}
