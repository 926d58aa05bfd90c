package io.cadastre.cli.base;

import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.PendingFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Small properties files that the CLI keeps itself, in UTF-8, replaced as a whole. */
public final class PropertiesFile {
  private PropertiesFile() {}

  /** Parses as a master does, because people edit the configuration files of a local cluster. */
  public static Map<String, String> read(Path file) {
    try {
      return ConfigurationLoader.written(file);
    } catch (MetadataException e) {
      throw CliFailure.local(e.getMessage(), e);
    }
  }

  /** Writes the lines in the order of the map, through a temporary file beside it. */
  public static void write(Path file, String comment, Map<String, String> values) {
    StringBuilder text = new StringBuilder("# ").append(comment).append('\n');
    values.forEach((key, value) -> text.append(key).append('=').append(escape(value)).append('\n'));
    writeText(file, text.toString());
  }

  /** Replaces a small file as a whole. */
  public static void writeText(Path file, String text) {
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      try (PendingFile pending = PendingFile.beside(file, PendingFile.LOGGED)) {
        pending.write(text.getBytes(StandardCharsets.UTF_8)).publish();
      }
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot write " + file, e);
    }
  }

  private static String escape(String value) {
    String escaped = value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
    return escaped.startsWith(" ") ? "\\" + escaped : escaped;
  }
}
