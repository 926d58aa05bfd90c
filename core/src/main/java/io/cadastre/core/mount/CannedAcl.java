package io.cadastre.core.mount;

import io.cadastre.core.error.MetadataException;
import java.util.List;

/** The mount option that gives new S3 objects a canned ACL. Masters and gateways read it. */
public final class CannedAcl {
  public static final String OPTION = "s3.acl";
  public static final String HEADER = "x-amz-acl";

  private static final List<String> NAMES =
      List.of(
          "bucket-owner-full-control",
          "bucket-owner-read",
          "private",
          "authenticated-read",
          "aws-exec-read",
          "public-read",
          "public-read-write");

  private CannedAcl() {}

  /**
   * Returns the header's value. Also accepts the spellings of s3a and Trino, such as {@code
   * BucketOwnerFullControl} and {@code BUCKET_OWNER_FULL_CONTROL}.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static String parse(String text) {
    return NAMES.stream()
        .filter(name -> withoutSeparators(name).equalsIgnoreCase(withoutSeparators(text)))
        .findFirst()
        .orElseThrow(() ->
            MetadataException.invalid(
                "option " + OPTION, "'" + text + "': expected one of " + String.join(", ", NAMES)));
  }

  private static String withoutSeparators(String text) {
    return text.replaceAll("[-_\\s]", "");
  }
}
