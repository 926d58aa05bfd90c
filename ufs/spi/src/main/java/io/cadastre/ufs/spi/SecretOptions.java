package io.cadastre.ufs.spi;

import io.cadastre.core.config.SecretReference;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.secret.ResolvedSecrets;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Handles secret mount options. They are journaled only as references, which each master resolves,
 * and are never shown. Stateless.
 */
public final class SecretOptions {
  /** The text that is shown instead of a secret. */
  public static final String HIDDEN = "***";

  private static final List<String> WORDS =
      List.of("secret", "password", "passwd", "token", "credential", "access.key", "accesskey");

  private SecretOptions() {}

  /** Whether an option of this name holds a secret. */
  public static boolean isSecret(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return WORDS.stream().anyMatch(lower::contains);
  }

  /**
   * Rejects a secret that was given literally.
   *
   * @throws MetadataException INVALID_ARGUMENT, saying what to write instead; the message never
   *     includes the value
   */
  public static void check(String name, String value) {
    if (isSecret(name) && !SecretReference.isReference(value)) {
      throw MetadataException.invalid(
          "option " + name,
          "contains a secret, which must not be written to the journal; pass env:NAME or"
              + " file:/path, which each master resolves");
    }
  }

  /**
   * Returns the options for the store, with each reference resolved on this machine.
   *
   * @throws MetadataException STORE_REFUSED if a secret cannot be read
   */
  public static Map<String, String> resolve(List<MountOption> options) {
    Map<String, String> resolved = new HashMap<>();
    for (MountOption option : options) {
      resolved.put(
          option.name(),
          isSecret(option.name()) ? read(option.name(), option.value()) : option.value());
    }
    return resolved;
  }

  /** Whether any secret is in a file, which may change while the store is open. */
  public static boolean areInFiles(List<MountOption> options) {
    return options.stream()
        .anyMatch(
            option -> isSecret(option.name()) && SecretReference.of(option.value()).isInFile());
  }

  /** Adds the reference of each secret that an error names, because the store does not know it. */
  public static MetadataException explained(MetadataException error, List<MountOption> options) {
    for (MountOption option : options) {
      if (isSecret(option.name()) && error.getMessage().contains(option.name())) {
        error.with(option.name(), option.value());
      }
    }
    return error;
  }

  private static String read(String name, String reference) {
    try {
      String secret = SecretReference.of(reference).read();
      ResolvedSecrets.remember(secret);
      return secret;
    } catch (IOException | IllegalArgumentException e) {
      throw new MetadataException(
              ErrorCode.STORE_REFUSED, "Option " + name + ", on this master: " + e.getMessage())
          .with("reference", reference);
    }
  }
}
