package io.cadastre.server.bootstrap;

import com.codahale.metrics.Gauge;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.InMemoryGroup;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.state.admission.BackPressure;
import io.cadastre.server.state.cache.CheckedBlocks;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** What tests of other packages do to a master from inside. Stateless. */
public final class MasterInside {
  private MasterInside() {}

  /**
   * A master whose cluster time follows this clock while it leads.
   *
   * @param log keeps the journal in memory; if empty, the master runs Ratis
   */
  public static MasterServer master(
      Configuration configuration,
      FatalHandler fatal,
      UnderFileSystems stores,
      Failpoints failpoints,
      LongSupplier diskSpace,
      TimeSource time,
      Optional<InMemoryGroup> log,
      int migrationLevel,
      int formatLevel) {
    MasterParts parts =
        MasterParts.DEFAULT
            .withFormatLevels(migrationLevel, formatLevel)
            .withClusterTime(time)
            .withJournals(log.<Journals>map(InMemoryJournals::new).orElse(Journals.RATIS));
    return new MasterServer(
        configuration, fatal, stores, failpoints, diskSpace, checkingBlocks(parts, fatal));
  }

  /** Makes a master halt if a block that it lists differs from the rows of the same view. */
  static MasterParts checkingBlocks(MasterParts parts, FatalHandler fatal) {
    return parts.withDirectoryCache((most, blocks) ->
        parts
            .directoryCache()
            .apply(most, new CheckedBlocks(blocks, difference -> fatal.halt(difference, null))));
  }

  /** Closes it without waiting for calls in progress. */
  public static void kill(MasterServer master) {
    master.closeAtOnce();
  }

  /** Sync marks that it has not journaled yet. */
  public static int marksWaiting(MasterServer master) {
    return master.metrics().series().stream()
        .filter(series -> series.name() == MetricNames.SYNC_MARKS_WAITING)
        .map(series -> ((Number) ((Gauge<?>) series.metric()).getValue()).intValue())
        .findFirst()
        .orElseThrow();
  }

  /** State index of the newest applied entry. */
  public static long stateIndex(MasterServer master) {
    try (AppliedView view = master.journal().view()) {
      return view.stateIndex();
    }
  }

  /** Its newest state; whoever takes it closes it. */
  public static AppliedView view(MasterServer master) {
    return master.journal().view();
  }

  /** Its replicated journal. */
  public static JournalMember raft(MasterServer master) {
    return master.journal();
  }

  public static Health health(MasterServer master) {
    return master.health();
  }

  /** Null if it does not lead. */
  public static Leadership leadership(MasterServer master) {
    return master.leadership();
  }

  /** When its reads may be answered. */
  public static ReplicaReads reads(MasterServer master) {
    return master.reads();
  }

  /** Journals records as an operation of their own, and waits until they are applied. */
  public static void journal(MasterServer master, List<JournalRecord> records) {
    JournalMember journal = master.journal();
    JournalEntry.Builder entry =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(journal.currentTerm())
            .addOperations(PlannedOperation.newBuilder().addAllRecords(records));
    try (AppliedView view = journal.view()) {
      entry.setClusterMillis(view.clusterMillis());
    }
    JournalEntry planned = entry.build();
    CompletableFuture<Void> applied = new CompletableFuture<>();
    journal.submit(
        new PendingEntry() {
          @Override
          public JournalEntry entry() {
            return planned;
          }

          @Override
          public void applied(long stateIndex, long term) {
            applied.complete(null);
          }

          @Override
          public void fenced() {
            applied.completeExceptionally(new IllegalStateException("the term is over"));
          }
        });
    applied.orTimeout(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  /** The gate of its background writes. */
  public static BackPressure backPressure(MasterServer master) {
    return master.backPressure();
  }
}
