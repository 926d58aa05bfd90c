package io.cadastre.core.secret;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The store credentials that this process has read, so that a {@link Redactor} still knows them
 * after a key rotation or an unmount. Process-wide, like the log that may contain them.
 * Thread-safe.
 */
public final class ResolvedSecrets {
  /** Session tokens rotate for ever; the least recently read secret is forgotten. */
  private static final int MAX_SECRETS = 1_000;

  private static final Set<String> SECRETS = new LinkedHashSet<>();

  private ResolvedSecrets() {}

  public static synchronized void remember(String secret) {
    SECRETS.remove(secret);
    SECRETS.add(secret);
    if (SECRETS.size() > MAX_SECRETS) {
      SECRETS.remove(SECRETS.iterator().next());
    }
  }

  public static synchronized List<String> all() {
    return List.copyOf(SECRETS);
  }
}
