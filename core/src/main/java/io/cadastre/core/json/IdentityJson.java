package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.Identity;

/** A caller's identity, as the command line and the HTTP API show it. Stateless. */
public final class IdentityJson {
  private static final JsonMapping<Identity> IDENTITY =
      JsonMapping.of(
              Identity.class,
              "Identity",
              "The identity with which a master runs a caller's requests.")
          .has("user", STRING, "The user whose permissions apply.")
          .has("groups", STRING.array(), "The user's groups.")
          .has("superuser", BOOLEAN, "Whether the user bypasses all permission checks.")
          .has("authentication", STRING, "`simple`, `certificate`, `token:ID` or `oidc:ID`.")
          .from(IdentityJson::authentication)
          .nullable(
              "impersonator", STRING, "The authenticated user who calls on behalf of `user`.");

  public static final Schema SCHEMA =
      IDENTITY.schema().has("node", STRING, "The master that responded.");

  private IdentityJson() {}

  /**
   * @param node the master that has resolved the identity
   */
  public static Json of(Identity identity, String node) {
    return IDENTITY.toJson(identity).put("node", node);
  }

  /** The credential, or {@code simple} if there is none. */
  public static String authentication(Identity identity) {
    return identity.getAuthentication().isEmpty() ? "simple" : identity.getAuthentication();
  }
}
