package io.cadastre.server.transaction.access;

import io.cadastre.core.api.proto.Identity;
import io.cadastre.core.api.proto.Origin;
import io.cadastre.server.state.admission.User;
import java.util.List;

/**
 * On whose behalf a call runs.
 *
 * @param user never empty
 * @param superuser passes every permission check: the configured super-user, or a member of the
 *     super-group
 * @param address where the call came from, for the audit log
 * @param proof the credential, for the audit log; empty if there was none
 * @param actor the impersonator who calls on behalf of the user; empty if there is none
 * @param via the address of the master that has forwarded the call; empty if none has
 * @param recheck see {@link #checkAgain}
 */
public record Caller(
    String user,
    List<String> groups,
    boolean superuser,
    String address,
    String proof,
    String actor,
    String via,
    Runnable recheck) {
  public Caller {
    groups = List.copyOf(groups);
  }

  /** A caller whose rights cannot change. */
  public Caller(
      String user,
      List<String> groups,
      boolean superuser,
      String address,
      String proof,
      String actor,
      String via) {
    this(user, groups, superuser, address, proof, actor, via, () -> {});
  }

  /** A caller without credentials, whose name is trusted. */
  public Caller(String user, List<String> groups, boolean superuser, String address) {
    this(user, groups, superuser, address, "", "", "");
  }

  /**
   * Checks that the request would still resolve to this caller. A request that has waited, or that
   * streams, calls this before it delivers or changes anything more. Reads only memory.
   *
   * @throws io.cadastre.core.error.MetadataException what a new request would get if its token is
   *     no longer valid, or if it may no longer act as this user; BUSY if the groups have changed,
   *     so that a retry is authorized with the new ones
   */
  public void checkAgain() {
    recheck.run();
  }

  /** Whose share of the master's limits the call counts against. */
  public User share() {
    return new User(user, superuser);
  }

  /** This caller, for a request that is forwarded to another master. */
  public io.cadastre.core.api.proto.Caller forwarded() {
    return io.cadastre.core.api.proto.Caller.newBuilder()
        .setUser(user)
        .addAllGroups(groups)
        .setOrigin(
            Origin.newBuilder().setAddress(address).setAuthentication(proof).setImpersonator(actor))
        .build();
  }

  /** What the caller may learn about itself. */
  public Identity identity() {
    return Identity.newBuilder()
        .setUser(user)
        .addAllGroups(groups)
        .setSuperuser(superuser)
        .setAuthentication(proof)
        .setImpersonator(actor)
        .build();
  }

  /** The master itself. */
  public static Caller system(String superuser) {
    return new Caller(superuser, List.of(), true, "internal");
  }
}
