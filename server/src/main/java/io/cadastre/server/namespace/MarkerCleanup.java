package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.effects.WriteLeases;
import io.cadastre.server.mount.ImpliedDirectories;
import io.cadastre.server.mount.ImpliedDirectories.Directory;
import io.cadastre.server.namespace.operation.DeleteMarkersOperation;
import io.cadastre.server.namespace.operation.StoreAccess;
import io.cadastre.server.transaction.Applied;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.KnownMarkers;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.Transactions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes Cadastre's marker of a directory when a change gives that directory its first object.
 * Some readers, such as s3fs, take a marker for a file. The deletion follows the change as an
 * operation of its own, before the response. If it fails, the marker stays, and the change still
 * succeeds. Thread-safe.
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

  /** Runs a change whose paths have been synced. */
  CompletableFuture<Applied> around(
      Leadership leadership,
      CallContext call,
      CallRequest request,
      Supplier<CompletableFuture<Applied>> change) {
    List<NamespacePath> written = inBuckets(leadership, written(request));
    List<NamespacePath> removed = inBuckets(leadership, removed(request));
    if (written.isEmpty() && removed.isEmpty()) {
      return change.get();
    }
    KnownMarkers markers = leadership.markers();
    List<Long> aboveWritten = new ArrayList<>();
    List<Long> shrinking = new ArrayList<>();
    try (AppliedView view = leadership.view()) {
      for (NamespacePath path : written) {
        // A sync may load the object before its commit, so the start of an upload checks too.
        // What an earlier leader found at that time is lost.
        boolean inherited =
            WriteLeases.row(view, path).named().stream()
                .anyMatch(writer -> writer.sinceIndex() <= leadership.inheritedIndex());
        for (Directory directory : ImpliedDirectories.above(view, path)) {
          aboveWritten.add(directory.id());
          if (inherited || !ImpliedDirectories.holdsFile(view, directory.id())) {
            markers.foundEmpty(directory.id());
          }
        }
      }
      for (NamespacePath path : removed) {
        ImpliedDirectories.above(view, path).stream()
            .filter(directory -> directory.path().equals(path.parent()))
            .forEach(parent -> shrinking.add(parent.id()));
      }
    }
    boolean publishes = !request.hasCreateFile() && !request.hasBeginUploads();
    return change
        .get()
        .whenComplete((applied, failure) -> noteRemovals(leadership, shrinking))
        .thenCompose(
            applied ->
                publishes && aboveWritten.stream().anyMatch(markers::mayHaveMarker)
                    ? deleteAbove(leadership, call, written).thenApply(unused -> applied)
                    : CompletableFuture.completedFuture(applied));
  }

  /** An open upload may refill an emptied directory, and a sync may load it before its commit. */
  private static void noteRemovals(Leadership leadership, List<Long> directories) {
    directories.forEach(leadership.markers()::lostEntry);
    if (directories.isEmpty() || leadership.isClosed()) {
      return;
    }
    try (AppliedView view = leadership.view()) {
      directories.stream()
          .filter(id -> view.leaseCount() > 0 && !ImpliedDirectories.holdsFile(view, id))
          .forEach(leadership.markers()::foundEmpty);
    }
  }

  private static List<String> written(CallRequest request) {
    if (request.hasBeginUploads() || request.hasCommitUploads()) {
      return (request.hasBeginUploads() ? request.getBeginUploads() : request.getCommitUploads())
          .getPathsList();
    }
    if (request.hasCreateFile()) {
      return List.of(request.getCreateFile().getPath());
    }
    if (request.hasCompleteFile()) {
      return List.of(request.getCompleteFile().getPath());
    }
    return request.hasRename() ? List.of(request.getRename().getDestination()) : List.of();
  }

  private static List<String> removed(CallRequest request) {
    if (request.hasDelete()) {
      return List.of(request.getDelete().getPath());
    }
    return request.hasRename()
        ? List.of(request.getRename().getSource())
        : request.getDeleteFiles().getPathsList();
  }

  /** One of these paths for each parent, if they are in a bucket. */
  private static List<NamespacePath> inBuckets(Leadership leadership, List<String> paths) {
    if (paths.isEmpty()) {
      return List.of();
    }
    try (AppliedView view = leadership.view()) {
      if (view.mounts()
          .resolve(NamespacePath.of(paths.get(0)))
          .filter(on -> ImpliedDirectories.areAllowed(view, on.mount()))
          .isEmpty()) {
        return List.of();
      }
    }
    Map<NamespacePath, NamespacePath> byParent = new HashMap<>();
    paths.stream()
        .map(NamespacePath::of)
        .filter(path -> !path.isRoot())
        .forEach(path -> byParent.putIfAbsent(path.parent(), path));
    return byParent.values().stream().sorted().toList();
  }

  /** Never fails. */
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
        .handle(
            (applied, failure) -> {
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
