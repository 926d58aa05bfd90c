package io.cadastre.core.version;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Identifies the running program.
 *
 * <p>The version is a resource that Maven fills in. The commit is in the installation's file {@code
 * lib/commit.txt}, beside this class's jar. If it were inside the jar, every commit would make
 * Maven recompile all modules.
 */
public final class Build {
  /** Such as {@code 1.2.3}, or {@code development} if Maven did not build the classes. */
  public static final String VERSION = readVersion();

  /**
   * The abbreviated commit id, followed by {@code -dirty} if the sources had uncommitted changes.
   * It is {@code unknown} outside an installation, or if the sources had no commit id.
   */
  public static final String COMMIT =
      commitBeside(Build.class.getProtectionDomain().getCodeSource().getLocation());

  private Build() {}

  private static String readVersion() {
    try (InputStream input = Build.class.getResourceAsStream("version.txt")) {
      return input == null ? "development" : new String(input.readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw new IllegalStateException("Cannot read the jar of cadastre-core; reinstall it", e);
    }
  }

  static String commitBeside(URL jar) {
    try {
      return Files.readString(Path.of(jar.toURI()).resolveSibling("commit.txt")).strip();
    } catch (IOException | URISyntaxException | RuntimeException e) {
      // An application may load the Java client from a nested jar, whose URL is not a path.
      return "unknown";
    }
  }
}
