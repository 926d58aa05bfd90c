package io.cadastre.server.api.call;

import io.cadastre.core.token.KnownToken;
import java.util.List;
import java.util.Optional;

/**
 * The sender of a request, with the identity that it has authenticated.
 *
 * @param address host and port, for the audit log
 * @param proof the identity from a certificate or a token; null if the sender presented neither
 * @param distrust why the sender may not name a user under SIMPLE authentication; empty if it may
 */
public record Principal(String address, Proof proof, Optional<String> distrust) {
  /** A sender whose connection is trusted. */
  public Principal(String address, Proof proof) {
    this(address, proof, Optional.empty());
  }

  /** The kind of certificate holder. */
  public enum Kind {
    /** A user: the certificate names no host. */
    USER,
    /** A host that is not a master of this cluster, such as a master of a peer cluster. */
    MACHINE,
    /** A master of this cluster. */
    MASTER
  }

  /**
   * An authenticated identity.
   *
   * @param token the token that was presented; null for a client certificate
   */
  public record Proof(String user, List<String> groups, Kind kind, KnownToken token) {
    /** The credential as the audit log names it. */
    String text() {
      if (token == null) {
        return "certificate";
      }
      return (IssuedTokens.isIssued(token) ? "oidc:" : "token:") + token.id();
    }
  }

  Principal with(Proof newProof) {
    return new Principal(address, newProof, distrust);
  }

  /** A sender that presented no credentials. */
  public static Principal unproven(String address) {
    return new Principal(address, null);
  }
}
