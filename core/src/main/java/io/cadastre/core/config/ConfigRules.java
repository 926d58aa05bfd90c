package io.cadastre.core.config;

import io.cadastre.core.user.ServiceAccounts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Rules that involve several settings. */
final class ConfigRules {
  /** The system property `user.name` of a user id without a name. */
  private static final String NO_NAME = "?";

  private final Configuration configuration;
  private final List<String> problems = new ArrayList<>();

  private ConfigRules(Configuration configuration) {
    this.configuration = configuration;
  }

  /** One line for each violated rule. */
  static List<String> problems(ConfigScope scope, Configuration configuration) {
    ConfigRules rules = new ConfigRules(configuration);
    if (scope == ConfigScope.MASTER) {
      rules.checkMaster();
    }
    return rules.problems;
  }

  private void checkMaster() {
    inOrder(ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN, ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX, true);
    inOrder(ConfigKeys.LOCK_EXCLUSIVE_PATIENCE, ConfigKeys.LOCK_TIMEOUT, false);
    inOrder(ConfigKeys.LIST_VIEW_IDLE, ConfigKeys.LIST_VIEW_LIFE, false);
    inOrder(ConfigKeys.UFS_BREAKER_PAUSE_MIN, ConfigKeys.UFS_BREAKER_PAUSE_MAX, false);
    inOrder(ConfigKeys.JOURNAL_BATCH_BYTES, ConfigKeys.JOURNAL_QUEUE_BYTES, false);
    checkName();
    checkHosts();
    checkBindAddress();
    checkTls();
    checkSuperuser();
    checkImpersonation();
  }

  private <T extends Comparable<T>> void inOrder(
      ConfigKey<T> smaller, ConfigKey<T> larger, boolean strictly) {
    int order = configuration.get(smaller).compareTo(configuration.get(larger));
    if (order > 0 || (strictly && order == 0)) {
      problems.add(
          shown(smaller) + " must be " + (strictly ? "less than " : "at most ") + shown(larger));
    }
  }

  private void checkName() {
    ClusterMembers members = configuration.get(ConfigKeys.CLUSTER_MEMBERS);
    if (members.byName(configuration.get(ConfigKeys.MASTER_NAME)).isEmpty()) {
      problems.add(
          shown(ConfigKeys.MASTER_NAME)
              + " is not one of the members "
              + String.join(", ", members.names())
              + " of "
              + ConfigKeys.CLUSTER_MEMBERS
              + " ("
              + configuration.origin(ConfigKeys.CLUSTER_MEMBERS)
              + ")");
    }
  }

  /** A single master makes no Raft connection, so it may have any host name. */
  private void checkHosts() {
    ClusterMembers members = configuration.get(ConfigKeys.CLUSTER_MEMBERS);
    if (members.size() > 1) {
      String key =
          ConfigKeys.CLUSTER_MEMBERS
              + " ("
              + configuration.origin(ConfigKeys.CLUSTER_MEMBERS)
              + ")";
      for (ClusterMember member : members.all()) {
        member.hostProblem().ifPresent(problem -> problems.add(key + ": " + problem));
      }
    }
  }

  /** In a container a user id may have no name. Any caller named `?` would be the superuser. */
  private void checkSuperuser() {
    if (configuration.get(ConfigKeys.SECURITY_SUPERUSER).equals(NO_NAME)) {
      problems.add(
          shown(ConfigKeys.SECURITY_SUPERUSER)
              + " means that the user id of this process has no name; set "
              + ConfigKeys.SECURITY_SUPERUSER
              + " to the user who bypasses permission checks, such as admin");
    }
  }

