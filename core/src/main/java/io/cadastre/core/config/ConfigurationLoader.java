package io.cadastre.core.config;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds a {@link Configuration} from the properties file and from {@code -D} overrides, and
 * refuses what it does not understand: an unknown key, a key that is there twice, a value of the
 * wrong form or out of range, settings that contradict each other. All problems are reported
 * together, one per line.
 *
 * <p>Masters and clients may share one file, so a key that only the other one reads is fine there;
 * given as an override it is a mistake.
 */
public final class ConfigurationLoader {
  /** A configuration file is a few kilobytes; whatever is larger than this was given by mistake. */
  static final int MAX_FILE_BYTES = 1 << 20;

  private final ConfigScope scope;
  private final List<String> problems = new ArrayList<>();
  private final Map<ConfigKey<?>, Configuration.Setting> settings = new LinkedHashMap<>();

  private ConfigurationLoader(ConfigScope scope) {
    this.scope = scope;
  }

  /**
   * Loads a file and overrides.
   *
   * @param scope who reads it: MASTER or CLIENT
   * @throws MetadataException INVALID_ARGUMENT with every problem; each names the key, the value,
   *     what was expected and the place
   */
  public static Configuration load(ConfigScope scope, Path file, Map<String, String> overrides) {
    ConfigurationLoader loader = new ConfigurationLoader(scope);
    loader.readFile(file);
    return loader.finish(overrides);
  }

  /** Loads overrides only, without a file. */
  public static Configuration load(ConfigScope scope, Map<String, String> overrides) {
    return new ConfigurationLoader(scope).finish(overrides);
  }

  /**
   * The overrides in command line arguments of the form {@code -Dkey=value}; the last one of a key
   * wins.
   *
   * @throws MetadataException INVALID_ARGUMENT for an argument of another form
   */
  public static Map<String, String> overrides(List<String> arguments) {
    Map<String, String> overrides = new LinkedHashMap<>();
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      if (!argument.startsWith("-D") || equals <= 2) {
        throw MetadataException.invalid(argument, "expected -Dkey=value");
      }
      overrides.put(
          TypedText.stripped(argument.substring(2, equals)), argument.substring(equals + 1));
    }
    return overrides;
  }

  /**
   * Returns the entries of a file as they are written, for a program that rewrites it. Checks
   * neither keys nor values.
   *
   * @throws MetadataException INVALID_ARGUMENT if the file cannot be read, or if rewriting it would
   *     hide a mistake
   */
  public static Map<String, String> written(Path file) {
    Map<String, String> values = new TreeMap<>();
    for (PropertiesReader.Entry entry : entries(file)) {
      String name = TypedText.stripped(entry.key());
      String place = "; " + file + ":" + entry.line();
      if (!entry.swallowed().isEmpty()) {
        throw unreadable(file, "has a single backslash; write it twice" + place, null);
      }
      if (values.put(name, TypedText.stripped(entry.value())) != null) {
        throw unreadable(
            file, "sets " + WrittenText.visible(name) + " twice; remove one of them" + place, null);
      }
    }
    return values;
  }

  private void readFile(Path file) {
    Map<String, Integer> lines = new HashMap<>();
    for (PropertiesReader.Entry entry : entries(file)) {
      String origin = file + ":" + entry.line();
      String name = TypedText.stripped(entry.key());
      if (name.isEmpty()) {
        problems.add("line without a key: expected key=value; " + origin);
        continue;
      }
      ConfigKey<?> key = ConfigKeys.byName(name).orElse(null);
      Integer before = lines.putIfAbsent(name, entry.line());
      if (before != null) {
        problems.add(
            WrittenText.visible(name)
                + ": set twice, at "
                + file
                + ":"
                + before
                + " and at "
                + origin
                + "; remove one of them");
        continue;
      }
      if (key == null) {
        problems.add(ConfigKeys.unknown(name) + "; " + origin);
      } else if (!entry.swallowed().isEmpty()) {
        problems.add(
            name
                + ": "
                + entry.swallowed()
                + " would lose its backslash; write it twice; "
                + origin);
      } else {
        put(key, entry.value(), origin);
      }
    }
  }

  private static List<PropertiesReader.Entry> entries(Path file) {
    try {
      if (Files.isDirectory(file)) {
        throw unreadable(file, "is a directory", null);
      }
      return PropertiesReader.read(FileText.read(file, MAX_FILE_BYTES));
    } catch (NoSuchFileException e) {
      throw unreadable(
          file, "does not exist; copy conf/cadastre-site.properties.template to create it", e);
    } catch (IOException e) {
      throw unreadable(file, "cannot be read: " + IoErrors.text(e), e);
    }
  }

  private static MetadataException unreadable(Path file, String problem, Throwable cause) {
    return new MetadataException(
            ErrorCode.INVALID_ARGUMENT, "The configuration file " + file + " " + problem, cause)
        .with("field", "configuration file");
  }

  private Configuration finish(Map<String, String> overrides) {
    for (Map.Entry<String, String> override : overrides.entrySet()) {
      ConfigKey<?> key = ConfigKeys.byName(override.getKey()).orElse(null);
      if (key == null) {
        problems.add(ConfigKeys.unknown(override.getKey()) + "; -D");
      } else if (!key.scopes().contains(scope)) {
        problems.add(ConfigKeys.wrongScope(override.getKey(), key, scope) + "; -D");
      } else {
        put(key, override.getValue(), "-D");
      }
    }
    Configuration configuration = new Configuration(settings);
    // The rules across keys need every value.
    if (problems.isEmpty()) {
      problems.addAll(ConfigRules.problems(scope, configuration));
    }
    if (!problems.isEmpty()) {
      String text = String.join("\n", problems);
      throw new MetadataException(ErrorCode.INVALID_ARGUMENT, text)
          .with("field", text.substring(0, Math.max(0, text.indexOf(':'))));
    }
    return configuration;
  }

  private void put(ConfigKey<?> key, String text, String origin) {
    try {
      settings.put(key, new Configuration.Setting(text, key.parse(text, origin), origin));
    } catch (MetadataException e) {
      problems.add(e.getMessage());
    }
  }
}
