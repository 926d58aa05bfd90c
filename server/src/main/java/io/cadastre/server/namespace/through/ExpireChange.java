package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreRead;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.StoreLookup;
import java.util.List;
import java.util.Map;

/**
 * Completes an expired file if its store has a file at the path, and otherwise removes it. A failed
 * lookup leaves it incomplete. Needs no intent, because it changes nothing in the store.
 */
final class ExpireChange implements StoreRead {
  private final MountedFileSystems mounted;
  private final MountResolution mount;
  private final NamespacePath path;
  private final long parentId;
  private final byte[] row;
  private final List<JournalRecord> ifAbsent;
  private final long nowMillis;

  ExpireChange(
      MountedFileSystems mounted,
      MountResolution mount,
      Resolution file,
      List<JournalRecord> ifAbsent,
      long nowMillis) {
    this.mounted = mounted;
    this.mount = mount;
    this.path = file.path();
    this.parentId = file.parentId();
    this.row = file.existing();
    this.ifAbsent = List.copyOf(ifAbsent);
    this.nowMillis = nowMillis;
  }

  @Override
  public long mountId() {
    return mount.mount().mountId();
  }

  @Override
  public Result read(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount.mount(), call);
    StoreLookup there = store.status(mount.relativePath());
    if (there instanceof StoreLookup.Unknown unknown) {
      throw FencedStore.unreadable(unknown);
    }
    if (!(there instanceof StoreLookup.Present present) || !present.status().isFile()) {
      Effect removed =
          new Effect(
              ifAbsent, Done.newBuilder().setInodeId(InodeRow.id(row)).setChanged(true).build());
      return new Result(
          removed,
          Conclusion.of(Ending.OBSERVED)
              .and(
                  there instanceof StoreLookup.Present
                      ? List.of(Discovery.otherEntry(parentId, path.name()))
                      : List.of()));
    }
    // An object appears only when its upload has ended.
    boolean abandoned = !StoreKinds.hasOnlyPrefixes(mount.mount(), store.raw());
    // The file may be another program's, which has repeated the dead writer's job.
    return new Result(
        CompleteChange.completed(path, parentId, row, abandoned, nowMillis),
        Conclusion.of(Ending.OBSERVED, store.raw(), Map.of(InodeRow.id(row), present.status()))
            .and(
                List.of(
                    Discovery.written(mount.mount(), path),
                    Discovery.unlistedEntry(parentId, path.name()))));
  }

  @Override
  public String toString() {
    return "expire " + path;
  }
}
