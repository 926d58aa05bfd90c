package io.cadastre.server.sync.reconcile;

import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.ledger.Scan;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.sync.source.Span;
import io.cadastre.server.sync.write.Decisions;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.ufs.spi.KeyNote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Compares pages with the namespace. The directories of a flat page are compared level by level,
 * because a new directory has an id only when its creation is applied. Used by one thread.
 *
 * <p>A page proves something only about its own interval of keys, so pages can be compared in any
 * order.
 */
public final class Reconciler {
  /** The id of a directory that the namespace lacks. A dry run still descends into it. */
  public static final long NOT_THERE = -2;

  /** The flat pages that may wait for the journal, which bounds the work that a failover loses. */
  private static final int MAX_UNSETTLED_PAGES = 8;

  /** How long marks may wait. */
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SyncContext context;
  private final Ledger ledger;
  private final Decisions writer;
  private final boolean recursive;

  // What follows once the writer's decisions are applied.
  private final List<Runnable> unsettled = new ArrayList<>();
  private int unsettledPages;
  private long settledNanos = System.nanoTime();

  /**
   * A directory to compare with a span.
   *
   * @param created whether this page has just created it, so that it has no rows
   */
  record Directory(Scan scan, Span span, SyncTarget target, long id, boolean created) {}

  public Reconciler(SyncContext context, Ledger ledger, Decisions writer, boolean recursive) {
    this.context = context;
    this.ledger = ledger;
    this.writer = writer;
    this.recursive = recursive;
  }

  /**
   * Compares a page.
   *
   * @param unlisted receives the subdirectories that a directory's page shows, once they exist
   */
  public void compare(Scan scan, Page page, Consumer<Set<String>> unlisted)
      throws InterruptedException {
    SyncTarget top = scan.top();
    long additions = context.unsettled().additions();
    writer.received(
        top,
        Observation.ofPage(top.path(), page.flat(), page.after(), page.upTo(), page.entries()),
        page.index());
    Map<String, List<KeyNote>> notes =
        page.notes().stream()
            .collect(Collectors.groupingBy(note -> page.flat() ? note.directory() : ""));
    long files = 0;
    boolean repeat = false;
    List<Directory> level =
        exists(scan, page)
            ? List.of(new Directory(scan, page.top(), top, scan.topId(), false))
            : List.of();
    while (!level.isEmpty()) {
      List<SpanJoin> joins =
          level.stream().map(one -> new SpanJoin(context, ledger, writer, one)).toList();
      level = join(joins);
      for (SpanJoin join : joins) {
        files += join.files();
        repeat |= join.mustRepeat();
        join.listed(notes)
            .ifPresent(listed -> unsettled.add(() -> scan.finished(join.page(), listed)));
        if (recursive && !join.page().flat()) {
          afterCreates(join.hasCreated(), () -> unlisted.accept(join.subdirectories()));
        }
      }
      settleIfDue();
    }
    long compared = files;
    boolean held = repeat || scan.cut(page, "").id() == 0;
    // The writers do not report which page left a change unwritten.
    unsettled.add(
        () -> scan.finished(page, compared, held || context.unsettled().additions() != additions));
    unsettledPages += page.flat() ? 1 : 0;
    settleIfDue();
  }

  private void afterCreates(boolean created, Runnable step) {
    if (created) {
      unsettled.add(step);
    } else {
      step.run();
    }
  }

  /** Compares the directories of one level, and returns those of the next. */
  private List<Directory> join(List<SpanJoin> joins) throws InterruptedException {
    List<Directory> below = new ArrayList<>();
    try {
      for (SpanJoin join : joins) {
        join.run();
      }
      if (joins.stream().anyMatch(join -> join.page().flat() && join.hasCreated())) {
        writer.finish();
      }
      joins.forEach(SpanJoin::findCreated);
    } finally {
      joins.forEach(SpanJoin::decideCuts);
    }
    for (SpanJoin join : recursive ? joins : List.<SpanJoin>of()) {
      join.addBelow(below);
    }
    return below;
  }

  /**
   * Whether the listed directory is to be compared. A flat listing cannot tell empty from absent.
   */
  private boolean exists(Scan scan, Page page) throws InterruptedException {
    Scan.Cut cut = scan.cut(page, "");
    if (cut.claim()) {
      try {
        boolean shown = !page.isEmpty() || !scan.comparesTop();
        cut.decided(shown || mayBeEmpty(scan, page) ? scan.topId() : 0);
      } finally {
        cut.decided(0);
      }
    }
    return cut.id() != 0;
  }

  private boolean mayBeEmpty(Scan scan, Page page) throws InterruptedException {
    SyncTarget top = scan.top();
    if (top.isRoot() || !page.flat() || scan.isPartial()) {
      return true;
    }
    // An object of the same name replaces even a kept directory.
    PathSync.Outcome now = lookUp(top, scan.topId(), false);
    return now == PathSync.Outcome.DIRECTORY
        || (now != PathSync.Outcome.UNKNOWN && context.isKept(top));
  }

  /** Compares the entry of a directory whose listing was empty, or has found it absent. */
  private PathSync.Outcome lookUp(SyncTarget directory, long id, boolean wasAbsent)
      throws InterruptedException {
    PathSync.Outcome now = new PathSync(context, ledger, writer).lookUp(directory, wasAbsent);
    if (wasAbsent && now == PathSync.Outcome.DIRECTORY) {
      writer.returned(directory.path(), id);
    }
    return now;
  }

  /** The store has deleted or replaced a directory during its listing. */
  public void lost(SyncTarget directory, long id) throws InterruptedException {
    Page nothing = Page.ofNothing(context.stateIndex(), context.leadership().clock().millis());
    PathSync.Outcome now = lookUp(directory, id, true);
    if (now == PathSync.Outcome.ABSENT || now == PathSync.Outcome.PRESENT) {
      compareIfKept(directory, id, nothing);
    }
  }

  /** Compares a directory that the store lacks, if it stays in the namespace. */
  public void compareIfKept(SyncTarget directory, long id, Page nothing)
      throws InterruptedException {
    if (context.isKept(directory)) {
      compare(new Scan(ledger, directory, id, true, List.of(KeyRange.ALL)), nothing, names -> {});
    }
  }

  /** Settles if much is waiting, or for long. */
  public void settleIfDue() throws InterruptedException {
    if (unsettled.size() >= SyncWriter.MAX_UNSETTLED
        || unsettledPages >= MAX_UNSETTLED_PAGES
        || System.nanoTime() - settledNanos >= SETTLE_NANOS) {
      settle();
      if (writer.takeWritten()) {
        context.buffer().flush();
      }
    }
  }

  /** Journals the decisions, and passes the finished spans and pages on. */
  public void settle() throws InterruptedException {
    List<Runnable> steps = List.copyOf(unsettled);
    unsettled.clear();
    unsettledPages = 0;
    settledNanos = System.nanoTime();
    writer.finish();
    steps.forEach(Runnable::run);
  }
}
