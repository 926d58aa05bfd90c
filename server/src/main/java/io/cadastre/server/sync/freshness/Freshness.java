package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.sync.freshness.Marks.Covering;
import io.cadastre.server.sync.freshness.Marks.Invalid;
import io.cadastre.server.sync.freshness.Verdict.Due;
import io.cadastre.server.sync.freshness.Verdict.PathState;
import io.cadastre.server.sync.freshness.Verdict.Reason;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether a read is fresh, or which parts are due and why. Every reader uses {@link
 * #check}, on the leader and on followers. A follower knows only journaled marks, so it may find a
 * due part that the leader would not, but it never misses one. Sends no request to a store.
 * Thread-safe.
 *
 * <p>It checks the read's own path, then the mounts below it, then the subtrees with a stricter
 * policy, and last the keys that clients are uploading. If syncing the last two one by one would
 * cost more than a listing of the subtree, the subtree is due instead.
 *
 * @param absent null if the paths that stores have reported absent must not be trusted
 */
public record Freshness(SyncRules rules, Marks marks, AbsentPathCache absent) {
  /** Up to this many due policies and uploads below a path are synced one by one. */
  private static final int FEW_PARTS = 2;

  /** One more is allowed for this many files: a lookup takes up to three requests. */
  private static final int FILES_PER_PART = 4_000;

  public Freshness withoutAbsentPaths() {
    return new Freshness(rules, marks, null);
  }

  /** See {@link SyncRules#caughtUpWith}. */
  public Freshness caughtUpWith(Set<Long> mountIds) {
    return mountIds.isEmpty() ? this : new Freshness(rules.caughtUpWith(mountIds), marks, absent);
  }

  public Verdict check(AppliedView view, Query query, long nowMillis) {
    return check(view, query, nowMillis, Set.of());
  }

  /**
   * Checks a read's own path, and the mounts, policies and uploads that it shows.
   *
   * @param nowMillis the cluster time at which the call began
   * @param synced the parts that this call has synced
   */
  public Verdict check(AppliedView view, Query query, long nowMillis, Set<Query> synced) {
    Query top =
        query.uploads()
            ? query
            : new Query(
                query.path(),
                query.depth(),
                query.options(),
                true,
                query.window(),
                query.maxEntries());
    Verdict own = checkPart(view, top, nowMillis, synced);
    if (query.depth() == SyncDepth.SELF) {
      return own;
    }
    List<Verdict> parts = new ArrayList<>(List.of(own));
    if (query.depth() == SyncDepth.ALL) {
      for (MountPoint mount : view.mounts().mountsBelow(query.path())) {
        Query below = new Query(mount.path(), SyncDepth.ALL, query.options());
        parts.add(checkPart(view, below, nowMillis, synced));
      }
    }
    for (Query holder : rules.mountHolders(view, query)) {
      Verdict status = checkPart(view, holder, nowMillis, synced);
      parts.add(new Verdict(status.due(), true, "", null, List.of()));
    }
    List<Query> inner = rules.partsInside(view, query, file -> isChecked(view, file, nowMillis));
    if (inner.isEmpty()) {
      return Verdict.of(parts);
    }
    Query whole = new Query(query.path(), query.depth(), WriteLeases.due(query.options()));
    Optional<MountPoint> mount = view.mounts().resolve(query.path()).map(MountResolution::mount);
    Predicate<Query> onOwnMount =
        part -> view.mounts().resolve(part.path()).map(MountResolution::mount).equals(mount);
    Verdict inside = checkAll(view, inner, nowMillis, synced);
    long dueOnOwnMount = inside.due().stream().map(Due::query).filter(onOwnMount).count();
    if (synced.contains(whole)
        || inner.contains(whole)
        || isListingCheaper(view, query, dueOnOwnMount)) {
      parts.set(0, checkPart(view, whole, nowMillis, synced));
      inside =
          checkAll(view, inner.stream().filter(onOwnMount.negate()).toList(), nowMillis, synced);
    }
    // The sync of a due subtree may cover what is inside it, so that waits for the next check.
    if (parts.stream().allMatch(Verdict::isFresh)) {
      Set<Query> due = inside.due().stream().map(Due::query).collect(Collectors.toSet());
      parts.add(
          new Verdict(
              inside.due().stream().filter(part -> !isEnclosed(view, part.query(), due)).toList(),
              true,
              "",
              null,
              inside.covered().stream().filter(part -> part.directoryId() != 0).toList()));
    }
    return Verdict.of(parts);
  }

  /** Whether a leased file was compared recently enough for the age of its lease. */
  private boolean isChecked(AppliedView view, NamespacePath file, long now) {
    long interval = WriteLeases.intervalMillis(view, file, now);
    Read read = interval == 0 ? null : atAnyAge(view, file).orElse(null);
    if (read == null) {
      return false;
    }
    Covering covering = covering(view, read, SyncDepth.SELF);
    return (covering.uncovered() == Invalid.NOTHING && !covering.isOld(interval, now))
        || (absent != null && absentMillis(view, read, covering) + interval > now);
  }

  private Verdict checkAll(AppliedView view, List<Query> parts, long now, Set<Query> synced) {
    return Verdict.of(
        parts.stream()
            .map(part ->
                isEnclosed(view, part, synced) ? Verdict.FRESH : checkPart(view, part, now, synced))
            .toList());
  }

  /** Whether a policy's directory is inside one of these subtrees, whose run follows the policy. */
  private boolean isEnclosed(AppliedView view, Query part, Set<Query> subtrees) {
    if (part.depth() != SyncDepth.ALL || subtrees.isEmpty()) {
      return false;
    }
    for (NamespacePath above = part.path();
        !above.isRoot() && !view.mounts().isMountPoint(above); ) {
      above = above.parent();
      if (subtrees.contains(new Query(above, SyncDepth.ALL, part.options()))) {
        return rules.directory(view, part.path()).isPresent();
      }
    }
    return false;
  }

  /** Whether a flat listing of the whole subtree takes fewer requests than its due parts. */
  private boolean isListingCheaper(AppliedView view, Query query, long parts) {
    return parts > FEW_PARTS
        && query.depth() == SyncDepth.ALL
        && rules
            .read(view, query)
            .filter(top -> top.isDirectory() && top.mount().mount().isBucket())
            .map(top -> view.totals(top.target().id()).files())
            .filter(files -> parts > FEW_PARTS + files / FILES_PER_PART)
            .isPresent();
  }

  /** Checks one path by its own settings. */
  private Verdict checkPart(AppliedView view, Query query, long now, Set<Query> synced) {
    boolean compared = !synced.isEmpty() && synced.contains(query);
    Read read = compared ? null : rules.read(view, query).orElse(null);
    if (read == null) {
      return Verdict.FRESH;
    }
    rules.readPaths().add(view, read);
    SyncDepth depth = read.exists() && !read.isDirectory() ? SyncDepth.SELF : read.depth();
    Covering covering = covering(view, read, depth);
    long evidenceBelow = covering.evidenceBelow();
    Reason reason = reason(view, read, depth, covering, now);
    if (reason != null && depth == SyncDepth.ALL && isLeaf(view, read)) {
      Covering listing = covering(view, read, SyncDepth.CHILDREN);
      if (reason(view, read, SyncDepth.CHILDREN, listing, now) == null) {
        covering = listing;
        reason = null;
      }
    }
    PathState state = new PathState(view.stateIndex(), read, covering);
    MountPoint mount = read.mount().mount();
    if (mount.inactive()) {
      return new Verdict(List.of(), true, InactiveMounts.condition(mount), state, List.of());
    }
    boolean loaded = read.exists() && (depth == SyncDepth.SELF || covering.exists());
    if (reason != null && !isKnownAbsent(view, read, covering, now)) {
      return new Verdict(List.of(new Due(query, read, reason)), loaded, "", state, List.of());
    }
    return new Verdict(
        List.of(), loaded, rules.staleReason(mount), state, covered(view, read, evidenceBelow));
  }

  /** A directory without subdirectories is covered by its listing. */
  private static boolean isLeaf(AppliedView view, Read read) {
    return read.isDirectory() && view.totals(read.target().id()).directories() == 0;
  }

  private Covering covering(AppliedView view, Read read, SyncDepth depth) {
    if (read.target() != null) {
      return marks.forRead(view, read).covering(view, read.target(), read.mountPoint(), depth);
    }
    // A path below a file has no marks, but it is due if that file is invalid or outdated.
    Resolution file = null;
    for (NamespacePath above = read.path().parent(); file == null; above = above.parent()) {
      file = rules.resolve(view, above).orElse(null);
    }
    Covering covering = marks.covering(view, file, read.mountPoint(), SyncDepth.SELF);
    return covering.uncovered() == Invalid.NOTHING ? Marks.NEVER : covering;
  }

  /** Why a read needs the store; null if it does not. */
  private Reason reason(AppliedView view, Read read, SyncDepth depth, Covering covering, long now) {
    if (read.interval() == 0 && covering.isOld(0, now)) {
      return WriteLeases.isHeld(view, read.path()) ? Reason.UPLOAD : Reason.EVERY_ACCESS;
    }
    if (covering.invalidated() || (covering.isOutdated() && !ignoresEvidence(view, read, depth))) {
      return Reason.OVERRIDDEN;
    }
    if (covering.isOld(read.interval(), now)) {
      return Reason.EXPIRED;
    }
    boolean known = depth == SyncDepth.SELF && read.exists();
    boolean loads =
        switch (read.loadType()) {
          case NEVER -> false;
          case ALWAYS -> !known;
          // Without an interval, nothing shows that the parent's listing is recent enough.
          default -> read.exists() ? !known && !covering.exists() : read.interval() < 0;
        };
    return loads ? Reason.LOAD : null;
  }

  /** Load type NEVER does, but it must not keep access that the store's ACL denies. */
  private boolean ignoresEvidence(AppliedView view, Read read, SyncDepth depth) {
    return read.loadType() == LoadType.NEVER
        && !(read.exists()
            && marks
                .forRead(view, read)
                .mayLackAcls(view, read.target(), read.mountPoint(), depth));
  }

  private boolean isKnownAbsent(AppliedView view, Read read, Covering covering, long now) {
    return mayBeKnownAbsent(read) && absent.covers(view, read, covering.since(), now);
  }

  private boolean mayBeKnownAbsent(Read read) {
    return absent != null
        && read.target() != null
        && !read.exists()
        && read.interval() != 0
        && read.loadType() != LoadType.ALWAYS;
  }

  /** A read that never loads anything accepts any state. */
  private List<Coverage> covered(AppliedView view, Read read, long evidenceBelow) {
    if (read.loadType() == LoadType.NEVER && read.interval() < 0) {
      return List.of();
    }
    long id = read.isDirectory() ? read.target().id() : 0;
    long evidence = Coverage.ANY_EVIDENCE;
    if (id != 0 && read.loadType() != LoadType.NEVER) {
      evidence =
          read.depth() == SyncDepth.ALL
              ? evidenceBelow
              : Coverage.evidence(view, marks, id, read.depth());
    }
    return List.of(new Coverage(read.path(), view.stateIndex(), id, "", evidence));
  }

  /** Whether a read may be answered from a view. */
  public boolean holds(AppliedView view, Coverage coverage, Query query) {
    return (coverage.index() == view.stateIndex()
            || coverage.holds(
                view, marks, rules.resolve(view, coverage.path()).orElse(null), query.depth()))
        && (coverage.upTo().isEmpty()
            || query.window().isWithin(view, coverage.directoryId(), coverage.upTo()));
  }

  /** The state of a path that a read has resolved in this view. */
  public PathState state(AppliedView view, MountResolution mount, Resolution target) {
    Read read = rules.configured(view, mount, target);
    return new PathState(view.stateIndex(), read, covering(view, read, SyncDepth.SELF));
  }

  /** The verdict on the next `stat` of a path with the configured settings, in words. */
  public String explain(AppliedView view, PathState state, long now) {
    Read read = rules.configured(view, state.read().mount(), state.read().target());
    Covering covering = state.covering();
    if (read.mount().mount().inactive()) {
      return "not due: its mount is inactive";
    }
    Optional<AbsentPathCache.Check> missing =
        mayBeKnownAbsent(read) ? absent.find(view, read, covering.since(), now) : Optional.empty();
    if (missing.isPresent()) {
      return "not due: the store reported it absent " + (now - missing.get().millis()) + " ms ago";
    }
    Reason reason = reason(view, read, SyncDepth.SELF, covering, now);
    if (reason == null) {
      return read.interval() < 0
          ? "not due: its metadata does not expire"
          : "not due: " + age("less", read, covering);
    }
    return "due: "
        + switch (reason) {
          case UPLOAD -> "a client is uploading it";
          case EVERY_ACCESS -> "the sync interval is 0";
          case OVERRIDDEN -> covering.why(read.path());
          case EXPIRED -> age("more", read, covering);
          case LOAD -> "it is not loaded, and the load type is " + read.loadType();
        };
  }

  private static String age(String comparison, Read read, Covering covering) {
    String why = covering.why(read.path());
    return covering.exists() && covering.uncovered() == Invalid.NOTHING
        ? comparison + " than " + DurationType.text(read.interval()) + " has passed since " + why
        : why;
  }

  /**
   * What the run for a due read must compare. Each directory follows its own settings.
   *
   * @param nowMillis the cluster time at which the last of the run's callers began
   */
  public Demand demand(AppliedView view, Read read, long nowMillis) {
    boolean recursive = read.depth() == SyncDepth.ALL;
    if ((read.interval() == 0 || read.loadType() == LoadType.ALWAYS)
        && !(recursive && rules.differsBelow(view, read.path(), read.options()))) {
      return Demand.EVERYTHING;
    }
    Marks valid = marks.forRead(view, read);
    // Otherwise a watcher would list directories of different ages one by one, as each expires.
    boolean early =
        recursive
            && read.isDirectory()
            && read.mount().mount().isBucket()
            && !rules.hasLongerIntervalBelow(view, read)
            && valid.wasLoaded(view, read.target(), read.mountPoint(), SyncDepth.ALL)
            && covering(view, read, SyncDepth.ALL).isOld(read.interval(), nowMillis);
    List<NamespacePath> unloaded =
        recursive ? rules.neverLoadedBelow(view, read.path(), read.options()) : List.of();
    Demand due =
        (current, directory) -> {
          NamespacePath path = directory.path();
          if (!unloaded.isEmpty()
              && rules.isNeverLoaded(current, path, read.options())
              && !valid.isListed(current, directory.id())
              && !valid.hasInvalidEntries(current, directory, read.mountPoint())) {
            return Demand.Need.UNLOADED;
          }
          if (rules.loadType(current, path, read.options()) == LoadType.ALWAYS) {
            return Demand.Need.LISTING;
          }
          long interval = rules.interval(current, path, read.options());
          long age = early && interval > 0 ? interval / 2 : interval;
          return valid.need(
              current,
              directory,
              read.mountPoint(),
              recursive && !rules.differsBelow(current, path, read.options()),
              mark -> !mark.isOld(age, nowMillis));
        };
    return unloaded.isEmpty() ? due : due.leavingUnloaded(unloaded);
  }

  /**
   * What a load must compare that was requested at this state index and time. Both are needed,
   * because a mark has the index at which it was found valid, which can be later than its
   * comparison.
   */
  public Demand demandSince(NamespacePath mountPoint, long index, long millis) {
    Predicate<Covering> recent =
        mark ->
            mark.uncovered() == Invalid.NOTHING && mark.index() >= index && mark.millis() >= millis;
    return new Demand() {
      @Override
      public Need of(AppliedView view, Resolution directory) {
        return marks.need(view, directory, mountPoint, false, recent);
      }

      @Override
      public OptionalLong comparesAllSince(long beginIndex) {
        return OptionalLong.of(index);
      }
    };
  }

  /**
   * The cluster time at which a path's whole subtree was last compared, or 0 if it never was or
   * must be compared again. For a missing path, the time at which the store reported it absent
   * applies too.
   */
  public long comparedMillis(AppliedView view, NamespacePath path) {
    Read read = atAnyAge(view, path).orElse(null);
    if (read == null) {
      return 0;
    }
    boolean file = read.exists() && !read.isDirectory();
    Covering covering = covering(view, read, file ? SyncDepth.SELF : SyncDepth.ALL);
    return Math.max(covering.comparedMillis(), absentMillis(view, read, covering));
  }

  /**
   * Whether some read shows this path, or its absence, without a request to the store. False for an
   * invalid path, and for a missing path whose directory was never listed.
   */
  public boolean isAnswered(AppliedView view, NamespacePath path) {
    Read read = atAnyAge(view, path).orElse(null);
    if (read == null) {
      return false;
    }
    Covering covering = covering(view, read, SyncDepth.SELF);
    return (covering.uncovered() == Invalid.NOTHING && (read.exists() || covering.exists()))
        || absentMillis(view, read, covering) > 0;
  }

  /**
   * Whether a directory was listed whole, and has had less than a page of entries since, so that no
   * {@link Window} has covered only a part.
   */
  public boolean hasStayedSmall(AppliedView view, NamespacePath path) {
    return atAnyAge(view, path)
        .filter(read -> read.isDirectory() && marks.isListed(view, read.target().id()))
        .filter(read -> InodeRow.childCount(read.target().row()) < KeyLimits.MAX_KEYS)
        .filter(read ->
            marks.facts().state(view, read.target().id()).removalIndex()
                <= covering(view, read, SyncDepth.CHILDREN).index())
        .isPresent();
  }

  /**
   * Tests whether a valid listing still says that a directory lacks a name, given that it has no
   * such entry.
   *
   * @param despiteEvidence whether an outdated listing counts as valid
   */
  public Predicate<String> listedAbsent(
      AppliedView view, Resolution directory, NamespacePath mountPoint, boolean despiteEvidence) {
    Covering listing = marks.covering(view, directory, mountPoint, SyncDepth.CHILDREN);
    StaleEntries invalid = marks.stale(view, directory.id());
    Invalid uncovered = despiteEvidence ? listing.invalid() : listing.uncovered();
    return name -> listing.exists() && uncovered != Invalid.ALL && invalid.sinceOrMerged(name) == 0;
  }

  private Optional<Read> atAnyAge(AppliedView view, NamespacePath path) {
    SyncOptions any = SyncOptions.newBuilder().setIntervalMillis(-1).build();
    return rules
        .read(view, new Query(path, SyncDepth.SELF, any))
        .filter(read -> read.target() != null);
  }

  private long absentMillis(AppliedView view, Read read, Covering covering) {
    return read.exists()
        ? 0
        : absent
            .find(view, read, covering.since(), 0)
            .map(AbsentPathCache.Check::millis)
            .orElse(0L);
  }
}
