package io.cadastre.server.api.call;

import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import java.util.Map;

/** Resolvers whose superuser is {@code admin} and whose supergroup is {@code admins}. */
public final class TestingCallers {
  private TestingCallers() {}

  public static CallerResolver simple() {
    return with(Map.of());
  }

  /** A group file is read once. */
  public static CallerResolver with(Map<ConfigKey<?>, String> settings) {
    Configuration configuration =
        Configuration.defaults()
            .with(ConfigKeys.SECURITY_SUPERUSER, "admin", "test")
            .with(ConfigKeys.SECURITY_SUPERGROUP, "admins", "test");
    for (Map.Entry<ConfigKey<?>, String> setting : settings.entrySet()) {
      configuration = configuration.with(setting.getKey(), setting.getValue(), "test");
    }
    return new CallerResolver(
        configuration, new GroupMapping(configuration, "m1"), principal -> {});
  }
}
