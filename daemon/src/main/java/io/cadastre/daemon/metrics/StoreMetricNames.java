package io.cadastre.daemon.metrics;

/** The metrics of mounted stores and their events. */
public interface StoreMetricNames {
  MetricGroup EVENTS = new MetricGroup("Store events");
  MetricName EVENTS_CHANGES =
      EVENTS
          .counter("cadastre.events.changes", "source")
          .unit("changes")
          .help("Changes that the event source has reported since this master started.");
  MetricName EVENTS_GAPS =
      EVENTS
          .counter("cadastre.events.gaps", "source")
          .unit("gaps")
          .advice("If it rises, events are lost or are read too late.")
          .help(
              "Times that events may have been lost, so that all paths mounted from the source"
                  + " were invalidated.");
  MetricName EVENTS_MISSED =
      EVENTS
          .counter("cadastre.events.missed", "source")
          .unit("changes")
          .advice("If it rises, events are lost or are read too late.")
          .help("Changes that a comparison found and that no event had reported.");
  MetricName EVENTS_FAILING =
      EVENTS
          .gauge("cadastre.events.failing")
          .unit("mounts")
          .advice("Above 0, `cadastre fs mounts` shows the cause.")
          .help("Mounts whose event source is failing.");
  MetricName EVENTS_BACKLOG =
      EVENTS
          .gauge("cadastre.events.backlog", "source")
          .unit("edits")
          .advice("If it keeps rising, edits are made faster than the leader reads them.")
          .help("Edits of an HDFS NameNode that the leader has not read yet.");
  MetricName EVENTS_FAILURES =
      EVENTS
          .counter("cadastre.events.failures", "source")
          .unit("failures")
          .advice("If it rises, `cadastre fs mounts` gives the reason.")
          .help("Failed attempts to read store events.");

  MetricGroup MOUNTS = new MetricGroup("Mounts");

  MetricName MOUNT_READS =
      MOUNTS
          .counter("cadastre.mount.reads", "mount", "kind")
          .unit("reads")
          .help("Listings and lookups that this master served from the mount.");

  MetricName MOUNT_SAVED =
      MOUNTS
          .counter("cadastre.mount.saved.requests", "mount")
          .unit("requests")
          .help(
              "Estimated requests that those reads, and changes in a bucket, would have sent to the bare store.");

  MetricName MOUNT_SENT =
      MOUNTS
          .counter("cadastre.mount.sent.requests", "mount", "cause")
          .unit("requests")
          .advice(
              "On a mount that caches, its sum over all masters should stay below the saved requests. Count the cause `change` only for a bucket.")
          .help(
              "Requests to the mount's store: those of this master, and with the cause `open` the additional lookups of clients.");

  MetricName MOUNT_FILES =
      MOUNTS
          .gauge("cadastre.mount.files", "mount")
          .unit("files")
          .help("Loaded files at and below the mount point.");

  MetricName MOUNT_BYTES =
      MOUNTS
          .gauge("cadastre.mount.bytes", "mount")
          .unit("bytes")
          .help("Total size of those files.");

  MetricName MOUNT_SYNC_SOURCES =
      MOUNTS
          .gauge("cadastre.mount.sync.sources", "mount")
          .unit("settings")
          .advice(
              "At 0, the mount caches without expiry, so only a manual sync shows outside changes.")
          .help(
              "Ways in which the mount learns of outside changes: exact reads, events, schedule, interval, load type, policies below it.");

  MetricGroup STORES = new MetricGroup("Stores");
  MetricName UFS_MICROS =
      STORES
          .timer("cadastre.ufs.micros", "op")
          .advice("If it rises, a store is slow.")
          .help("Latency of requests to stores.");
  MetricName UFS_ERRORS =
      STORES
          .counter("cadastre.ufs.errors", "op")
          .unit("requests")
          .advice("If it rises, a store is failing.")
          .help("Failed requests to stores.");
  MetricName UFS_REQUESTS =
      STORES
          .counter("cadastre.ufs.requests", "mount", "kind")
          .unit("requests")
          .advice("Sum it over all masters, and compare it with your budget.")
          .help(
              "Billable requests that this master sent to the mount's object store, including"
                  + " retries.");
  MetricName UFS_PRICE_DOLLARS =
      STORES
          .gauge("cadastre.ufs.price.dollars", "mount")
          .unit("dollars")
          .help(
              "Estimated cost of this master's requests to the mount's object store, at the"
                  + " prices in the mount's options.");
  MetricName UFS_RATE_WAIT_MICROS =
      STORES
          .timer("cadastre.ufs.rate.wait.micros", "mount")
          .help("Time that requests waited because of the mount option requests.per.second.");
  MetricName UFS_BREAKER_OPEN =
      STORES
          .gauge("cadastre.ufs.breaker.open", "mount")
          .unit("0 or 1")
          .advice("At 1, the store does not respond, and the mount's requests fail immediately.")
          .help("1 while the mount's circuit breaker is open.");
  MetricName UFS_BREAKER_OPENED =
      STORES
          .counter("cadastre.ufs.breaker.opened", "mount")
          .unit("times")
          .help("Times that the mount's circuit breaker opened.");
  MetricName UFS_BREAKER_REFUSED =
      STORES
          .counter("cadastre.ufs.breaker.refused", "mount")
          .unit("requests")
          .help("Requests that were not sent because the mount's circuit breaker was open.");
  MetricName UFS_STUCK =
      STORES
          .gauge("cadastre.ufs.stuck", "mount")
          .unit("requests")
          .advice("Above 0, the store hangs.")
          .help(
              "Requests of the mount that have timed out and that the store has still not"
                  + " answered.");
  MetricName INTENTS_OPEN =
      STORES
          .gauge("cadastre.intents.open")
          .unit("changes")
          .advice(
              "Above cadastre_intents_advancing while no other writes are in progress, a store"
                  + " change is unresolved.")
          .help("Changes of stores whose outcome is not yet in the journal.");

  MetricName INTENTS_UNSETTLED =
      STORES
          .gauge("cadastre.intents.unsettled")
          .unit("changes")
          .advice("Above 0, their paths stay locked. `cadastre report` names them.")
          .help("Changes of stores whose outcome the leader has not been able to determine.");

  MetricName INTENTS_ADVANCING =
      STORES
          .gauge("cadastre.intents.advancing")
          .unit("changes")
          .help("Renames and recursive deletes that run in steps, and whose last step succeeded.");
}
