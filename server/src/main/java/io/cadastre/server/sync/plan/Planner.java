package io.cadastre.server.sync.plan;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.ledger.Scan;
import io.cadastre.server.sync.ledger.ScanPosition;
import io.cadastre.server.sync.reconcile.Reconciler;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Listing;
import io.cadastre.server.sync.source.RangeCount;
import io.cadastre.server.sync.source.RangeSplitter;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsException;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Chooses the requests for the directories of one run. A store without flat listings gets one
 * listing for each due directory. Otherwise a subtree is listed in ranges, unless its due parts
 * take less than half as many requests. Then its small due subdirectories share ranges, and the
 * large ones are planned in turn. A large directory of a bucket is listed in ranges of names.
 * Thread-safe.
 *
 * <p>Unknown keys start as one range. When a subtree's mark has expired, the run also lists the
 * directories that are past half of their interval, which a watcher would otherwise list one by
 * one.
 */
public final class Planner {
  /** An estimate reads this many directories, and assumes that the others are alike. */
  private static final int MAX_ESTIMATED = 10_000;

  /** Up to this many known directories, an audit lists each one instead of all keys of a bucket. */
  private static final long MAX_AUDIT_LISTINGS = 1_000;

  /** Up to this many pages, a directory takes about as long without ranges. */
  private static final int MAX_SERIAL_PAGES = 2;

  private final SyncContext context;
  private final Ledger ledger;
  private final SyncTarget target;
  private final Demand demand;
  private final boolean recursive;
  private final boolean flat;
  private final int pageKeys;
  private final RangeCount rangeCount;
  private final Work work;
  private final WindowListing window;
  private final AtomicBoolean first = new AtomicBoolean(true);

  /** Receives the work of a run. */
  public interface Work {
    /** A directory is to be planned later. */
    void add(NamespacePath directory);

    void add(Scan scan, Listing listing);
  }

  public Planner(
      SyncContext context,
      Ledger ledger,
      SyncTarget target,
      Demand demand,
      boolean recursive,
      WindowListing window,
      Work work) {
    this.window = window;
    this.context = context;
    this.ledger = ledger;
    this.target = target;
    this.demand = demand;
    this.recursive = recursive;
    this.work = work;
    this.flat = recursive && target.store().supportsFlatListing() && !isSmallAudit();
    this.pageKeys = target.store().flatPageKeys();
    this.rangeCount = RangeCount.of(context, target);
  }

  private boolean isSmallAudit() {
    try (AppliedView view = context.leadership().view()) {
      return context.how().origin() == SyncContext.How.Origin.AUDIT
          && context
              .directory(view, target.path())
              .map(top -> EntryCounter.size(view, top.id()).directories())
              .filter(known -> known <= MAX_AUDIT_LISTINGS)
              .isPresent();
    }
  }

  /** Whether the run may list ranges. */
  public boolean isFlat() {
    return flat;
  }

  /**
   * Plans one directory.
   *
   * @return its entries that the caller must look up
   */
  public List<String> plan(NamespacePath path) {
    boolean top = first.getAndSet(false) && path.equals(target.path());
    SyncTarget directory = target.at(path);
    Optional<List<KeyRange>> known;
    long id;
    try (AppliedView view = context.leadership().view()) {
      Resolution found = context.directory(view, path).orElse(null);
      if (!directory.isOn(view.mounts()) || (found == null && context.mode().writes())) {
        // It was removed, or another store was mounted there, since it was queued.
        context.progress().add(Count.SKIPPED);
        return List.of();
      }
      id = found == null ? Reconciler.NOT_THERE : found.id();
      Demand.Need need = found == null ? null : demand.of(view, found);
      if (top && need != null && need.listing() && window.begin(view, found)) {
        return List.of();
      }
      if (need == null
          || !flat
          || demand.leavesUnloaded(path)
          || !((top && isResumed()) || isMostlyDue(view, found, need))) {
        if (need == null || need.listing()) {
          listEntries(directory, id, nameRanges(view, found));
          return List.of();
        }
        return planEntries(
            view, new Scan(ledger, directory, id, true, List.of(KeyRange.ALL)), need);
      }
      known = knownRanges(view, directory, found);
    }
    Optional<ScanPosition.Earlier> earlier =
        top ? ScanPosition.resume(context, target, id) : Optional.empty();
    List<KeyRange> ranges =
        earlier
            .map(ScanPosition.Earlier::ranges)
            .or(() -> known)
            .orElseGet(() -> storeRanges(directory));
    Scan scan = new Scan(ledger, directory, id, true, ranges);
    if (top) {
      scan.track(
          new ScanPosition(context, scan, ranges),
          earlier.map(ScanPosition.Earlier::directories).orElse(List.of()));
      context.progress().positions().track(target.mount().mountId(), scan::position);
    }
    list(scan, ranges, known.isPresent());
    return List.of();
  }

