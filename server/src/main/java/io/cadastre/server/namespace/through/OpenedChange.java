package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreRead;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;

/**
 * Records which file of the store belongs to the writer of an incomplete file, so that a sync
 * recognizes another one at its path. It changes nothing in the store, so it has no intent.
 */
record OpenedChange(MountedFileSystems mounted, MountResolution mount, Resolution file)
    implements StoreRead {
  @Override
  public long mountId() {
    return mount.mount().mountId();
  }

  @Override
  public Result read(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount.mount(), call);
    String path = mount.relativePath();
    UfsStatus status =
        CompleteChange.file(
            file.path(), store.raw().uriOf(path), store.statuses(List.of(path)).get(path));
    InodeBody body = ContentVersions.withOpenedFile(file.body(), store.raw(), status);
    byte[] row = file.row();
    JournalRecord update =
        Records.update(
            file.parentId(),
            file.path().name(),
            file.id(),
            InodeRow.withBody(row, InodeRow.mtimeMillis(row), InodeRow.ctimeMillis(row), body));
    Done done = Done.newBuilder().setInodeId(file.id()).setChanged(true).build();
    return new Result(new Effect(List.of(update), done), Conclusion.of(Ending.CONFIRMED));
  }

  @Override
  public String toString() {
    return "note the opened file " + file.path();
  }
}
