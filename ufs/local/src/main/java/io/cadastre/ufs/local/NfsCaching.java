package io.cadastre.ufs.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of an NFS mount whose client remembers what other hosts may have changed. The kernel shows
 * the times of its cache only where they are not the usual ones (nfs(5), `acregmax`).
 */
final class NfsCaching {
  private static final Logger LOG = LoggerFactory.getLogger(NfsCaching.class);
  private static final int USUAL_SECONDS = 60;
  private static final int HARMLESS_SECONDS = 5;
  private static final Pattern SECONDS = Pattern.compile("acregmax=(\\d{1,9})");

  private NfsCaching() {}

  /** Reads the mount table. */
  static void warn(Path root) {
    try {
      riskOf(root)
          .ifPresent(
              risk ->
                  LOG.warn("{} is an NFS mount where {}; see docs/stores/local.md", root, risk));
    } catch (IOException e) {
      LOG.debug("Cannot determine the mount options of {}", root, e);
    }
  }

  /** Reads the mount table; empty on a system that has none. */
  static Optional<String> riskOf(Path root) throws IOException {
    Path table = Path.of("/proc/self/mountinfo");
    return Files.exists(table)
        ? riskOf(
            Files.readAllLines(table, StandardCharsets.ISO_8859_1),
            DeviceNumber.text(FileAttributes.ofTarget(root).device()))
        : Optional.empty();
  }

  /**
   * @param mounts lines as in `/proc/self/mountinfo`
   * @param device `major:minor`
   */
  static Optional<String> riskOf(List<String> mounts, String device) {
    for (String line : mounts) {
      String[] halves = line.split(" - ", 2);
      String[] mount = halves[0].split(" ", 4);
      String[] fileSystem = halves.length < 2 ? new String[0] : halves[1].split(" ", 3);
      if (fileSystem.length == 3 && mount.length > 2 && mount[2].equals(device)) {
        return fileSystem[0].startsWith("nfs") ? riskOf(fileSystem[2]) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private static Optional<String> riskOf(String options) {
    List<String> all = List.of(options.split(",", -1));
    if (all.contains("nocto")) {
      return Optional.of(
          "entries that other hosts created or removed may be missed: it is mounted with nocto");
    }
    Matcher shown = SECONDS.matcher(options);
    int seconds = shown.find() ? Integer.parseInt(shown.group(1)) : USUAL_SECONDS;
    return all.contains("noac") || seconds <= HARMLESS_SECONDS
        ? Optional.empty()
        : Optional.of(
            "sizes and times that other hosts changed may be seen "
                + seconds
                + " s late: mount it with actimeo=1");
  }
}
