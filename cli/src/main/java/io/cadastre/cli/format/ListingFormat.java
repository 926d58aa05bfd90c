package io.cadastre.cli.format;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.HiddenCharacters;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A listing as `hdfs dfs -ls` prints it: mode, child count (`-` for what has none), owner, group,
 * size, time of modification to the minute, whole path. Columns are as wide as the widest value so
 * far, taken page by page, so that memory stays flat. For one listing, one thread.
 */
public final class ListingFormat {
  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private final boolean human;
  private final ZoneId zone;
  private final UnaryOperator<String> name;
  private int children = 3;
  private int owner = 1;
  private int group = 1;
  private int size = 1;

  /** An entry and the path to show for it. */
  public record Entry(FileStatus status, String path) {}

  /**
   * @param name how a path is written, such as {@link #printable}
   */
  public ListingFormat(boolean human, ZoneId zone, UnaryOperator<String> name) {
    this.human = human;
    this.zone = zone;
    this.name = name;
  }

  /** Hands the lines of a page over, in its order. */
  public void page(List<Entry> entries, Consumer<String> line) {
    for (Entry entry : entries) {
      FileStatus status = entry.status();
      children = Math.max(children, children(status).length());
      owner = Math.max(owner, status.getOwner().length());
      group = Math.max(group, status.getGroup().length());
      size = Math.max(size, size(status).length());
    }
    entries.forEach(entry -> line.accept(line(entry)));
  }

  private String line(Entry entry) {
    FileStatus status = entry.status();
    StringBuilder line = new StringBuilder(120);
    line.append(ModeText.of(StatusText.typeLetter(status), status.getMode()));
    // The mark takes the place of the space, so that the columns stay aligned.
    line.append(status.hasAcl() ? '+' : ' ');
    right(line, children(status), children);
    left(line, field(status.getOwner()), owner);
    left(line, field(status.getGroup()), group);
    right(line, size(status), size);
    line.append(
            status.hasMtimeMillis()
                ? TimeText.minute(status.getMtimeMillis(), zone)
                : TimeText.NO_MINUTE)
        .append(' ');
    line.append(name.apply(entry.path()));
    if (!status.getLinkTarget().isEmpty()) {
      line.append(" -> ").append(name.apply(status.getLinkTarget()));
    }
    return line.toString();
  }

  private static String children(FileStatus status) {
    return StatusText.typeLetter(status) == 'd' && status.getChildCount() >= 0
        ? Long.toString(status.getChildCount())
        : "-";
  }

  private String size(FileStatus status) {
    return SizeText.of(status.getSize(), human);
  }

  /**
   * A name may hold any character; one that would break the line, steer a terminal, or make the
   * name look like another one becomes ?.
   */
  public static String printable(String text) {
    return HiddenCharacters.isIn(text) ? HiddenCharacters.replacedIn(text) : text;
  }

  /**
   * A name as one of several fields of a result's line. Only control characters become ?, because
   * they would break the line. On a terminal, the output replaces invisible characters too.
   */
  public static String field(String text) {
    return text.chars().anyMatch(Character::isISOControl)
        ? CONTROL.matcher(text).replaceAll("?")
        : text;
  }

  private static void right(StringBuilder line, String text, int width) {
    line.append(" ".repeat(width - text.length())).append(text).append(' ');
  }

  private static void left(StringBuilder line, String text, int width) {
    line.append(text).append(" ".repeat(width - text.length())).append(' ');
  }
}
