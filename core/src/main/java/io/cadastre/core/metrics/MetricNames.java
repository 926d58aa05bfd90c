package io.cadastre.core.metrics;

import java.util.ArrayList;
import java.util.List;

/**
 * All metrics, from which {@link MetricsReference} generates {@code docs/reference/metrics.md}.
 * Dashboards and alerts depend on the names and labels: add new ones, and never rename.
 */
public final class MetricNames {
  // Declared first, because the initializers below fill it.
  private static final List<MetricGroup> GROUPS = new ArrayList<>();

  private static final MetricGroup CALLS = group("Calls");
  public static final MetricName CALL_ERRORS =
      CALLS
          .counter("cadastre.calls.errors", "op", "code")
          .unit("calls")
          .advice("Investigate the codes BUSY, LOCK_TIMEOUT, STORE_*, INTERNAL and CORRUPT.")
          .help("Calls that failed.");
  public static final MetricName CALL_MICROS =
      CALLS
          .timer("cadastre.calls.micros", "op")
          .help("Latency of calls, from arrival to response. The count is the number of calls.");
  public static final MetricName CALLS_IN_PROGRESS =
      CALLS
          .gauge("cadastre.calls.in.progress")
          .unit("calls")
          .advice("Near `cadastre.master.calls.max`, further calls are queued.")
          .help("Calls in progress.");
  public static final MetricName CALLS_REPEATED =
      CALLS
          .counter("cadastre.calls.repeated")
          .unit("calls")
          .help("Retries that received the stored response of an earlier attempt.");
  public static final MetricName OPERATIONS_STORED =
      CALLS
          .gauge("cadastre.operations.stored")
          .unit("responses")
          .advice(
              "Above `cadastre.master.operations.max`, the users with the most responses keep"
                  + " them for only 2 minutes. HTTP clients should [acknowledge them](../clients/http.md#retries).")
          .help("Responses that are retained for retries.");

  private static final MetricGroup ADMISSION = group("Fair shares");
  public static final MetricName ADMISSION_USED =
      ADMISSION
          .gauge("cadastre.admission.used", "limit")
          .unit("slots")
          .help(
              "Slots in use. The limit is `calls` (`cadastre.master.calls.max`) or `views`"
                  + " (`cadastre.master.list.views.max`).");
  public static final MetricName ADMISSION_USERS =
      ADMISSION
          .gauge("cadastre.admission.users", "limit")
          .unit("users")
          .help("Users who share the slots in use.");
  public static final MetricName ADMISSION_QUEUED =
      ADMISSION
          .gauge("cadastre.admission.queued", "limit")
          .unit("calls")
          .advice("If it stays above 0, a user sends more than its share allows.")
          .help("Calls and listings that wait for room in their user's share.");
  public static final MetricName ADMISSION_WAIT_MICROS =
      ADMISSION
          .timer("cadastre.admission.wait.micros", "limit")
          .help("Time in the queue, of the requests that were queued and then admitted.");
  public static final MetricName ADMISSION_REFUSED =
      ADMISSION
          .counter("cadastre.admission.refused", "limit", "reason")
          .unit("calls")
          .advice("If it rises, see [Fair shares](../operating/fair-shares.md).")
          .help(
              "Calls and listings that failed with BUSY. The reason is `queue_full` or `timeout`.");

  private static final MetricGroup HTTP = group("HTTP");
  public static final MetricName HTTP_CONNECTIONS =
      HTTP.gauge("cadastre.http.connections")
          .unit("connections")
          .help("Open connections. The limit is `cadastre.master.http.connections.max`.");
  public static final MetricName HTTP_BUFFERED_BYTES =
      HTTP.gauge("cadastre.http.buffered.bytes")
          .unit("bytes")
          .help(
              "Memory for large requests and for responses that clients have not read. The limit"
                  + " is a quarter of the heap's size.");
  public static final MetricName HTTP_CONNECTIONS_DROPPED =
      HTTP.counter("cadastre.http.connections.dropped", "reason")
          .unit("connections")
          .advice("If it rises, see [Limits](../clients/http.md#limits).")
          .help(
              "Connections that the master closed while a client used them. The reason is"
                  + " `connection_limit`, `memory_limit`, `slow_request` or `slow_reader`.");

