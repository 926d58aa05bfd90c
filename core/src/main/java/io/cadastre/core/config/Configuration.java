package io.cadastre.core.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of one process: the explicit values, and defaults for the rest. Immutable, and
 * always valid, because every value is parsed when the configuration is built.
 */
public final class Configuration {
  /**
   * The value of one key.
   *
   * @param written the text as it was typed, with its quotes
   */
  record Setting(String written, Object value, String origin) {}

  private static final Configuration DEFAULTS = new Configuration(Map.of());

  private final Map<ConfigKey<?>, Setting> settings;

  /** Detected on first use, because clients never need it. */
  private volatile Machine machine;

  Configuration(Map<ConfigKey<?>, Setting> settings) {
    this.settings = Map.copyOf(settings);
  }

  /** Returns the configuration in which every key has its default. */
  public static Configuration defaults() {
    return DEFAULTS;
  }

  /** Returns the key's effective value. */
  public <T> T get(ConfigKey<T> key) {
    Setting setting = settings.get(key);
    if (setting == null) {
      return key.parseDefault(defaultText(key));
    }
    // Put there by key.parse of the same key.
    @SuppressWarnings("unchecked")
    T value = (T) setting.value();
    return value;
  }

  private String defaultText(ConfigKey<?> key) {
    return key.machineDefault().map(formula -> formula.text(machine())).orElseGet(key::defaultText);
  }

  /** The resources that the defaults follow. */
  Machine machine() {
    if (machine == null) {
      machine = Machine.detect(get(ClusterKeys.MASTER_STORAGE_DIR));
    }
    return machine;
  }

  /** The same settings, with the defaults of another machine. */
  Configuration on(Machine other) {
    Configuration moved = new Configuration(settings);
    moved.machine = other;
    return moved;
  }

  /**
   * Returns the source of the effective value, such as "conf/x.properties:12", "-D" or "default".
   */
  public String origin(ConfigKey<?> key) {
    Setting setting = settings.get(key);
    return setting == null ? "default" : setting.origin();
  }

  /** A line for each setting of this scope that is valid but probably not what was meant. */
  public List<String> warnings(ConfigScope scope) {
    List<String> warnings = new ArrayList<>();
    for (ConfigKey<?> key : ConfigKeys.all()) {
      Setting setting = settings.get(key);
      if (setting != null && key.scopes().contains(scope)) {
        key.warningAbout(setting.written())
            .ifPresent(
                warning -> warnings.add(key.name() + ": " + warning + "; " + setting.origin()));
      }
    }
    return warnings;
  }

  /** Whether the key was set, even if to its default. */
  public boolean isSet(ConfigKey<?> key) {
    return settings.containsKey(key);
  }

  /**
   * Returns the effective value as it was written, for display. A secret becomes three asterisks.
   */
  public String shown(ConfigKey<?> key) {
    Setting setting = settings.get(key);
    return key.shown(setting == null ? defaultText(key) : key.value(setting.written()));
  }

  /** The values that were set, sorted by name; secrets are masked. */
  public Map<String, String> explicit() {
    Map<String, String> shown = new TreeMap<>();
    settings.forEach((key, setting) -> shown.put(key.name(), shown(key)));
    return shown;
  }

  /**
   * Returns a copy of this configuration with one more key set.
   *
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT if the text is not a valid
   *     value of the key
   */
  public Configuration with(ConfigKey<?> key, String text, String origin) {
    Map<ConfigKey<?>, Setting> longer = new LinkedHashMap<>(settings);
    longer.put(key, new Setting(text, key.parse(text, origin), origin));
    return new Configuration(longer);
  }
}
