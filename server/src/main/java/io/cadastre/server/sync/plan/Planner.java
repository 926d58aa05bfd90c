package io.cadastre.server.sync.plan;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.ledger.Scan;
import io.cadastre.server.sync.ledger.ScanPosition;
import io.cadastre.server.sync.reconcile.Reconciler;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Listing;
import io.cadastre.server.sync.source.RangeSplitter;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Chooses the requests for the directories of one run. A store without flat listings gets one
 * listing for each due directory. Otherwise a subtree is listed in ranges, unless its due parts
 * take less than half as many requests. Then its small due subdirectories share ranges, and the
 * large ones are planned in turn. Thread-safe.
 */
public final class Planner {
  /** There are several, because ranges differ in size and each has only one page in flight. */
  public static final int RANGES_PER_THREAD = 4;

  /** An estimate reads this many directories, and assumes that the others are alike. */
  private static final int MAX_ESTIMATED = 10_000;

  /** Up to this many known directories, an audit lists each one instead of all keys of a bucket. */
  private static final long MAX_AUDIT_LISTINGS = 1_000;

  private final SyncContext context;
  private final Ledger ledger;
  private final SyncTarget target;
  private final Demand demand;
  private final boolean recursive;
  private final boolean flat;
  private final int pageKeys;
  private final Work work;
  private final AtomicBoolean first = new AtomicBoolean(true);

  /** Receives the work of a run. */
  public interface Work {
    /** A directory is to be planned later. */
    void add(NamespacePath directory);

    /**
     * @param listing whose ends the scan holds
     */
    void add(Scan scan, Listing listing);
  }

  public Planner(
      SyncContext context,
      Ledger ledger,
      SyncTarget target,
      Demand demand,
      boolean recursive,
      Work work) {
    this.context = context;
    this.ledger = ledger;
    this.target = target;
    this.demand = demand;
    this.recursive = recursive;
    this.work = work;
    this.flat = recursive && target.store().supportsFlatListing() && !isSmallAudit();
    this.pageKeys = target.store().flatPageKeys();
  }

  private boolean isSmallAudit() {
    try (AppliedView view = context.leadership().view()) {
      return context.how().origin() == SyncContext.How.Origin.AUDIT
          && context
              .directory(view, target.path())
              .map(
                  top ->
                      EntryCounter.size(view, top.id(), EntryCounter.MAX_COUNTED_ROWS)
                          .directories())
              .filter(known -> known > 0 && known <= MAX_AUDIT_LISTINGS)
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
    Scan scan;
    try (AppliedView view = context.leadership().view()) {
      Resolution known = context.directory(view, path).orElse(null);
      if (!directory.isOn(view.mounts()) || (known == null && !context.how().dryRun())) {
        // It was removed, or another store was mounted there, since it was queued.
        context.progress().skipped.increment();
        return List.of();
      }
      scan = new Scan(ledger, directory, known == null ? Reconciler.NOT_THERE : known.id(), true);
      Demand.Need need = known == null ? null : demand.of(view, known);
      if (need == null || !flat || !((top && isResumed()) || isMostlyDue(view, known, need))) {
        return planEntries(view, scan, need);
      }
    }
    planRanges(scan, top);
    return List.of();
  }

  private boolean isResumed() {
    return context.progress().positions().earlier(target.mount().mountId()).isPresent();
  }

  private List<String> planEntries(AppliedView view, Scan scan, Demand.Need need) {
    if (need == null || need.listing()) {
      add(scan, List.of(new Listing(context, scan.top())));
      return List.of();
    }
    ledger.relyOn(need.millis());
    if (recursive
        && need.fresh() == Demand.Fresh.LISTING
        && hasSubdirectories(view, scan.topId())) {
      subdirectories(view, scan.top(), scan.topId(), "", null);
    }
    return need.invalid();
  }

  private static boolean hasSubdirectories(AppliedView view, long id) {
    return !view.hasTotals() || view.totals(id).directories() > 0;
  }

  private boolean isMostlyDue(AppliedView view, Resolution directory, Demand.Need need) {
    if (demand == Demand.EVERYTHING || !view.hasTotals()) {
      return need.listing();
    }
    double requests = new Estimate(view).of(directory, need);
    return requests > 0
        && 2 * Math.ceil(requests) >= pages(RangeCutter.keys(view, target, directory.row()));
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
      long keys = RangeCutter.keys(view, target, directory.row());
      double own =
          need.listing() ? pages(InodeRow.childCount(directory.row())) : need.invalid().size();
      if (keys <= pageKeys) {
        return own > 0 || below(directory, keys) > 0 ? (double) keys / pageKeys : 0;
      }
      return Math.min(own + Math.ceil(below(directory, keys)), pages(keys));
    }

    private double below(Resolution directory, long keys) {
      if (!hasSubdirectories(view, directory.id())) {
        return 0;
      }
      double requests = 0;
      long seen = 0;
      KnownChildren children = KnownChildren.in(view, directory.id(), "");
      for (KnownChildren.Known child = children.next(); child != null; child = children.next()) {
        if (directories >= MAX_ESTIMATED && seen > 0) {
          return requests * keys / seen;
        }
        seen += RangeCutter.keys(view, target, child.row());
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
            && SyncTarget.fits(parent, entry.name())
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
        subdirectories(view, scan.top(), scan.topId(), after, names);
      }
    }
  }