  private static final MetricGroup JOURNAL = group("Journal");
  public static final MetricName JOURNAL_ENTRIES =
      JOURNAL
          .meter("cadastre.journal.entries")
          .unit("entries")
          .help("Entries that this master has appended.");
  public static final MetricName JOURNAL_OPERATIONS =
      JOURNAL
          .meter("cadastre.journal.operations")
          .unit("operations")
          .help("Operations in the entries that this master has appended.");
  public static final MetricName JOURNAL_ENTRY_BYTES =
      JOURNAL
          .histogram("cadastre.journal.entry.bytes")
          .unit("bytes")
          .help("Size of an entry before compression.");
  public static final MetricName JOURNAL_BATCH_OPERATIONS =
      JOURNAL
          .histogram("cadastre.journal.batch.operations")
          .unit("operations")
          .help("Operations batched into one entry.");
  public static final MetricName JOURNAL_APPEND_MICROS =
      JOURNAL
          .timer("cadastre.journal.append.micros")
          .advice("If it rises, a disk or the network is slow.")
          .help("Time from submitting an entry until this master has applied it.");
  public static final MetricName JOURNAL_APPEND_FAILURES =
      JOURNAL
          .counter("cadastre.journal.append.failures")
          .unit("appends")
          .advice("A few for each change of leader are normal.")
          .help("Appends that failed or whose outcome is unknown.");
  public static final MetricName JOURNAL_QUEUE_OPERATIONS =
      JOURNAL
          .gauge("cadastre.journal.queue.operations")
          .unit("operations")
          .advice("At `cadastre.master.journal.queue.operations`, writes fail with BUSY.")
          .help("Operations that wait for the journal.");
  public static final MetricName JOURNAL_QUEUE_BYTES =
      JOURNAL
          .gauge("cadastre.journal.queue.bytes")
          .unit("bytes")
          .advice("At `cadastre.master.journal.queue.bytes`, writes fail with BUSY.")
          .help("Total size of the operations that wait for the journal.");
  public static final MetricName JOURNAL_QUEUE_REFUSED =
      JOURNAL
          .counter("cadastre.journal.queue.refused")
          .unit("operations")
          .help("Operations that were refused because the queue was full.");
  public static final MetricName JOURNAL_ENTRIES_IN_FLIGHT =
      JOURNAL
          .gauge("cadastre.journal.entries.in.flight")
          .unit("entries")
          .help("Entries that are being replicated.");
  public static final MetricName JOURNAL_FENCED =
      JOURNAL
          .counter("cadastre.journal.fenced")
          .unit("entries")
          .advice("A few for each change of leader are normal.")
          .help("Entries that were not applied because they belong to an older term.");
  public static final MetricName APPLY_MICROS =
      JOURNAL
          .timer("cadastre.journal.apply.micros")
          .advice("If it rises, the disk is slow.")
          .help("Time to apply one batch of entries to the inode store.");
  public static final MetricName APPLY_BATCH_ENTRIES =
      JOURNAL
          .histogram("cadastre.journal.apply.batch.entries")
          .unit("entries")
          .help("Entries applied in one batch.");
  public static final MetricName APPLIED_INDEX =
      JOURNAL
          .gauge("cadastre.journal.applied.index")
          .unit("index")
          .advice("Compare a follower with the leader to see its lag.")
          .help("Raft index of the last applied entry.");

  private static final MetricGroup SNAPSHOTS = group("Snapshots");
  public static final MetricName SNAPSHOT_INDEX =
      SNAPSHOTS
          .gauge("cadastre.journal.snapshot.index")
          .unit("index")
          .advice("Investigate if it stops advancing while the applied index grows.")
          .help("Raft index of the latest snapshot; -1 if there is none.");
  public static final MetricName SNAPSHOT_MICROS =
      SNAPSHOTS.timer("cadastre.journal.snapshot.micros").help("Time to take a snapshot.");
  public static final MetricName CHECKPOINT_LENT =
      SNAPSHOTS
          .gauge("cadastre.checkpoint.lent")
          .unit("members")
          .advice("If it stays above 0, a member is failing to catch up.")
          .help("Members to which this master is transferring a snapshot.");
  public static final MetricName CHECKPOINT_SENT_BYTES =
      SNAPSHOTS
          .counter("cadastre.checkpoint.sent.bytes")
          .unit("bytes")
          .help("Data sent in snapshot transfers.");
  public static final MetricName CHECKPOINT_FETCHING =
      SNAPSHOTS
          .gauge("cadastre.checkpoint.fetching")
          .unit("0 or 1")
          .advice(
              "If it stays at 1, or the received bytes stop growing, `cadastre report` on that"
                  + " master gives the reason.")
          .help("1 while this master is receiving a snapshot transfer.");
  public static final MetricName CHECKPOINT_RECEIVED_BYTES =
      SNAPSHOTS
          .gauge("cadastre.checkpoint.received.bytes")
          .unit("bytes")
          .help("Data received so far in the current snapshot transfer.");

