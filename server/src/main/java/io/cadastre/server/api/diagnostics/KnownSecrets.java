package io.cadastre.server.api.diagnostics;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.SecretReference;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.secret.Redactor;
import io.cadastre.core.secret.ResolvedSecrets;
import io.cadastre.server.state.mount.WebhookSecrets;
import io.cadastre.ufs.spi.SecretOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the secret values that this master can know, so that they are redacted even where
 * nothing around them marks them as secrets. Thread-safe.
 */
final class KnownSecrets {
  private static final Logger LOG = LoggerFactory.getLogger(KnownSecrets.class);
  private static final Pattern USER_AND_PASSWORD = Pattern.compile("[^:]*:(.+)");

  private final Configuration configuration;
  private final Supplier<List<MountOption>> mountOptions;

  KnownSecrets(Configuration configuration, Supplier<List<MountOption>> mountOptions) {
    this.configuration = configuration;
    this.mountOptions = mountOptions;
  }

  /** Knows the secrets in this process's memory. It reads neither a file nor the journal. */
  Redactor inMemory() {
    return new Redactor(remembered());
  }

  /**
   * Also knows the secrets to which mounts and backups refer. A log outlives its process, so it may
   * hold a secret that this process has not read yet.
   */
  Redactor forLogs() {
    List<String> secrets = remembered();
    for (MountOption option : mountOptions.get()) {
      addOption(option.name(), option.value(), secrets);
      secrets.addAll(WebhookSecrets.read(List.of(option)).values());
    }
    configuration
        .get(ConfigKeys.BACKUP_OPTIONS)
        .forEach((name, value) -> addOption(name, value, secrets));
    return new Redactor(secrets);
  }

  private List<String> remembered() {
    List<String> secrets = new ArrayList<>(ResolvedSecrets.all());
    List<Map.Entry<String, String>> named = new ArrayList<>(ProcessFacts.namedValues());
    named.addAll(configuration.get(ConfigKeys.BACKUP_OPTIONS).entrySet());
    named.forEach(value -> add(value.getKey(), value.getValue(), secrets));
    // The name of a configuration key says nothing: no key holds a secret by design.
    configuration.explicit().values().forEach(value -> add("", value, secrets));
    ManagementFactory.getRuntimeMXBean()
        .getInputArguments()
        .forEach(argument -> add("", argument, secrets));
    return secrets;
  }

  private static void addOption(String name, String value, List<String> secrets) {
    add(name, value, secrets);
    if (SecretOptions.isSecret(name) && SecretReference.isReference(value)) {
      try {
        secrets.add(SecretReference.of(value).read());
      } catch (IOException e) {
        LOG.debug("Cannot read the secret of the option {}", name, e);
      }
    }
  }

  private static void add(String name, String value, List<String> secrets) {
    if (Redactor.isSecretName(name) && !SecretReference.isReference(value)) {
      secrets.add(value);
    }
    Redactor.secretsIn(value).stream().flatMap(KnownSecrets::withParts).forEach(secrets::add);
  }

  /** A secret that was found by its form may include a user name, quotes, or the next option. */
  private static Stream<String> withParts(String found) {
    Matcher login = USER_AND_PASSWORD.matcher(found);
    String secret = login.matches() ? login.group(1) : found;
    return Stream.of(
        found,
        secret,
        decoded(secret),
        found.replaceAll("^[\"']|[\"']$", ""),
        found.split("[,;&]", 2)[0]);
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException notEncoded) {
      return text;
    }
  }
}
