package io.cadastre.core.config;

import static io.cadastre.core.config.ConfigScope.CLIENT;
import static io.cadastre.core.config.ConfigScope.MASTER;
import static io.cadastre.core.config.KeyBuilder.key;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Authentication, TLS and privileged users. */
@ConfigSection("Security")
public interface SecurityKeys {
  ConfigKey<Boolean> SECURITY_INSECURE_NETWORK =
      key("cadastre.security.insecure.network", ValueTypes.bool())
          .defaultValue("false")
          .doc(
              "Without authentication, serves everyone who reaches the ports, and allows listening on"
                  + " an address other than loopback. The master then reports a warning at each start and in /health.");

  ConfigKey<Set<Authentication>> SECURITY_AUTHENTICATION =
      key("cadastre.security.authentication", ValueTypes.someOf(Authentication.class))
          .defaultValue("simple")
          .doc(
              "The accepted authentication methods, separated by commas. simple: the master"
                  + " serves only root and its own user, and trusts the user name that they send."
                  + " certificate: mTLS with a certificate"
                  + " from the cluster's CA, in which CN is the user and each O is a group. token: a"
                  + " token from `cadastre security token`. oidc: a token from"
                  + " cadastre.security.oidc.issuer.");

  ConfigKey<String> OIDC_ISSUER =
      key("cadastre.security.oidc.issuer", ValueTypes.string(true, "a URL"))
          .defaultValue("")
          .doc(
              "The URL of the trusted OpenID Connect issuer, exactly as in the iss claim of its"
                  + " tokens, such as https://login.example.com. The master finds the issuer's signing"
                  + " keys (JWKS) through /.well-known/openid-configuration under this URL.");

  ConfigKey<Optional<Path>> OIDC_CA =
      key("cadastre.security.oidc.ca", ValueTypes.optionalPath())
          .defaultValue("")
          .doc(
              "A PEM file with the CAs that are trusted for the issuer's TLS certificate, such"
                  + " as a company or Kubernetes CA. If empty, Java's default trust store is used.");

  ConfigKey<String> OIDC_AUDIENCE =
      key("cadastre.security.oidc.audience", ValueTypes.string(true, "a string"))
          .defaultValue("")
          .doc(
              "The value that the aud claim of an OpenID Connect token must contain. It shows"
                  + " that the token was issued for this cluster.");

  ConfigKey<String> OIDC_USER_CLAIM =
      key("cadastre.security.oidc.user.claim", ValueTypes.string(false, "a claim name"))
          .defaultValue("sub")
          .doc("The claim of an OpenID Connect token that holds the user name.");

  ConfigKey<String> OIDC_GROUPS_CLAIM =
      key("cadastre.security.oidc.groups.claim", ValueTypes.string(false, "a claim name"))
          .defaultValue("groups")
          .doc(
              "The claim of an OpenID Connect token that holds the user's groups. A token may"
                  + " omit it.");

  ConfigKey<Optional<Path>> TLS_CERTIFICATE =
      key("cadastre.tls.certificate", ValueTypes.optionalPath())
          .scopes(MASTER, CLIENT)
          .defaultValue("")
          .doc(
              "A PEM file with the certificate of this master or user, and any intermediate"
                  + " certificates. A master uses it on all ports, as server and as client. If the"
                  + " file changes, new connections use it without a restart.");

  ConfigKey<Optional<Path>> TLS_KEY =
      key("cadastre.tls.key", ValueTypes.optionalPath())
          .scopes(MASTER, CLIENT)
          .defaultValue("")
          .doc(
              "A PEM file with the unencrypted private key for cadastre.tls.certificate. Other"
                  + " users must not be able to read the file.");

  ConfigKey<Optional<Path>> TLS_CA =
      key("cadastre.tls.ca", ValueTypes.optionalPath())
          .scopes(MASTER, CLIENT)
          .defaultValue("")
          .doc(
              "A PEM file with the trusted CAs. If set, all connections use TLS. If empty, none"
                  + " does.");

  ConfigKey<String> SECURITY_SUPERUSER =
      key(
              "cadastre.security.superuser",
              ValueTypes.oneName(
                  "a user name", "name one user, and put the others into the supergroup"))
          .computedDefault(
              "the user that runs the master", () -> System.getProperty("user.name", "root"))
          .doc("The user who bypasses all permission checks.");

  ConfigKey<String> SECURITY_SUPERGROUP =
      key(
              "cadastre.security.supergroup",
              ValueTypes.oneName("a group name", "name one group, and put the users into it"))
          .defaultValue("supergroup")
          .doc(
              "The group whose members bypass all permission checks. It is also the initial"
                  + " group of the root directory.");

  ConfigKey<String> SECURITY_OPERATORS =
      key(
              "cadastre.security.operators",
              ValueTypes.oneName("a group name", "name one group, and put the users into it"))
          .defaultValue("operators")
          .doc(
              "The group whose members may operate the masters when callers are authenticated:"
                  + " transfer leadership, take snapshots, compare states, read reports and settings, change"
                  + " log levels and collect debug bundles.");

  ConfigKey<List<String>> SECURITY_IMPERSONATORS =
      key("cadastre.security.impersonators", ValueTypes.userNames())
          .defaultValue("")
          .doc(
              "The users who may act as any user with any groups, and therefore as superusers,"
                  + " separated by commas. The master reports a warning; use"
                  + " cadastre.security.impersonation.rules instead.");

  ConfigKey<List<ImpersonationRule>> SECURITY_IMPERSONATION_RULES =
      key("cadastre.security.impersonation.rules", ValueTypes.impersonationRules())
          .defaultValue("")
          .doc(
              "On whose behalf each query engine may act, as entries ENGINE=USER, ENGINE=@GROUP or"
                  + " ENGINE=*, separated by commas. An engine that is named here is never a"
                  + " superuser or an operator, and cannot choose the user's groups, even if it is"
                  + " also in cadastre.security.impersonators.");

  ConfigKey<Optional<Path>> SECURITY_GROUPS_FILE =
      key("cadastre.security.groups.file", ValueTypes.optionalPath())
          .defaultValue("")
          .doc(
              "A file with lines of the form GROUP = USER, USER. Each user gets these groups in"
                  + " addition to those of the certificate or token. Changes apply within seconds,"
                  + " without a restart.");

  ConfigKey<Boolean> SECURITY_GROUPS_HOST =
      key("cadastre.security.groups.host", ValueTypes.bool())
          .defaultValue("false")
          .doc(
              "Whether each user also gets the groups that `id` reports on the master's host,"
                  + " which include those of SSSD and LDAP.");

  ConfigKey<Duration> SECURITY_GROUPS_HOST_TTL =
      key("cadastre.security.groups.host.ttl", DurationType.between("1s", "24h"))
          .defaultValue("5m")
          .doc("How long a master may use the groups that its host has reported for a user.");
}