  private static final MetricGroup RAFT = group("Raft");
  public static final MetricName RAFT_LEADER =
      RAFT.gauge("cadastre.raft.leader")
          .unit("0 or 1")
          .advice("The sum over all masters should differ from 1 for a few seconds at most.")
          .help("1 if this master is the leader and serves requests.");
  public static final MetricName RAFT_TERM =
      RAFT.gauge("cadastre.raft.term").unit("term").help("The current Raft term.");
  public static final MetricName RAFT_LEADER_CHANGES =
      RAFT.counter("cadastre.raft.leader.changes")
          .unit("changes")
          .advice(
              "If it or the term rises often, elections are unstable. A leader that steps down"
                  + " by itself logs the reason.")
          .help("Changes of leader that this master has seen.");
  public static final MetricName RAFT_LOG_HELD_ENTRIES =
      RAFT.gauge("cadastre.raft.log.held.entries", "member")
          .unit("entries")
          .advice("If it rises steadily, the member is unreachable or has never started.")
          .help("Log entries that are retained only because the member may still need them.");
  public static final MetricName RAFT_FOLLOWER_LAG =
      RAFT.gauge("cadastre.raft.follower.lag.entries", "member")
          .unit("entries")
          .advice("If it rises, the member is slow.")
          .help("On the leader: the replication lag of the member.");

  private static final MetricGroup FOLLOWER_READS = group("Follower reads");
  public static final MetricName REPLICA_BARRIER_MICROS =
      FOLLOWER_READS
          .timer("cadastre.replica.barrier.micros")
          .advice("If it rises, this master lags or has poor contact with the leader.")
          .help("Time from a ReadIndex request until this master has applied that index.");
  public static final MetricName REPLICA_BARRIER_READS =
      FOLLOWER_READS
          .histogram("cadastre.replica.barrier.reads")
          .unit("reads")
          .advice("A value near 1 with many clients means that their reads are not batched.")
          .help("Reads, or batches of reads, that shared one ReadIndex request.");
  public static final MetricName REPLICA_REFUSED =
      FOLLOWER_READS
          .counter("cadastre.replica.refused")
          .unit("reads")
          .help(
              "Reads, or batches of reads, that were refused because this master lags or has no"
                  + " leader.");

  private static final MetricGroup SECURITY = group("Security");
  public static final MetricName TLS_EXPIRY_SECONDS =
      SECURITY
          .gauge("cadastre.tls.expiry.seconds")
          .unit("seconds")
          .advice("Below 30 days, run `cadastre security renew`.")
          .help(
              "Time until this master's certificate or an intermediate one expires; 0 without"
                  + " TLS.");
  public static final MetricName TLS_RELOAD_FAILURES =
      SECURITY
          .counter("cadastre.tls.reload.failures")
          .unit("failures")
          .help(
              "Changed certificate files that could not be loaded. The previous ones stay in"
                  + " use.");
  public static final MetricName ISSUER_KEYS_AGE_SECONDS =
      SECURITY
          .gauge("cadastre.issuer.keys.age.seconds")
          .unit("seconds")
          .advice(
              "Above 10 minutes, the issuer is unreachable, and `/health` gives the reason."
                  + " After a day its tokens are refused.")
          .help("Time since the OpenID Connect issuer's keys were fetched; 0 without an issuer.");

  private static final MetricGroup BACKUPS = group("Backups");
  public static final MetricName BACKUP_AGE_SECONDS =
      BACKUPS
          .gauge("cadastre.backup.age.seconds")
          .unit("seconds")
          .advice(
              "Above twice `cadastre.master.backup.interval`, the leader's log gives the"
                  + " reason. `/health` has the same value in `backupAgeSeconds`.")
          .help(
              "On the leader: age of the newest confirmed backup or, if the first one is"
                  + " overdue, the time since the leader first checked. -1 on other masters, without a"
                  + " repository, and before the first backup is confirmed or overdue.");
  public static final MetricName ARCHIVE_LAG_SECONDS =
      BACKUPS
          .gauge("cadastre.archive.lag.seconds")
          .unit("seconds")
          .advice("Above a minute, the log is not being archived, and `/health` gives the reason.")
          .help(
              "On the leader: how long changes have been waiting to be archived. 0 on other"
                  + " masters.");
  public static final MetricName ARCHIVE_GAPS =
      BACKUPS
          .gauge("cadastre.archive.gaps")
          .unit("gaps")
          .help("Ranges of the log that this master has purged before they were archived.");

