package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.Records;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreRead;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the statuses of files that a client has written. It changes nothing, so it has no intent.
 */
record CompleteChange(
    MountedFileSystems mounted, MountPoint mount, List<NamespacePath> paths, Completion completion)
    implements StoreRead {
  /**
   * Plans the records for the files that the store has, and adds the status of each planned inode.
   */
  interface Completion {
    Effect of(Map<NamespacePath, UfsStatus> statuses, Map<Long, UfsStatus> byInodeId);
  }

  @Override
  public long mountId() {
    return mount.mountId();
  }

  @Override
  public Result read(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount, call);
    Map<String, UfsStatus> found =
        store.statuses(paths.stream().map(path -> path.relativeTo(mount.path())).toList());
    Map<NamespacePath, UfsStatus> statuses = new HashMap<>();
    List<Discovery> written = new ArrayList<>();
    for (NamespacePath path : paths) {
      String storePath = path.relativeTo(mount.path());
      statuses.put(path, file(path, store.raw().uriOf(storePath), found.get(storePath)));
      written.add(Discovery.written(mount, path));
    }
    Map<Long, UfsStatus> byInodeId = new HashMap<>();
    Effect effect = completion.of(statuses, byInodeId);
    return new Result(effect, Conclusion.of(Ending.OBSERVED, store.raw(), byInodeId).and(written));
  }

  /**
   * @param status null if the store lacks the path
   */
  static UfsStatus file(NamespacePath path, String uri, UfsStatus status) {
    if (status == null) {
      throw new MetadataException(
              ErrorCode.FILE_STATE,
              "The store does not have the file; write the bytes to " + uri + " first")
          .with("path", path);
    }
    if (!status.isFile()) {
      throw FencedStore.stale(
          ErrorCode.NOT_A_FILE, "The store has an entry of a different type at " + uri, path);
    }
    return status;
  }

  /**
   * Completes a file, which then takes its status from the store.
   *
   * @param abandoned whether its writer may have left it truncated
   */
  static Effect completed(
      NamespacePath path, long parentId, byte[] row, boolean abandoned, long nowMillis) {
    InodeBody known = InodeRow.body(row);
    InodeBody complete =
        known.toBuilder()
            .setIncomplete(false)
            .clearCompletedBySync()
            .setContentId(known.getIncomplete() ? 0 : known.getContentId())
            .setAbandoned(abandoned)
            .setMtimeFromStore(true)
            .build();
    byte[] completed = InodeRow.withBody(row, InodeRow.mtimeMillis(row), nowMillis, complete);
    return new Effect(
        List.of(Records.update(parentId, path.name(), complete.getId(), completed)),
        Done.newBuilder().setInodeId(complete.getId()).setChanged(true).build());
  }

  @Override
  public String toString() {
    return "complete " + paths.get(0);
  }
}
