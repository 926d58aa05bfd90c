package io.cadastre.server.api.call;

import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The privileged names that an OpenID Connect token cannot claim. An issuer serves other
 * applications too, so its `admin` or `operators` need not be this cluster's. Immutable.
 */
final class ReservedNames {
  private final Set<String> users;
  private final Set<String> groups;

  ReservedNames(Configuration configuration) {
    ConfigKey<String> key = ConfigKeys.SECURITY_SUPERUSER;
    String superuser = configuration.get(key);
    // Installations set a plain name for the administrator's certificate. An email address or a
    // service account is chosen with the issuer in mind.
    users =
        configuration.isSet(key) && superuser.matches(".*[@:].*") ? Set.of() : Set.of(superuser);
    groups =
        Stream.of(ConfigKeys.SECURITY_SUPERGROUP, ConfigKeys.SECURITY_OPERATORS)
            .filter(group -> !configuration.isSet(group))
            .map(configuration::get)
            .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Refuses the superuser's name, which also owns files.
   *
   * @throws MetadataException UNAUTHENTICATED
   */
  void checkUser(String user) {
    if (users.contains(user)) {
      throw new MetadataException(
          ErrorCode.UNAUTHENTICATED,
          "An OpenID Connect token cannot name the superuser '"
              + user
              + "'. Use another account, and set "
              + ConfigKeys.SECURITY_SUPERGROUP
              + " to one of its groups");
    }
  }

  /** Removes the privileged groups that have their default names. */
  List<String> removeFrom(List<String> claimed) {
    return claimed.stream().filter(group -> !groups.contains(group)).toList();
  }
}