  private static final MetricGroup PEER_CLUSTERS = group("Peer clusters");
  public static final MetricName CLUSTERS_BEHIND_MILLIS =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.behind.millis", "cluster")
          .unit("milliseconds")
          .advice(
              "If it rises, changes arrive faster than they are read. See `cadastre"
                  + " cross-cluster status`.")
          .help("On the leader: the lag in reading the peer cluster's changes.");
  public static final MetricName CLUSTERS_SILENT_MILLIS =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.silent.millis", "cluster")
          .unit("milliseconds")
          .advice(
              "If it rises, the peer cluster is out of contact. See `cadastre cross-cluster"
                  + " status`.")
          .help("On the leader: time since the last response from the peer cluster.");
  public static final MetricName CLUSTERS_RECEIVED =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.changes.received", "cluster")
          .unit("changes")
          .help(
              "On the leader: store changes received from the peer cluster since this master"
                  + " became leader.");
  public static final MetricName CLUSTERS_KEPT =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.changes.kept")
          .unit("changes")
          .help("Store changes that are retained for peer clusters to read.");

  private static final MetricGroup LOCKS = group("Locks");
  public static final MetricName LOCK_WAIT_MICROS =
      LOCKS
          .timer("cadastre.locks.wait.micros")
          .advice(
              "If it or the number of timeouts rises, callers are waiting for each other or for"
                  + " a store.")
          .help("Time spent waiting for contended path locks.");
  public static final MetricName LOCK_TIMEOUTS =
      LOCKS
          .counter("cadastre.locks.timeouts")
          .unit("operations")
          .help("Operations that timed out waiting for a path lock.");
  public static final MetricName LOCKS_HELD =
      LOCKS
          .gauge("cadastre.locks.held")
          .unit("locks")
          .help("Shared and exclusive path locks that are held.");

  private static final MetricGroup INODE_STORE = group("Inode store");
  public static final MetricName STORE_DISK_BYTES =
      INODE_STORE
          .gauge("cadastre.store.disk.bytes")
          .unit("bytes")
          .help("Size of the inode store's files.");
  public static final MetricName STORE_MEMTABLE_BYTES =
      INODE_STORE
          .gauge("cadastre.store.memtable.bytes")
          .unit("bytes")
          .help("Memory for rows that are not yet flushed to a file.");
  public static final MetricName STORE_CACHE_BYTES =
      INODE_STORE
          .gauge("cadastre.store.cache.bytes")
          .unit("bytes")
          .help("Memory used by the block cache.");
  public static final MetricName STORE_READER_BYTES =
      INODE_STORE
          .gauge("cadastre.store.reader.bytes")
          .unit("bytes")
          .help("Memory for indexes and filters outside the block cache.");
  public static final MetricName STORE_PENDING_COMPACTION_BYTES =
      INODE_STORE
          .gauge("cadastre.store.pending.compaction.bytes")
          .unit("bytes")
          .advice("If it keeps rising, the disk is too slow for the write load.")
          .help("Data that waits for compaction.");
  public static final MetricName STORE_LEVEL0_FILES =
      INODE_STORE
          .gauge("cadastre.store.level.zero.files")
          .unit("files")
          .advice("Loads slow down at 12, all writes slow down at 24, and writes stop at 48.")
          .help("Files in level 0 that wait for compaction, in the column family with the most.");
  public static final MetricName STORE_WRITE_STALLED =
      INODE_STORE
          .gauge("cadastre.store.write.stalled")
          .unit("0 or 1")
          .advice("It should be 0.")
          .help("1 while the inode store stalls writes.");
  public static final MetricName STORE_ROWS =
      INODE_STORE
          .gauge("cadastre.store.rows", "family")
          .unit("rows")
          .help("Estimated number of rows in the column family.");
  public static final MetricName STORE_READS =
      INODE_STORE
          .counter("cadastre.store.reads")
          .unit("reads")
          .help("Lookups and scans of the inode store, except those that apply the journal.");
  public static final MetricName DIRECTORY_CACHE_HITS =
      INODE_STORE
          .counter("cadastre.directory.cache.hits")
          .unit("lookups")
          .advice("If the hit rate is low, raise `cadastre.master.directory.cache.entries`.")
          .help("Directories that were found in the directory cache.");
  public static final MetricName DIRECTORY_CACHE_MISSES =
      INODE_STORE
          .counter("cadastre.directory.cache.misses")
          .unit("lookups")
          .help("Directories that were read from the inode store.");
  public static final MetricName DIRECTORY_CACHE_ENTRIES =
      INODE_STORE
          .gauge("cadastre.directory.cache.entries")
          .unit("directories")
          .help("Directories in the directory cache.");
  public static final MetricName FRESHNESS_CACHE_HITS =
      INODE_STORE
          .counter("cadastre.freshness.cache.hits")
          .unit("lookups")
          .advice("If the hit rate is low, raise `cadastre.master.directory.cache.entries`.")
          .help("Sync marks and table layouts of mounted directories that were found in memory.");
  public static final MetricName FRESHNESS_CACHE_MISSES =
      INODE_STORE
          .counter("cadastre.freshness.cache.misses")
          .unit("lookups")
          .help(
              "Sync marks and table layouts of mounted directories that were read from the inode"
                  + " store.");
  public static final MetricName TOTALS_COMPLETE =
      INODE_STORE
          .gauge("cadastre.totals.complete")
          .unit("0 or 1")
          .advice(
              "While it is 0, `du` and `count` walk the tree. After an upgrade, check the format"
                  + " level and the progress of the count in `cadastre report`.")
          .help("1 if every directory has its totals, otherwise 0.");
  public static final MetricName TOTALS_COUNTED =
      INODE_STORE
          .gauge("cadastre.totals.counted")
          .unit("entries")
          .help(
              "Existing entries that the count after an upgrade has added to the directory totals;"
                  + " 0 when no count is running.");
  public static final MetricName RECLAIMED_ENTRIES =
      INODE_STORE
          .meter("cadastre.reclaim.entries")
          .unit("entries")
          .help("Entries of deleted directories that were reclaimed.");
  public static final MetricName RECLAIM_PENDING =
      INODE_STORE
          .gauge("cadastre.reclaim.pending")
          .unit("directories")
          .advice(
              "Investigate if it rises while no entries are reclaimed. Reclaiming runs at a"
                  + " tenth of its rate while `cadastre_sync_rest` is above 0.")
          .help("Deleted directories that wait to be reclaimed; 10000 means that many or more.");

