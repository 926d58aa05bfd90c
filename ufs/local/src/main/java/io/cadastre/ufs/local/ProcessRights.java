package io.cadastre.ufs.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What the kernel lets this process do with files, from {@code /proc/self/status}. */
final class ProcessRights {
  private static final int CAP_CHOWN = 0;
  private static final int CAP_DAC_OVERRIDE = 1;
  private static final int CAP_FSETID = 4;

  private static final String USER = System.getProperty("user.name");
  private static final List<String> STATUS = readStatus();

  private ProcessRights() {}

  static String user() {
    return USER;
  }

  static boolean isRoot() {
    return USER.equals("root");
  }

  static boolean mayChown() {
    return has(CAP_CHOWN);
  }

  /** The umask that this process started with; 0 if the kernel does not report it. */
  static int umask() {
    return field("Umask:").stream()
        .mapToInt(text -> Integer.parseInt(text, 8))
        .findFirst()
        .orElse(0);
  }

  /** Whether modes and ACLs on this host's own disks never deny access to this process. */
  static boolean overridesPermissions() {
    return has(CAP_DAC_OVERRIDE);
  }

  static boolean isInGroup(int gid) {
    String number = Integer.toUnsignedString(gid);
    return field("Gid:").contains(number) || field("Groups:").contains(number);
  }

  /** Whether a chmod of an entry in this group can keep its setgid bit. */
  static boolean keepsSetgid(int gid) {
    return has(CAP_FSETID) || isInGroup(gid);
  }

  private static boolean has(int capability) {
    List<String> bits = field("CapEff:");
    return bits.isEmpty()
        ? isRoot()
        : ((Long.parseUnsignedLong(bits.get(0), 16) >>> capability) & 1) != 0;
  }

  private static List<String> field(String name) {
    return STATUS.stream()
        .filter(line -> line.startsWith(name))
        .map(line -> List.of(line.substring(name.length()).strip().split("\\s+", -1)))
        .findFirst()
        .orElse(List.of());
  }

  private static List<String> readStatus() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1);
    } catch (IOException notLinux) {
      return List.of();
    }
  }
}
