package io.cadastre.server.model;

import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.ufs.spi.UfsPath;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Judges the reads of one mount by the history of its store. It knows nothing about marks or syncs.
 *
 * <p>Each path has a list of <i>versions</i>, which are the values that the store has had there. A
 * read may show any version, unless one of these happened before the read began:
 *
 * <ul>
 *   <li>The store replaced the version longer ago than the read's interval.
 *   <li>A later change of the path was announced to the mount.
 *   <li>Another read showed a later version.
 * </ul>
 *
 * <p>A change through the mount itself (a {@link Call}) reaches the store and the namespace at
 * different times, so the versions of its paths stay valid until it ends. A rename also moves what
 * the mount knows, so its destination inherits the valid versions of its source.
 *
 * <p>Paths are relative to the mount. At most one call is open. Used by simulated threads.
 */
final class FreshnessOracle {
  /** The maximum age of a read at interval -1. */
  static final long ANY_AGE = Long.MAX_VALUE / 2;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * One atomic change of the store.
   *
   * @param number ascends from 1
   * @param values the new values of the paths that changed
   */
  record StoreChange(long number, Map<String, StoreValue> values) {}

  enum Outcome {
    DONE,
    REFUSED,
    UNKNOWN
  }

  /** A change through this mount. */
  static final class Call {
    private final Optional<String> removed;
    private final Optional<String> created;
    private final List<Version> held = new ArrayList<>();
    private final List<Version> inherited = new ArrayList<>();
    private final List<StoreChange> deferred = new ArrayList<>();
    private long lastChange;

    private Call(Optional<String> removed, Optional<String> created) {
      this.removed = removed;
      this.created = created;
    }

    static Call create(String path) {
      return new Call(Optional.empty(), Optional.of(path));
    }

    static Call delete(String path) {
      return new Call(Optional.of(path), Optional.empty());
    }

    static Call rename(String source, String destination) {
      return new Call(Optional.of(source), Optional.of(destination));
    }

    /** Whether a path is at, below or above a path of this call. */
    boolean touches(String path) {
      return overlaps(removed, path) || overlaps(created, path);
    }

    private static boolean overlaps(Optional<String> own, String path) {
      return own.isPresent()
          && (UfsPath.isPrefix(own.get(), path) || UfsPath.isPrefix(path, own.get()));
    }

    private boolean removes(String path) {
      return removed.isPresent() && UfsPath.isPrefix(removed.get(), path);
    }

    private boolean isRename() {
      return removed.isPresent() && created.isPresent();
    }
  }

  /** A read that has begun. */
  static final class Read {
    private final long step;
    private final long oldestNanos;
    private final int firstCall;

    private Read(long step, long oldestNanos, int firstCall) {
      this.step = step;
      this.oldestNanos = oldestNanos;
      this.firstCall = firstCall;
    }
  }

  private static final class Version {
    final StoreValue value;

    /** The numbers of the changes that wrote and replaced it. */
    final long since;

    long until = NEVER;
    long replacedNanos = NEVER;

    /** The last change of the rename that moved it here. Only later changes outdate it. */
    long movedBy;

    /** The step from which new reads must not show it, and the reason. */
    long outdatedStep = NEVER;

    Invariant outdatedBy;
    boolean writtenByRename;

    /** The path was absent only because its directory was, between two renames of this mount. */
    boolean betweenRenames;

    Version(StoreValue value, long since) {
      this.value = value;
      this.since = since;
    }

    @Override
    public String toString() {
      return value
          + " (changes "
          + since
          + ".."
          + (until == NEVER ? "" : until)
          + (movedBy == 0 ? ")" : ", moved here)");
    }
  }

  private final Invariants invariants;
  private final LongSupplier nanos;
  private final Map<String, List<Version>> versions = new TreeMap<>();
  private final Map<String, Version> current = new TreeMap<>();
  private final List<Call> calls = new ArrayList<>();
  private Call open;
  private long lastChange;
  private long step;

  /**
   * @param initial the value of every path that the store will ever have
   */
  FreshnessOracle(Invariants invariants, LongSupplier nanos, Map<String, StoreValue> initial) {
    this.invariants = invariants;
    this.nanos = nanos;
    initial.forEach((path, value) -> current.put(path, add(path, new Version(value, 0))));
  }

  private Version add(String path, Version version) {
    versions.computeIfAbsent(path, unused -> new ArrayList<>()).add(version);
    return version;
  }

  /**
   * Records a change of the store.
   *
   * @param own whether the open call made it
   */
  void changed(StoreChange change, boolean own) {
    lastChange = change.number();
    boolean renames = own && open.isRename();
    if (own) {
      open.lastChange = lastChange;
    }
    if (renames) {
      change.values().keySet().forEach(this::noteIfBetweenRenames);
    }
    change.values().forEach((path, value) -> replace(path, value, renames));
  }

  private void noteIfBetweenRenames(String path) {
    Version version = current.get(path);
    Version parent = current.get(UfsPath.parent(path));
    version.betweenRenames =
        version.writtenByRename && parent.value.isAbsent() && parent.since == version.since;
  }

  private void replace(String path, StoreValue value, boolean renames) {
    Version next = add(path, new Version(value, lastChange));
    next.writtenByRename = renames;
    Version old = current.put(path, next);
    old.until = lastChange;
    if (isHeld(path)) {
      open.held.add(old);
    } else {
      old.replacedNanos = nanos.getAsLong();
    }
    // The rename may not have locked its source yet, so a sync may still load this value.
    if (open != null && open.isRename() && open.lastChange == 0 && open.removes(path)) {
      inherit(path, next);
    }
  }

