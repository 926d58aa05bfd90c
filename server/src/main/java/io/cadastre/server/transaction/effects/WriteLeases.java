package io.cadastre.server.transaction.effects;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.WriteLease;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.WriteLeaseRow;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Plans and reads write leases, which enforce the upload rule: while a client uploads a key, every
 * access syncs that key, whatever marks exist. So the object appears even if its writer dies before
 * the commit.
 */
public final class WriteLeases {
  private static final long YOUNG_MILLIS = 60_000;
  private static final int CHECKS_PER_AGE = 10;

  private WriteLeases() {}

  /**
   * Begins an upload. Its invalidation follows a rename of the parent, and is all that older format
   * levels have.
   *
   * @throws MetadataException see {@link LeaseWriters#checkMayJoin}
   */
  public static List<JournalRecord> begin(
      AppliedView view, Resolution file, Caller writer, int mode) {
    LeaseWriters.checkMayJoin(view, file, writer);
    RetainedAttributes.checkUpload(view, file, writer);
    List<JournalRecord> records = new ArrayList<>(Invalidations.ofFile(view, file));
    records.add(Records.beginUpload(file.path(), writer.user(), mode));
    return records;
  }

  /** Ends one upload of a writer. Look the key up in the store after this view was taken. */
  public static List<JournalRecord> end(AppliedView view, Resolution file, Caller writer) {
    List<JournalRecord> records = new ArrayList<>(Invalidations.endOfFile(view, file));
    ending(view, file.path(), writer, false).ifPresent(records::add);
    return records;
  }

  /**
   * Empty if the writer has no open upload.
   *
   * @param anybodys whether another user's upload ends instead
   */
  private static Optional<JournalRecord> ending(
      AppliedView view, NamespacePath file, Caller writer, boolean anybodys) {
    WriteLeaseRow lease = row(view, file);
    if (lease.writer(writer.user()).isPresent()) {
      return Optional.of(Records.writeLease(WriteLease.Step.END, file, writer.user()));
    }
    return lease.hasUnnamedWriter() || (anybodys && lease.writers() > 0)
        ? Optional.of(Records.writeLease(WriteLease.Step.END, file, ""))
        : Optional.empty();
  }

  /**
   * Ends an upload whose entry another writer has taken. Its object is in the store nevertheless.
   */
  public static List<JournalRecord> overtaken(
      AppliedView view, MountResolution mount, Resolution file) {
    List<JournalRecord> records = new ArrayList<>(Invalidations.ofFile(view, file));
    records.addAll(ChangedPlaces.of(view, mount.mount().mountId(), mount.relativePath()));
    return records;
  }

  /**
   * Ends one upload of the caller without a lookup; empty if none is open. A superuser may end
   * anybody's. The next access still checks the key once, in case the writer is wrong about its
   * object.
   */
  public static List<JournalRecord> abort(AppliedView view, NamespacePath file, Caller caller) {
    List<JournalRecord> records = new ArrayList<>();
    ending(view, file, caller, caller.superuser()).ifPresent(records::add);
    if (!records.isEmpty()) {
      records.add(Invalidations.ofPath(view, file));
      records.addAll(Invalidations.ofAbandoned(view, file));
    }
    return records;
  }

  /** Turns a lease into an invalidation, also for the other mounts and clusters of its store. */
  public static List<JournalRecord> expire(AppliedView view, NamespacePath file, long begunMillis) {
    List<JournalRecord> records = new ArrayList<>();
    records.add(Records.writeLease(WriteLease.Step.EXPIRE, file, begunMillis));
    Optional<MountResolution> mount =
        view.mounts().resolve(file).filter(on -> !on.mount().inactive());
    if (mount.isPresent()) {
      records.add(Invalidations.ofPath(view, file));
      records.addAll(Invalidations.ofAbandoned(view, file));
      records.addAll(
          ChangedPlaces.of(view, mount.get().mount().mountId(), mount.get().relativePath()));
    }
    return records;
  }

  /**
   * Refuses a new directory with the name of a young upload, whose object would hide it. The writer
   * of an older upload may be dead, so a client checks the name again before it publishes one.
   *
   * @throws MetadataException with this code
   */
  public static void checkNoUpload(
      AppliedView view, NamespacePath directory, long nowMillis, ErrorCode code) {
    WriteLeaseRow lease = row(view, directory);
    if (lease.writers() > 0 && nowMillis - view.pastMillis(lease.begunMillis()) < YOUNG_MILLIS) {
      throw new MetadataException(
              code,
              "A file is being uploaded to "
                  + directory
                  + ". If its writer has died, a directory can take the name within a minute")
          .with("path", directory);
    }
  }

  public static boolean isHeld(AppliedView view, NamespacePath path) {
    return view.leaseCount() > 0
        && !path.isRoot()
        && view.get(Family.LEASES, WriteLeaseRow.key(path)) != null;
  }

  /** The cluster time at which the last upload to a file began; 0 if it has no lease. */
  public static long begunMillis(AppliedView view, NamespacePath file) {
    return view.pastMillis(row(view, file).begunMillis());
  }

  /** The leases of a path other than the root. */
  public static WriteLeaseRow row(AppliedView view, NamespacePath path) {
    return view.leaseCount() == 0
        ? WriteLeaseRow.NONE
        : WriteLeaseRow.decode(view.get(Family.LEASES, WriteLeaseRow.key(path)));
  }

  /** Whether a path below a directory is leased, at any depth. */
  public static boolean isHeldBelow(AppliedView view, NamespacePath directory) {
    if (view.leaseCount() == 0) {
      return false;
    }
    try (RowCursor entries = WriteLeaseRow.scanEntries(view, directory);
        RowCursor deeper = WriteLeaseRow.scanDeeper(view, directory)) {
      return entries.valid() || deeper.valid();
    }
  }

  /** The leased paths in a directory, or anywhere below it, by their parents. */
  public static Map<NamespacePath, List<NamespacePath>> in(
      AppliedView view, NamespacePath directory, boolean recursive) {
    if (view.leaseCount() == 0) {
      return Map.of();
    }
    Map<NamespacePath, List<NamespacePath>> paths = new TreeMap<>();
    collect(WriteLeaseRow.scanEntries(view, directory), paths);
    if (recursive) {
      collect(WriteLeaseRow.scanDeeper(view, directory), paths);
    }
    return paths;
  }

  private static void collect(RowCursor rows, Map<NamespacePath, List<NamespacePath>> paths) {
    try (rows) {
      for (; rows.valid(); rows.next()) {
        NamespacePath path = WriteLeaseRow.path(rows.key());
        paths.computeIfAbsent(path.parent(), parent -> new ArrayList<>()).add(path);
      }
    }
  }

  /**
   * How old the last check of a leased file may be in a read that has many leases to check. The
   * older an upload is, the more likely its writer is dead. With intervals that grow with its age,
   * a lease causes fewer than 100 checks between its first minute and the end of its first day.
   */
  public static long intervalMillis(AppliedView view, NamespacePath file, long nowMillis) {
    WriteLeaseRow lease = row(view, file);
    long age = nowMillis - view.pastMillis(lease.begunMillis());
    return lease.keyLeases() > 0 || age < YOUNG_MILLIS ? 0 : age / CHECKS_PER_AGE;
  }

  /** The options with which a leased path is synced. */
  public static SyncOptions due(SyncOptions options) {
    return options.toBuilder().setIntervalMillis(0).build();
  }
}
