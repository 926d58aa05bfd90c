package io.cadastre.server.transaction;

import io.cadastre.server.admission.User;
import java.util.List;

/**
 * On whose behalf a call runs.
 *
 * @param user never empty
 * @param superuser passes every permission check: the configured super-user, or a member of the
 *     super-group
 * @param address where the call came from, for the audit log
 * @param proof how it was proven who calls, for the audit log; empty if it was not
 * @param actor who calls in the name of the user, for the audit log; empty if he does so himself
 */
public record Caller(
    String user,
    List<String> groups,
    boolean superuser,
    String address,
    String proof,
    String actor) {
  public Caller {
    groups = List.copyOf(groups);
  }

  /** Who calls for himself, and is believed. */
  public Caller(String user, List<String> groups, boolean superuser, String address) {
    this(user, groups, superuser, address, "", "");
  }

  /** Whose share of the master's limits the call counts against. */
  public User share() {
    return new User(user, superuser);
  }

  /** The master itself. */
  public static Caller system(String superuser) {
    return new Caller(superuser, List.of(), true, "internal");
  }
}
