package io.cadastre.core.config;

import static io.cadastre.core.config.ConfigScope.CLIENT;
import static io.cadastre.core.config.ConfigScope.MASTER;
import static io.cadastre.core.config.ConfigScope.POLICY;
import static io.cadastre.core.config.KeyBuilder.key;

import java.time.Duration;

/** When mounted paths are compared with their stores, and the resources that a sync may use. */
@ConfigSection("Metadata sync")
public interface SyncKeys {
  ConfigKey<Duration> USER_FILE_METADATA_SYNC_INTERVAL =
      key(
              "cadastre.user.file.metadata.sync.interval",
              DurationType.betweenOrNever("0", "3650d").orMillis())
          .scopes(MASTER, CLIENT, POLICY)
          .defaultValue("0")
          .doc(
              "The maximum age of a mounted path's metadata. An access to an older path first"
                  + " compares it with the store. 0 is exact: it compares on every access. With -1, a"
                  + " loaded path never expires. If the key is not set, the load type NEVER and working"
                  + " store events imply -1, and a schedule implies twice its period.");

  ConfigKey<MetadataLoadType> USER_FILE_METADATA_LOAD_TYPE =
      key("cadastre.user.file.metadata.load.type", ValueTypes.oneOf(MetadataLoadType.class))
          .scopes(MASTER, CLIENT, POLICY)
          .defaultValue("ONCE")
          .doc(
              "What stat and list load from the store when no sync is due. NEVER: nothing."
                  + " ONCE: the children of a directory once, and missing paths that are not cached as"
                  + " absent. ALWAYS: every missing path.");

  ConfigKey<Duration> USER_FILE_METADATA_SYNC_SCHEDULE =
      key("cadastre.user.file.metadata.sync.schedule", DurationType.betweenOrNever("1s", "3650d"))
          .scopes(MASTER, POLICY)
          .defaultValue("-1")
          .doc(
              "The leader compares mounted paths with the store in the background, whether or"
                  + " not they are read, so that none is older than this. -1 disables scheduled syncs."
                  + " Without a sync interval, a read waits for the store only after twice this period.");

  ConfigKey<Integer> SYNC_INVALIDATED_RATE =
      key(
              "cadastre.master.metadata.sync.invalidated.rate",
              ValueTypes.integer(0, 1_000_000, "requests/s"))
          .defaultValue("50")
          .doc(
              "The average rate of store requests, for all mounts together, with which the leader"
                  + " compares invalidated paths in loaded directories in the background. 0 leaves"
                  + " them to the next access. If the key is not set, the rate limits only the comparison"
                  + " of large subtrees, and reported changes are followed as fast as their mounts allow.");

  ConfigKey<Integer> SYNC_TASKS_RUNNING =
      key("cadastre.master.metadata.sync.tasks.running", ValueTypes.integer(1, 1024, "loads"))
          .defaultValue("2")
          .doc(
              "The maximum number of concurrent background loads (`load-metadata --async`). The"
                  + " same number of scheduled syncs may run in addition. Further ones wait.");

  ConfigKey<Integer> SYNC_TASKS_KEPT =
      key("cadastre.master.metadata.sync.tasks.kept", ValueTypes.integer(1, 10_000, "loads"))
          .defaultValue("100")
          .doc("The number of finished background loads that are retained for `fs sync-status`.");

  ConfigKey<Integer> SYNC_CONCURRENCY_LEVEL =
      key(
              "cadastre.master.metadata.sync.concurrency.level",
              ValueTypes.integer(1, 1024, "directories"))
          .machineDefault(MachineDefault.SYNC_CONCURRENCY)
          .doc(
              "The maximum number of directories or key ranges that one recursive sync"
                  + " processes concurrently. It uses only threads that no other sync is waiting for."
                  + " On a local disk it uses at most half of the processors (see the mount option"
                  + " file.parallel). If this key is set, a load of a bucket keeps four times as many"
                  + " requests in flight. Otherwise their number follows the store's latency.");

  ConfigKey<Integer> SYNC_EXECUTOR_POOL_SIZE =
      key(
              "cadastre.master.metadata.sync.executor.pool.size",
              ValueTypes.integer(1, 4096, "threads"))
          .machineDefault(MachineDefault.SYNC_THREADS)
          .doc(
              "The number of threads that compare entries, shared by all recursive syncs. One"
                  + " mount never takes all threads, and takes at most half of the free ones while"
                  + " another mount has none.");

  ConfigKey<Integer> SYNC_ACCESS_POOL_SIZE =
      key("cadastre.master.metadata.sync.access.pool.size", ValueTypes.integer(1, 4096, "threads"))
          .machineDefault(MachineDefault.SYNC_WAITING_THREADS)
          .doc(
              "The maximum number of threads for syncs of a single path or directory, which reads and"
                  + " writes wait for. These threads mostly wait for the store and the journal. One"
                  + " mount never takes all threads, and takes at most half of the free ones while"
                  + " another mount has none.");