  private static final MetricGroup SYNC = group("Metadata sync");
  public static final MetricName SYNC_RUNS =
      SYNC.counter("cadastre.sync.runs", "result")
          .unit("syncs")
          .advice("If the results partial and failed rise, a store is failing.")
          .help("Finished syncs.");
  public static final MetricName SYNC_MICROS =
      SYNC.timer("cadastre.sync.micros").help("Duration of a sync.");
  public static final MetricName SYNC_STORE_LISTINGS =
      SYNC.meter("cadastre.sync.store.listings")
          .unit("requests")
          .help("Listing requests that syncs sent to stores.");
  public static final MetricName SYNC_STORE_LOOKUPS =
      SYNC.meter("cadastre.sync.store.lookups")
          .unit("requests")
          .help("Lookups of single paths that syncs sent to stores.");
  public static final MetricName SYNC_CREATED =
      SYNC.meter("cadastre.sync.created").unit("inodes").help("Inodes that syncs created.");
  public static final MetricName SYNC_UPDATED =
      SYNC.meter("cadastre.sync.updated").unit("inodes").help("Inodes that syncs updated.");
  public static final MetricName SYNC_REPLACED =
      SYNC.meter("cadastre.sync.replaced")
          .unit("inodes")
          .help("Inodes that syncs replaced with one of another type.");
  public static final MetricName SYNC_DELETED =
      SYNC.meter("cadastre.sync.deleted").unit("inodes").help("Inodes that syncs deleted.");
  public static final MetricName SYNC_UNCHANGED =
      SYNC.meter("cadastre.sync.unchanged")
          .unit("inodes")
          .help("Inodes that syncs compared and left unchanged.");
  public static final MetricName SYNC_SKIPPED =
      SYNC.counter("cadastre.sync.skipped")
          .unit("inodes")
          .help("Updates that syncs skipped because the inode changed concurrently.");
  public static final MetricName SYNC_FAILED =
      SYNC.counter("cadastre.sync.failed")
          .unit("paths")
          .advice("If it rises, a store is failing.")
          .help("Paths that a sync could not read or write.");
  public static final MetricName SYNC_RETRIES =
      SYNC.counter("cadastre.sync.retries")
          .unit("requests")
          .advice("If it rises, an object store is failing or throttling, and loads are slower.")
          .help("Failed store requests that a recursive sync retried.");
  public static final MetricName SYNC_MARKS =
      SYNC.counter("cadastre.sync.marks")
          .unit("marks")
          .help("Sync marks, which record that a path was compared, written to the journal.");
  public static final MetricName SYNC_MARKS_WAITING =
      SYNC.gauge("cadastre.sync.marks.waiting")
          .unit("marks")
          .help("Sync marks that wait for the journal.");
  public static final MetricName SYNC_THREADS_BUSY =
      SYNC.gauge("cadastre.sync.threads.busy", "kind").unit("threads").help("Busy sync threads.");
  public static final MetricName SYNC_INVALIDATED_RUNS =
      SYNC.counter("cadastre.sync.invalidated.runs", "result")
          .unit("syncs")
          .advice("If `failed` rises, the leader's log names the mount and the reason.")
          .help("Background syncs of an invalidated directory or subtree: `ok` or `failed`.");
  public static final MetricName SYNC_INVALIDATED_LAG =
      SYNC.gauge("cadastre.sync.invalidated.lag.seconds")
          .unit("seconds")
          .advice(
              "If it keeps rising, a store fails, or"
                  + " `cadastre.master.metadata.sync.invalidated.rate` is too low.")
          .help(
              "On the leader: how far the background sync of invalidated paths is behind, on the"
                  + " slowest mount. It is 0 to 2 when nothing is waiting.");
  public static final MetricName BACK_PRESSURE =
      SYNC.gauge("cadastre.back.pressure", "cause")
          .unit("0 or 1")
          .advice("If it is 1 for most of a load, the cause limits the rate of that load.")
          .help(
              "1 while loads and other background writes slow down, because the cause is behind:"
                  + " `compaction`, `follower` or `archive`.");
  public static final MetricName SYNC_REST =
      SYNC.gauge("cadastre.sync.rest")
          .unit("factor")
          .advice(
              "Above 0, syncs are throttled (`cadastre.master.metadata.sync.rest`). If that"
                  + " lasts for hours, the master needs more processors.")
          .help(
              "How long recursive syncs pause, as a multiple of their working time, to leave"
                  + " CPU to calls.");
  public static final MetricName SYNC_WAITING =
      SYNC.gauge("cadastre.sync.waiting", "kind")
          .unit("syncs")
          .advice(
              "If it stays above 0, raise `cadastre.master.metadata.sync.executor.pool.size`"
                  + " for recursive syncs, or `cadastre.master.metadata.sync.access.pool.size` for"
                  + " single ones.")
          .help("Syncs that wait for a thread.");
  public static final MetricName SYNC_STATUS_CACHE_HITS =
      SYNC.counter("cadastre.sync.status.cache.hits")
          .unit("listings")
          .help("Store listings that were already prefetched when a sync needed them.");
  public static final MetricName SYNC_STATUS_CACHE_MISSES =
      SYNC.counter("cadastre.sync.status.cache.misses")
          .unit("listings")
          .advice(
              "If misses dominate on a slow store, raise"
                  + " `cadastre.master.metadata.sync.ufs.prefetch.pool.size` or"
                  + " `cadastre.master.metadata.sync.status.cache.max.entries`.")
          .help("Store listings that a sync had to wait for.");
  public static final MetricName SYNC_STATUS_CACHE_ENTRIES =
      SYNC.gauge("cadastre.sync.status.cache.entries")
          .unit("entries")
          .help("Store entries that are prefetched or being prefetched.");
  public static final MetricName SYNC_GUARDED =
      SYNC.gauge("cadastre.sync.guarded.mounts")
          .unit("mounts")
          .advice(
              "Above 0, an operator must decide whether the deletes are real. `cadastre fs"
                  + " sync-status` names the mounts.")
          .help("Mounts whose deletes are blocked by the mass-delete guard.");
  public static final MetricName ABSENT_CACHE_HITS =
      SYNC.counter("cadastre.sync.absent.cache.hits")
          .unit("lookups")
          .help("Store lookups that were avoided because the path was cached as absent.");
  public static final MetricName ABSENT_CACHE_MISSES =
      SYNC.counter("cadastre.sync.absent.cache.misses")
          .unit("lookups")
          .help("Lookups of unknown paths that went to the store.");
  public static final MetricName ABSENT_CACHE_ENTRIES =
      SYNC.gauge("cadastre.sync.absent.cache.entries")
          .unit("paths")
          .help("Paths that are cached as absent.");
  public static final MetricName ABSENT_CACHE_EVICTIONS =
      SYNC.counter("cadastre.sync.absent.cache.evictions")
          .unit("paths")
          .advice(
              "With many evictions and few hits, raise"
                  + " `cadastre.master.metadata.sync.absent.cache.max.entries`.")
          .help("Paths that were evicted because the cache of absent paths was full.");
  public static final MetricName SYNC_TASKS_RUNNING =
      SYNC.gauge("cadastre.sync.tasks.running")
          .unit("loads")
          .help("Background loads that are running on this master.");
  public static final MetricName SYNC_TASKS_WAITING =
      SYNC.gauge("cadastre.sync.tasks.waiting")
          .unit("loads")
          .advice(
              "If it stays above 0, consider raising"
                  + " `cadastre.master.metadata.sync.tasks.running`.")
          .help("Background loads that wait for others to finish.");
  public static final MetricName SYNC_TASKS_ENDED =
      SYNC.counter("cadastre.sync.tasks.ended", "state")
          .unit("loads")
          .advice("Investigate the states FAILED and GUARDED.")
          .help("Background loads that finished under this leader.");
  public static final MetricName SYNC_SCHEDULE_RUNS =
      SYNC.counter("cadastre.sync.schedule.runs")
          .unit("syncs")
          .help("Scheduled syncs that were started.");
  public static final MetricName SYNC_SCHEDULE_LATE_SECONDS =
      SYNC.gauge("cadastre.sync.schedule.late.seconds")
          .unit("seconds")
          .advice("Above 0, a path is older than its schedule allows.")
          .help(
              "The time by which the most overdue path exceeds its sync schedule; 0 if none"
                  + " does.");

