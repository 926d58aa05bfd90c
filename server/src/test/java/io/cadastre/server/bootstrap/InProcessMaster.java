package io.cadastre.server.bootstrap;

import com.codahale.metrics.Gauge;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.testing.Slow;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.InMemoryGroup;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.RaftJournal;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.cache.SubdirectoryIndex;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.ratis.server.raftlog.segmented.LogAlarm;

/** A whole master in this process, and what a test does to it from inside. Thread-safe. */
@Slow("starts several masters")
public final class InProcessMaster {
  static {
    LogAlarm.set();
  }

  private final MasterLifecycle lifecycle;
  private final AtomicReference<DirectoryCache> cache;
  private boolean killed;

  private InProcessMaster(MasterLifecycle lifecycle, AtomicReference<DirectoryCache> cache) {
    this.cache = cache;
    this.lifecycle = lifecycle;
  }

  /**
   * Starts a master on a storage directory that was formatted.
   *
   * @param fatal told when it would have halted its process
   */
  public static InProcessMaster start(
      Map<String, String> settings, FatalHandler fatal, PlantedBug bug) {
    return start(settings, fatal, bug.parts());
  }

  /** As above, with its Raft log in memory. */
  public static InProcessMaster start(
      Map<String, String> settings, FatalHandler fatal, PlantedBug bug, InMemoryGroup log) {
    return start(settings, fatal, bug.parts().withJournals(new InMemoryJournals(log)));
  }

  /** Starts a master that serves these format levels, with the clock and the disk of this host. */
  public static InProcessMaster start(
      Map<String, String> settings,
      FatalHandler fatal,
      PlantedBug bug,
      int migrationLevel,
      int formatLevel,
      TestHost host) {
    return start(
        settings,
        fatal,
        bug.parts().withFormatLevels(migrationLevel, formatLevel).withClusterTime(host),
        host::diskSpace);
  }

  private static InProcessMaster start(
      Map<String, String> settings, FatalHandler fatal, MasterParts parts) {
    return start(settings, fatal, parts, () -> Long.MAX_VALUE);
  }