  ConfigKey<Integer> SYNC_READ_AHEAD =
      key("cadastre.master.metadata.sync.read.ahead", ValueTypes.integer(0, 256, "requests"))
          .defaultValue("16")
          .doc(
              "When callers list neighboring directories in a scope or with a positive sync interval, the leader"
                  + " syncs the next ones in advance. This is the maximum number of store listings"
                  + " that may be ahead of the callers in one directory. 0 disables read-ahead.");

  ConfigKey<Duration> SYNC_SCOPE_MAX_AGE =
      key("cadastre.master.metadata.sync.scope.max.age", DurationType.between("0", "24h"))
          .defaultValue("10m")
          .doc(
              "How long the reads of a scope may share their syncs. Its later reads are exact, so"
                  + " a scope that is never ended cannot hide changes for longer.");

  ConfigKey<Integer> SYNC_UFS_PREFETCH_POOL_SIZE =
      key(
              "cadastre.master.metadata.sync.ufs.prefetch.pool.size",
              ValueTypes.integer(0, 4096, "threads"))
          .machineDefault(MachineDefault.SYNC_WAITING_THREADS)
          .doc(
              "The number of threads that prefetch store listings, shared by all syncs. 0"
                  + " disables prefetching.");

  ConfigKey<Integer> SYNC_STATUS_CACHE_MAX_ENTRIES =
      key(
              "cadastre.master.metadata.sync.status.cache.max.entries",
              ValueTypes.integer(1_000, 100_000_000, "entries"))
          .machineDefault(MachineDefault.PREFETCHED_ENTRIES)
          .doc(
              "The maximum number of prefetched store entries that wait to be compared, for all"
                  + " syncs together. Each takes about 300 bytes. A pending listing request counts as"
                  + " a full response of its store: 1,000 entries, or 5,000 on Azure.");

  ConfigKey<Integer> SYNC_DIRECTORIES_IN_MEMORY =
      key(
              "cadastre.master.metadata.sync.directories.in.memory",
              ValueTypes.integer(1, 100_000_000, "directories"))
          .defaultValue("100000")
          .doc(
              "The maximum number of directories that one sync queues in memory, at about 360"
                  + " bytes each. Further ones spill to disk. Unless this key is set, they also"
                  + " spill when all syncs together fill the bound `sync_queues`.");

  ConfigKey<Duration> SYNC_RETRY_TIMEOUT =
      key("cadastre.master.metadata.sync.retry.timeout", DurationType.between("0", "24h"))
          .defaultValue("10m")
          .doc(
              "How long a recursive sync of an object store retries a failed request before it"
                  + " gives up. A sync that a read waits for retries for at most half of the read's"
                  + " remaining time. 0 disables these retries.");

  ConfigKey<Duration> SYNC_MARK_DELAY =
      key("cadastre.master.metadata.sync.mark.delay", DurationType.between("0", "1m"))
          .defaultValue("1s")
          .doc(
              "How long the record of a sync that changed nothing (its sync mark) may wait to"
                  + " be batched with another journal entry.");

  ConfigKey<Integer> SYNC_ABSENT_CACHE_MAX_ENTRIES =
      key(
              "cadastre.master.metadata.sync.absent.cache.max.entries",
              ValueTypes.integer(0, 1_000_000_000, "entries"))
          .machineDefault(MachineDefault.ABSENT_CACHE)
          .doc(
              "The size of the cache of paths that a store does not have, which saves repeated"
                  + " lookups. Each entry takes about 250 bytes. 0 disables the cache.");

  ConfigKey<Integer> SYNC_DELETES_IN_MEMORY =
      key(
              "cadastre.master.metadata.sync.deletes.in.memory",
              ValueTypes.integer(1, 10_000_000, "deletes"))
          .defaultValue("20000")
          .doc(
              "The maximum number of deletes that one sync buffers in memory until its listing"
                  + " ends, at about 300 bytes each. Further ones spill to disk. Unless this key is"
                  + " set, they also spill when all syncs together fill the bound `sync_queues`.");

  ConfigKey<Long> SYNC_DELETES_SPILL_MAX =
      key("cadastre.master.metadata.sync.deletes.spill.max", ByteSizeType.between("0", "1TB"))
          .defaultValue("1GB")
          .doc(
              "The disk space for the buffered deletes of one sync. A sync that needs more"
                  + " deletes nothing and reports that.");

  ConfigKey<Integer> SYNC_BATCH_RECORDS =
      key("cadastre.master.metadata.sync.batch.records", ValueTypes.integer(1, 100_000, "records"))
          .defaultValue("2000")
          .doc("The number of changes that a sync batches into one journal operation.");

  ConfigKey<Double> SYNC_REST =
      key("cadastre.master.metadata.sync.rest", ValueTypes.decimal(0, 10, "factor"))
          .defaultValue("0.25")
          .doc(
              "Throttles recursive syncs while calls arrive and CPU usage is above 75 percent:"
                  + " each thread pauses for this multiple of the time that it worked. 0 disables"
                  + " throttling.");
}
