package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.WriteLeaseRow;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the write leases of uploads that were never committed. A private upload keeps its lease
 * until a sync has compared its key.
 */
public final class LeaseExpirer implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseExpirer.class);
  private static final int MAX_RECORDS = 300;
  private static final long SYNC_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final SyncOptions NOW =
      SyncOptions.newBuilder().setIntervalMillis(0).setLoadType(LoadType.ONCE).build();
  private static final long BATCH_PAUSE_MILLIS = 100;

  private final SyncService sync;
  private final long ttlMillis;
  private final long intervalMillis;

  /**
   * @param ttlMillis how long an upload may take
   */
  public LeaseExpirer(SyncService sync, long ttlMillis, long intervalMillis) {
    this.sync = sync;
    this.ttlMillis = ttlMillis;
    this.intervalMillis = intervalMillis;
  }

  @Override
  public String name() {
    return "expire-write-leases";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    long oldest = leadership.clock().millis() - ttlMillis;
    List<JournalRecord> records = new ArrayList<>();
    Set<Long> failedMounts = new HashSet<>();
    for (Optional<NamespacePath> path = nextExpired(leadership, null, oldest);
        path.isPresent() && records.size() < MAX_RECORDS;
        path = nextExpired(leadership, path.get(), oldest)) {
      if (isSafeToEnd(leadership, path.get(), failedMounts)) {
        try (AppliedView view = leadership.view()) {
          records.addAll(WriteLeases.expire(view, path.get(), oldest));
        }
      }
    }
    if (!records.isEmpty()) {
      try {
        leadership.append(records).get();
      } catch (ExecutionException e) {
        throw MetadataExceptions.unwrap(e);
      }
    }
    return records.size() >= MAX_RECORDS ? BATCH_PAUSE_MILLIS : intervalMillis;
  }

  /**
   * @param after null for the first lease
   */
  private static Optional<NamespacePath> nextExpired(
      Leadership leadership, NamespacePath after, long oldest) {
    try (AppliedView view = leadership.view()) {
      // Writers cannot commit while the cluster is read-only.
      if (view.leaseCount() == 0 || leadership.readOnly().isOn()) {
        return Optional.empty();
      }
      byte[] from = after == null ? new byte[0] : WriteLeaseRow.key(after);
      try (RowCursor rows = view.scan(Family.LEASES, from, null)) {
        for (; rows.valid(); rows.next()) {
          WriteLeaseRow lease = WriteLeaseRow.decode(rows.value());
          if (lease.writers() > 0
              && view.pastMillis(lease.begunMillis()) <= oldest
              && !Arrays.equals(rows.key(), from)) {
            return Optional.of(WriteLeaseRow.path(rows.key()));
          }
        }
      }
      return Optional.empty();
    }
  }

  /**
   * @param failedMounts the mounts that get no further sync in this round; added to
   */
  private boolean isSafeToEnd(Leadership leadership, NamespacePath path, Set<Long> failedMounts)
      throws InterruptedException {
    Optional<MountResolution> mount;
    try (AppliedView view = leadership.view()) {
      mount = view.mounts().resolve(path).filter(on -> LeaseWriters.isPrivate(view, path));
    }
    if (mount.isEmpty()) {
      return true;
    }
    long mountId = mount.get().mount().mountId();
    if (mount.get().mount().inactive() || failedMounts.contains(mountId)) {
      return false;
    }
    long deadline = System.nanoTime() + SYNC_TIMEOUT_NANOS;
    try {
      User self = Caller.system("internal").share();
      return sync.changes(leadership, self, deadline).beforeChange(path, NOW).get().isEmpty();
    } catch (ExecutionException | MetadataException e) {
      LOG.debug("Cannot compare the expired upload {}: {}", path, e.getMessage());
      failedMounts.add(mountId);
      return false;
    }
  }
}
