package io.cadastre.ufs.testing;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The events of a {@link MemoryStore}: a log that a test writes, with positions that count its
 * lines. Thread-safe.
 */
public final class MemoryEvents {
  private final String store;
  // Guarded by this.
  private final List<StoreEvents.Change> log = new ArrayList<>();
  private String gap = "";
  private UfsException failure;
  private int first;
  private int taken;
  private volatile String warning;
  private volatile boolean behind;

  MemoryEvents(String store) {
    this.store = store;
  }

  /** Says that something has changed at a path from the top of the store. */
  public void changed(String path, StoreEvents.Scope scope) {
    changed(path, scope, false);
  }

  /** See {@link StoreEvents.Change#fileOnly}. */
  public synchronized void changed(String path, StoreEvents.Scope scope, boolean fileOnly) {
    log.add(new StoreEvents.Change(new StorePlace("memory:" + store, path), scope, fileOnly));
    notifyAll();
  }

  /** Forgets what it was told: whoever has not read it has missed it. */
  public synchronized void trim() {
    first = log.size();
    notifyAll();
  }

  /** Says with the next batch that something may be missing. */
  public synchronized void lose(String why) {
    gap = why;
    notifyAll();
  }

  /** Warns from the next batch on; null: no more. */
  public void warn(String text) {
    warning = text;
  }

  /** Reports after each batch that more events are waiting. */
  public void stayBehind() {
    behind = true;
  }

  /** Fails each request; null: no more. */
  public synchronized void fail(UfsException with) {
    failure = with;
    notifyAll();
  }

  /** How many changes were taken: journaled by whoever reads. */
  public synchronized int taken() {
    return taken;
  }

  private synchronized StoreEvents.Batch next(String position, int most, StoreDeadline deadline) {
    int from = position.isEmpty() ? log.size() : Integer.parseInt(position);
    try {
      while (!position.isEmpty()
          && from == log.size()
          && first <= from
          && gap.isEmpty()
          && failure == null
          && !deadline.expired()) {
        TimeUnit.NANOSECONDS.timedWait(this, Math.max(1, deadline.remainingNanos()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(UfsException.Kind.UNAVAILABLE, "interrupted");
    }
    if (failure != null) {
      throw failure;
    }
    String missing = position.isEmpty() ? "read from now on" : from < first ? "trimmed" : gap;
    int begin = Math.max(from, first);
    int end = Math.min(log.size(), begin + most);
    return new StoreEvents.Batch(
        log.subList(begin, end),
        Integer.toString(end),
        Optional.of(missing).filter(why -> !why.isEmpty()),
        List.of());
  }

  private synchronized int untaken() {
    return log.size() - taken;
  }

  private synchronized void check() {
    if (failure != null) {
      throw failure;
    }
  }

  private synchronized void taken(StoreEvents.Batch batch) {
    taken = Math.max(taken, Integer.parseInt(batch.position()));
    gap = batch.gap().isPresent() ? "" : gap;
  }

  StoreEvents open() {
    return new StoreEvents() {
      @Override
      public String name() {
        return "memory:" + store;
      }

      @Override
      public void check(StoreDeadline deadline) {
        MemoryEvents.this.check();
      }

      @Override
      public Batch next(String position, int most, StoreDeadline deadline) {
        return MemoryEvents.this.next(position, most, deadline);
      }

      @Override
      public void taken(Batch batch, StoreDeadline deadline) {
        MemoryEvents.this.taken(batch);
      }

      @Override
      public Optional<String> warning() {
        return Optional.ofNullable(warning);
      }

      @Override
      public boolean hasMore() {
        return behind;
      }

      @Override
      public OptionalLong backlog() {
        return OptionalLong.of(untaken());
      }

      @Override
      public void close() {
        // Nothing is held.
      }
    };
  }
}
