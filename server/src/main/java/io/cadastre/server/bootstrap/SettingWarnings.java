package io.cadastre.server.bootstrap;

import io.cadastre.core.config.Authentication;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.server.api.call.Impersonators;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.util.ArrayList;
import java.util.List;

/** The health warnings that follow from a master's settings alone. Stateless. */
final class SettingWarnings {
  private SettingWarnings() {}

  static List<HealthWarning> of(Configuration configuration) {
    List<String> unsafe = new ArrayList<>();
    if (configuration.get(ConfigKeys.SECURITY_INSECURE_NETWORK)
        && configuration.get(ConfigKeys.SECURITY_AUTHENTICATION).contains(Authentication.SIMPLE)) {
      unsafe.add(
          "cadastre.security.insecure.network is true: anyone who reaches the ports can read and"
              + " change everything");
    }
    if (!Impersonators.of(configuration).unlimited().isEmpty()) {
      unsafe.add(
          "The users in cadastre.security.impersonators can act as superusers. Limit them with"
              + " cadastre.security.impersonation.rules, such as ENGINE=*");
    }
    if (configuration.get(ConfigKeys.RAFT_UNSAFE_NO_FSYNC)) {
      unsafe.add("cadastre.master.raft.unsafe.no.fsync is true: acknowledged changes can be lost");
    }
    if (!configuration.get(ConfigKeys.RAFT_LEASE)) {
      unsafe.add("cadastre.master.raft.lease is false: reads may be stale");
    }
    List<HealthWarning> warnings =
        new ArrayList<>(
            WarningCode.DOUBTFUL_SETTING.warnings(configuration.warnings(ConfigScope.MASTER)));
    warnings.addAll(WarningCode.UNSAFE_SETTING.warnings(unsafe));
    return warnings;
  }
}