  private boolean isHeld(String path) {
    return open != null && open.touches(path);
  }

  /** Records that the mount has been notified of a change. */
  void announce(StoreChange change) {
    if (open != null) {
      open.deferred.add(change);
    }
    for (String path : change.values().keySet()) {
      for (Version version : versions.get(path)) {
        if (!isHeld(path)
            && version.until <= change.number()
            && version.movedBy < change.number()) {
          outdate(version, Invariant.ANNOUNCED);
        }
      }
    }
  }

  private void outdate(Version version, Invariant reason) {
    if (version.outdatedStep == NEVER) {
      version.outdatedStep = ++step;
      version.outdatedBy = reason;
    }
  }

  void begin(Call call) {
    open = call;
    calls.add(call);
    if (call.isRename()) {
      for (String path : current.keySet().stream().filter(call::removes).toList()) {
        versions.get(path).stream()
            .filter(version -> version.outdatedStep == NEVER)
            .forEach(version -> inherit(path, version));
      }
    }
  }

  private void inherit(String source, Version original) {
    String rest = source.substring(open.removed.orElseThrow().length());
    Version copy =
        add(open.created.orElseThrow() + rest, new Version(original.value, original.since));
    copy.until = Math.min(original.until, lastChange + 1);
    copy.replacedNanos = original.replacedNanos;
    open.inherited.add(copy);
    if (copy.replacedNanos == NEVER) {
      open.held.add(copy);
    }
  }

  /** Ends the open call. Its changes are announced separately. */
  void end(Outcome outcome) {
    Call call = open;
    open = null;
    call.held.forEach(version -> version.replacedNanos = nanos.getAsLong());
    for (Version version : call.inherited) {
      version.movedBy = call.lastChange == 0 ? lastChange : call.lastChange;
      if (outcome == Outcome.REFUSED) {
        outdate(version, Invariant.FRESH);
      }
    }
    call.deferred.forEach(this::announce);
  }

  /** Begins a read that accepts values which the store replaced at most this long ago. */
  Read beginRead(long maxAgeNanos) {
    return new Read(++step, nanos.getAsLong() - maxAgeNanos, calls.size() - (open == null ? 0 : 1));
  }

  /**
   * Checks a response.
   *
   * @param shown the value of each path that the response covers, including the absent ones
   */
  void check(Read read, Map<String, StoreValue> shown, String what) {
    shown.forEach(
        (path, value) -> {
          boolean inDirectory =
              !path.isEmpty() && StoreValue.DIRECTORY.equals(shown.get(UfsPath.parent(path)));
          check(read, path, value, inDirectory, what);
        });
  }

  private void check(Read read, String path, StoreValue value, boolean inDirectory, String what) {
    if (isEffect(read, path, value, inDirectory)) {
      return;
    }
    List<Version> all = versions.getOrDefault(path, List.of());
    List<Version> matches =
        all.stream()
            .filter(version -> version.value.equals(value))
            .filter(version -> version.replacedNanos >= read.oldestNanos)
            .filter(version -> !(inDirectory && version.betweenRenames))
            .toList();
    Optional<Version> oldest =
        matches.stream()
            .filter(version -> version.outdatedStep > read.step)
            .min(Comparator.comparingLong(version -> version.until));
    if (oldest.isEmpty()) {
      throw new Invariants.Broken(
          matches.isEmpty() ? Invariant.FRESH : matches.get(matches.size() - 1).outdatedBy,
          what + " shows '" + path + "' as " + value + ", but the store had " + all);
    }
    passed();
    if (overlapping(read).stream().noneMatch(call -> call.touches(path))) {
      all.stream()
          .filter(version -> version.until < oldest.get().until)
          .forEach(version -> outdate(version, Invariant.MONOTONIC));
    }
  }

  private void passed() {
    for (Invariant invariant : List.of(Invariant.FRESH, Invariant.ANNOUNCED, Invariant.MONOTONIC)) {
      invariants.check(invariant, true, "");
    }
  }

  private List<Call> overlapping(Read read) {
    return calls.subList(read.firstCall, calls.size());
  }

  /** Whether a concurrent call gives the path this value, whatever the store has. */
  private boolean isEffect(Read read, String path, StoreValue value, boolean inDirectory) {
    return value.isAbsent()
        && overlapping(read).stream()
            .anyMatch(
                call -> inDirectory ? call.removed.equals(Optional.of(path)) : call.removes(path));
  }

  /** Checks that some choice of valid versions of the paths has this sum of a measure. */
  void checkSum(
      Read read, List<String> paths, ToLongFunction<StoreValue> measure, long sum, String what) {
    // Bit n is set if the paths so far can have the sum n.
    BigInteger sums = BigInteger.ONE;
    for (String path : paths) {
      BigInteger next = isEffect(read, path, StoreValue.ABSENT, false) ? sums : BigInteger.ZERO;
      for (Version version : versions.get(path)) {
        if (version.replacedNanos >= read.oldestNanos && version.outdatedStep > read.step) {
          next = next.or(sums.shiftLeft(Math.toIntExact(measure.applyAsLong(version.value))));
        }
      }
      sums = next;
    }
    invariants.check(
        Invariant.FRESH,
        sum >= 0 && sums.testBit(Math.toIntExact(sum)),
        what
            + " is "
            + sum
            + ", which no valid versions add up to; their sums range from "
            + sums.getLowestSetBit()
            + " to "
            + (sums.bitLength() - 1));
  }
}
