package io.cadastre.server.api.call;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.config.Authentication;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.CertificateHosts;
import io.cadastre.core.tls.CertificateUser;
import io.cadastre.core.token.AccessToken;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.core.user.TrustedUsers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Identifies the sender of a request by its token, or else by the certificate of its connection.
 * {@link CallerResolver} decides what the sender may do. Thread-safe.
 *
 * <p>A follower may not have applied a new token yet. Over HTTP it catches up before it rejects a
 * token, and the Java client turns to the leader.
 */
public final class Authenticator {
  private static final String BEARER = "Bearer ";

  /** Credentials for a proxy in front of the master, which the proxy may pass on. */
  private static final Pattern PROXY_SCHEME =
      Pattern.compile("(?:Basic|Digest|Negotiate|NTLM) ", Pattern.CASE_INSENSITIVE);

  private final Set<Authentication> authentication;
  private final TrustedUsers trusted;
  private final Supplier<? extends Collection<String>> masterHosts;
  private final Supplier<TokenTable> tokens;
  private final IssuedTokens issued;
  private final Consumer<KnownToken> used;

  /**
   * @param issued checks tokens of an issuer; empty if none are taken
   * @param masterHosts hosts of the masters of this cluster, by which their certificates are known
   * @param tokens those that the cluster knows now
   * @param used receives a token each time it is found valid
   */
  public Authenticator(
      Set<Authentication> authentication,
      TrustedUsers trusted,
      Optional<IssuedTokens> issued,
      Supplier<? extends Collection<String>> masterHosts,
      Supplier<TokenTable> tokens,
      Consumer<KnownToken> used) {
    this.used = used;
    this.trusted = trusted;
    this.authentication = authentication;
    this.issued = issued.orElse(null);
    this.masterHosts = masterHosts;
    this.tokens = tokens;
  }

  /**
   * Who may name a user under SIMPLE authentication.
   *
   * @throws MetadataException INVALID_ARGUMENT if this system cannot tell its users apart
   */
  public static TrustedUsers trustedUsers(Configuration configuration) {
    if (configuration.get(ConfigKeys.SECURITY_INSECURE_NETWORK)
        || !configuration.get(ConfigKeys.SECURITY_AUTHENTICATION).contains(Authentication.SIMPLE)) {
      return TrustedUsers.ALL;
    }
    try {
      return TrustedUsers.ownUserAndRoot()
          .orElseThrow(() -> new IOException("it has neither sock_diag nor /proc/net/tcp"));
    } catch (IOException e) {
      throw MetadataException.invalid(
          ConfigKeys.SECURITY_AUTHENTICATION.name(),
          "simple needs to know who has opened a connection, which this system does not tell ("
              + e.getMessage()
              + "); use certificate, as `cadastre local start --secure` does, or set "
              + ConfigKeys.SECURITY_INSECURE_NETWORK
              + "=true to give every user of this machine full access");
    }
  }

  /** The sender of a connection that has just opened, before any credentials. */
  public Principal accepted(SocketAddress client, SocketAddress server) {
    String address =
        client instanceof InetSocketAddress inet
            ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
            : String.valueOf(client);
    return new Principal(address, null, trusted.distrust(client, server));
  }

  /**
   * The sender of a request.
   *
   * @param connected from {@link #connected}
   * @param authorization the header of this name, {@code Bearer cad_...}; null if there is none
   * @throws MetadataException UNAUTHENTICATED if the token is not valid; UNAVAILABLE if its
   *     issuer's keys have not arrived yet
   */
  public Principal principal(Principal connected, String authorization) {
    if (authorization == null || PROXY_SCHEME.matcher(authorization).lookingAt()) {
      return connected;
    }
    KnownToken token = token(authorization);
    return connected.with(
        new Principal.Proof(token.user(), token.groups(), Principal.Kind.USER, token));
  }

  /**
   * The sender with the certificate of its connection.
   *
   * @param session null without TLS
   */
  public Principal connected(Principal accepted, SSLSession session) {
    return accepted.with(session == null ? null : proof(session));
  }

  /**
   * Checks that the token of a principal, if it has one, is still valid.
   *
   * @throws MetadataException UNAUTHENTICATED if the token was revoked or has expired
   */
  public void check(Principal principal) {
    KnownToken token = principal.proof() == null ? null : principal.proof().token();
    if (token != null) {
      if (!IssuedTokens.isIssued(token)
          && !token.equals(tokens.get().byId(token.id()).orElse(null))) {
        throw refused("Token " + token.id() + " was revoked");
      }
      accept(token);
    }
  }

  private KnownToken token(String authorization) {
    if (!authentication.contains(Authentication.TOKEN) && issued == null) {
      throw refused(
          "This cluster does not accept tokens. Add token to cadastre.security.authentication on all"
              + " masters, and restart them");
    }
    if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw refused("Only bearer tokens are accepted: send Authorization: Bearer TOKEN");
    }
    String text = authorization.substring(BEARER.length()).strip();
    Optional<AccessToken> own =
        authentication.contains(Authentication.TOKEN) ? AccessToken.parse(text) : Optional.empty();
    if (own.isEmpty() && issued != null) {
      return issued.check(text);
    }
    AccessToken shown =
        own.orElseThrow(() -> refused("The credential is not a Cadastre token (expected cad_...)"));
    KnownToken token =
        tokens
            .get()
            .find(shown)
            .orElseThrow(() ->
                refused("Token " + shown.id() + " is unknown or was revoked")
                    .with(ErrorInfos.UNKNOWN_TOKEN, shown.id()));
    accept(token);
    return token;
  }

  private void accept(KnownToken token) {
    if (token.expiresMillis() <= System.currentTimeMillis()) {
      throw refused(
          "Token " + token.id() + " expired at " + Instant.ofEpochMilli(token.expiresMillis()));
    }
    used.accept(token);
  }

  private static MetadataException refused(String why) {
    return new MetadataException(ErrorCode.UNAUTHENTICATED, why);
  }

  private Principal.Proof proof(SSLSession session) {
    try {
      if (session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
        CertificateUser user = CertificateUser.of(certificate);
        return new Principal.Proof(user.user(), user.groups(), kind(certificate), null);
      }
    } catch (SSLPeerUnverifiedException e) {
      // Has shown none.
    }
    return null;
  }

  private Principal.Kind kind(X509Certificate certificate) {
    if (CertificateHosts.isForOneOf(certificate, masterHosts.get())) {
      return Principal.Kind.MASTER;
    }
    return CertificateHosts.of(certificate).isEmpty()
        ? Principal.Kind.USER
        : Principal.Kind.MACHINE;
  }
}
