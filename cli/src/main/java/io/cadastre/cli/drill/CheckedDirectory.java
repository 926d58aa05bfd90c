package io.cadastre.cli.drill;

import io.cadastre.cli.drill.Violations.Kind;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A directory that one caller changes and many callers list, and the checker of that history.
 *
 * <p>The directory starts with the file {@code 0}. Change 1 creates {@code 1}, change 2 deletes
 * {@code 0}, change 3 renames {@code 1} to {@code 3}, and so on. No two states are equal, so a
 * listing tells how many changes it reflects. With a single writer, the history is linearizable if
 * each listing reflects all changes that were acknowledged or listed before it began, and none that
 * was not sent. So the check needs no stored history.
 *
 * <p>Thread-safe. Sends no request.
 */
final class CheckedDirectory {
  private static final int CYCLE = 3;
  private static final int CREATE = 1;
  private static final int DELETE = 2;

  /** The inode ids of this many files are kept, to tell a repeated create from a lost delete. */
  private static final int KNOWN_FILES = 1_024;

  static final FileOptions EMPTY_FILE = FileOptions.DEFAULT.withComplete(true);

  private final String path;
  private final Violations violations;
  private final long[] inodeIds = new long[KNOWN_FILES];
  private long sent;
  private long acknowledged;
  private long listed;

  /** After a lost or repeated change, every later listing would be wrong for the same reason. */
  private boolean damaged;

  CheckedDirectory(String path, Violations violations) {
    this.path = path;
    this.violations = violations;
  }

  String path() {
    return path;
  }

  synchronized boolean isDamaged() {
    return damaged;
  }

  /** The next change. Call {@link #acknowledged} or {@link #refused} before another. */
  synchronized Operation<Done> nextChange() {
    long change = ++sent;
    return switch ((int) (change % CYCLE)) {
      case CREATE -> Operation.createFile(file(change), EMPTY_FILE);
      case DELETE -> Operation.delete(file(change - 2), DeleteOptions.DEFAULT);
      default -> Operation.rename(file(change - 2), file(change), false);
    };
  }

  synchronized void acknowledged(long inodeId) {
    acknowledged = sent;
    if (sent % CYCLE == CREATE) {
      inodeIds[slot(sent)] = inodeId;
    }
  }

  /**
   * Judges a change that has failed with NOT_FOUND or ALREADY_EXISTS, which a correct cluster never
   * returns here.
   *
   * @param entries the inode ids by name, listed by the leader afterwards
   */
  synchronized void refused(ErrorCode code, Map<String, Long> entries) {
    if (entries.keySet().equals(state(sent))) {
      damage(
          Kind.REPEATED_CHANGE,
          "Change "
              + sent
              + " of "
              + path
              + " took effect, but its retry was applied again and failed with "
              + code
              + ".");
    } else {
      mismatch("the leader", entries, acknowledged);
    }
  }

  /** Call this before a listing is sent. Returns the number of changes that it must reflect. */
  synchronized long beginRead() {
    return Math.max(acknowledged, listed);
  }

  /**
   * @param required the result of {@link #beginRead}
   */
  synchronized void endRead(long required, String master, Map<String, Long> entries) {
    OptionalLong shown = changesIn(entries.keySet());
    if (shown.isEmpty()) {
      mismatch(master, entries, required);
    } else if (shown.getAsLong() < required && !damaged) {
      violations.add(
          Kind.STALE_READ,
          master
              + " listed "
              + path
              + " as of change "
              + shown.getAsLong()
              + ", but change "
              + required
              + " was acknowledged or listed before that read began.");
    } else {
      listed = Math.max(listed, shown.getAsLong());
    }
  }

  /** Judges the leader's listing after the last change, when an old state means a loss. */
  synchronized void end(Map<String, Long> entries) {
    if (changesIn(entries.keySet()).orElse(-1) < beginRead()) {
      mismatch("the leader", entries, beginRead());
    }
  }

  /** The number of changes that lead to these names; empty if no changes that were sent do. */
  private OptionalLong changesIn(Set<String> names) {
    long newest = names.stream().mapToLong(CheckedDirectory::number).max().orElse(-1);
    return LongStream.of(newest, newest + 1)
        .filter(changes -> changes >= 0 && changes <= sent && state(changes).equals(names))
        .findFirst();
  }

  private void mismatch(String master, Map<String, Long> entries, long required) {
    String evidence =
        ": "
            + master
            + " listed "
            + new TreeSet<>(entries.keySet())
            + ", but change "
            + required
            + " left "
            + state(required)
            + ".";
    boolean recreated =
        entries.entrySet().stream()
            .anyMatch(entry -> {
              long created = number(entry.getKey());
              return created % CYCLE == CREATE
                  && created <= required
                  && inodeIds[slot(created)] != entry.getValue();
            });
    if (recreated) {
      damage(Kind.REPEATED_CHANGE, "A file of " + path + " was created twice" + evidence);
    } else {
      damage(Kind.LOST_WRITE, "An acknowledged change of " + path + " is lost" + evidence);
    }
  }

  private void damage(Kind kind, String description) {
    if (!damaged) {
      damaged = true;
      violations.add(kind, description);
    }
  }

  private static Set<String> state(long changes) {
    LongStream files =
        switch ((int) (changes % CYCLE)) {
          case CREATE -> LongStream.of(changes - 1, changes);
          case DELETE -> LongStream.of(changes - 1);
          default -> LongStream.of(changes);
        };
    return files.mapToObj(Long::toString).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns -1 for a name that another program has added. */
  private static long number(String name) {
    return name.matches("[0-9]{1,18}") ? Long.parseLong(name) : -1;
  }

  private static int slot(long created) {
    return (int) (created / CYCLE % KNOWN_FILES);
  }

  private String file(long number) {
    return path + "/" + number;
  }
}