  private static final MetricGroup EVENTS = group("Store events");
  public static final MetricName EVENTS_CHANGES =
      EVENTS
          .counter("cadastre.events.changes", "source")
          .unit("changes")
          .help("Changes that the event source has reported since this master started.");
  public static final MetricName EVENTS_GAPS =
      EVENTS
          .counter("cadastre.events.gaps", "source")
          .unit("gaps")
          .advice("If it rises, events are lost or are read too late.")
          .help(
              "Times that events may have been lost, so that all paths mounted from the source"
                  + " were invalidated.");
  public static final MetricName EVENTS_MISSED =
      EVENTS
          .counter("cadastre.events.missed", "source")
          .unit("changes")
          .advice("If it rises, events are lost or are read too late.")
          .help("Changes that a comparison found and that no event had reported.");
  public static final MetricName EVENTS_BACKLOG =
      EVENTS
          .gauge("cadastre.events.backlog", "source")
          .unit("edits")
          .advice("If it keeps rising, edits are made faster than the leader reads them.")
          .help("Edits of an HDFS NameNode that the leader has not read yet.");
  public static final MetricName EVENTS_FAILURES =
      EVENTS
          .counter("cadastre.events.failures", "source")
          .unit("failures")
          .advice("If it rises, `cadastre fs mounts` gives the reason.")
          .help("Failed attempts to read store events.");

