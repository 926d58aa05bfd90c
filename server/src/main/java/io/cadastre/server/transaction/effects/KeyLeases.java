package io.cadastre.server.transaction.effects;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.LeaseRows;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and ends the leases of clients that change keys directly in a bucket. Such a lease holds
 * the {@link WriteLeases} of its paths, and its end has the effect of store events for them.
 *
 * <p>A lease for a delete also invalidates the directories above its keys, which may have vanished.
 * Deleting a version can remove or restore a key, so the gateway takes both kinds of lease for it.
 * The store's response to a write has no modification time and does not order two writers, so the
 * keys stay invalid until their first read.
 *
 * <p>A placeholder name in the deepest valid directory represents a marker, or a key that the
 * namespace cannot hold.
 *
 * <p>The background sync compares the invalid keys only after an expiry or a failover, or on a
 * mount with store events.
 */
public final class KeyLeases {
  /** More changes than fit in this size are reported as one change of their common subtree. */
  private static final int MAX_CHANGE_BYTES = JournalWriter.MAX_OPERATION_BYTES / 2;

  /** Bounds the paths that one lease holds or invalidates: ten for each key. */
  public static final int MAX_PATHS = 10 * KeyLimits.MAX_KEYS;

  /**
   * The name under which a directory's keys that are not valid paths are leased. Nothing is written
   * under it.
   */
  public static final String INVALID_KEYS = ".cadastre-invalid-key";

  private KeyLeases() {}

  /** Whether apply records the changes of this mount's keys, which key marks and leases rely on. */
  public static boolean areChangesRecorded(AppliedView view, MountPoint mount) {
    return mount.isS3()
        && view.mounts().byId(mount.mountId()).isPresent()
        && !view.storedMount(mount.mountId()).getPlaceRealm().isEmpty();
  }

  public static Optional<PutKeyLease> find(AppliedView view, long id) {
    return Optional.ofNullable(view.get(Family.KEY_LEASES, KeyLayout.id(id))).map(LeaseRows::parse);
  }

  /** Whether a user is writing a key at or below a path. */
  public static boolean isWriting(AppliedView view, String user, NamespacePath path) {
    if (!WriteLeases.isHeld(view, path) && !WriteLeases.isHeldBelow(view, path)) {
      return false;
    }
    try (RowCursor rows = view.scan(Family.KEY_LEASES, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        PutKeyLease lease = LeaseRows.parse(rows.value());
        if (lease.getUser().equals(user)
            && !lease.getDeletes()
            && LeaseRows.paths(lease).stream().anyMatch(path::isPrefixOf)) {
          return true;
        }
      }
      return false;
    }
  }

  /** Turns a lease into invalidations, for all mounts and peer clusters of its store. */
  public static List<JournalRecord> end(AppliedView view, PutKeyLease lease) {
    List<JournalRecord> records = new ArrayList<>();
    records.add(Records.endOfKeyLease(lease));
    view.mounts()
        .byId(lease.getMountId())
        .filter(mount -> !mount.inactive())
        .ifPresent(mount -> records.addAll(changes(view, mount, lease)));
    return records;
  }

  /** The leased paths and the directories above them, which may have appeared or vanished. */
  public static Set<NamespacePath> changedPaths(PutKeyLease lease) {
    return withAncestors(NamespacePath.of(lease.getMountPath()), LeaseRows.paths(lease));
  }

  private static List<JournalRecord> changes(
      AppliedView view, MountPoint mount, PutKeyLease lease) {
    Set<NamespacePath> leased = LeaseRows.paths(lease);
    Set<NamespacePath> changed = lease.getDeletes() ? withAncestors(mount.path(), leased) : leased;
    if (changed.size() <= MAX_PATHS) {
      List<JournalRecord> each = records(view, mount, changed, false);
      if (each.stream().mapToLong(JournalRecord::getSerializedSize).sum() <= MAX_CHANGE_BYTES) {
        return each;
      }
    }
    Set<NamespacePath> top =
        Set.of(leased.stream().reduce(NamespacePath::commonAncestor).orElseThrow());
    List<JournalRecord> records = new ArrayList<>(records(view, mount, top, true));
    records.addAll(records(view, mount, withAncestors(mount.path(), top), false));
    return records;
  }

  /** Leaves out the mount point, and stops once the result exceeds {@link #MAX_PATHS}. */
  private static Set<NamespacePath> withAncestors(
      NamespacePath mountPoint, Set<NamespacePath> paths) {
    Set<NamespacePath> all = new LinkedHashSet<>();
    for (NamespacePath path : paths) {
      NamespacePath next = path;
      while (all.size() <= MAX_PATHS && !next.equals(mountPoint) && all.add(next)) {
        next = next.parent();
      }
    }
    return all;
  }

  private static List<JournalRecord> records(
      AppliedView view, MountPoint mount, Set<NamespacePath> paths, boolean below) {
    List<String> relative = paths.stream().map(path -> path.relativeTo(mount.path())).toList();
    List<JournalRecord> records =
        new ArrayList<>(ChangedPlaces.ofClient(view, mount.mountId(), relative, below));
    // Only a listing can report that such a key is skipped.
    paths.stream()
        .filter(path -> !path.equals(mount.path()) && path.name().equals(INVALID_KEYS))
        .forEach(path ->
            records.addAll(
                ChangedPlaces.ofEntries(
                    view, mount.mountId(), path.parent().relativeTo(mount.path()))));
    return records;
  }
}
