package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.core.json.Schema.Type.STRING_MAP;

import io.cadastre.core.api.proto.EffectiveProperty;
import io.cadastre.core.api.proto.PathPolicy;
import java.util.LinkedHashMap;
import java.util.Map;

/** A policy as JSON. */
public final class PolicyJson {
  private static final JsonMapping<PathPolicy> POLICY =
      JsonMapping.of(PathPolicy.class, "Policy", "The settings of a subtree.")
          .has("path", STRING, "The root of the subtree.")
          .has("properties", STRING_MAP, "The values by key.")
          .from(PolicyJson::properties);

  private static final JsonMapping<EffectiveProperty> EFFECTIVE_VALUE =
      JsonMapping.of(EffectiveProperty.class, "EffectiveValue", "A setting that applies to a path.")
          .has("key", STRING, "The configuration key.")
          .has("value", STRING, "Its value.")
          .has(
              "origin",
              STRING,
              "Where it is set: `policy PATH`, `master configuration` or `default`.");

  public static final Schema POLICY_SCHEMA = POLICY.schema();
  public static final Schema EFFECTIVE_VALUE_SCHEMA = EFFECTIVE_VALUE.schema();

  private PolicyJson() {}

  public static Json of(PathPolicy policy) {
    return POLICY.toJson(policy);
  }

  /** A value in force. */
  public static Json of(EffectiveProperty property) {
    return EFFECTIVE_VALUE.toJson(property);
  }

  private static Map<String, String> properties(PathPolicy policy) {
    Map<String, String> properties = new LinkedHashMap<>();
    policy.getPropertiesList().forEach(one -> properties.put(one.getKey(), one.getValue()));
    return properties;
  }
}
