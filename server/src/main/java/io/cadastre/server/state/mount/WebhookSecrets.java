package io.cadastre.server.state.mount;

import io.cadastre.core.config.TypedText;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.secret.ResolvedSecrets;
import io.cadastre.ufs.spi.SecretOptions;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The secrets that a mount's webhook accepts, and the only parser of their file. A comment or an
 * invalid line gives no secret, and the other lines stay valid. No store reads the file, so a
 * mistake in it stops only the events. Immutable.
 */
public final class WebhookSecrets {
  private static final int MIN_LENGTH = 16;

  /** Such a secret needs no escaping in a URL, a header or a shell. A line of dashes is not one. */
  private static final Pattern SECRET =
      Pattern.compile("(?=.*\\p{Alnum})[\\w.~+/=-]{" + MIN_LENGTH + ",}");

  private final List<String> secrets;
  private final Optional<MetadataException> problem;

  private WebhookSecrets(List<String> secrets, Optional<MetadataException> problem) {
    this.secrets = List.copyOf(secrets);
    this.problem = problem;
  }

  /** Whether this option gives its mount a webhook. */
  public static boolean isOption(MountOption option) {
    return MountOption.WEBHOOK_SECRETS.contains(option.name());
  }

  /** Reads the current secrets. Options without a webhook have none, and no problem. */
  public static WebhookSecrets read(List<MountOption> options) {
    List<MountOption> option = options.stream().filter(WebhookSecrets::isOption).toList();
    if (option.isEmpty()) {
      return new WebhookSecrets(List.of(), Optional.empty());
    }
    try {
      String name = option.get(0).name();
      return parse(name, SecretOptions.resolve(option).get(name));
    } catch (MetadataException unreadable) {
      return new WebhookSecrets(List.of(), Optional.of(unreadable));
    }
  }

  static WebhookSecrets parse(String option, String text) {
    List<String> secrets = new ArrayList<>();
    int invalidLine = 0;
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      List<String> words =
          TypedText.words(TypedText.withoutComment(lines.get(i))).stream()
              .map(TypedText::unquoted)
              .toList();
      if (words.stream().allMatch(SECRET.asMatchPredicate())) {
        secrets.addAll(words);
      } else if (invalidLine == 0) {
        invalidLine = i + 1;
      }
    }
    secrets.forEach(ResolvedSecrets::remember);
    return new WebhookSecrets(
        secrets,
        invalidLine > 0 || secrets.isEmpty()
            ? Optional.of(
                invalid(
                    option,
                    secrets.isEmpty() ? "no line is valid" : "line " + invalidLine + " is invalid"))
            : Optional.empty());
  }

  /** Quotes no line, because /health shows the message without authentication. */
  private static MetadataException invalid(String option, String cause) {
    return MetadataException.invalid(
        "option " + option,
        cause
            + "; expected secrets of at least "
            + MIN_LENGTH
            + " letters and digits, one on each line, and # before a comment. `openssl rand -hex"
            + " 32` prints a secret");
  }

  /** The time of this check does not depend on how much of a secret is right. */
  public boolean accepts(String sent) {
    boolean found = false;
    for (String secret : secrets) {
      found |=
          MessageDigest.isEqual(
              sent.getBytes(StandardCharsets.UTF_8), secret.getBytes(StandardCharsets.UTF_8));
    }
    return found;
  }

  /** The valid secrets, for their redaction. */
  public List<String> values() {
    return secrets;
  }

  /** Why the webhook may refuse a sender that the operator has meant to allow. */
  public Optional<MetadataException> problem() {
    return problem;
  }

  /**
   * Refuses a file that has any problem.
   *
   * @throws MetadataException INVALID_ARGUMENT, or STORE_REFUSED if it cannot be read
   */
  void check() {
    if (problem.isPresent()) {
      throw problem.get();
    }
  }
}
