package io.cadastre.core.config;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.CodeSource;

/** Defaults that depend on the installation. */
final class ComputedDefaults {
  private ComputedDefaults() {}

  /** The directory {@code ufs} beside the jar of this class. */
  static String pluginsDirectory() {
    try {
      CodeSource source = ComputedDefaults.class.getProtectionDomain().getCodeSource();
      return Path.of(source.getLocation().toURI()).resolveSibling("ufs").toString();
    } catch (URISyntaxException | RuntimeException e) {
      // An embedding program has not loaded this class from a file.
      return "lib/ufs";
    }
  }
}
