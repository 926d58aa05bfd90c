package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.LeaseRows;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.effects.KeyLeases;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Ends the key leases that their clients have stopped renewing. */
public final class KeyLeaseExpirer implements LeaderTask {
  private static final long PERIOD_MILLIS = 5_000;

  /** Bounds the operations in flight, each of which may have half a megabyte. */
  private static final int MAX_LEASES = 32;

  private final long ttlMillis;

  public KeyLeaseExpirer(Duration ttl) {
    this.ttlMillis = ttl.toMillis();
  }

  @Override
  public String name() {
    return "expire-key-leases";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    List<CompletableFuture<?>> ends = new ArrayList<>();
    long oldest = leadership.clock().millis() - ttlMillis;
    try (AppliedView view = leadership.view();
        RowCursor rows = view.scan(Family.KEY_LEASES, new byte[0], null)) {
      for (; rows.valid() && ends.size() < MAX_LEASES; rows.next()) {
        PutKeyLease lease = LeaseRows.parse(rows.value());
        if (view.pastMillis(lease.getRenewedMillis()) <= oldest) {
          ends.add(leadership.append(KeyLeases.end(view, lease)));
        }
      }
    }
    try {
      CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
    return ends.size() == MAX_LEASES ? 1 : PERIOD_MILLIS;
  }
}