  private static InProcessMaster start(
      Map<String, String> settings, FatalHandler fatal, MasterParts parts, LongSupplier diskSpace) {
    Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, settings);
    AtomicReference<DirectoryCache> cache = new AtomicReference<>();
    MasterParts observed =
        parts.withDirectoryCache((most, blocks) -> {
          cache.set(parts.directoryCache().apply(most, blocks));
          return cache.get();
        });
    MasterLifecycle lifecycle =
        new MasterLifecycle(
            () ->
                new MasterServer(
                    configuration,
                    fatal,
                    new UnderFileSystems(),
                    Failpoints.parse(configuration.get(ConfigKeys.TEST_FAILPOINTS)),
                    diskSpace,
                    MasterInside.checkingBlocks(observed, fatal)),
            fatal);
    try {
      lifecycle.start();
    } catch (RuntimeException e) {
      lifecycle.closeAtOnce();
      throw e;
    }
    return new InProcessMaster(lifecycle, cache);
  }

  /** The term in which it leads, or 0. */
  public long leadingTerm() {
    return lifecycle.current().journal().leadingTerm();
  }

  /** See {@link RaftJournal#startFirstElection}. */
  public void startFirstElection() {
    ((RaftJournal) lifecycle.current().journal()).startFirstElection();
  }

  /** On the leader: tells the others what is committed, ahead of the next heartbeat. */
  public void announceCommit() {
    JournalMember journal = lifecycle.current().journal();
    journal
        .membership()
        .all()
        .forEach(member -> journal.tellCommit(member.raftId(), journal.appliedRaftIndex()));
  }

  /** First entry that its log still has. */
  public long logStart() {
    return lifecycle.current().journal().logStartIndex();
  }

  /** Has another one elected, if this one leads; does not wait. */
  public void stepDown() {
    if (leadingTerm() != 0) {
      lifecycle.current().journal().stepDown("a test wants it");
    }
  }

  /**
   * Hands the log what the writer of an earlier term would still have had in its hands: a directory
   * below the root, planned in the term before this one.
   *
   * @return completes when the entry went through the log; fails if it did not get there
   */
  public CompletableFuture<Void> lateEntry(String name) {
    JournalMember journal = lifecycle.current().journal();
    JournalEntry.Builder entry = JournalEntry.newBuilder().setFormat(FormatVersion.ENTRY);
    try (AppliedView view = journal.view()) {
      long millis = view.clusterMillis();
      InodeBody body =
          InodeBody.newBuilder()
              .setId(view.nextInodeId() + 1_000)
              .setKind(InodeKind.DIRECTORY)
              .setOwner("admin")
              .setGroup("admin")
              .setMode(0755)
              .build();
      entry
          .setPlannedTerm(journal.currentTerm() - 1)
          .setClusterMillis(millis)
          .addOperations(
              PlannedOperation.newBuilder()
                  .addRecords(
                      Records.create(
                          InodeRow.ROOT_ID, name, InodeRow.encode(millis, millis, body), millis)));
    }
    JournalEntry late = entry.build();
    return journal.submit(
        new PendingEntry() {
          @Override
          public JournalEntry entry() {
            return late;
          }

          @Override
          public void applied(long stateIndex, long term) {
            // What is wrong with that shows in the namespace.
          }

          @Override
          public void fenced() {
            // As it should be.
          }
        });
  }

  /** Looks at its newest state; empty once it was killed. */
  public synchronized <T> Optional<T> look(Function<AppliedView, T> question) {
    if (killed) {
      return Optional.empty();
    }
    try (AppliedView view = lifecycle.current().journal().view()) {
      return Optional.of(question.apply(view));
    }
  }

  /** Journals records that no operation would plan. This master must be the leader. */
  public void journal(List<JournalRecord> records) {
    MasterInside.journal(lifecycle.current(), records);
  }

  /** How it says that it is, over HTTP. */
  public Health health() {
    return lifecycle.current().health();
  }

  /** The label values of the series of a metric with one label. */
  public List<String> labels(MetricName name) {
    return lifecycle.current().metrics().series().stream()
        .filter(series -> series.name() == name)
        .map(series -> series.labelValues().get(0))
        .toList();
  }

  /** The value of a gauge. */
  public long gauge(MetricName name, String... labelValues) {
    return lifecycle.current().metrics().series().stream()
        .filter(
            series -> series.name() == name && series.labelValues().equals(List.of(labelValues)))
        .mapToLong(series -> ((Number) ((Gauge<?>) series.metric()).getValue()).longValue())
        .findFirst()
        .orElseThrow();
  }

  /** Has it apply nothing after the next entry, as on a disk that hangs, until this completes. */
  public void stallUntil(CompletableFuture<Void> end) {
    lifecycle.current().journal().engine().addListener((changes, stateIndex) -> end.join());
  }

  /** Blocks the applier now, and not at its next entry. */
  public void stallWhileIdleUntil(CompletableFuture<Void> end) {
    lifecycle.current().journal().engine().afterAll(end::join);
  }

  /** Sync marks that it has not journaled yet. */
  public int marksWaiting() {
    return MasterInside.marksWaiting(lifecycle.current());
  }

  /** The subdirectories in or below which it has seen a directory arrive. */
  public SubdirectoryIndex arrivals() {
    return cache.get().facts().arrivedBelow();
  }

  /** The number of lookups and scans of its inode store so far. */
  public long storeReads() {
    return lifecycle.current().journal().store().viewReads();
  }

  /** Stops it as TERM does. */
  public synchronized void stop() {
    killed = true;
    lifecycle.close();
  }

  /** Cuts everything off; what is on its disk stays. */
  public synchronized void kill() {
    killed = true;
    lifecycle.closeAtOnce();
  }

  /** Transfers leadership whatever the successor's fitness. */
  public void forceTransfer(String successor) {
    lifecycle.current().journal().transferLeadership(successor, 10_000);
  }
}
