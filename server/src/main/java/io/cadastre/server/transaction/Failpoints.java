package io.cadastre.server.transaction;

import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Points at which a test makes this master pause, halt or skip a step. They are parsed once, and an
 * unset point costs one lookup in an empty map. Immutable.
 */
public final class Failpoints {
  /** The points. The configuration spells their names in lower case, with dashes. */
  public enum Point {
    /** An intent is journaled and applied, and no request was sent to its store yet. */
    INTENT_OPENED,
    /** The store has made the change, and its effect is not submitted to the journal yet. */
    STORE_CHANGE_DONE,
    /**
     * Just before the end of an intent is submitted to the journal, by any thread that settles it.
     */
    BEFORE_EFFECT,
    /** The effect is applied, but the locks are still held and no response was sent. */
    EFFECT_APPLIED,
    /** The leader has applied entries, and has not published them yet. */
    APPLIED_BY_LEADER,
    /** A follower sends a ReadIndex request before it answers a read. Can be skipped. */
    READ_BARRIER,
    /** Followers learn of a commit only after the leader has published it. Can be skipped. */
    COMMIT_CAP,
    /** A final response that changed nothing is journaled before it is sent. Can be skipped. */
    STORE_ANSWER,
    /** A directory that arrives in a subtree makes its marks incomplete. Can be skipped. */
    SYNC_ARRIVAL,
    /** A directory that a sync finds absent and then present is compared again. Can be skipped. */
    SYNC_RETURNED,
    /** A sync looks an entry up again if an overlapping response disagrees. Can be skipped. */
    SYNC_ORDER,
    /** A read checks that its sync covers the state that it answers from. Can be skipped. */
    SYNC_ANSWER,
    /** A feed delivers the change that follows a full page. Can be skipped. */
    FEED_PAGE;

    private String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** No failpoints. */
  public static final Failpoints NONE = new Failpoints(Map.of());

  private static final String KEY = "cadastre.test.failpoints";
  private static final String HALT_ONCE = "halt-once:";
  private static final Runnable SKIP = () -> {};
  private static final int HALT_CODE = 71;

  private final Map<Point, Runnable> actions;

  private Failpoints(Map<Point, Runnable> actions) {
    this.actions = actions.isEmpty() ? Map.of() : new EnumMap<>(actions);
  }

  /** Failpoints for an in-process test. Each action runs on the thread that reaches its point. */
  public static Failpoints of(Map<Point, Runnable> actions) {
    return new Failpoints(actions);
  }

  /**
   * Parses {@code name=action,...}. These are the actions:
   *
   * <ul>
   *   <li>{@code halt} ends the process as if it were killed.
   *   <li>{@code halt-once:FILE} halts only if it can delete that file, so the test knows that
   *       exactly one process has halted.
   *   <li>{@code sleep:MILLISECONDS} pauses the thread.
   *   <li>{@code skip} omits the step at that point.
   * </ul>
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static Failpoints parse(String text) {
    Map<Point, Runnable> actions = new EnumMap<>(Point.class);
    for (String part : text.split(",", -1)) {
      if (part.isBlank()) {
        continue;
      }
      int equals = part.indexOf('=');
      if (equals < 0) {
        throw MetadataException.invalid(KEY, "expected name=action, got '" + part.strip() + "'");
      }
      actions.put(
          point(part.substring(0, equals).strip()), action(part.substring(equals + 1).strip()));
    }
    return actions.isEmpty() ? NONE : new Failpoints(actions);
  }

  private static Point point(String name) {
    for (Point point : Point.values()) {
      if (point.text().equals(name)) {
        return point;
      }
    }
    throw MetadataException.invalid(
        KEY,
        "there is no failpoint '"
            + name
            + "'; known: "
            + String.join(", ", Arrays.stream(Point.values()).map(Point::text).toList()));
  }

  private static Runnable action(String action) {
    if (action.equals("halt")) {
      return () -> Runtime.getRuntime().halt(HALT_CODE);
    }
    if (action.startsWith(HALT_ONCE) && action.length() > HALT_ONCE.length()) {
      Path file = Path.of(action.substring(HALT_ONCE.length()));
      return () -> haltOnce(file);
    }
    if (action.equals("skip")) {
      return SKIP;
    }
    if (action.matches("sleep:\\d{1,7}")) {
      long nanos = Long.parseLong(action.substring("sleep:".length())) * 1_000_000;
      return () -> sleep(nanos);
    }
    throw MetadataException.invalid(
        KEY, "expected halt, halt-once:FILE, sleep:MILLISECONDS or skip, got '" + action + "'");
  }

  private static void haltOnce(Path file) {
    try {
      if (Files.deleteIfExists(file)) {
        Runtime.getRuntime().halt(HALT_CODE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void sleep(long nanos) {
    long until = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = until - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Whether this point has an action. */
  public boolean isSet(Point point) {
    return actions.containsKey(point);
  }

  /** Whether the step at this point must be skipped. */
  public boolean skips(Point point) {
    return actions.get(point) == SKIP;
  }

  /** Runs this point's action, if it has one, on the calling thread. */
  public void hit(Point point) {
    Runnable action = actions.get(point);
    if (action != null) {
      action.run();
    }
  }
}
