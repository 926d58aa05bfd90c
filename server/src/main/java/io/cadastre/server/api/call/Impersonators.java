package io.cadastre.server.api.call;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ImpersonationRule;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The users who may act on behalf of other users. Immutable. */
public final class Impersonators {
  private final Map<String, List<ImpersonationRule>> rules;
  private final Set<String> unlimited;

  /**
   * @param listed may act as any user, except those who have a rule
   */
  public Impersonators(Collection<String> listed, List<ImpersonationRule> allRules) {
    rules = allRules.stream().collect(Collectors.groupingBy(ImpersonationRule::engine));
    unlimited =
        listed.stream()
            .filter(user -> !rules.containsKey(user))
            .collect(Collectors.toUnmodifiableSet());
  }

  public static Impersonators of(Configuration configuration) {
    return new Impersonators(
        configuration.get(ConfigKeys.SECURITY_IMPERSONATORS),
        configuration.get(ConfigKeys.SECURITY_IMPERSONATION_RULES));
  }

  /** The users who may act as any user, with any groups. */
  public Set<String> unlimited() {
    return unlimited;
  }

  /** Whether rules decide on whose behalf this user may act. */
  boolean isLimited(String engine) {
    return !rules.isEmpty() && rules.containsKey(engine);
  }

  /** Whether a rule of a limited impersonator covers a user who is in these groups. */
  boolean allows(String engine, String user, List<String> groups) {
    return rules.get(engine).stream().anyMatch(rule -> rule.covers(user, groups));
  }
}
