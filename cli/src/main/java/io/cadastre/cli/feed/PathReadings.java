package io.cadastre.cli.feed;

import io.cadastre.cli.base.NamespacePathConverter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What else an entry of a list may mean. Almost any text is a valid name, so a path with a stray
 * separator would silently invalidate a name that does not exist.
 *
 * @param others the paths that the entry may stand for, without its literal text
 * @param hasColumns whether the entry seems to hold more than one path, or a path and other values
 */
record PathReadings(List<String> others, boolean hasColumns) {
  static final PathReadings LITERAL = new PathReadings(List.of(), false);

  private static final Pattern ENDING = Pattern.compile("(?U)[\\s\\p{Cf},;]+$");
  private static final Pattern CONTROL = Pattern.compile("\\s*\\p{Cntrl}\\s*");

  /** Spaces are common in names. They count before a path or a number, and after an extension. */
  private static final Pattern COLUMN =
      Pattern.compile(
          "\\s*[\\p{Cntrl},;|]\\s*|\\s+(?=/|\\d[\\d\\s:.TZ+-]*$)|(?<=\\.\\w{1,10})\\s+");

  static PathReadings ofLine(String line) {
    return of(line, COLUMN);
  }

  /** The shell has split the arguments, but leaves the line ends of a file in them. */
  static PathReadings ofArgument(String argument) {
    return of(argument, CONTROL);
  }

  private static PathReadings of(String text, Pattern separator) {
    String trimmed = ENDING.matcher(text).replaceFirst("");
    List<String> columns = separator.splitAsStream(trimmed).toList();
    return new PathReadings(
        Stream.concat(Stream.of(trimmed), columns.stream())
            .filter(path -> !path.equals(text) && NamespacePathConverter.isPath(path))
            .filter(path -> !path.equals("/"))
            .distinct()
            .toList(),
        columns.size() > 1);
  }
}
