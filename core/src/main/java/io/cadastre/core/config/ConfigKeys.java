package io.cadastre.core.config;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * All configuration keys. Each interface that this class implements declares the keys of one
 * section of the reference page, and code refers to them as {@code ConfigKeys.NAME}.
 *
 * <p>To add a key, declare it in its section, add it to the table in {@code ConfigKeysTest}, and
 * regenerate {@code docs/reference/configuration.md} with {@code ConfigReferenceTest}. The
 * initializer of this class reads the sections, so a section and its value types must not use this
 * class.
 *
 * <p>Read a key once, when its component is constructed. List a renamed key in {@code RenamedKeys}
 * for one release. Then run {@code scripts/lib/generate-manifests}, because the Helm chart knows
 * every key.
 */
public final class ConfigKeys
    implements ClusterKeys,
        SecurityKeys,
        ClientKeys,
        SyncKeys,
        StoreKeys,
        CrossClusterKeys,
        NamespaceKeys,
        CallKeys,
        JournalKeys,
        RaftKeys,
        SnapshotKeys,
        BackupKeys,
        InodeStoreKeys,
        HttpKeys,
        GatewayKeys,
        TestKeys {
  private static final List<ConfigKey<?>> ALL =
      sections().stream().flatMap(section -> declaredIn(section).stream()).toList();

  private static final Map<String, ConfigKey<?>> BY_NAME = index(ALL);

  private ConfigKeys() {}

  /** Every key, grouped by section, in the order of the reference page. */
  public static List<ConfigKey<?>> all() {
    return ALL;
  }

  /** The key that has this name. */
  public static Optional<ConfigKey<?>> byName(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /**
   * The key with this name, which must be valid in the given scope.
   *
   * @throws MetadataException INVALID_ARGUMENT if the key is unknown or has another scope
   */
  public static ConfigKey<?> require(String name, ConfigScope scope) {
    ConfigKey<?> key = BY_NAME.get(name);
    if (key == null) {
      throw new MetadataException(ErrorCode.INVALID_ARGUMENT, unknown(name)).with("field", name);
    }
    if (!key.scopes().contains(scope)) {
      throw new MetadataException(ErrorCode.INVALID_ARGUMENT, wrongScope(name, key, scope))
          .with("field", name);
    }
    return key;
  }

  /** The {@link ConfigKey#warning warnings} about these values, which are mapped by key name. */
  public static List<String> warnings(Map<String, String> values) {
    return values.entrySet().stream()
        .flatMap(value ->
            byName(value.getKey())
                .flatMap(key -> key.warning(value.getValue(), value.getKey()))
                .stream())
        .toList();
  }

  static String unknown(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return WrittenText.visible(name)
        + ": there is no such key; "
        + AlluxioKeys.advice(lower)
            .or(() -> RenamedKeys.current(lower).map(current -> "rename it to " + current))
            .or(() ->
                NearestName.of(lower, BY_NAME.keySet()).map(near -> "did you mean " + near + "?"))
            .orElse("docs/reference/configuration.md lists them all");
  }

  static String wrongScope(String name, ConfigKey<?> key, ConfigScope scope) {
    String readers = String.join(" and ", key.scopes().stream().sorted().map(Enum::name).toList());
    return name + ": has no effect here; its scope is " + readers + ", not " + scope;
  }

  /** The interfaces that declare keys, in the order of the {@code implements} clause. */
  static List<Class<?>> sections() {
    return List.of(ConfigKeys.class.getInterfaces());
  }

  /** The keys of a section in declaration order, which reflection alone does not guarantee. */
  static List<ConfigKey<?>> declaredIn(Class<?> section) {
    return Arrays.stream(section.getFields())
        .filter(field -> field.getType() == ConfigKey.class)
        .<ConfigKey<?>>map(ConfigKeys::read)
        .sorted(Comparator.comparingInt(key -> key.sequence()))
        .toList();
  }

  private static ConfigKey<?> read(Field constant) {
    try {
      return (ConfigKey<?>) constant.get(null);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("Cannot read " + constant, e);
    }
  }

  private static Map<String, ConfigKey<?>> index(List<ConfigKey<?>> keys) {
    Map<String, ConfigKey<?>> byName = new LinkedHashMap<>();
    for (ConfigKey<?> key : keys) {
      if (byName.put(key.name(), key) != null) {
        throw new IllegalStateException(key.name() + " is declared twice");
      }
    }
    return byName;
  }
}