  private static final MetricGroup STORES = group("Stores");
  public static final MetricName UFS_MICROS =
      STORES
          .timer("cadastre.ufs.micros", "op")
          .advice("If it rises, a store is slow.")
          .help("Latency of requests to stores.");
  public static final MetricName UFS_ERRORS =
      STORES
          .counter("cadastre.ufs.errors", "op")
          .unit("requests")
          .advice("If it rises, a store is failing.")
          .help("Failed requests to stores.");
  public static final MetricName UFS_REQUESTS =
      STORES
          .counter("cadastre.ufs.requests", "mount", "kind")
          .unit("requests")
          .advice("Sum it over all masters, and compare it with your budget.")
          .help(
              "Billable requests that this master sent to the mount's object store, including"
                  + " retries.");
  public static final MetricName UFS_PRICE_DOLLARS =
      STORES
          .gauge("cadastre.ufs.price.dollars", "mount")
          .unit("dollars")
          .help(
              "Estimated cost of this master's requests to the mount's object store, at the"
                  + " prices in the mount's options.");
  public static final MetricName UFS_RATE_WAIT_MICROS =
      STORES
          .timer("cadastre.ufs.rate.wait.micros", "mount")
          .help("Time that requests waited because of the mount option requests.per.second.");
  public static final MetricName UFS_BREAKER_OPEN =
      STORES
          .gauge("cadastre.ufs.breaker.open", "mount")
          .unit("0 or 1")
          .advice("At 1, the store does not respond, and the mount's requests fail immediately.")
          .help("1 while the mount's circuit breaker is open.");
  public static final MetricName UFS_BREAKER_OPENED =
      STORES
          .counter("cadastre.ufs.breaker.opened", "mount")
          .unit("times")
          .help("Times that the mount's circuit breaker opened.");
  public static final MetricName UFS_BREAKER_REFUSED =
      STORES
          .counter("cadastre.ufs.breaker.refused", "mount")
          .unit("requests")
          .help("Requests that were not sent because the mount's circuit breaker was open.");
  public static final MetricName UFS_STUCK =
      STORES
          .gauge("cadastre.ufs.stuck", "mount")
          .unit("requests")
          .advice("Above 0, the store hangs.")
          .help(
              "Requests of the mount that have timed out and that the store has still not"
                  + " answered.");
  public static final MetricName INTENTS_OPEN =
      STORES
          .gauge("cadastre.intents.open")
          .unit("changes")
          .advice(
              "Above cadastre_intents_advancing while no other writes are in progress, a store"
                  + " change is unresolved.")
          .help("Changes of stores whose outcome is not yet in the journal.");