  private void checkImpersonation() {
    ConfigKey<List<ImpersonationRule>> rules = ConfigKeys.SECURITY_IMPERSONATION_RULES;
    String superuser = configuration.get(ConfigKeys.SECURITY_SUPERUSER);
    boolean mapsGroups =
        configuration.get(ConfigKeys.SECURITY_GROUPS_FILE).isPresent()
            || configuration.get(ConfigKeys.SECURITY_GROUPS_HOST);
    for (ImpersonationRule rule : configuration.get(rules)) {
      if (rule.engine().equals(superuser) || rule.target().equals(superuser)) {
        problems.add(
            shown(rules)
                + ": "
                + rule
                + " names the superuser, but these engines never have its rights; use another user");
      } else if (rule.namesGroup() && !mapsGroups && !ServiceAccounts.isGroup(rule.group())) {
        problems.add(
            shown(rules)
                + ": "
                + rule
                + " needs the members of the group; set "
                + ConfigKeys.SECURITY_GROUPS_FILE
                + " or "
                + ConfigKeys.SECURITY_GROUPS_HOST);
      }
    }
  }

  private void checkBindAddress() {
    String address = configuration.get(ConfigKeys.MASTER_BIND_ADDRESS);
    try {
      if (!InetAddress.getByName(address).isLoopbackAddress()
          && !configuration.get(ConfigKeys.SECURITY_INSECURE_NETWORK)
          && !requiresAuthentication()) {
        problems.add(
            shown(ConfigKeys.MASTER_BIND_ADDRESS)
                + " is not a loopback address, and callers are not authenticated; use"
                + " 127.0.0.1, or TLS with "
                + ConfigKeys.SECURITY_AUTHENTICATION
                + "=certificate (cadastre security init creates the files), or set "
                + ConfigKeys.SECURITY_INSECURE_NETWORK
                + "=true to give everyone on that network full access");
      }
    } catch (UnknownHostException e) {
      problems.add(shown(ConfigKeys.MASTER_BIND_ADDRESS) + " cannot be resolved on this machine");
    }
  }

  /** Whether every caller must authenticate. */
  private boolean requiresAuthentication() {
    return configuration.get(ConfigKeys.TLS_CA).isPresent()
        && !configuration.get(ConfigKeys.SECURITY_AUTHENTICATION).contains(Authentication.SIMPLE);
  }

  private void checkTls() {
    boolean encrypted = configuration.get(ConfigKeys.TLS_CA).isPresent();
    for (ConfigKey<Optional<Path>> key : List.of(ConfigKeys.TLS_CERTIFICATE, ConfigKeys.TLS_KEY)) {
      if (configuration.get(key).isPresent() != encrypted) {
        problems.add(
            "A master needs either all of "
                + ConfigKeys.TLS_CA
                + ", "
                + ConfigKeys.TLS_CERTIFICATE
                + " and "
                + ConfigKeys.TLS_KEY
                + ", or none; "
                + key
                + " is "
                + (encrypted ? "missing" : "set alone"));
      }
    }
    Set<Authentication> authentication = configuration.get(ConfigKeys.SECURITY_AUTHENTICATION);
    // Masters cannot authenticate to each other with tokens.
    if (!encrypted
        && (authentication.contains(Authentication.CERTIFICATE)
            || !authentication.contains(Authentication.SIMPLE))) {
      problems.add(
          shown(ConfigKeys.SECURITY_AUTHENTICATION) + " needs TLS: set " + ConfigKeys.TLS_CA);
    }
    if (authentication.contains(Authentication.OIDC)) {
      checkIssuer();
    }
  }

  private void checkIssuer() {
    for (ConfigKey<String> key : List.of(ConfigKeys.OIDC_ISSUER, ConfigKeys.OIDC_AUDIENCE)) {
      if (configuration.get(key).isEmpty()) {
        problems.add(shown(ConfigKeys.SECURITY_AUTHENTICATION) + " needs " + key);
      }
    }
    String issuer = configuration.get(ConfigKeys.OIDC_ISSUER);
    // Without TLS, a man in the middle could substitute the signing keys.
    if (!issuer.isEmpty() && !issuer.matches("(?:https://|http://127\\.0\\.0\\.1:).+")) {
      problems.add(shown(ConfigKeys.OIDC_ISSUER) + "; expected a URL that begins with https://");
    }
  }

  private String shown(ConfigKey<?> key) {
    return key.name() + ": '" + configuration.shown(key) + "' (" + configuration.origin(key) + ")";
  }
}
