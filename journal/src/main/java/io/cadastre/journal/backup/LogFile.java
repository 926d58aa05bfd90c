package io.cadastre.journal.backup;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of the log archive, by its name. Names say all that is needed to find a moment.
 *
 * @param first Raft index of its first entry
 * @param last of its last one; `first - 1` in a file without entries, which says that nothing had
 *     come by then
 * @param millis cluster time of the last entry, or until which nothing had come
 * @param digest SHA-256 of the file
 * @param era of all its entries
 */
public record LogFile(long first, long last, long millis, String digest, Era era) {
  private static final Pattern NAME =
      Pattern.compile("([0-9]{16})-([0-9]{16})-([0-9]{13})-([0-9a-f]{64})");
  private static final Pattern HOUR_NAME =
      Pattern.compile("(?:r([0-9]{16})-([0-9]{13})-)?[0-9]{8}T[0-9]{2}");
  private static final DateTimeFormatter HOUR =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HH", Locale.ROOT);

  /** Empty if it is the name of something else. */
  static Optional<LogFile> of(String name, Era era) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(
            new LogFile(
                // Of a file without entries in front of entry 0 the last one is -1.
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)) - 1,
                Long.parseLong(parts.group(3)),
                parts.group(4),
                era))
        : Optional.empty();
  }

  boolean hasEntries() {
    return last >= first;
  }

  /** Below the folder of a cluster. */
  String path() {
    return Repository.LOG
        + "/"
        + (era.equals(Era.FIRST)
            ? ""
            : String.format(Locale.ROOT, "r%016d-%013d-", era.first(), era.millis()))
        + hour(millis)
        + "/"
        + String.format(Locale.ROOT, "%016d-%016d-%013d-%s", first, last + 1, millis, digest);
  }

  /** Directory of the files that end in the same hour. */
  static String hour(long millis) {
    return HOUR.format(Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }

  /** The era of the files in a directory of the archive. */
  static Era era(String directory) {
    Matcher parts = HOUR_NAME.matcher(directory);
    return parts.matches() && parts.group(1) != null
        ? new Era(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
        : Era.FIRST;
  }

  /** Whether a directory of this name is one of the archive. */
  static boolean isHour(String name) {
    return HOUR_NAME.matcher(name).matches();
  }
}
