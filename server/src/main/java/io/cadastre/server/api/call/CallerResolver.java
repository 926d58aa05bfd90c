package io.cadastre.server.api.call;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.Origin;
import io.cadastre.core.config.Authentication;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.transaction.access.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Determines the user that a call runs as, and whether that user is authorized. With SIMPLE
 * authentication, a caller without credentials is trusted if its connection is.
 *
 * <p>For an impersonated call, it ignores the groups in the request, refuses the superuser's name,
 * and removes the supergroup and the operators' group. A forwarded call's origin is trusted only
 * from a sender with a master's certificate. With SIMPLE authentication a master looks like any
 * client, so only the origin's address is taken, and the real peer is logged as {@code via}.
 */
public final class CallerResolver {
  private static final int MAX_NAME = 255;
  private static final int MAX_GROUPS = 1_000;
  private static final Pattern ADDRESS = Pattern.compile("[\\w.:%-]{1,100}:\\d{1,5}");

  private final Names names;
  private final Set<Authentication> authentication;
  private final Impersonators impersonators;
  private final GroupMapping mapping;
  private final Consumer<Principal> tokenCheck;

  /**
   * The privileged user and groups.
   *
   * @param operators the group that may administer the masters
   */
  private record Names(String superuser, String supergroup, String operators) {}

  /**
   * Uses a master's privileged names, authentication methods and impersonators.
   *
   * @param tokenCheck {@link Authenticator#check}
   */
  public CallerResolver(
      Configuration configuration, GroupMapping mapping, Consumer<Principal> tokenCheck) {
    this.tokenCheck = tokenCheck;
    this.names =
        new Names(
            configuration.get(ConfigKeys.SECURITY_SUPERUSER),
            configuration.get(ConfigKeys.SECURITY_SUPERGROUP),
            configuration.get(ConfigKeys.SECURITY_OPERATORS));
    this.authentication = configuration.get(ConfigKeys.SECURITY_AUTHENTICATION);
    this.impersonators = Impersonators.of(configuration);
    this.mapping = mapping;
  }

  /**
   * Resolves the caller of a request.
   *
   * @param requested the caller that the request names
   * @throws MetadataException UNAUTHENTICATED if the request names no user, or lacks the required
   *     credentials; PERMISSION_DENIED if its credentials may not act as that user; BUSY while the
   *     user's groups are being looked up
   */
  public Caller resolve(io.cadastre.core.api.proto.Caller requested, Principal principal) {
    Principal.Proof proof = proof(principal);
    String user = requested.getUser();
    if (requested.hasOrigin() && (proof == null || proof.kind() == Principal.Kind.MASTER)) {
      return forwarded(requested, principal);
    }
    if (proof != null && (user.isEmpty() || user.equals(proof.user()))) {
      return caller(proof.user(), ownGroups(proof), requested, principal);
    }
    if (mayNameAnyUser(proof)) {
      checkNames(requested);
      return caller(user, mapping.addTo(requested.getGroupsList(), user), requested, principal);
    }
    return caller(user, impersonatedGroups(proof, user), requested, principal);
  }

  /** Gaining a group counts too, because a mode or an ACL can give a group less than others. */
  private void resolveAgain(
      io.cadastre.core.api.proto.Caller requested, Principal principal, List<String> groups) {
    Caller now = resolve(requested, principal);
    if (!now.groups().equals(groups) && !Set.copyOf(now.groups()).equals(Set.copyOf(groups))) {
      throw new MetadataException(
              ErrorCode.BUSY,
              "The groups of '"
                  + now.user()
                  + "' changed while the request was in progress; send it again")
          .with(ErrorInfos.GROUPS_CHANGED, now.user());
    }
  }

  /** Whether {@link #resolve} can fail with BUSY. */
  public boolean looksUpGroups() {
    return mapping.usesHost();
  }

  /**
   * Starts the lookup that {@link #resolve} needs for this request. Requires {@link
   * #looksUpGroups}.
   *
   * @return empty if there is nothing to wait for
   */
  public Optional<CompletableFuture<?>> groupLookup(
      io.cadastre.core.api.proto.Caller requested, Principal principal) {
    if (!isAuthenticated(principal) || requested.getUser().length() > MAX_NAME) {
      return Optional.empty();
    }
    Principal.Proof proof = hasValidProof(principal) ? principal.proof() : null;
    boolean named =
        proof == null
            || (!requested.getUser().isEmpty()
                && (mayNameAnyUser(proof) || impersonators.isLimited(proof.user())));
    return mapping.lookup(named ? requested.getUser() : proof.user());
  }

  private boolean mayNameAnyUser(Principal.Proof proof) {
    return proof == null
        || proof.kind() == Principal.Kind.MASTER
        || impersonators.unlimited().contains(proof.user());
  }

  private List<String> ownGroups(Principal.Proof proof) {
    // Masters must reach each other while the directory service is down.
    List<String> groups =
        proof.kind() == Principal.Kind.USER
            ? mapping.addTo(proof.groups(), proof.user())
            : proof.groups();
    return impersonators.isLimited(proof.user()) ? unprivileged(groups) : groups;
  }

  /** The groups of a user whom a limited impersonator names. Those in the request are ignored. */
  private List<String> impersonatedGroups(Principal.Proof engine, String user) {
    if (impersonators.isLimited(engine.user())) {
      if (user.equals(names.superuser())) {
        throw mayNotActAs(engine, user, "An engine cannot act as the superuser");
      }
      checkSize(user, 0);
      List<String> groups = mapping.addTo(List.of(), user);
      if (impersonators.allows(engine.user(), user, groups)) {
        return unprivileged(groups);
      }
    }
    throw mayNotActAs(
        engine,
        user,
        "Name no other user, or allow it in " + ConfigKeys.SECURITY_IMPERSONATION_RULES);
  }

