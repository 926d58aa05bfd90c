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
 * Determines the user that a call runs as, and whether that user is authorized. With SIMPLE
 * authentication, a caller without credentials is trusted.
 */
public final class CallerResolver {
  private static final int MAX_NAME = 255;
  private static final int MAX_GROUPS = 1_000;

  private final Names names;
  private final Set<Authentication> authentication;

  /**
   * The privileged users and groups.
   *
   * @param operators the group that may administer the masters
   * @param impersonators the users that may call on behalf of others
   */
  public record Names(
      String superuser, String supergroup, String operators, Set<String> impersonators) {}

  public CallerResolver(Names names, Set<Authentication> authentication) {
    this.names = names;
    this.authentication = authentication;
  }

  /** Creates a resolver with a master's privileged names and authentication methods. */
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
   * Resolves the caller of a request.
   *
   * @param requested the caller that the request names
   * @throws MetadataException UNAUTHENTICATED if the request names no user, or lacks the required
   *     credentials; PERMISSION_DENIED if its credentials belong to another user
   */
  public Caller resolve(io.cadastre.core.api.proto.Caller requested, Principal principal) {
    Principal.Proof proof = proof(principal);
    String user = requested.getUser();
    if (proof == null || (!user.isEmpty() && !user.equals(proof.user()))) {
      // Masters forward requests on behalf of their callers.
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
   * Checks that the principal may use a service at all.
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

  /** The principal's valid credentials; null if it has none and none are required. */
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
            // Masters authenticate each other by certificate, whatever method their users use.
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
