package io.cadastre.server.sync.queue;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.state.cache.DirectoryFacts;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.run.Observations;
import io.cadastre.server.sync.run.SpanDigests;
import io.cadastre.server.sync.run.UnreportedChanges;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Holds the in-memory state of syncs for one term. Each new term starts empty. Thread-safe. */
public final class SyncMemory {
  private final int maxAbsentPaths;
  private final SyncMetrics metrics;
  private final Failpoints failpoints;
  private final Freshness journaled;
  private volatile Term term;

  /**
   * @param buffer the marks that are not journaled yet
   */
  public record Term(
      Leadership leadership,
      MarkBuffer buffer,
      Freshness freshness,
      Observations observations,
      SpanDigests digests,
      UnreportedChanges unreported) {}

  public SyncMemory(
      int maxAbsentPaths,
      SyncRules rules,
      DirectoryFacts facts,
      SyncMetrics metrics,
      Failpoints failpoints) {
    this.maxAbsentPaths = maxAbsentPaths;
    this.metrics = metrics;
    this.failpoints = failpoints;
    this.journaled = new Freshness(rules, new Marks(facts, null, failpoints), null);
  }

  /** Decides with this term's marks. A null leadership uses only journaled marks. */
  public Freshness freshness(Leadership leadership) {
    return leadership == null ? journaled : of(leadership).freshness();
  }

  public SyncRules rules() {
    return journaled.rules();
  }

  public Failpoints failpoints() {
    return failpoints;
  }

  public Term of(Leadership leadership) {
    Term current = term;
    return current != null && current.leadership() == leadership ? current : begin(leadership);
  }

  private synchronized Term begin(Leadership leadership) {
    if (term == null || term.leadership() != leadership) {
      DirectoryFacts facts = journaled.marks().facts();
      MarkBuffer buffer = new MarkBuffer(leadership, metrics.marks);
      AbsentPathCache absent = new AbsentPathCache(maxAbsentPaths, facts, metrics.absent);
      Freshness freshness = new Freshness(rules(), new Marks(facts, buffer, failpoints), absent);
      term =
          new Term(
              leadership,
              buffer,
              freshness,
              new Observations(),
              new SpanDigests(),
              new UnreportedChanges());
    }
    return term;
  }

  /** Registers the gauges of the current term's structures. */
  public void publish(Metrics registry) {
    Map<MemoryBound, ToLongFunction<Term>> sizes =
        Map.of(
            MemoryBound.SYNC_MARKS, own -> own.buffer().bytes(),
            MemoryBound.OBSERVATIONS, own -> own.observations().bytes(),
            MemoryBound.SPAN_DIGESTS, own -> own.digests().bytes(),
            MemoryBound.UNREPORTED_CHANGES, own -> own.unreported().bytes(),
            MemoryBound.ABSENT_PATHS,
                own -> own.freshness().absent().size() * MemoryBound.ABSENT_PATHS.itemBytes());
    sizes.forEach((bound, size) ->
        registry.gauge(
            MetricNames.MEMORY_USED_BYTES,
            () -> current().map(size::applyAsLong).orElse(0L),
            bound.label()));
  }

  /** Empty on a follower. */
  public Optional<Term> current() {
    return Optional.ofNullable(term).filter(last -> !last.leadership().isClosed());
  }
}
