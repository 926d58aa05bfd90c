package io.cadastre.server.bootstrap;

import io.cadastre.journal.apply.TermFence;
import io.cadastre.server.state.cache.CheckedBlocks;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.cache.LateInsertions;
import io.cadastre.server.transaction.lock.ImpatientLocks;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Bugs that a test puts into a master, to see that they are found. */
public enum PlantedBug {
  /** None: the master as it is. */
  NONE(() -> MasterParts.DEFAULT),
  /** One replica leaves one entry out. Plant it in one master only. */
  SKIPPED_APPLY(() -> MasterParts.DEFAULT.withTermFence(SkippedEntry::new)),
  /** An entry takes effect in whatever term the log puts it. */
  NO_TERM_FENCE(() -> MasterParts.DEFAULT.withTermFence(NoFence::new)),
  /** A caller who stops waiting takes the locks of its operation along. */
  LOCKS_FREED_AT_DEADLINE(() -> MasterParts.DEFAULT.withLockTables(ImpatientLocks::new)),
  /** The cache of directories keeps what was read before a change and inserted after it. */
  STALE_CACHE_ENTRY(() ->
      MasterParts.DEFAULT.withDirectoryCache(
          (most, blocks) -> LateInsertions.cache(most, blocks, 1))),
  /** The cache of sync marks and invalidations keeps a directory's state after it has changed. */
  STALE_FRESHNESS(() ->
      MasterParts.DEFAULT.withDirectoryCache(
          (most, blocks) -> LateInsertions.facts(most, blocks, 1))),
  /** A cached block stays valid when the attributes of one of its entries change. */
  STALE_BLOCK(() ->
      MasterParts.DEFAULT.withDirectoryCache(
          (most, blocks) -> new DirectoryCache(most, CheckedBlocks.stale()))),
  /** A refusal is not journaled, so a delayed attempt of the same call is planned again. */
  LATE_ATTEMPT("cadastre.test.failpoints", "store-answer=skip"),
  /** A leader serves reads without a lease. */
  NO_LEASE("cadastre.master.raft.lease", "false"),
  /** A follower serves reads without asking the leader for its state index. */
  NO_READ_BARRIER("cadastre.test.failpoints", "read-barrier=skip"),
  /** A follower may show a state that the leader does not show yet. */
  NO_COMMIT_CAP("cadastre.test.failpoints", "commit-cap=skip"),
  /** A subtree counts as loaded although an unlisted directory was moved into it. */
  UNLISTED_ARRIVAL("cadastre.test.failpoints", "sync-arrival=skip"),
  /** A directory that was deleted and rewritten during a sync keeps its old entries. */
  REWRITTEN_DIRECTORY("cadastre.test.failpoints", "sync-returned=skip"),
  /** A slow sync overrides a newer one that found no difference. */
  LATE_SYNC("cadastre.test.failpoints", "sync-order=skip"),
  /** A read is answered from a state that its sync did not cover. */
  UNCOVERED_ANSWER("cadastre.test.failpoints", "sync-answer=skip"),
  /** A feed skips the change after a full page. */
  FEED_GAP("cadastre.test.failpoints", "feed-page=skip");

  private final Supplier<MasterParts> parts;

  @SuppressWarnings("ImmutableEnumChecker") // From Map.of.
  private final Map<String, String> settings;

  PlantedBug(Supplier<MasterParts> parts) {
    this.parts = parts;
    this.settings = Map.of();
  }

  PlantedBug(String key, String value) {
    this.parts = () -> MasterParts.DEFAULT;
    this.settings = Map.of(key, value);
  }

  /** The settings that a master needs to have this bug. */
  public Map<String, String> settings() {
    return settings;
  }

  MasterParts parts() {
    return parts.get();
  }

  private static final class SkippedEntry extends TermFence {
    private static final int SKIPPED = 60;
    private final AtomicInteger entries = new AtomicInteger();

    @Override
    public boolean isStale(long plannedTerm, long entryTerm) {
      return entries.incrementAndGet() == SKIPPED || super.isStale(plannedTerm, entryTerm);
    }
  }

  private static final class NoFence extends TermFence {
    @Override
    public boolean isStale(long plannedTerm, long entryTerm) {
      return false;
    }
  }
}
