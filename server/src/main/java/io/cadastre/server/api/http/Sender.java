package io.cadastre.server.api.http;

import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.Authenticator;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.api.http.transport.Peer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.concurrent.TimeUnit;

/**
 * The sender of a connection's requests. Reading a certificate or verifying a token's signature
 * costs more than most calls, so the result is reused for a second. Revocation and expiry are still
 * checked for each request. Used only on the connection's event loop.
 */
final class Sender {
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Peer peer;
  private final Authenticator authenticator;
  private final Principal accepted;
  private Principal principal;
  private byte[] credentials;
  private long authenticatedNanos;

  Sender(Peer peer, Authenticator authenticator) {
    this.peer = peer;
    this.authenticator = authenticator;
    this.accepted = authenticator.accepted(peer.remote(), peer.local());
  }

  /** Its host and port. */
  String address() {
    return accepted.address();
  }

  /** The sender without its credentials. */
  Principal unproven() {
    return accepted;
  }

  /** Whether it has connected to a loopback address. */
  boolean usesLoopback() {
    return peer.local().getAddress().isLoopbackAddress();
  }

  /**
   * @param authorization the header of this name; null if there is none
   * @throws MetadataException as {@link Authenticator#principal(Principal, String)} does
   */
  Principal principal(String authorization) {
    long now = System.nanoTime();
    byte[] sent = authorization == null ? null : authorization.getBytes(StandardCharsets.UTF_8);
    // In constant time: a proxy may send the requests of several users over one connection.
    if (principal == null
        || now - authenticatedNanos > REUSE_NANOS
        || !MessageDigest.isEqual(sent, credentials)
        || !isStillValid()) {
      principal =
          authenticator.principal(
              authenticator.connected(accepted, peer.tlsSession().get()), authorization);
      credentials = sent;
      authenticatedNanos = now;
    }
    return principal;
  }

  private boolean isStillValid() {
    try {
      authenticator.check(principal);
      return true;
    } catch (MetadataException e) {
      // Authenticating again gives the same error as on a new connection.
      return false;
    }
  }
}
