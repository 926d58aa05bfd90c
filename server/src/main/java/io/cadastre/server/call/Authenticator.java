package io.cadastre.server.call;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.config.Authentication;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.CertificateHosts;
import io.cadastre.core.tls.CertificateUser;
import io.cadastre.core.token.AccessToken;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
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
 */
public final class Authenticator {
  private static final String BEARER = "Bearer ";

  /** Credentials for a proxy in front of the master, which the proxy may pass on. */
  private static final Pattern PROXY_SCHEME =
      Pattern.compile("(?:Basic|Digest|Negotiate|NTLM) ", Pattern.CASE_INSENSITIVE);

  private final Set<Authentication> authentication;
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
      Optional<IssuedTokens> issued,
      Supplier<? extends Collection<String>> masterHosts,
      Supplier<TokenTable> tokens,
      Consumer<KnownToken> used) {
    this.used = used;
    this.authentication = authentication;
    this.issued = issued.orElse(null);
    this.masterHosts = masterHosts;
    this.tokens = tokens;
  }

  /**
   * Who makes a request.
   *
   * @param address host and port of the other end
   * @param session of its connection; null if that is in clear
   * @param authorization the header of this name, {@code Bearer cad_...}; null if there is none
   * @throws MetadataException UNAUTHENTICATED if it shows a token that does not count; UNAVAILABLE
   *     if it is one of an issuer whose keys have yet to come
   */
  public Principal principal(String address, SSLSession session, String authorization) {
    return principal(connected(address, session), authorization);
  }

  /** As above, of a connection that was looked at before. */
  public Principal principal(Principal connected, String authorization) {
    if (authorization == null || PROXY_SCHEME.matcher(authorization).lookingAt()) {
      return connected;
    }
    KnownToken token = token(authorization);
    return new Principal(
        connected.address(),
        new Principal.Proof(token.user(), token.groups(), Principal.Kind.USER, token));
  }

  /** Who is at the other end of a connection, as far as that alone shows it. */
  public Principal connected(String address, SSLSession session) {
    return new Principal(address, session == null ? null : proof(session));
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
            .orElseThrow(
                () ->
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
