package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.UfsException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes or deletes the markers of directories, and changes no entry. Its intent keeps the locks
 * until no request can arrive any more, because a late DELETE could remove the marker that a later
 * change relies on.
 *
 * @param locked the paths whose entries must stay meanwhile
 * @param directories store paths
 */
record MarkersChange(
    MountedFileSystems mounted,
    MountPoint mount,
    List<NamespacePath> locked,
    List<String> directories,
    Consumer<FencedStore> requests,
    Done done)
    implements StoreWrite {
  @Override
  public long mountId() {
    return mount.mountId();
  }

  @Override
  public OpenIntent.Builder intent() {
    OpenIntent.Builder intent =
        OpenIntent.newBuilder().setMountId(mountId()).setKind(IntentKind.MARKERS.name());
    locked.forEach(path -> intent.addPaths(path.toString()));
    directories.forEach(path ->
        intent.addStorePaths(path).addBefore(StoreState.DIRECTORY).addAfter(StoreState.DIRECTORY));
    return intent;
  }

  @Override
  public Effect plannedEffect() {
    return new Effect(List.of(), done);
  }

  @Override
  public Conclusion execute(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount, call);
    try {
      requests.accept(store);
    } catch (UfsException e) {
      throw store.failure(e);
    }
    return Conclusion.of(Ending.CONFIRMED);
  }

  @Override
  public String toString() {
    return "change the markers at " + locked.get(0);
  }
}
