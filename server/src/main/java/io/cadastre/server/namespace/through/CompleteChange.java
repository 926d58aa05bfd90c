package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.transaction.ChangedPlaces;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the statuses of files that a client has written. It changes nothing, so it has no intent.
 */
record CompleteChange(
    MountedFileSystems mounted, MountPoint mount, List<NamespacePath> paths, Completion completion)
    implements StoreChange {
  /** What the files in the store mean for the namespace. */
  interface Completion {
    /**
     * @param owners whether owner, group and mode are the store's own
     */
    Effect of(Map<NamespacePath, UfsStatus> statuses, boolean owners);
  }

  @Override
  public long mountId() {
    return mount.mountId();
  }

  @Override
  public Optional<OpenIntent.Builder> intent() {
    return Optional.empty();
  }

  @Override
  public Effect plannedEffect() {
    throw new IllegalStateException("completing a file has no intent");
  }

  @Override
  public Effect execute(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount, call);
    Map<String, UfsStatus> found =
        store.statuses(paths.stream().map(path -> path.relativeTo(mount.path())).toList());
    Map<NamespacePath, UfsStatus> statuses = new HashMap<>();
    List<JournalRecord> written = new ArrayList<>();
    for (NamespacePath path : paths) {
      String storePath = path.relativeTo(mount.path());
      statuses.put(path, file(path, store.raw().uriOf(storePath), found.get(storePath)));
      written.addAll(written(call, new MountResolution(mount, storePath)));
    }
    return completion.of(statuses, store.raw().supportsOwnership()).and(written);
  }

  /**
   * @param status null if the store lacks the path
   */
  private static UfsStatus file(NamespacePath path, String uri, UfsStatus status) {
    if (status == null) {
      throw new MetadataException(
              ErrorCode.FILE_STATE,
              "The store does not have the file; write the bytes to " + uri + " first")
          .with("path", path);
    }
    if (!status.isFile()) {
      throw new MetadataException(
              ErrorCode.NOT_A_FILE, "The store has an entry of a different type at " + uri)
          .with("path", path);
    }
    return status;
  }

  /** Notifies other mounts and clusters of the store that a client has written the file. */
  static List<JournalRecord> written(StoreCall call, MountResolution mount) {
    try (AppliedView view = call.view()) {
      return ChangedPlaces.of(view, mount.mount().mountId(), mount.relativePath());
    }
  }

  /**
   * Completes a file with its status in the store.
   *
   * @param abandoned whether its writer may have left it truncated
   */
  static Effect completed(
      NamespacePath path,
      long parentId,
      byte[] row,
      UfsStatus status,
      boolean owners,
      boolean abandoned,
      long nowMillis) {
    InodeBody complete =
        InodeRow.body(row).toBuilder()
            .setIncomplete(false)
            .clearCompletedBySync()
            .setAbandoned(abandoned)
            .build();
    byte[] completed =
        InodeRow.withBody(
            row, status.mtimeMillis(), nowMillis, StoreRows.body(complete, status, owners));
    return new Effect(
        List.of(Records.update(parentId, path.name(), complete.getId(), completed)),
        Done.newBuilder().setInodeId(complete.getId()).setChanged(true).build());
  }

  @Override
  public String toString() {
    return "complete " + paths.get(0);
  }
}