  private boolean isResumed() {
    return context.progress().positions().earlier(target.mount().mountId()).isPresent();
  }

  /**
   * A caller gets all pages of a large directory concurrently, unless its run may stop early.
   *
   * @param directory null if it is not known
   */
  private List<KeyRange> nameRanges(AppliedView view, Resolution directory) {
    return directory != null
            && !flat
            && context.how().onAccess()
            && !context.run().limited
            && target.store().supportsListingRanges()
            && target.store().hasCheapRanges()
            && InodeRow.childCount(directory.row()) > (long) MAX_SERIAL_PAGES * pageKeys
        ? NameRanges.of(view, directory.id(), pageKeys)
        : List.of(KeyRange.ALL);
  }

  private void listEntries(SyncTarget directory, long id, List<KeyRange> ranges) {
    Scan scan = new Scan(ledger, directory, id, true, ranges);
    ranges.forEach(range -> work.add(scan, new Listing(context, directory, range, rangeCount)));
  }

  /** Plans a directory whose own listing is fresh. */
  private List<String> planEntries(AppliedView view, Scan scan, Demand.Need need) {
    ledger.relyOn(need.millis());
    if (recursive
        && need.fresh() == Demand.Fresh.LISTING
        && hasSubdirectories(view, scan.topId())) {
      if (flat || need.changed().isEmpty()) {
        subdirectories(
            view,
            scan,
            "",
            need.changed().map(names -> keys(known(view, scan.topId(), names))).orElse(null));
      } else {
        known(view, scan.topId(), need.changed().get())
            .forEach(child ->
                subdirectory(view, scan.top().path(), child)
                    .ifPresent(found -> work.add(found.path())));
      }
    }
    return need.invalid();
  }

  /** The subdirectories that have these names. */
  private static List<KnownChildren.Known> known(
      AppliedView view, long directoryId, List<String> names) {
    return names.stream()
        .map(name -> KnownChildren.Known.find(view, directoryId, name, true))
        .filter(Objects::nonNull)
        .toList();
  }

  private static NavigableSet<String> keys(List<KnownChildren.Known> entries) {
    return entries.stream()
        .map(KnownChildren.Known::key)
        .collect(Collectors.toCollection(() -> new TreeSet<>(NamespacePath::compareNames)));
  }

  private static boolean hasSubdirectories(AppliedView view, long id) {
    return view.totals(id).directories() > 0;
  }

  private boolean isMostlyDue(AppliedView view, Resolution directory, Demand.Need need) {
    if (demand == Demand.EVERYTHING) {
      return need.listing();
    }
    double requests = new Estimate(view).of(directory, need);
    return requests > 0
        && 2 * Math.ceil(requests) >= pages(RangeCutter.keys(view, target, directory.id()));
  }

  private double pages(long keys) {
    return Math.ceil((double) Math.max(1, keys) / pageKeys);
  }

  /** The requests that the due parts of a subtree take. A small subtree takes a share of one. */
  private final class Estimate {
    private final AppliedView view;
    private int directories;

    Estimate(AppliedView view) {
      this.view = view;
    }

    double of(Resolution directory, Demand.Need need) {
      directories++;
      if (need.fresh() == Demand.Fresh.SUBTREE) {
        return 0;
      }
      long keys = RangeCutter.keys(view, target, directory.id());
      double own =
          need.listing() ? pages(InodeRow.childCount(directory.row())) : need.invalid().size();
      if (keys <= pageKeys) {
        return own > 0 || below(directory, need, keys) > 0 ? (double) keys / pageKeys : 0;
      }
      return Math.min(own + Math.ceil(below(directory, need, keys)), pages(keys));
    }

    private double below(Resolution directory, Demand.Need need, long keys) {
      if (!hasSubdirectories(view, directory.id())) {
        return 0;
      }
      double requests = 0;
      long seen = 0;
      Optional<List<String>> changed =
          need.changed().filter(names -> names.size() <= MAX_ESTIMATED);
      for (KnownChildren.Known child :
          changed.isPresent()
              ? known(view, directory.id(), changed.get())
              : KnownChildren.in(view, directory.id(), "")) {
        if (changed.isEmpty() && directories >= MAX_ESTIMATED && seen > 0) {
          return requests * keys / seen;
        }
        seen += RangeCutter.keys(view, target, child);
        requests +=
            subdirectory(view, directory.path(), child)
                .map(found -> of(found, demand.of(view, found)))
                .orElse(0.0);
      }
      return requests;
    }
  }

  /** Empty unless the entry is a directory of this mount that a call can reach. */
  private Optional<Resolution> subdirectory(
      AppliedView view, NamespacePath parent, KnownChildren.Known entry) {
    return entry.directory()
            && NameStates.fits(parent, entry.name())
            && !view.mounts().isMountPoint(parent.child(entry.name()))
        ? context.directory(view, parent.child(entry.name()))
        : Optional.empty();
  }

