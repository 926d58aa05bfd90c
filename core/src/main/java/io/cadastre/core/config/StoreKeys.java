package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

import java.nio.file.Path;
import java.time.Duration;

/** Requests to mounted stores (under file systems), and the events that they send. */
@ConfigSection("Stores")
public interface StoreKeys {
  ConfigKey<Integer> UFS_THREADS =
      key("cadastre.master.ufs.threads", ValueTypes.integer(1, 4096, "threads"))
          .machineDefault(MachineDefault.UFS_THREADS)
          .doc(
              "The number of threads for calls that wait for a store. One mount may use a quarter"
                  + " of them, and uses fewer if its store responds within a few milliseconds.");

  ConfigKey<Duration> UFS_DEADLINE =
      key("cadastre.master.ufs.deadline", DurationType.between("10ms", "1h"))
          .defaultValue("30s")
          .doc(
              "The timeout of one request to a store. After it, the outcome of the request is"
                  + " unknown.");

  ConfigKey<Integer> UFS_BREAKER_FAILURES =
      key("cadastre.master.ufs.breaker.failures", ValueTypes.integer(0, 10_000, "failures"))
          .defaultValue("5")
          .doc(
              "A mount's circuit breaker opens after this many consecutive requests that the"
                  + " store did not answer. While it is open, the mount's requests fail immediately. 0"
                  + " disables the circuit breaker.");

  ConfigKey<Duration> UFS_BREAKER_WINDOW =
      key("cadastre.master.ufs.breaker.window", DurationType.between("1s", "24h"))
          .defaultValue("5m")
          .doc(
              "The circuit breaker opens only if the consecutive failures occur within this"
                  + " time.");

  ConfigKey<Duration> UFS_BREAKER_PAUSE_MIN =
      key("cadastre.master.ufs.breaker.pause.min", DurationType.between("10ms", "1h"))
          .defaultValue("1s")
          .doc(
              "How long an open circuit breaker waits before it lets one request try the store"
                  + " again. The pause doubles with each failed try.");

  ConfigKey<Duration> UFS_BREAKER_PAUSE_MAX =
      key("cadastre.master.ufs.breaker.pause.max", DurationType.between("10ms", "24h"))
          .defaultValue("1m")
          .doc("The maximum pause of an open circuit breaker.");

  ConfigKey<Path> UFS_PLUGINS_DIR =
      key("cadastre.master.ufs.plugins.dir", ValueTypes.path())
          .computedDefault("lib/ufs of the installation", ComputedDefaults::pluginsDirectory)
          .doc(
              "The directory of the store plug-ins, with one subdirectory for each plug-in and"
                  + " its libraries. A plug-in is loaded when a store of its kind is first mounted or"
                  + " used.");

  ConfigKey<Long> UFS_LISTING_SORT_MEMORY =
      key("cadastre.ufs.listing.sort.memory", ByteSizeType.between("64KB", "16GB"))
          .machineDefault(MachineDefault.LISTING_SORT)
          .doc(
              "The memory for sorting the listings of all stores that return entries"
                  + " unordered. A listing that does not fit spills to disk.");

  ConfigKey<Duration> EVENTS_GAP_PAUSE =
      key("cadastre.master.ufs.events.gap.pause", DurationType.between("0", "1d"))
          .defaultValue("1m")
          .doc(
              "When store events may have been lost, all paths mounted from that source are"
                  + " invalidated, and are compared at their next access. This is the minimum time"
                  + " between two such invalidations; the second one is delayed.");

  ConfigKey<Duration> EVENTS_COMPARE_INTERVAL =
      key("cadastre.master.ufs.events.compare.interval", DurationType.between("0", "365d"))
          .defaultValue("1d")
          .doc(
              "How often mounts that receive store events are fully compared with their stores,"
                  + " to find and count changes that no event reported. 0 disables this audit.");

  ConfigKey<Duration> EVENTS_MAX_DELAY =
      key("cadastre.master.ufs.events.max.delay", DurationType.between("100ms", "1d"))
          .defaultValue("2m")
          .doc(
              "How late a store event may arrive. If a sync finds a change that no event reports within"
                  + " this time, the event source counts as failing.");

  ConfigKey<Duration> EVENTS_SAMPLE_INTERVAL =
      key("cadastre.master.ufs.events.sample.interval", DurationType.between("0", "1d"))
          .defaultValue("1m")
          .doc(
              "How often the leader syncs a sample of the directories of each mount that receives store"
                  + " events, to verify those events. 0 disables the samples.");

  ConfigKey<Integer> EVENTS_SAMPLE_REQUESTS =
      key("cadastre.master.ufs.events.sample.requests", ValueTypes.integer(1, 10_000, "requests"))
          .defaultValue("10")
          .doc(
              "The requests that one sample may spend on directories that are being read. A mount that"
                  + " nobody reads gets one.");

  ConfigKey<Integer> EVENTS_SOURCES_MAX =
      key("cadastre.master.ufs.events.sources.max", ValueTypes.integer(1, 1_000, "sources"))
          .defaultValue("100")
          .doc(
              "The maximum number of event sources, each of which takes a thread and a connection"
                  + " on the leader. A mount that needs one more is refused. Use the same value on"
                  + " every master.");

  ConfigKey<Duration> BALANCE_WINDOW =
      key("cadastre.master.balance.window", DurationType.between("3s", "7d"))
          .defaultValue("1h")
          .doc(
              "The period that a mount's balance of requests covers. A mount that caches causes a"
                  + " warning if it has cost more than it saved in this period. Use the same value on every master.");
}
