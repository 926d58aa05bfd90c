package io.cadastre.client;

import io.cadastre.core.user.ProcessUser;
import java.util.List;
import java.util.Objects;

/**
 * The caller's identity, which is sent with each call. With SIMPLE authentication, the masters
 * trust it without verification.
 *
 * @param user a user name; empty for the user of the client's token
 * @param groups the names of the user's groups; may be empty
 */
public record CallerIdentity(String user, List<String> groups) {
  public CallerIdentity {
    Objects.requireNonNull(user, "user");
    groups = List.copyOf(groups);
  }

  /** Returns the user of this process, without groups. */
  public static CallerIdentity ofProcess() {
    return new CallerIdentity(ProcessUser.name(), List.of());
  }

  io.cadastre.core.api.proto.Caller toProto() {
    return io.cadastre.core.api.proto.Caller.newBuilder()
        .setUser(user)
        .addAllGroups(groups)
        .build();
  }
}
