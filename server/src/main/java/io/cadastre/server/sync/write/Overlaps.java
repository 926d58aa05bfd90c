package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.FailedChanges;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Enforces the order rule between a response and the changes that overlap it. The two sides exclude
 * each other: a sync publishes its response and then checks the locks, and a writer takes its lock
 * and then checks the published responses. So at least one of them notices the other, and looks the
 * entry up again under its lock. Used by one thread.
 */
final class Overlaps {
  private final SyncContext context;
  private final boolean ignored;

  /**
   * What a response requires because of the changes that are under way.
   *
   * @param lookups entries that another sync is changing
   * @param invalidations for invalid entries that a client is changing
   */
  record Conflicts(List<Pending> lookups, List<JournalRecord> invalidations) {}

  Overlaps(SyncContext context) {
    this.context = context;
    this.ignored = context.failpoints().skips(Failpoints.Point.SYNC_ORDER);
  }

  /**
   * Publishes a response, and finds the locked entries that it confirms. Without this, the response
   * would count as a comparison, and an older one could be applied after it.
   *
   * @param index the state index before the request
   */
  Conflicts received(SyncTarget any, Observation observation, long index) {
    Conflicts conflicts = new Conflicts(new ArrayList<>(0), new ArrayList<>(0));
    if (ignored) {
      return conflicts;
    }
    context.publish(observation);
    NamespacePath subject = observation.subject();
    for (LockedPaths held : context.leadership().locks().heldByOthers(subject, context.run())) {
      for (NamespacePath locked : held.request().exclusiveAround(subject)) {
        if (observation.mayConcern(locked) && (subject.isPrefixOf(locked) || held.hasOwner())) {
          SyncTarget entry = any.at(subject.isPrefixOf(locked) ? locked : subject);
          check(entry, held.hasOwner(), observation, index, conflicts);
        }
      }
    }
    return conflicts;
  }

  private void check(
      SyncTarget entry, boolean bySync, Observation observation, long index, Conflicts conflicts) {
    NamespacePath path = entry.path();
    try (AppliedView view = context.leadership().view()) {
      Resolution known = context.resolve(view, path).orElse(null);
      if (known == null || !known.parentExists() || entry.isRoot() || !entry.isOn(view.mounts())) {
        return;
      }
      if (!bySync && known.exists() && !NameStates.describesStore(known.body())) {
        // No sync compares this file. The client that ends it may have an older response.
        if (observation.confirms(path, known.row(), status -> true)
            || observation.confirms(path, null, status -> true)) {
          conflicts.invalidations().addAll(Invalidations.ofFile(view, known));
        }
        return;
      }
      // A prefix is listed without a lookup, while another sync may be about to delete it.
      boolean listed = bySync && known.isDirectory() && observation.lists(path);
      if (!listed && !observation.confirms(path, known.row(), sameAs(entry, known.row()))) {
        return;
      }
      if (bySync) {
        SyncDecision verify =
            new SyncDecision.Verify(
                path.name(), known.exists() ? known.id() : 0, view.stateIndex());
        conflicts
            .lookups()
            .add(new Pending(entry.at(path.parent()), known.parentId(), verify, index));
      } else if (context.leadership().intents().lengthyHolder(LockRequest.forWrite(path)).isEmpty()
          && context.marks().isInvalid(view, known, entry.mount().path())) {
        // A client's change can wait long for its store, so the entry stays invalid instead. A
        // lengthy change invalidates its own paths when it ends.
        conflicts.invalidations().addAll(Invalidations.ofFile(view, known));
      }
    }
  }

  /**
   * Tests whether, since the request of this decision, another run has confirmed an entry or a
   * change of it has failed. The test takes a decision of the same directory and request, and the
   * entry's row or null. The caller must hold the locks.
   */
  BiPredicate<Pending, byte[]> disputes(Pending first) {
    List<NamespacePath> failed =
        context
            .leadership()
            .intents()
            .failed()
            .since(first.directory().path(), first.listingIndex());
    BiPredicate<Pending, byte[]> confirmed = confirmedByOthers(first);
    if (failed.isEmpty()) {
      return confirmed;
    }
    return confirmed.or((pending, row) -> {
      NamespacePath path = pending.path();
      return failed.stream().anyMatch(changed -> FailedChanges.overlap(changed, path));
    });
  }

  private BiPredicate<Pending, byte[]> confirmedByOthers(Pending first) {
    NamespacePath directory = first.directory().path();
    Optional<List<Observation>> others =
        context.observations().since(context.run(), directory, first.listingIndex());
    if (ignored || others.isEmpty() || others.get().isEmpty()) {
      return (pending, row) -> !ignored && others.isEmpty();
    }
    return (pending, row) -> {
      NamespacePath path = pending.path();
      Predicate<UfsStatus> isSame = sameAs(pending.directory(), row);
      return others.get().stream().anyMatch(other -> other.confirms(path, row, isSame));
    };
  }

  private static Predicate<UfsStatus> sameAs(SyncTarget any, byte[] row) {
    return status ->
        StoreRows.isSame(status, row, InodeRow.body(row), StoreRows.Holds.of(any.store()));
  }
}
