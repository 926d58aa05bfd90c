package io.cadastre.hadoop.config;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;

/**
 * Lets one engine use several clusters. For {@code cadastre://NAME/path}, each key {@code
 * fs.cadastre.cluster.NAME.KEY} replaces {@code fs.cadastre.KEY}.
 */
public final class NamedClusters {
  private static final String PREFIX = "fs.cadastre.";

  /** Hadoop's FileContext needs a valid host name, and a dot would make the keys ambiguous. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?");

  private NamedClusters() {}

  /**
   * The settings of the cluster that the authority of a URI names.
   *
   * @throws IOException if no such cluster is configured
   */
  public static Configuration settingsOf(URI uri, Configuration configuration) throws IOException {
    String name = uri.getAuthority();
    if (!NAME.matcher(name).matches()) {
      throw notConfigured(uri, "NAME", ", with a NAME of letters, digits and hyphens");
    }
    Configuration settings = new Configuration(configuration);
    settings.unset(Settings.MASTERS);
    // One cluster's token must not be sent to another.
    settings.unset(Settings.TOKEN);
    String own = prefixOf(name);
    for (Map.Entry<String, String> entry : configuration) {
      // Hadoop's cache of file systems ignores the case of an authority.
      if (entry.getKey().regionMatches(true, 0, own, 0, own.length())) {
        String key = PREFIX + entry.getKey().substring(own.length());
        settings.set(key, configuration.get(entry.getKey()));
      }
    }
    if (settings.getTrimmed(Settings.MASTERS, "").isEmpty()) {
      throw notConfigured(uri, name, "");
    }
    return settings;
  }

  private static String prefixOf(String name) {
    return PREFIX + "cluster." + name + ".";
  }

  private static IOException notConfigured(URI uri, String name, String rule) {
    return new IOException(
        "Expected cadastre:///path, got "
            + uri
            + ": set the masters in "
            + Settings.MASTERS
            + ". To use a further cluster as cadastre://"
            + name
            + "/path, set "
            + prefixOf(name)
            + "masters"
            + rule);
  }
}
