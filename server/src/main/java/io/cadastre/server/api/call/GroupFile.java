package io.cadastre.server.api.call;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.FileText;
import io.cadastre.core.config.TypedText;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The groups from a file with lines of the form {@code GROUP = USER, USER}. Lookups read only
 * memory, and are thread-safe. One thread calls {@link #reload}.
 */
final class GroupFile {
  private static final Logger LOG = LoggerFactory.getLogger(GroupFile.class);

  /** Enough for several hundred thousand memberships. */
  private static final int MAX_BYTES = 8 << 20;

  private static final int MAX_REPORTED_LINES = 5;

  private static final Pattern EQUALS = Pattern.compile("=");
  private static final Pattern COMMA = Pattern.compile(",");
  private static final Pattern NEEDS_QUOTES = Pattern.compile("[*\"\\\\]");

  private final Path file;
  private volatile Contents contents;
  private volatile Optional<String> rejection = Optional.empty();
  private String loaded;
  private String previous;

  /**
   * @param doubts one for each ambiguous line, which has no members
   */
  private record Contents(Map<String, List<String>> byUser, List<String> doubts) {}

  /**
   * @throws MetadataException INVALID_ARGUMENT if the file cannot be loaded, or is ambiguous
   */
  GroupFile(Path file) {
    this.file = file;
    try {
      loaded = FileText.read(file, MAX_BYTES);
      previous = loaded;
      contents = parse(loaded);
      if (ambiguity().isPresent()) {
        throw new IOException(ambiguity().get());
      }
    } catch (IOException e) {
      throw MetadataException.invalid(
          ConfigKeys.SECURITY_GROUPS_FILE.name(), IoErrors.text(file, e));
    }
  }

  List<String> groupsOf(String user) {
    return contents.byUser().getOrDefault(user, List.of());
  }

  /** Why the current file is not in use. */
  Optional<String> rejection() {
    return rejection;
  }

  /**
   * The lines that a reload has found ambiguous. They grant nothing: the previous file could still
   * have a member whom the edit was meant to remove.
   */
  Optional<String> ambiguity() {
    List<String> doubts = contents.doubts();
    if (doubts.isEmpty()) {
      return Optional.empty();
    }
    int shown = Math.min(doubts.size(), MAX_REPORTED_LINES);
    return Optional.of(
        file
            + ": "
            + String.join(". ", doubts.subList(0, shown))
            + (shown < doubts.size()
                ? ". " + (doubts.size() - shown) + " more lines are ambiguous"
                : ""));
  }

  /** Loads a new text when it is read for the second time, so not while an editor writes it. */
  void reload() {
    try {
      String text = FileText.read(file, MAX_BYTES);
      if (text.equals(loaded)) {
        rejection = Optional.empty();
      } else if (text.equals(previous)) {
        contents = parse(text);
        ambiguity()
            .ifPresent(doubt -> LOG.warn("Ignoring ambiguous lines of the group file: {}", doubt));
        loaded = text;
        rejection = Optional.empty();
        LOG.info("Reloaded the group file {}", file);
      }
      previous = text;
    } catch (IOException e) {
      Optional<String> reason = Optional.of(IoErrors.text(file, e));
      if (!reason.equals(rejection)) {
        LOG.warn("Keeping the previous groups: {}", reason.get());
      }
      rejection = reason;
    }
  }

  /** No message quotes a line, because /health shows it without authentication. */
  private static Contents parse(String text) throws IOException {
    Map<String, List<String>> byUser = new HashMap<>();
    List<String> doubts = new ArrayList<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = TypedText.withoutComment(lines.get(i));
      if (line.isEmpty()) {
        continue;
      }
      String place = "line " + (i + 1) + ": ";
      List<String> sides = TypedText.split(line, EQUALS);
      String group = TypedText.unquoted(sides.get(0).strip());
      if (sides.size() != 2 || group.isEmpty() || TypedText.has(sides.get(0), COMMA)) {
        throw new IOException(place + "expected GROUP = USER, USER");
      }
      if (TypedText.has(line, NEEDS_QUOTES)) {
        throw new IOException(
            place
                + "expected no wildcard, continued line or unclosed quote; put a name with * or \\ in double quotes");
      }
      try {
        for (String user : TypedText.names(sides.get(1))) {
          byUser.computeIfAbsent(user, unused -> new ArrayList<>()).add(group);
        }
      } catch (IllegalArgumentException e) {
        doubts.add(place + e.getMessage());
      }
    }
    byUser.replaceAll((user, groups) -> List.copyOf(new LinkedHashSet<>(groups)));
    return new Contents(byUser, doubts);
  }
}