  /**
   * Lists small due subdirectories together, unless a page of other keys separates them.
   *
   * @param names null for all; emptied by this call
   */
  private void subdirectories(
      AppliedView view, SyncTarget parent, long id, String after, Set<String> names) {
    List<KeyRange> ranges = new ArrayList<>();
    Siblings siblings = new Siblings(view, parent, ranges);
    KnownChildren children = KnownChildren.in(view, id, after);
    for (KnownChildren.Known child = children.next();
        child != null && (names == null || !names.isEmpty());
        child = children.next()) {
      boolean wanted = names == null || names.remove(child.name());
      Resolution found = wanted ? subdirectory(view, parent.path(), child).orElse(null) : null;
      boolean sized = flat && view.hasTotals();
      long keys = sized ? RangeCutter.keys(view, target, child.row()) : 0;
      if (found != null
          && sized
          && keys <= pageKeys
          && new Estimate(view).of(found, demand.of(view, found)) > 0) {
        siblings.addDue(child);
      } else {
        siblings.addOther(child, keys);
        if (found != null) {
          work.add(found.path());
        }
      }
    }
    siblings.end();
    if (!ranges.isEmpty()) {
      list(new Scan(ledger, parent, id, false), ranges, true);
    }
  }

  /** Collects ranges over the due entries of one directory, in key order. */
  private final class Siblings {
    private final AppliedView view;
    private final SyncTarget parent;
    private final List<KeyRange> ranges;
    private final List<KnownChildren.Known> gap = new ArrayList<>();
    private long gapKeys;
    private RangeCutter cutter;
    private String firstName;
    private String lastName;

    Siblings(AppliedView view, SyncTarget parent, List<KeyRange> ranges) {
      this.view = view;
      this.parent = parent;
      this.ranges = ranges;
    }

    void addDue(KnownChildren.Known entry) {
      if (cutter == null) {
        cutter = new RangeCutter(view, parent);
        firstName = entry.name();
      }
      gap.add(entry);
      gap.forEach(passed -> cutter.add("", passed));
      gap.clear();
      gapKeys = 0;
      lastName = entry.name();
    }

    void addOther(KnownChildren.Known entry, long keys) {
      if (cutter != null) {
        gap.add(entry);
        gapKeys += keys;
        if (gapKeys > pageKeys) {
          end();
        }
      }
    }

    void end() {
      if (cutter != null) {
        ranges.addAll(cutter.cut(KeyRange.around(List.of(firstName, lastName))));
      }
      cutter = null;
      gap.clear();
      gapKeys = 0;
    }
  }

  /**
   * Lists a whole subtree. The store is asked where to split it only if the subtree is large, or
   * may be and no caller waits, because that takes dozens of requests.
   *
   * @param top whether this is the run's first directory, whose position a load journals
   */
  private void planRanges(Scan scan, boolean top) {
    Optional<ScanPosition.Earlier> earlier =
        top ? ScanPosition.resume(context, target, scan.topId()) : Optional.empty();
    Optional<List<KeyRange>> known = earlier.isPresent() ? Optional.empty() : knownRanges(scan);
    List<KeyRange> ranges =
        earlier
            .map(ScanPosition.Earlier::ranges)
            .or(() -> known)
            .orElseGet(() -> storeRanges(scan.top()));
    List<Listing> listings = listings(scan, ranges, known.isPresent());
    hold(scan, listings);
    if (top) {
      scan.track(
          new ScanPosition(context, scan, ranges),
          earlier.map(ScanPosition.Earlier::directories).orElse(List.of()));
      context.progress().positions().track(target.mount().mountId(), scan::position);
    }
    listings.forEach(listing -> work.add(scan, listing));
  }

  private Optional<List<KeyRange>> knownRanges(Scan scan) {
    try (AppliedView view = context.leadership().view()) {
      Resolution top = context.directory(view, scan.top().path()).orElse(null);
      if (top == null
          || !view.hasTotals()
          || pages(view.totals(top.id()).files()) >= RangeCutter.MAX_RANGES
          || !(context.how().isForCaller()
              || context.marks().wasLoaded(view, top, target.mount().path(), SyncDepth.ALL))) {
        return Optional.empty();
      }
      RangeCutter cutter = new RangeCutter(view, scan.top());
      cutter.addAll("", top.id());
      return Optional.of(cutter.cut(KeyRange.ALL));
    }
  }

  /** If one of the store's many probes fails, the only range is split as it runs. */
  private List<KeyRange> storeRanges(SyncTarget top) {
    try {
      return KeyRange.ALL.cut(
          top.store().splitPoints(top.storePath(), wantedRanges(), context.storeDeadline()));
    } catch (UfsException e) {
      if (e.retryable()) {
        return List.of(KeyRange.ALL);
      }
      throw e;
    }
  }

  private int wantedRanges() {
    return RANGES_PER_THREAD * context.settings().concurrency();
  }

  /** Lists these ranges of a scan. */
  public void list(Scan scan, List<KeyRange> ranges, boolean frugal) {
    add(scan, listings(scan, ranges, frugal));
  }

  private List<Listing> listings(Scan scan, List<KeyRange> ranges, boolean frugal) {
    context.retries().allowBriefly();
    RangeSplitter splitter = new RangeSplitter(wantedRanges(), frugal);
    return ranges.stream()
        .map(range -> new Listing(context, scan.top(), range, splitter.add()))
        .toList();
  }

  private void add(Scan scan, List<Listing> listings) {
    hold(scan, listings);
    listings.forEach(listing -> work.add(scan, listing));
  }

  private static void hold(Scan scan, List<Listing> listings) {
    for (Listing listing : listings) {
      scan.hold(listing.range().startAfter());
      scan.hold(listing.range().endAt());
    }
  }
}
