package io.cadastre.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An API as lines of the form {@code SUBJECT: STATEMENT}.
 *
 * <p>Most lines are offers, such as a method or a response field: a later version must keep them,
 * and may add others. A requirement is what a user must supply, such as an abstract method or a
 * mandatory parameter: a later version may drop one, but must not add one to a released subject.
 */
final class Description {
  private static final String SEPARATOR = ": ";
  private static final String REQUIRES = SEPARATOR + "requires ";

  private final SortedSet<String> lines = new TreeSet<>();

  static Description read(Path file) throws IOException {
    Description description = new Description();
    description.lines.addAll(Files.readAllLines(file));
    return description;
  }

  /** Fails if the file exists, because the description of a release never changes. */
  void write(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, lines, StandardOpenOption.CREATE_NEW);
  }

  void offer(String subject, String statement) {
    lines.add(subject + SEPARATOR + statement);
  }

  void require(String subject, String statement) {
    lines.add(subject + REQUIRES + statement);
  }

  Set<String> subjects() {
    return lines.stream().map(Description::subject).collect(Collectors.toSet());
  }

  List<String> lines() {
    return List.copyOf(lines);
  }

  /** What would break a user of the released API; empty if this one is compatible. */
  List<String> breaksOf(Description released) {
    List<String> breaks = new ArrayList<>();
    for (String line : released.lines) {
      if (!line.contains(REQUIRES) && !lines.contains(line)) {
        breaks.add("removed or changed: " + line);
      }
    }
    Set<String> releasedSubjects = released.subjects();
    for (String line : lines) {
      if (line.contains(REQUIRES)
          && releasedSubjects.contains(subject(line))
          && !released.lines.contains(line)) {
        breaks.add("added: " + line);
      }
    }
    return breaks;
  }

  private static String subject(String line) {
    return line.substring(0, line.indexOf(SEPARATOR));
  }
}
