package io.cadastre.daemon.metrics;

/** The metrics of the journal and its snapshots. */
public interface JournalMetricNames {
  MetricGroup JOURNAL = new MetricGroup("Journal");
  MetricName JOURNAL_ENTRIES =
      JOURNAL
          .meter("cadastre.journal.entries")
          .unit("entries")
          .help("Entries that this master has appended.");
  MetricName JOURNAL_OPERATIONS =
      JOURNAL
          .meter("cadastre.journal.operations")
          .unit("operations")
          .help("Operations in the entries that this master has appended.");
  MetricName JOURNAL_ENTRY_BYTES =
      JOURNAL
          .histogram("cadastre.journal.entry.bytes")
          .unit("bytes")
          .help("Size of an entry before compression.");
  MetricName JOURNAL_BATCH_OPERATIONS =
      JOURNAL
          .histogram("cadastre.journal.batch.operations")
          .unit("operations")
          .help("Operations batched into one entry.");
  MetricName JOURNAL_APPEND_MICROS =
      JOURNAL
          .timer("cadastre.journal.append.micros")
          .advice("If it rises, a disk or the network is slow.")
          .help("Time from submitting an entry until this master has applied it.");
  MetricName JOURNAL_APPEND_FAILURES =
      JOURNAL
          .counter("cadastre.journal.append.failures")
          .unit("appends")
          .advice("A few for each change of leader are normal.")
          .help("Appends that failed or whose outcome is unknown.");
  MetricName JOURNAL_QUEUE_OPERATIONS =
      JOURNAL
          .gauge("cadastre.journal.queue.operations")
          .unit("operations")
          .advice("At `cadastre.master.journal.queue.operations`, writes fail with BUSY.")
          .help("Operations that wait for the journal.");
  MetricName JOURNAL_QUEUE_BYTES =
      JOURNAL
          .gauge("cadastre.journal.queue.bytes")
          .unit("bytes")
          .advice("At `cadastre.master.journal.queue.bytes`, writes fail with BUSY.")
          .help("Total size of the operations that wait for the journal.");
  MetricName JOURNAL_QUEUE_REFUSED =
      JOURNAL
          .counter("cadastre.journal.queue.refused")
          .unit("operations")
          .help("Operations that were refused because the queue was full.");
  MetricName JOURNAL_ENTRIES_IN_FLIGHT =
      JOURNAL
          .gauge("cadastre.journal.entries.in.flight")
          .unit("entries")
          .help("Entries that are being replicated.");
  MetricName JOURNAL_FENCED =
      JOURNAL
          .counter("cadastre.journal.fenced")
          .unit("entries")
          .advice("A few for each change of leader are normal.")
          .help("Entries that were not applied because they belong to an older term.");
  MetricName APPLY_MICROS =
      JOURNAL
          .timer("cadastre.journal.apply.micros")
          .advice("If it rises, the disk is slow.")
          .help("Time to apply one batch of entries to the inode store.");
  MetricName APPLY_BATCH_ENTRIES =
      JOURNAL
          .histogram("cadastre.journal.apply.batch.entries")
          .unit("entries")
          .help("Entries applied in one batch.");
  MetricName APPLIED_INDEX =
      JOURNAL
          .gauge("cadastre.journal.applied.index")
          .unit("index")
          .advice("Compare a follower with the leader to see its lag.")
          .help("Raft index of the last applied entry.");

  MetricGroup SNAPSHOTS = new MetricGroup("Snapshots");
  MetricName SNAPSHOT_INDEX =
      SNAPSHOTS
          .gauge("cadastre.journal.snapshot.index")
          .unit("index")
          .advice("Investigate if it stops advancing while the applied index grows.")
          .help("Raft index of the latest snapshot; -1 if there is none.");
  MetricName SNAPSHOT_MICROS =
      SNAPSHOTS.timer("cadastre.journal.snapshot.micros").help("Time to take a snapshot.");
  MetricName CHECKPOINT_LENT =
      SNAPSHOTS
          .gauge("cadastre.checkpoint.lent")
          .unit("members")
          .advice("If it stays above 0, a member is failing to catch up.")
          .help("Members to which this master is transferring a snapshot.");
  MetricName CHECKPOINT_SENT_BYTES =
      SNAPSHOTS
          .counter("cadastre.checkpoint.sent.bytes")
          .unit("bytes")
          .help("Data sent in snapshot transfers.");
  MetricName CHECKPOINT_FETCHING =
      SNAPSHOTS
          .gauge("cadastre.checkpoint.fetching")
          .unit("0 or 1")
          .advice(
              "If it stays at 1, or the received bytes stop growing, `cadastre report` on that"
                  + " master gives the reason.")
          .help("1 while this master is receiving a snapshot transfer.");
  MetricName CHECKPOINT_RECEIVED_BYTES =
      SNAPSHOTS
          .gauge("cadastre.checkpoint.received.bytes")
          .unit("bytes")
          .help("Data received so far in the current snapshot transfer.");
}
