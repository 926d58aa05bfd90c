package io.cadastre.server.sync.reconcile;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compares invalid entries whose directories are otherwise fresh. Their lookups run concurrently,
 * and their decisions are journaled together. Only the requests and their checks run on other
 * threads. Used once, by one thread.
 *
 * <p>A failed lookup does not hold back the deletes of the other entries.
 */
public final class InvalidEntries {
  /** How long responses wait for slower ones before they are written. */
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Fewer failures may concern single keys, and so do not stop the other lookups. */
  private static final int MIN_FAILURES = 3;

  private record Entry(SyncTarget target, PathSync.Known before) {}

  private record Response(Entry entry, StoreLookup lookup) {}

  private final PathSync paths;
  private final SyncContext context;
  private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
  private final Queue<Response> responses = new ConcurrentLinkedQueue<>();
  private final Queue<Response> failures = new ConcurrentLinkedQueue<>();
  private final Semaphore endedHelpers = new Semaphore(0);
  private final AtomicInteger failuresLeft = new AtomicInteger();
  private volatile RuntimeException broken;

  public InvalidEntries(PathSync paths) {
    this.paths = paths;
    this.context = paths.context();
  }

  /**
   * Compares those of the entries that are still invalid. Call {@link #reportFailures} afterwards.
   *
   * @param any a path of the run's mount
   * @param concurrency the maximum number of requests at a time
   */
  public void compare(SyncTarget any, List<NamespacePath> entries, int concurrency)
      throws InterruptedException {
    add(any, entries);
    int wanted = Math.min(concurrency, waiting.size());
    failuresLeft.set(Math.max(wanted, MIN_FAILURES));
    int helpers = 0;
    try {
      while (wanted > 1
          && helpers < wanted
          && context.pool().help(any.mount().mountId(), this::help)) {
        helpers++;
      }
      if (helpers == 0) {
        for (long begin = System.nanoTime(); requestNext(); ) {
          if (System.nanoTime() - begin >= GATHER_NANOS) {
            write();
            begin = System.nanoTime();
          }
        }
      }
      while (!endedHelpers.tryAcquire(helpers, GATHER_NANOS, TimeUnit.NANOSECONDS)) {
        write();
      }
    } finally {
      waiting.clear();
    }
    if (broken != null) {
      throw broken;
    }
    write();
  }

  private void add(SyncTarget any, List<NamespacePath> entries) {
    long millis = context.leadership().clock().millis();
    try (AppliedView view = context.leadership().view()) {
      for (NamespacePath path : entries) {
        SyncTarget target = any.at(path);
        if (target.isOn(view.mounts())) {
          ifInvalid(view, target, millis).ifPresent(waiting::add);
        } else {
          // A mount hides this store's entry of that name.
          context
              .directory(view, path.parent())
              .ifPresent(parent ->
                  paths.ledger().markEntry(path, parent.id(), context.run().beginIndex(), false));
        }
      }
    }
  }

  /** Empty if another run has compared the entry since this one was planned. */
  private Optional<Entry> ifInvalid(AppliedView view, SyncTarget target, long millis) {
    return paths
        .known(view, target, millis, true)
        .filter(known ->
            known.invalid()
                || context.marks().isInvalid(view, known.resolution(), target.mount().path()))
        .map(known -> new Entry(target, known));
  }

  /**
   * Checks an entry again, but only if another run has had a response about its directory
   * meanwhile.
   */
  private Optional<Entry> ifStillInvalid(Entry entry) {
    NamespacePath directory = entry.target().path().parent();
    if (context
        .observations()
        .since(context.run(), directory, entry.before().index())
        .filter(List::isEmpty)
        .isPresent()) {
      return Optional.of(entry);
    }
    long millis = context.leadership().clock().millis();
    try (AppliedView view = context.leadership().view()) {
      return ifInvalid(view, entry.target(), millis);
    }
  }

  private void help() {
    try {
      while (requestNext()) {
        // Each response is in its queue.
      }
    } catch (InterruptedException e) {
      broken = new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
    } catch (RuntimeException e) {
      broken = e;
    } finally {
      endedHelpers.release();
    }
  }

  /** Looks one entry up; false if none is left, or the store seems to be failing. */
  private boolean requestNext() throws InterruptedException {
    Entry next =
        failuresLeft.get() > 0 && !context.progress().isCancelled() ? waiting.poll() : null;
    Entry entry = next == null ? null : ifStillInvalid(next).orElse(null);
    if (entry == null) {
      return next != null;
    }
    StoreLookup lookup = paths.request(entry.target(), entry.before().file());
    if (lookup instanceof StoreLookup.Unknown unknown) {
      failures.add(new Response(entry, lookup));
      failuresLeft.addAndGet(unknown.cause().kind() == UfsException.Kind.DENIED ? 0 : -1);
    } else {
      responses.add(new Response(entry, lookup));
    }
    return true;
  }

  private void write() throws InterruptedException {
    List<Runnable> marks = new ArrayList<>();
    for (Response next = responses.poll(); next != null; next = responses.poll()) {
      marks.add(
          paths.compare(
              next.entry().target(), next.entry().before(), next.lookup(), Pending.Source.LOOKUP));
    }
    paths.writer().finish();
    marks.forEach(Runnable::run);
  }

  /** Reports the lookups that have failed. From then on, the run deletes nothing. */
  public void reportFailures() {
    failures.forEach(failure -> paths.outcome(failure.entry().target(), failure.lookup()));
  }
}
