package io.cadastre.core.config;

import static io.cadastre.core.config.KeyBuilder.key;

/** Batching and queueing of operations, and the format level. */
@ConfigSection("Journal")
public interface JournalKeys {
  ConfigKey<Long> JOURNAL_BATCH_BYTES =
      key("cadastre.master.journal.batch.bytes", ByteSizeType.between("4KB", "1MB"))
          .defaultValue("256KB")
          .doc("The size up to which queued operations are batched into one journal entry.");

  ConfigKey<Integer> JOURNAL_BATCH_RECORDS =
      key("cadastre.master.journal.batch.records", ValueTypes.integer(1, 1_000_000, "records"))
          .defaultValue("10000")
          .doc(
              "The number of records up to which queued operations are batched into one journal"
                  + " entry.");

  ConfigKey<Integer> JOURNAL_ENTRIES_IN_FLIGHT =
      key("cadastre.master.journal.entries.in.flight", ValueTypes.integer(1, 256, "entries"))
          .defaultValue("4")
          .doc("The maximum number of journal entries that are replicated concurrently.");

  ConfigKey<Long> JOURNAL_QUEUE_BYTES =
      key("cadastre.master.journal.queue.bytes", ByteSizeType.between("1MB", "16GB"))
          .machineDefault(MachineDefault.JOURNAL_QUEUE)
          .doc(
              "The maximum total size of the operations that wait for the journal. Further"
                  + " writes fail with BUSY.");

  ConfigKey<Integer> JOURNAL_QUEUE_OPERATIONS =
      key(
              "cadastre.master.journal.queue.operations",
              ValueTypes.integer(1, 10_000_000, "operations"))
          .defaultValue("20000")
          .doc(
              "The maximum number of operations that wait for the journal. Further writes fail"
                  + " with BUSY.");

  ConfigKey<Boolean> JOURNAL_FORMAT_RAISE =
      key("cadastre.master.journal.format.raise", ValueTypes.bool())
          .defaultValue("true")
          .doc(
              "Whether the leader raises the journal's format level once every master has run a"
                  + " release that supports it for a day, or on `cadastre quorum finalize-upgrade`."
                  + " Set it to false on all masters to keep a downgrade possible for longer: an older"
                  + " release cannot start on a higher level.");
}
