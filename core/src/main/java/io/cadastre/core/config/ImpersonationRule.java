package io.cadastre.core.config;

import java.util.List;

/**
 * One entry of {@link SecurityKeys#SECURITY_IMPERSONATION_RULES}: on whose behalf an engine may
 * act.
 *
 * @param engine the user that the engine authenticates as
 * @param target a user, {@code @GROUP}, or {@code *}
 */
public record ImpersonationRule(String engine, String target) {
  private static final String EVERY_USER = "*";
  private static final String GROUP_PREFIX = "@";

  /**
   * @throws IllegalArgumentException if the text is not {@code ENGINE=TARGET}
   */
  static ImpersonationRule parse(String text) {
    int equals = text.indexOf('=');
    if (equals < 0) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' names no engine; write ENGINE="
              + text
              + " for each entry, and put a name with spaces in quotes");
    }
    String engine = text.substring(0, equals);
    String target = text.substring(equals + 1);
    if (engine.isEmpty() || target.isEmpty() || target.equals(GROUP_PREFIX)) {
      throw new IllegalArgumentException("'" + text + "' lacks a name");
    }
    if (engine.startsWith(GROUP_PREFIX) || engine.contains(EVERY_USER)) {
      throw new IllegalArgumentException("'" + text + "': the engine must be one user");
    }
    if (target.contains(EVERY_USER) && !target.equals(EVERY_USER)) {
      throw new IllegalArgumentException("'" + text + "': * cannot be part of a name");
    }
    return new ImpersonationRule(engine, target);
  }

  public boolean namesGroup() {
    return target.startsWith(GROUP_PREFIX);
  }

  String group() {
    return target.substring(GROUP_PREFIX.length());
  }

  /** Whether the rule covers a user who is in these groups. */
  public boolean covers(String user, List<String> groups) {
    return namesGroup()
        ? groups.contains(group())
        : target.equals(EVERY_USER) || target.equals(user);
  }

  @Override
  public String toString() {
    return engine + "=" + target;
  }
}
