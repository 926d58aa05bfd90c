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
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Handles secret mount options. They are journaled only as references, which each master resolves,
 * and are never shown. An option is secret if a store {@linkplain
 * UnderFileSystemFactory#secretOptions declares} it, or if its name suggests it, so that a mistyped
 * option or a plug-in without a declaration leaks nothing. Stateless.
 */
public final class SecretOptions {
  /** The text that is shown instead of a secret. */
  public static final String HIDDEN = "***";

  /** Every release has stored the options with these words only as references. */
  private static final List<String> WORDS =
      List.of("secret", "password", "passwd", "token", "credential", "access.key", "accesskey");

  /** An earlier release may have stored such an option literally. Its mount must still open. */
  private static final Pattern MORE_WORDS =
      Pattern.compile(
          "(account|shared|storage)[._-]?key|connection[._-]?string|(^|[._-])sas($|[._-])");

  private SecretOptions() {}

  /** Whether the name alone suggests a secret. */
  public static boolean isSecret(String name) {
    return isAlwaysReference(name) || MORE_WORDS.matcher(name.toLowerCase(Locale.ROOT)).find();
  }

  private static boolean isAlwaysReference(String name) {
    return WORDS.stream().anyMatch(name.toLowerCase(Locale.ROOT)::contains);
  }

  private static boolean isSecret(String name, Set<String> declared) {
    return declared.contains(name) || isSecret(name);
  }

  private static boolean needsResolving(MountOption option, Set<String> declared) {
    return isAlwaysReference(option.name())
        || (isSecret(option.name(), declared) && SecretReference.isReference(option.value()));
  }

  /** As {@link #check(String, String, Set)}, by the name alone. */
  public static void check(String name, String value) {
    check(name, value, Set.of());
  }

  /**
   * Rejects a secret that was given literally.
   *
   * @param declared see {@link UnderFileSystems#secretOptions}
   * @throws MetadataException INVALID_ARGUMENT, saying what to write instead; the message never
   *     includes the value
   */
  public static void check(String name, String value, Set<String> declared) {
    if (isSecret(name, declared) && !SecretReference.isReference(value)) {
      throw MetadataException.invalid(
          "option " + name,
          "contains a secret, which must not be written to the journal; pass env:NAME or"
              + " file:/path, which each master resolves");
    }
  }

  /** As {@link #check(String, String)}, but accepts whatever an earlier release may have stored. */
  public static void checkStored(String name, String value) {
    if (isAlwaysReference(name)) {
      check(name, value);
    }
  }

  /** As {@link #resolve(List, Set)}, by the names alone. */
  public static Map<String, String> resolve(List<MountOption> options) {
    return resolve(options, Set.of());
  }

  /**
   * Returns the options for the store, with each reference resolved on this machine.
   *
   * @throws MetadataException STORE_REFUSED if a secret cannot be read
   */
  public static Map<String, String> resolve(List<MountOption> options, Set<String> declared) {
    Map<String, String> resolved = new HashMap<>();
    for (MountOption option : options) {
      resolved.put(
          option.name(),
          needsResolving(option, declared) ? read(option.name(), option.value()) : option.value());
    }
    return resolved;
  }

  /** As {@link #areInFiles(List, Set)}, by the names alone. */
  public static boolean areInFiles(List<MountOption> options) {
    return areInFiles(options, Set.of());
  }

  /** Whether any secret is in a file, which may change while the store is open. */
  public static boolean areInFiles(List<MountOption> options, Set<String> declared) {
    return options.stream()
        .anyMatch(option ->
            needsResolving(option, declared) && SecretReference.of(option.value()).isInFile());
  }

  /** Adds the reference of each secret that an error names, because the store does not know it. */
  public static MetadataException explained(MetadataException error, List<MountOption> options) {
    for (MountOption option : options) {
      if (needsResolving(option, Set.of()) && error.getMessage().contains(option.name())) {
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
