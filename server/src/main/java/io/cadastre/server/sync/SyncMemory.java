package io.cadastre.server.sync;

import io.cadastre.server.cache.DirectoryFacts;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.run.Observations;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;

/** Holds the in-memory state of syncs for one term. Each new term starts empty. Thread-safe. */
final class SyncMemory {
  private final int mostAbsentPaths;
  private final DirectoryFacts facts;
  private final SyncMetrics metrics;
  private final Failpoints failpoints;
  private volatile Term term;

  private record Term(
      Leadership leadership, MarkBuffer marks, AbsentPathCache absent, Observations observations) {}

  SyncMemory(
      int mostAbsentPaths, DirectoryFacts facts, SyncMetrics metrics, Failpoints failpoints) {
    this.failpoints = failpoints;
    this.facts = facts;
    this.mostAbsentPaths = mostAbsentPaths;
    this.metrics = metrics;
  }

  /** This term's marks that are not journaled yet. */
  MarkBuffer marks(Leadership leadership) {
    return of(leadership).marks();
  }

  /** Decides freshness with this term's marks. A null leadership uses only journaled marks. */
  Freshness freshness(Leadership leadership) {
    return new Freshness(facts, leadership == null ? null : marks(leadership), failpoints);
  }

  Observations observations(Leadership leadership) {
    return of(leadership).observations();
  }

  Failpoints failpoints() {
    return failpoints;
  }

  /** The paths that stores have reported absent in this term. */
  AbsentPathCache absent(Leadership leadership) {
    return of(leadership).absent();
  }

  private Term of(Leadership leadership) {
    Term current = term;
    if (current == null || current.leadership() != leadership) {
      synchronized (this) {
        if (term == null || term.leadership() != leadership) {
          term =
              new Term(
                  leadership,
                  new MarkBuffer(leadership, metrics.marks),
                  new AbsentPathCache(mostAbsentPaths, facts, metrics.absent),
                  new Observations());
        }
        current = term;
      }
    }
    return current;
  }

  int marksWaiting() {
    Term current = term;
    return current == null || current.leadership().isClosed() ? 0 : current.marks().waiting();
  }

  long absentPaths() {
    Term current = term;
    return current == null || current.leadership().isClosed() ? 0 : current.absent().size();
  }
}