  public static final MetricName INTENTS_ADVANCING =
      STORES
          .gauge("cadastre.intents.advancing")
          .unit("changes")
          .help("Renames and recursive deletes that run in steps, and whose last step succeeded.");

  private static final MetricGroup LISTINGS = group("Listings");
  public static final MetricName VIEWS_OPEN =
      LISTINGS
          .gauge("cadastre.views.open")
          .unit("views")
          .advice("Near `cadastre.master.list.views.max`, new listings are queued.")
          .help("Point-in-time views that listings hold open.");
  public static final MetricName VIEWS_EXPIRED =
      LISTINGS
          .counter("cadastre.views.expired")
          .unit("views")
          .advice(
              "If it rises, listings exceed `cadastre.master.list.view.idle` or"
                  + " `cadastre.master.list.view.ttl`, or stall while others wait for a view.")
          .help("Views that were closed before their listing finished.");
  public static final MetricName LIST_ENTRIES =
      LISTINGS
          .counter("cadastre.list.entries")
          .unit("entries")
          .help("Entries returned by listings.");

  private static final MetricGroup PROCESS = group("Process");
  public static final MetricName PROCESS_START_SECONDS =
      PROCESS
          .gauge("cadastre.process.start.seconds")
          .unit("seconds")
          .help("Start of the process, in Unix time.");
  public static final MetricName PROCESS_CPU_SECONDS =
      PROCESS
          .gauge("cadastre.process.cpu.seconds")
          .unit("seconds")
          .help("CPU time that the process has used; -1 if unknown.");
  public static final MetricName PROCESS_RESIDENT_BYTES =
      PROCESS
          .gauge("cadastre.process.resident.bytes")
          .unit("bytes")
          .help("Resident memory; -1 if unknown.");
  public static final MetricName PROCESS_OPEN_FILES =
      PROCESS
          .gauge("cadastre.process.open.files")
          .unit("files")
          .help("Open file descriptors; -1 if unknown.");
  public static final MetricName JVM_HEAP_USED_BYTES =
      PROCESS.gauge("cadastre.jvm.heap.used.bytes").unit("bytes").help("Heap in use.");
  public static final MetricName JVM_HEAP_MAX_BYTES =
      PROCESS.gauge("cadastre.jvm.heap.max.bytes").unit("bytes").help("Maximum size of the heap.");
  public static final MetricName JVM_GC_SECONDS =
      PROCESS
          .gauge("cadastre.jvm.gc.seconds")
          .unit("seconds")
          .help("Total time spent in garbage collection.");
  public static final MetricName JVM_THREADS =
      PROCESS.gauge("cadastre.jvm.threads").unit("threads").help("Live threads.");
  public static final MetricName DISK_FREE_BYTES =
      PROCESS
          .gauge("cadastre.disk.free.bytes")
          .unit("bytes")
          .help("Free space on the disk of the storage directory.");
  public static final MetricName DISK_LOW =
      PROCESS
          .gauge("cadastre.disk.low")
          .unit("0 or 1")
          .advice("At 1, see [Disk nearly full](../operating/troubleshooting.md#disk-nearly-full).")
          .help("1 while this master must not lead or write because its disk is nearly full.");
  public static final MetricName SERIES_DROPPED =
      PROCESS
          .counter("cadastre.metrics.series.dropped")
          .unit("series")
          .help(
              "Series that were merged into the label value 'other' because a metric had too"
                  + " many.");

  private MetricNames() {}

  /** Every name, in the order of the reference page. */
  public static List<MetricName> all() {
    return GROUPS.stream()
        .flatMap(group -> group.entries().stream())
        .map(MetricGroup.Entry::name)
        .toList();
  }

  static List<MetricGroup> groups() {
    return List.copyOf(GROUPS);
  }

  private static MetricGroup group(String title) {
    MetricGroup group = new MetricGroup(title);
    GROUPS.add(group);
    return group;
  }
}
