package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.EffectiveProperties;
import io.cadastre.core.api.proto.EffectiveProperty;
import io.cadastre.core.api.proto.PathPolicy;
import io.cadastre.core.api.proto.Policies;
import io.cadastre.core.api.proto.Property;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.MountFreshness;
import java.util.Map;

/** What is set on paths, and what is in force there and why. */
final class EffectivePolicies {
  private final Configuration configuration;
  private final MountFreshness choices;

  EffectivePolicies(Configuration configuration, MountFreshness choices) {
    this.configuration = configuration;
    this.choices = choices;
  }

  Policies list(PolicyTable table, NamespacePath under) {
    Policies.Builder policies = Policies.newBuilder();
    for (Map.Entry<NamespacePath, Map<String, String>> entry : table.under(under).entrySet()) {
      PathPolicy.Builder policy = PathPolicy.newBuilder().setPath(entry.getKey().toString());
      entry
          .getValue()
          .forEach((key, value) ->
              policy.addProperties(Property.newBuilder().setKey(key).setValue(value)));
      policies.addPolicies(policy);
    }
    return policies.build();
  }

  /** Every key that a policy can set, with the value that applies to a caller without options. */
  EffectiveProperties effective(AppliedView view, NamespacePath path) {
    EffectiveProperties.Builder properties = EffectiveProperties.newBuilder();
    for (ConfigKey<?> key : ConfigKeys.all()) {
      if (key.scopes().contains(ConfigScope.POLICY)) {
        properties.addProperties(property(view, path, key).setKey(key.name()));
      }
    }
    return properties.build();
  }

  private EffectiveProperty.Builder property(
      AppliedView view, NamespacePath path, ConfigKey<?> key) {
    EffectiveProperty.Builder property = EffectiveProperty.newBuilder();
    MountFreshness.Choice choice = choices.choice(view, path);
    if (key.equals(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL) && choice.basis().isImplied()) {
      return property.setValue(choice.intervalText()).setOrigin(choice.basis().text());
    }
    return MountFreshness.policy(view, path, key)
        .map(policy -> property.setValue(policy.value()).setOrigin("policy " + policy.origin()))
        .orElseGet(() ->
            property
                .setValue(configuration.shown(key))
                .setOrigin("master: " + configuration.origin(key)));
  }
}
