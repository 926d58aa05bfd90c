package io.cadastre.server.call;

import io.cadastre.core.config.Authentication;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.transaction.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Says on whose behalf a call runs, and whether he may make it. With SIMPLE authentication whoever
 * proves nothing is believed.
 */
public final class CallerResolver {
  private static final int MAX_NAME = 255;
  private static final int MAX_GROUPS = 1_000;

  private final Names names;
  private final Set<Authentication> authentication;

  /**
   * Who has more rights than others.
   *
   * @param operators the group that may look after the masters
   * @param impersonators who may call in the name of others
   */
  public record Names(
      String superuser, String supergroup, String operators, Set<String> impersonators) {}

  public CallerResolver(Names names, Set<Authentication> authentication) {
    this.names = names;
    this.authentication = authentication;
  }

  /** With the privileged names and the authentication methods of a master. */
  public static CallerResolver of(Configuration configuration) {
    return new CallerResolver(
        new Names(
            configuration.get(ConfigKeys.SECURITY_SUPERUSER),
            configuration.get(ConfigKeys.SECURITY_SUPERGROUP),
            configuration.get(ConfigKeys.SECURITY_OPERATORS),
            Set.copyOf(configuration.get(ConfigKeys.SECURITY_IMPERSONATORS))),
        configuration.get(ConfigKeys.SECURITY_AUTHENTICATION));
  }

  /**
   * Who calls.
   *
   * @param requested whom the request names
   * @throws MetadataException UNAUTHENTICATED if that is nobody, or not proven; PERMISSION_DENIED
   *     if somebody else is proven
   */
  public Caller resolve(io.cadastre.core.api.proto.Caller requested, Principal principal) {
    Principal.Proof proof = proof(principal);
    String user = requested.getUser();
    if (proof == null || (!user.isEmpty() && !user.equals(proof.user()))) {
      // Masters pass on what others have asked them.
      if (proof != null
          && proof.kind() != Principal.Kind.MASTER
          && !names.impersonators().contains(proof.user())) {
        throw new MetadataException(
            ErrorCode.PERMISSION_DENIED,
            "The "
                + (proof.token() == null ? "certificate" : "token")
                + " belongs to '"
                + proof.user()
                + "', who may not act as '"
                + user
                + "'");
      }
      return named(requested, principal);
    }
    return caller(proof.user(), proof.groups(), principal);
  }

  /**
   * Whether a service may be used at all.
   *
   * @throws MetadataException UNAUTHENTICATED or PERMISSION_DENIED
   */
  public void check(Right right, Principal principal) {
    if (right == Right.ANYBODY || right == Right.CALLER) {
      return;
    }
    Principal.Proof proof = proof(principal);
    if (proof == null
        || right == Right.AUTHENTICATED
        || (right != Right.SUPERUSER && proof.kind() == Principal.Kind.MASTER)
        || (right == Right.CLUSTER && proof.kind() == Principal.Kind.MACHINE)) {
      return;
    }
    boolean superuser = caller(proof.user(), proof.groups(), principal).superuser();
    boolean operator = right == Right.OPERATOR && proof.groups().contains(names.operators());
    if (!superuser && !operator) {
      throw new MetadataException(
          ErrorCode.PERMISSION_DENIED,
          "'" + proof.user() + "' is not authorized for this operation; " + right.who());
    }
  }

  /** Whether the caller is a super-user or a member of the operators' group. */
  public boolean isOperator(Caller caller) {
    return caller.superuser() || caller.groups().contains(names.operators());
  }

  /** Whether the peer has authenticated, or does not have to. */
  public boolean isAuthenticated(Principal principal) {
    return authentication.contains(Authentication.SIMPLE) || hasValidProof(principal);
  }

  /** Whether this master accepts tokens that the cluster has created. */
  public boolean acceptsTokens() {
    return authentication.contains(Authentication.TOKEN);
  }

  /** Null if nobody has to prove anything. */
  private Principal.Proof proof(Principal principal) {
    if (!isAuthenticated(principal)) {
      throw new MetadataException(
          ErrorCode.UNAUTHENTICATED,
          "The caller must authenticate " + String.join(", or ", ways()));
    }
    return hasValidProof(principal) ? principal.proof() : null;
  }

  private boolean hasValidProof(Principal principal) {
    Principal.Proof proof = principal.proof();
    return proof != null
        && (proof.token() != null
            || authentication.contains(Authentication.CERTIFICATE)
            // By which masters know each other, whatever their users show.
            || (proof.kind() != Principal.Kind.USER
                && !authentication.contains(Authentication.SIMPLE)));
  }

  private List<String> ways() {
    List<String> ways = new ArrayList<>();
    if (authentication.contains(Authentication.CERTIFICATE)) {
      ways.add(
          "with a certificate from this cluster's CA (cadastre.tls.certificate, cadastre.tls.key)");
    }
    if (authentication.contains(Authentication.TOKEN)) {
      ways.add("with a token (cadastre.token, or Authorization: Bearer TOKEN)");
    }
    if (authentication.contains(Authentication.OIDC)) {
      ways.add(
          "with a token from the cluster's OpenID Connect issuer (cadastre.token, or Authorization:"
              + " Bearer TOKEN)");
    }
    return ways;
  }

  private Caller named(io.cadastre.core.api.proto.Caller caller, Principal principal) {
    String user = caller.getUser();
    if (user.isEmpty()) {
      throw new MetadataException(
          ErrorCode.UNAUTHENTICATED,
          "The request does not identify the caller (caller.user is empty)");
    }
    return caller(user, caller.getGroupsList(), principal);
  }

  private Caller caller(String user, List<String> groups, Principal principal) {
    if (user.length() > MAX_NAME || groups.size() > MAX_GROUPS) {
      throw MetadataException.invalid(
          "caller",
          "a name may have at most "
              + MAX_NAME
              + " characters, and a user at most "
              + MAX_GROUPS
              + " groups");
    }
    boolean superuser = user.equals(names.superuser()) || groups.contains(names.supergroup());
    Principal.Proof proof = principal.proof();
    return new Caller(
        user,
        groups,
        superuser,
        principal.address(),
        proof == null ? "" : proof.text(),
        proof == null || proof.user().equals(user) ? "" : proof.user());
  }
}
