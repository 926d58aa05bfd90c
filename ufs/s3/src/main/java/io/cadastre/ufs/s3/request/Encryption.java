package io.cadastre.ufs.s3.request;

import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.UfsSettings;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The server-side encryption that a mount requests for the objects that it writes.
 *
 * @param headers of each such request; empty for the bucket's default
 */
public record Encryption(Map<String, String> headers) {
  public static final String ALGORITHM = "s3.encryption";
  public static final String KEY = "s3.encryption.key";

  /** The header of the algorithm, and the prefix of all other encryption headers. */
  public static final String HEADER = "x-amz-server-side-encryption";

  public static final String KEY_HEADER = HEADER + "-aws-kms-key-id";

  private static final String KMS = "aws:kms";

  /**
   * Reads the options. A key alone implies SSE-KMS.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static Encryption of(UfsSettings settings) {
    Optional<String> algorithm = settings.option(ALGORITHM).map(Encryption::algorithm);
    Optional<String> key = settings.option(KEY).map(String::strip);
    if (key.isEmpty()) {
      return new Encryption(algorithm.map(name -> Map.of(HEADER, name)).orElse(Map.of()));
    }
    if (!isKms(algorithm.orElse(KMS))) {
      throw MetadataException.invalid(
          "option " + KEY, "requires " + ALGORITHM + "=aws:kms or aws:kms:dsse");
    }
    if (!key.get().matches("\\p{Graph}+")) {
      throw MetadataException.invalid(
          "option " + KEY, "expected the id, ARN or alias of a KMS key");
    }
    return new Encryption(Map.of(HEADER, algorithm.orElse(KMS), KEY_HEADER, key.get()));
  }

  /** Accepts the names of the S3 API, and those of the AWS console and s3a. */
  private static String algorithm(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "aes256", "sse-s3" -> "AES256";
      case KMS, "sse-kms" -> KMS;
      case "aws:kms:dsse", "dsse-kms" -> "aws:kms:dsse";
      default ->
          throw MetadataException.invalid(
              "option " + ALGORITHM, "'" + text + "': expected AES256, aws:kms or aws:kms:dsse");
    };
  }

  private static boolean isKms(String algorithm) {
    return algorithm.startsWith(KMS);
  }

  public boolean usesKms() {
    return isKms(headers.getOrDefault(HEADER, ""));
  }

  /** Adds this encryption to an object's headers, unless the object has its own KMS key. */
  public Map<String, String> on(Map<String, String> object) {
    Map<String, String> all = new TreeMap<>(object);
    if (!isKms(object.getOrDefault(HEADER, ""))) {
      all.putAll(headers);
    }
    return all;
  }
}