  /**
   * Plans the subdirectories that a directory's page has shown.
   *
   * @param after the page's names are greater
   */
  public void subdirectories(Scan scan, String after, Set<String> names) {
    if (!flat) {
      names.forEach(name -> work.add(scan.top().path().child(name)));
    } else if (!names.isEmpty()) {
      try (AppliedView view = context.leadership().view()) {
        NavigableSet<String> keys = new TreeSet<>(NamespacePath::compareNames);
        names.forEach(name -> keys.add(name + "/"));
        subdirectories(view, scan, after, keys);
      }
    }
  }

  /**
   * Lists small due subdirectories together, and queues the others.
   *
   * @param wanted the keys of the subdirectories to plan, which this call removes; null for all
   */
  private void subdirectories(
      AppliedView view, Scan parent, String after, NavigableSet<String> wanted) {
    RangeCutter cutter = new RangeCutter(view, parent.top());
    Iterator<KnownChildren.Known> children =
        KnownChildren.in(view, parent.topId(), after).iterator();
    for (int passed = 0; (wanted == null || !wanted.isEmpty()) && children.hasNext(); ) {
      KnownChildren.Known child = children.next();
      boolean isWanted = wanted == null || wanted.remove(child.key());
      Resolution found =
          isWanted ? subdirectory(view, parent.top().path(), child).orElse(null) : null;
      long keys =
          flat && (found != null || cutter.isOpen()) ? RangeCutter.keys(view, target, child) : 0;
      // No range may pass through a directory that is to stay unloaded.
      if (child.directory()
          && NameStates.fits(parent.top().path(), child.name())
          && demand.leavesUnloaded(parent.top().path().child(child.name()))) {
        keys = pageKeys + 1L;
      }
      if (found != null
          && flat
          && keys <= pageKeys
          && new Estimate(view).of(found, demand.of(view, found)) > 0) {
        cutter.addWanted(child);
      } else {
        cutter.addOther(child, keys);
        if (found != null) {
          work.add(found.path());
        }
      }
      passed = isWanted ? 0 : passed + 1;
      String next =
          passed >= KnownChildren.CHUNK_ROWS / 2 && !cutter.isOpen()
              ? wanted.higher(child.key())
              : null;
      if (next != null
          && NamespacePath.compareNames(next.substring(0, next.length() - 1), child.key()) > 0) {
        // No range passes through the entries up to the next wanted one.
        children =
            KnownChildren.in(view, parent.topId(), next.substring(0, next.length() - 1)).iterator();
        passed = 0;
      }
    }
    listSiblings(parent.top(), parent.topId(), cutter.wanted());
  }

  /** Lists ranges of subdirectories, and compares no other entries of their parent. */
  public void listSiblings(SyncTarget parent, long parentId, List<KeyRange> ranges) {
    list(new Scan(ledger, parent, parentId, false, ranges), ranges, true);
  }

  /** Lists one range of a directory's keys. The directory gets no mark. */
  public void listPart(SyncTarget directory, long id, KeyRange range) {
    Scan scan = new Scan(ledger, directory, id, true, List.of(range));
    scan.setPartial();
    list(scan, List.of(range), true);
  }

  /**
   * Empty if the store is to be asked for split points. That takes dozens of requests, so it is for
   * a subtree that is large, or may be and has no caller.
   */
  private Optional<List<KeyRange>> knownRanges(
      AppliedView view, SyncTarget directory, Resolution found) {
    return pages(view.totals(found.id()).files()) < RangeCutter.MAX_RANGES
            && (context.how().isForCaller()
                || context.marks().wasLoaded(view, found, target.mount().path(), SyncDepth.ALL))
        ? Optional.of(new RangeCutter(view, directory).all(found.id()))
        : Optional.empty();
  }

  /** If one of the store's many probes fails, the only range is split as it runs. */
  private List<KeyRange> storeRanges(SyncTarget top) {
    try {
      return KeyRange.ALL.cut(
          top.store()
              .splitPoints(
                  top.storePath(), context.settings().ranges().initial(), context.storeDeadline()));
    } catch (UfsException e) {
      if (e.retryable()) {
        return List.of(KeyRange.ALL);
      }
      throw e;
    }
  }

  /** How many ranges the run should list concurrently now. */
  public int wantedRanges() {
    return rangeCount.wanted();
  }

  private void list(Scan scan, List<KeyRange> ranges, boolean frugal) {
    RangeSplitter splitter = new RangeSplitter(rangeCount, frugal);
    for (KeyRange range : ranges) {
      context.retries().allowBriefly();
      work.add(scan, new Listing(context, scan.top(), range, splitter.add()));
    }
  }
}
