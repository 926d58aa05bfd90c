package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.namespace.operation.DeleteMarkersOperation;
import io.cadastre.server.namespace.operation.StoreAccess;
import io.cadastre.server.transaction.Applied;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.Transactions;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes Cadastre's marker of a directory when a change gives that directory its first object,
 * unless that marker is lasting. Some readers, such as s3fs, take a marker for a file. The deletion
 * follows the change as an operation of its own, before the response. If it fails, the marker
 * stays, and the change still succeeds. Thread-safe.
 */
final class MarkerCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(MarkerCleanup.class);
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Transactions transactions;
  private final StoreAccess stores;

  /** An intent needs an operation id, so this class is a client of its own. */
  private final long client = ThreadLocalRandom.current().nextLong() | 1;

  /** The sequence numbers of the running operations, and the next one. Guarded by itself. */
  private final NavigableSet<Long> unanswered = new TreeSet<>(List.of(1L));

  MarkerCleanup(Transactions transactions, StoreAccess stores) {
    this.transactions = transactions;
    this.stores = stores;
  }

  /** Follows a change that has been applied. Never fails. */
  CompletableFuture<Applied> after(Leadership leadership, CallContext call, Applied applied) {
    return applied.belowMarkers().isEmpty()
        ? CompletableFuture.completedFuture(applied)
        : deleteAbove(leadership, call, applied.belowMarkers()).thenApply(unused -> applied);
  }

  private CompletableFuture<Void> deleteAbove(
      Leadership leadership, CallContext change, List<NamespacePath> entries) {
    long sequence;
    synchronized (unanswered) {
      sequence = unanswered.last();
      unanswered.add(sequence + 1);
    }
    OperationId id =
        OperationId.newBuilder()
            .setMintedMillis(leadership.clock().millis())
            .setClient(client)
            .setSequence(sequence)
            .build();
    long now = System.nanoTime();
    long deadline = now + Math.min(MAX_WAIT_NANOS, (change.deadlineNanos() - now) / 2);
    return transactions
        .run(
            leadership,
            new CallContext(change.caller(), id, change.digest(), deadline),
            new DeleteMarkersOperation(entries, leadership.markers(), stores))
        .handle((applied, failure) -> {
          synchronized (unanswered) {
            unanswered.remove(sequence);
            leadership.operations().acknowledge(client, unanswered.first());
          }
          if (failure != null) {
            LOG.debug(
                "Cannot delete the directory markers above {}: {}",
                entries.get(0),
                MetadataExceptions.unwrap(failure).getMessage());
          }
          return null;
        });
  }
}
