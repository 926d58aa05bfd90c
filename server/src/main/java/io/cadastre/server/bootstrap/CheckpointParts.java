package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.snapshot.CheckpointFiles;
import io.cadastre.journal.snapshot.CheckpointSource;
import io.cadastre.journal.snapshot.TransferRate;
import io.cadastre.server.api.checkpoint.CheckpointFetch;
import io.cadastre.server.api.checkpoint.CheckpointGrpcService;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.DiskWatch;
import java.io.IOException;
import java.nio.file.Path;

/** Copies of the inode store, lent to other masters and fetched from them. */
record CheckpointParts(
    CheckpointSource source, CheckpointGrpcService service, CheckpointFetch fetch)
    implements AutoCloseable {
  /** A larger store takes longer to transfer, so more log is worth keeping to avoid that. */
  private static final int STORE_BYTES_PER_HELD_BYTE = 10;

  /**
   * @param fetched told that a checkpoint waits to become the store
   */
  static CheckpointParts of(
      Configuration configuration,
      StorageParts storage,
      JournalMember journal,
      DiskWatch disk,
      Dialer dialer,
      Metrics metrics,
      Runnable fetched) {
    String node = storage.identity().nodeName();
    TransferRate rate = new TransferRate(configuration.get(ConfigKeys.CHECKPOINT_RATE));
    CheckpointSource source =
        new CheckpointSource(
            storage.directory().checkpoints(),
            node,
            storage.store(),
            new EntriesOf(journal),
            new CheckpointSource.Settings(
                configuration.get(ConfigKeys.CHECKPOINT_LIFE),
                configuration.get(ConfigKeys.CHECKPOINT_TRANSFERS)));
    CheckpointGrpcService service =
        new CheckpointGrpcService(node, storage.groupId(), source, journal, rate);
    CheckpointFetch fetch =
        new CheckpointFetch(
            new CheckpointFetch.Place(
                node, storage.groupId(), storage.directory().path(), storage.store()),
            journal,
            rate,
            new CheckpointFiles.Room(disk::freeNow, disk.min()),
            dialer,
            fetched);
    journal.onBehind(fetch::behind);
    boolean isHoldFixed = configuration.isSet(ConfigKeys.RAFT_LOG_HOLD);
    journal.scaleLogHold(
        () -> isHoldFixed ? 0 : storage.store().bytes() / STORE_BYTES_PER_HELD_BYTE,
        // The log yields well before the master has to refuse writes.
        () -> disk.free() - 2 * disk.min());
    metrics.gauge(MetricNames.CHECKPOINT_LENT, source::lentTo);
    metrics.count(MetricNames.CHECKPOINT_SENT_BYTES, service::sentBytes);
    metrics.gauge(MetricNames.CHECKPOINT_FETCHING, () -> fetch.state().isEmpty() ? 0 : 1);
    metrics.gauge(MetricNames.CHECKPOINT_RECEIVED_BYTES, fetch::receivedBytes);
    return new CheckpointParts(source, service, fetch);
  }

  private record EntriesOf(JournalMember journal) implements CheckpointSource.Log {
    @Override
    public long startIndex() {
      return journal.logStartIndex();
    }

    @Override
    public boolean copyEntry(long index, Path file) throws IOException {
      return journal.copyEntry(index, file);
    }
  }

  /** Before the journal and the store. */
  @Override
  public void close() {
    fetch.close();
    service.close();
    source.close();
  }
}
