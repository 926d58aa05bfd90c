package io.cadastre.core.user;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name under which this process calls a cluster if it has no other identity. */
public final class ProcessUser {
  /** The JVM's name for a user id that the host does not know, as in many containers. */
  private static final String UNNAMED = "?";

  private ProcessUser() {}

  /** The user's name, or else its numeric id, so that unnamed users do not share one identity. */
  public static String name() {
    String name = System.getProperty("user.name", UNNAMED);
    return name.equals(UNNAMED) ? id() : name;
  }

  /** The numeric id; not a number on another system than Linux. */
  static String id() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.startsWith("Uid:"))
          .map(line -> line.split("\\s+", -1)[1])
          .findFirst()
          .orElse(UNNAMED);
    } catch (IOException notLinux) {
      return UNNAMED;
    }
  }
}