  private static MetadataException mayNotActAs(Principal.Proof proof, String user, String remedy) {
    return new MetadataException(
        ErrorCode.PERMISSION_DENIED,
        "The "
            + (proof.token() == null ? "certificate" : "token")
            + " belongs to '"
            + proof.user()
            + "', who may not act as '"
            + user
            + "'. "
            + remedy);
  }

  /** Removes the groups rather than only their effect, so a forwarded call cannot regain it. */
  private List<String> unprivileged(List<String> groups) {
    return groups.stream()
        .filter(group -> !group.equals(names.supergroup()) && !group.equals(names.operators()))
        .toList();
  }

  /**
   * The caller as another master has resolved it. Without a master's certificate, the sender can be
   * any client of a cluster with SIMPLE authentication, so it cannot claim a credential.
   */
  private Caller forwarded(io.cadastre.core.api.proto.Caller requested, Principal sender) {
    checkNames(requested);
    Origin origin = requested.getOrigin();
    boolean fromMaster = sender.proof() != null && sender.proof().kind() == Principal.Kind.MASTER;
    if (!ADDRESS.matcher(origin.getAddress()).matches()) {
      throw MetadataException.invalid("caller", "the origin's address is not HOST:PORT");
    }
    return new Caller(
        requested.getUser(),
        requested.getGroupsList(),
        isSuperuser(requested.getUser(), requested.getGroupsList()),
        origin.getAddress(),
        fromMaster ? origin.getAuthentication() : "",
        fromMaster ? origin.getImpersonator() : "",
        sender.address());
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
    // The credential alone suffices, so administrators can work while group lookups fail.
    boolean byCredential =
        !impersonators.isLimited(proof.user()) && grants(right, proof.user(), proof.groups());
    if (!byCredential && !grants(right, proof.user(), ownGroups(proof))) {
      throw new MetadataException(
          ErrorCode.PERMISSION_DENIED,
          "'" + proof.user() + "' is not authorized for this operation; " + right.who());
    }
  }

  private boolean grants(Right right, String user, List<String> groups) {
    return isSuperuser(user, groups)
        || (right == Right.OPERATOR && groups.contains(names.operators()));
  }

  private boolean isSuperuser(String user, List<String> groups) {
    return user.equals(names.superuser()) || groups.contains(names.supergroup());
  }

  /** Whether the caller is a super-user or a member of the operators' group. */
  public boolean isOperator(Caller caller) {
    return caller.superuser() || caller.groups().contains(names.operators());
  }

  /** Whether the peer has authenticated, or does not have to. */
  public boolean isAuthenticated(Principal principal) {
    return (authentication.contains(Authentication.SIMPLE) && principal.distrust().isEmpty())
        || hasValidProof(principal);
  }

  /** Whether this master accepts tokens that the cluster has created. */
  public boolean acceptsTokens() {
    return authentication.contains(Authentication.TOKEN);
  }

  /** The principal's valid credentials; null if it has none and none are required. */
  private Principal.Proof proof(Principal principal) {
    tokenCheck.accept(principal);
    if (!isAuthenticated(principal)) {
      throw new MetadataException(
          ErrorCode.UNAUTHENTICATED,
          principal.distrust().map(this::refusalOfLocalUser).orElseGet(this::demand));
    }
    return hasValidProof(principal) ? principal.proof() : null;
  }

  private String demand() {
    return "The caller must authenticate " + String.join(", or ", ways()) + adviceForEngines();
  }

  private String refusalOfLocalUser(String distrust) {
    return "Without credentials, the cluster serves only root and the user who started it, but "
        + distrust
        + ". "
        + (ways().isEmpty()
            ? "Call as that user, or set up authentication, as `cadastre local start --secure` does"
            : demand());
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

  private String adviceForEngines() {
    return acceptsTokens() || authentication.contains(Authentication.OIDC)
        ? ". In Hadoop, set fs.cadastre.token; in Python, set the option token"
        : ". The Hadoop and Python clients need a token instead: add token to"
            + " cadastre.security.authentication on all masters, and run `cadastre security token"
            + " create`";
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

  private static void checkNames(io.cadastre.core.api.proto.Caller requested) {
    if (requested.getUser().isEmpty()) {
      throw new MetadataException(
          ErrorCode.UNAUTHENTICATED,
          "The request does not identify the caller (caller.user is empty)");
    }
    checkSize(requested.getUser(), requested.getGroupsCount());
  }

  private static void checkSize(String user, int groups) {
    if (user.length() > MAX_NAME || groups > MAX_GROUPS) {
      throw MetadataException.invalid(
          "caller",
          "a name may have at most "
              + MAX_NAME
              + " characters, and a user at most "
              + MAX_GROUPS
              + " groups");
    }
  }

  private Caller caller(
      String user,
      List<String> groups,
      io.cadastre.core.api.proto.Caller requested,
      Principal principal) {
    checkSize(user, groups.size());
    Principal.Proof proof = principal.proof();
    return new Caller(
        user,
        groups,
        isSuperuser(user, groups),
        principal.address(),
        proof == null ? "" : proof.text(),
        proof == null || proof.user().equals(user) ? "" : proof.user(),
        "",
        () -> resolveAgain(requested, principal, groups));
  }
}
