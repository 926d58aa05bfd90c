package io.cadastre.server.transaction.effects;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Something that a change has found in its store, and that its own records do not say. Immutable.
 */
public final class Discovery {
  private final List<NamespacePath> written;
  private final Function<AppliedView, List<JournalRecord>> records;

  private Discovery(Function<AppliedView, List<JournalRecord>> records) {
    this(List.of(), records);
  }

  private Discovery(
      List<NamespacePath> written, Function<AppliedView, List<JournalRecord>> records) {
    this.written = written;
    this.records = records;
  }

  /**
   * The store has an entry that no listing has shown, and the change creates or replaces its row.
   */
  public static Discovery unlistedEntry(long parentId, String name) {
    return new Discovery(view -> EvidenceRule.ofNew(parentId, name));
  }

  /** The entry of this row had this status before the change. */
  public static Discovery status(long parentId, String name, byte[] row, UfsStatus status) {
    return new Discovery(view -> EvidenceRule.ofLookup(parentId, name, row, status));
  }

  /** The store has an entry that the change neither replaces nor loads. */
  public static Discovery otherEntry(long parentId, String name) {
    return new Discovery(view -> List.of(Invalidations.ofEntry(view, parentId, name)));
  }

  /** A directory has entries that the namespace lacks. */
  public static Discovery unknownEntries(long directoryId) {
    return new Discovery(view -> EvidenceRule.outdatedListing(directoryId));
  }

  /** The store had lost a known directory, and the change has created it again. */
  public static Discovery recreatedDirectory(long directoryId) {
    return new Discovery(view -> EvidenceRule.outdatedSubtree(directoryId, 0));
  }

  /** The files below a directory differ from their rows. */
  public static Discovery otherContents(long directoryId) {
    return new Discovery(view -> List.of(Invalidations.ofDirectory(view, directoryId)));
  }

  /** A client has written a file. If its name was excluded meanwhile, the next read removes it. */
  public static Discovery written(MountPoint mount, NamespacePath file) {
    return new Discovery(
        List.of(file),
        view -> {
          String storePath = file.relativeTo(mount.path());
          List<JournalRecord> records =
              new ArrayList<>(ChangedPlaces.of(view, mount.mountId(), storePath));
          if (NameStates.of(mount).excludes(storePath)) {
            records.add(Invalidations.ofPath(view, file));
          }
          return records;
        });
  }

  List<NamespacePath> writtenFiles() {
    return written;
  }

  List<JournalRecord> records(AppliedView view) {
    return records.apply(view);
  }
}
