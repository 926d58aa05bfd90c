package io.cadastre.server.api.call;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.cadastre.core.config.Authentication;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.tls.PemFile;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.token.KnownToken;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Checks tokens of an OpenID Connect issuer by its public keys, on the thread of the caller and
 * without waiting for anything. Thread-safe.
 */
public final class IssuedTokens implements AutoCloseable {
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  /** Characters of a token's claims that an error repeats. */
  private static final int MAX_SHOWN = 300;

  private static final String EMAIL_VERIFIED = "email_verified";

  private static final long SKEW_MILLIS =
      DefaultJWTClaimsVerifier.DEFAULT_MAX_CLOCK_SKEW_SECONDS * 1_000L;

  private final String issuer;
  private final String audience;
  private final String userClaim;
  private final String groupsClaim;
  private final ReservedNames reserved;
  private final IssuerKeys keys;
  private final DefaultJWTClaimsVerifier<SecurityContext> claimsVerifier;
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  IssuedTokens(Configuration configuration, IssuerKeys keys) {
    this.issuer = configuration.get(ConfigKeys.OIDC_ISSUER);
    this.audience = configuration.get(ConfigKeys.OIDC_AUDIENCE);
    this.userClaim = configuration.get(ConfigKeys.OIDC_USER_CLAIM);
    this.groupsClaim = configuration.get(ConfigKeys.OIDC_GROUPS_CLAIM);
    this.reserved = new ReservedNames(configuration);
    this.keys = keys;
    this.claimsVerifier =
        new DefaultJWTClaimsVerifier<>(
            audience, new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("exp", userClaim));
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("at+jwt"),
            // The "application/" prefix is optional: RFC 7515, section 4.1.9; RFC 9068, section 4.
            new JOSEObjectType("application/jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys));
    processor.setJWTClaimsSetVerifier(claimsVerifier);
  }

  /**
   * Begins to ask the issuer for its keys; empty if no tokens of one are taken.
   *
   * @param node whose thread it is that asks
   */
  public static Optional<IssuedTokens> of(Configuration configuration, String node) {
    if (!configuration.get(ConfigKeys.SECURITY_AUTHENTICATION).contains(Authentication.OIDC)) {
      return Optional.empty();
    }
    IssuerKeys keys =
        new IssuerKeys(
            configuration.get(ConfigKeys.OIDC_ISSUER),
            IssuerKeys.Pace.USUAL,
            configuration.get(ConfigKeys.OIDC_CA).map(IssuedTokens::believing).orElse(null),
            node + "-issuer");
    return Optional.of(new IssuedTokens(configuration, keys));
  }

  /**
   * Connects to servers whose certificates are of these CAs.
   *
   * @throws MetadataException INVALID_ARGUMENT if the file has none
   */
  static SSLSocketFactory believing(Path authorities) {
    String key = ConfigKeys.OIDC_CA.name();
    PemFile.certificates(key, authorities, PemFile.read(key, authorities));
    ReloadingTls tls =
        new ReloadingTls(new TlsFiles(Optional.empty(), Optional.empty(), authorities));
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {tls.trustManager()}, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw MetadataException.invalid(key, "cannot be used: " + e.getMessage());
    }
  }

  /**
   * Whom a token proves. It has no digest, as the cluster does not keep it and cannot revoke it.
   *
   * @throws MetadataException UNAUTHENTICATED with the reason; UNAVAILABLE if that may be different
   *     once the issuer was asked for its keys
   */
  KnownToken check(String text) {
    try {
      JWT token = JWTParser.parse(text);
      if (token instanceof SignedJWT signed) {
        // First: for a token that cannot count, no key has to be looked for.
        checkForm(signed);
      }
      return known(process(token));
    } catch (IssuerKeys.AbsentKeyException e) {
      throw refused(e);
    } catch (KeySourceException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "The keys of the issuer " + issuer + " are not available: " + e.getMessage());
    } catch (ParseException | BadJOSEException | JOSEException e) {
      throw refused(e);
    }
  }

  private MetadataException refused(Exception cause) {
    return new MetadataException(
        ErrorCode.UNAUTHENTICATED,
        "The token is not a valid token of the issuer " + issuer + ": " + cause.getMessage());
  }

  private void checkForm(SignedJWT token) throws ParseException, BadJOSEException {
    JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
    if (!ALGORITHMS.contains(algorithm)) {
      throw new BadJWSException(
          "it is signed with "
              + algorithm
              + "; expected one of "
              + ALGORITHMS.stream().map(JWSAlgorithm::getName).sorted().toList());
    }
    JWTClaimsSet claims = token.getJWTClaimsSet();
    try {
      claimsVerifier.verify(claims, null);
    } catch (BadJWTException e) {
      Date expires = claims.getExpirationTime();
      String has =
          "iss="
              + claims.getIssuer()
              + ", aud="
              + claims.getAudience()
              + ", exp="
              + (expires == null ? null : expires.toInstant());
      throw new BadJWTException(
          e.getMessage()
              + " (expected aud="
              + audience
              + "; it has "
              + has.substring(0, Math.min(has.length(), MAX_SHOWN))
              + ")");
    }
  }

  private JWTClaimsSet process(JWT token) throws BadJOSEException, JOSEException {
    try {
      return processor.process(token, null);
    } catch (BadJWSException e) {
      if (!(token instanceof SignedJWT signed) || signed.getHeader().getKeyID() != null) {
        throw e;
      }
      // An issuer with one key need not name it, and may have another one by now.
      keys.checkAbsent("");
      return processor.process(token, null);
    }
  }

  private KnownToken known(JWTClaimsSet claims) throws ParseException {
    String user = claims.getClaimAsString(userClaim);
    if (user == null || user.isBlank()) {
      throw new ParseException("its claim " + userClaim + " does not contain a user name", 0);
    }
    checkEmailVerified(claims);
    reserved.checkUser(user);
    return new KnownToken(
        Objects.requireNonNullElse(claims.getJWTID(), "without-id"),
        "",
        user,
        reserved.removeFrom(groups(claims)),
        issuer,
        claims.getIssueTime() == null ? 0 : claims.getIssueTime().getTime(),
        // As late as it is taken.
        claims.getExpirationTime().getTime() + SKEW_MILLIS);
  }

  /**
   * Users of many issuers can enter any email address. As in Kubernetes, a token without the claim
   * is accepted, because some issuers never send it. Some send it as a string.
   */
  private void checkEmailVerified(JWTClaimsSet claims) throws ParseException {
    if (userClaim.equals("email")
        && claims.getClaims().containsKey(EMAIL_VERIFIED)
        && !String.valueOf(claims.getClaim(EMAIL_VERIFIED)).equalsIgnoreCase("true")) {
      throw new ParseException(
          "its claim " + EMAIL_VERIFIED + " is not true; verify the address with the issuer", 0);
    }
  }

  /** Whether a token is one of an issuer, not of the cluster. */
  static boolean isIssued(KnownToken token) {
    return token.digest().isEmpty();
  }

  /** A list, or one name. */
  private List<String> groups(JWTClaimsSet claims) throws ParseException {
    Object groups = claims.getClaim(groupsClaim);
    if (groups == null) {
      return List.of();
    }
    return groups instanceof String one ? List.of(one) : claims.getStringListClaim(groupsClaim);
  }

  /** Since the issuer has answered. */
  public Duration keysAge() {
    return keys.age();
  }

  /** What an operator should know; empty while the issuer answers. */
  public Optional<String> warning() {
    return keys.warning();
  }

  /** Stops asking the issuer. */
  @Override
  public void close() {
    keys.close();
  }
}
