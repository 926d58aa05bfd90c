package io.cadastre.server.model;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.ufs.spi.UfsPath;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Judges the reads of one mount by the history of its store. It knows nothing about marks or syncs.
 *
 * <p>Each path has a list of <i>versions</i>, which are the values that the store has had there. A
 * read may show any version, unless one of these happened before the read began:
 *
 * <ul>
 *   <li>The store replaced the version longer ago than the {@link Tolerance} of its directory.
 *   <li>A later change of the path was announced to the mount.
 *   <li>Another read showed a later version.
 * </ul>
 *
 * <p>A change through the mount itself (a {@link Call}) reaches the store and the namespace at
 * different times, so the versions of its paths stay valid until it ends. A rename also moves what
 * the mount knows, so its destination inherits the valid versions of its source. The late
 * announcement of a call that changed the source outdates those too.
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
   * @param byCall whether a call through some mount made it
   */
  record StoreChange(long number, Map<String, StoreValue> values, boolean byCall) {}

  enum Outcome {
    DONE,
    REFUSED,
    UNKNOWN
  }

  /** A change through this mount. */
  static final class Call {
    final Optional<String> removed;
    final Optional<String> created;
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

  /** The sync interval and the load type that a read applies to a directory. */
  record Tolerance(long maxAgeNanos, LoadType loadType) {
    /** Accepts whatever this one or the other accepts. */
    Tolerance or(Tolerance other) {
      boolean never = loadType == LoadType.NEVER || other.loadType == LoadType.NEVER;
      return new Tolerance(
          Math.max(maxAgeNanos, other.maxAgeNanos),
          never ? LoadType.NEVER : loadType == other.loadType ? loadType : LoadType.ONCE);
    }

    long maxAgeOfAbsenceNanos() {
      return loadType == LoadType.ALWAYS ? 0 : maxAgeNanos;
    }
  }

  /** A read that has begun. */
  static final class Read {
    private final long step;
    private final long startNanos;
    private final int firstCall;
    private final String top;
    private final Function<String, Tolerance> tolerances;

    private Read(
        long step,
        long startNanos,
        int firstCall,
        String top,
        Function<String, Tolerance> tolerances) {
      this.step = step;
      this.startNanos = startNanos;
      this.firstCall = firstCall;
      this.top = top;
      this.tolerances = tolerances;
    }

    /**
     * The tolerances that can explain a value. An absence outside a known directory can follow from
     * the absence of any directory above it.
     */
    private List<Tolerance> tolerancesFor(String path, StoreValue value, boolean inDirectory) {
      List<Tolerance> found = new ArrayList<>();
      String directory = path;
      do {
        directory = directory.equals(top) ? top : UfsPath.parent(directory);
        found.add(tolerances.apply(directory));
      } while (value.isAbsent() && !inDirectory && !directory.equals(top));
      return found;
    }

    /** Whether the path may be missing because the read does not load it. */
    private boolean mayOmit(String path, boolean inDirectory) {
      return tolerancesFor(path, StoreValue.ABSENT, inDirectory).stream()
          .anyMatch(tolerance -> tolerance.loadType() == LoadType.NEVER);
    }

    private boolean isRecentEnough(Version version, boolean inDirectory, boolean belowFile) {
      // A load does not replace a known file, so it finds nothing below one.
      boolean loadable = version.value.isAbsent() && !belowFile;
      return tolerancesFor(version.path, version.value, inDirectory).stream()
          .mapToLong(each -> loadable ? each.maxAgeOfAbsenceNanos() : each.maxAgeNanos())
          .anyMatch(maxAge -> version.replacedNanos >= startNanos - maxAge);
    }
  }

  private static final class Version {
    final String path;
    final StoreValue value;

    /** What renames made of it after the store had replaced it. */
    final List<Version> staleCopies = new ArrayList<>();

    /** The numbers of the changes that wrote and replaced it. */
    final long since;

    long until = NEVER;
    long replacedNanos = NEVER;

    /** The last change of the rename that moved it here. Only later changes outdate it. */
    long movedBy;

    /** The last change before that rename. */
    long movedAfter;

    /** The step from which new reads must not show it, and the reason. */
    long outdatedStep = NEVER;

    Invariant outdatedBy;
    boolean writtenByRename;

    /** The path was absent only because its directory was, between two renames of this mount. */
    boolean betweenRenames;

    Version(String path, StoreValue value, long since) {
      this.path = path;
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
  private final boolean bucket;
  private final Map<String, List<Version>> versions = new TreeMap<>();
  private final Map<String, Version> current = new TreeMap<>();
  private final List<Call> calls = new ArrayList<>();
  private Call open;
  private long lastChange;
  private long step;

  /**
   * @param initial the value of every path that the store will ever have
   */
  FreshnessOracle(
      Invariants invariants, LongSupplier nanos, Map<String, StoreValue> initial, boolean bucket) {
    this.bucket = bucket;
    this.invariants = invariants;
    this.nanos = nanos;
    initial.forEach((path, value) -> current.put(path, add(new Version(path, value, 0))));
  }

  private Version add(Version version) {
    versions.computeIfAbsent(version.path, unused -> new ArrayList<>()).add(version);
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
    Version next = add(new Version(path, value, lastChange));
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
    // Entries precede their directory.
    for (String path : new TreeMap<>(change.values()).descendingKeySet()) {
      for (Version version : versions.get(path)) {
        if (version.until <= change.number()
            && version.movedBy < change.number()
            && !isImpliedByEntry(version, change)) {
          announce(version, change);
        }
      }
    }
  }

  /**
   * A bucket reports keys, not directories. After the event of a key is lost, its directory stays
   * with it.
   */
  private boolean isImpliedByEntry(Version version, StoreChange change) {
    return bucket
        && !change.byCall()
        && version.value.isDirectory()
        && change.values().get(version.path).isAbsent()
        && versions.values().stream()
            .flatMap(List::stream)
            .filter(
                entry -> !entry.path.isEmpty() && UfsPath.parent(entry.path).equals(version.path))
            .anyMatch(entry ->
                !entry.value.isAbsent()
                    && entry.until <= change.number()
                    && entry.outdatedStep == NEVER);
  }

  private void announce(Version version, StoreChange change) {
    if (!isHeld(version.path)) {
      outdate(version, Invariant.ANNOUNCED);
    }
    // An event need not follow a rename, because a real store reports the rename too.
    version.staleCopies.stream()
        .filter(copy -> change.byCall() && change.number() <= copy.movedAfter)
        .forEach(copy -> announce(copy, change));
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
        add(new Version(open.created.orElseThrow() + rest, original.value, original.since));
    if (original.until != NEVER) {
      original.staleCopies.add(copy);
    }
    copy.until = Math.min(original.until, lastChange + 1);
    copy.replacedNanos = original.replacedNanos;
    copy.movedAfter = lastChange;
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

  /**
   * Begins a read of a path.
   *
   * @param tolerances for that path, and for each directory below it
   */
  Read beginRead(String top, Function<String, Tolerance> tolerances) {
    int firstCall = calls.size() - (open == null ? 0 : 1);
    return new Read(++step, nanos.getAsLong(), firstCall, top, tolerances);
  }

  /**
   * Checks a response.
   *
   * @param shown the value of each path that the response covers, including the absent ones
   * @param own whether a path shows this mount's store
   */
  void check(Read read, Map<String, StoreValue> shown, Predicate<String> own, String what) {
    boolean ofFile = mayListFile(read, shown);
    shown.forEach((path, value) -> {
      boolean inDirectory =
          !path.isEmpty() && StoreValue.DIRECTORY.equals(shown.get(UfsPath.parent(path)));
      if (own.test(path)) {
        check(read, path, value, inDirectory, ofFile || isBelowFile(path, shown), what);
      }
    });
  }

  /** An empty window does not say whether its path is a directory or a file. */
  private boolean mayListFile(Read read, Map<String, StoreValue> shown) {
    return !shown.containsKey(read.top)
        && shown.values().stream().allMatch(StoreValue::isAbsent)
        && versions.get(read.top).stream()
            .anyMatch(version ->
                version.value.isFile()
                    && version.outdatedStep > read.step
                    && read.isRecentEnough(version, false, false));
  }

  private static boolean isBelowFile(String path, Map<String, StoreValue> shown) {
    if (path.isEmpty()) {
      return false;
    }
    String parent = UfsPath.parent(path);
    StoreValue value = shown.getOrDefault(parent, StoreValue.ABSENT);
    return value.isAbsent() ? isBelowFile(parent, shown) : value.isFile();
  }

  private void check(
      Read read,
      String path,
      StoreValue value,
      boolean inDirectory,
      boolean belowFile,
      String what) {
    if (value.isAbsent() && mayBeAbsent(read, path, inDirectory)) {
      return;
    }
    List<Version> all = versions.getOrDefault(path, List.of());
    List<Version> matches =
        all.stream()
            .filter(version -> version.value.equals(value))
            .filter(version -> read.isRecentEnough(version, inDirectory, belowFile))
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

  /** Whether the load type or a concurrent call explains an absence, whatever the store has. */
  private boolean mayBeAbsent(Read read, String path, boolean inDirectory) {
    return read.mayOmit(path, inDirectory)
        || overlapping(read).stream()
            .anyMatch(
                call -> inDirectory ? call.removed.equals(Optional.of(path)) : call.removes(path));
  }

  /**
   * Extends a set of sums by every choice of valid versions of the paths.
   *
   * @param start has bit n set if n is a possible sum of the measure so far
   */
  BigInteger addSums(
      BigInteger start, Read read, List<String> paths, ToLongFunction<StoreValue> measure) {
    BigInteger sums = start;
    for (String path : paths) {
      BigInteger next = mayBeAbsent(read, path, false) ? sums : BigInteger.ZERO;
      for (Version version : versions.get(path)) {
        // Totals do not show whether a stale file hides this path.
        if (read.isRecentEnough(version, false, true) && version.outdatedStep > read.step) {
          next = next.or(sums.shiftLeft(Math.toIntExact(measure.applyAsLong(version.value))));
        }
      }
      sums = next;
    }
    return sums;
  }
}
