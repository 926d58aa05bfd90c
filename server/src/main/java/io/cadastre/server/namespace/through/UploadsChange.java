package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prepares a bucket for many uploads: checks that no directory has one of their names, and creates
 * their missing parents unless the uploads imply those.
 *
 * @param directories the missing parents; each follows its own parent
 * @param implied present if those need no markers
 * @param mayReplaceUnknown whether an upload may replace an object that the namespace lacks
 */
record UploadsChange(
    MountedFileSystems mounted,
    MountPoint mount,
    List<Resolution> files,
    List<NamespacePath> directories,
    Optional<NewDirectories> implied,
    MissingMarkers markers,
    boolean mayReplaceUnknown,
    List<JournalRecord> records)
    implements StoreWrite {
  @Override
  public long mountId() {
    return mount.mountId();
  }

  @Override
  public OpenIntent.Builder intent() {

    OpenIntent.Builder intent =
        OpenIntent.newBuilder().setMountId(mountId()).setKind(IntentKind.MKDIR.name());
    for (NamespacePath directory : directories) {
      intent
          .addStorePaths(inStore(directory))
          .addBefore(StoreState.ABSENT)
          .addAfter(StoreState.DIRECTORY);
    }
    // A new leader takes these locks. The effect also invalidates the files in existing
    // directories.
    files.stream()
        .map(file ->
            file.path()
                .ancestor(Math.min(file.existingDepth() + 1, file.path().depth()))
                .toString())
        .distinct()
        .forEach(intent::addPaths);
    return intent;
  }

  private String inStore(NamespacePath path) {
    return path.relativeTo(mount.path());
  }

  @Override
  public Effect plannedEffect() {
    String uri = mounted.of(mount).store().uriOf(inStore(files.get(0).path()));
    return new Effect(records, Done.newBuilder().setChanged(true).setStoreUri(uri).build());
  }

  @Override
  public Conclusion execute(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount, call);
    List<Discovery> replaced = checkNothingInTheWay(store);
    if (implied.isPresent()) {
      return Conclusion.of(Ending.CONFIRMED)
          .and(replaced)
          .and(implied.get().check(store, true, records));
    }
    if (!directories.isEmpty()) {
      markers.write(store);
      try {
        store.createDirectories(directories.stream().map(this::inStore).toList());
      } catch (UfsException e) {
        throw store.failure(CreateChange.error(e, directories.get(0)));
      }
    }
    return Conclusion.of(Ending.CONFIRMED).and(replaced);
  }

  /** Returns the objects that the namespace lacks. */
  private List<Discovery> checkNothingInTheWay(FencedStore store) {
    List<Resolution> checked = files.stream().filter(Resolution::parentExists).toList();
    Map<String, UfsStatus> found =
        store.statuses(checked.stream().map(file -> inStore(file.path())).toList());
    List<Discovery> replaced = new ArrayList<>();
    for (Resolution file : checked) {
      UfsStatus there = found.get(inStore(file.path()));
      if (there == null || (there.isFile() && file.exists())) {
        continue;
      }
      if (!there.isFile() || !mayReplaceUnknown) {
        throw FencedStore.unknownToNamespace(file.path());
      }
      replaced.add(Discovery.unlistedEntry(file.parentId(), file.path().name()));
    }
    return replaced;
  }

  @Override
  public String toString() {
    return "prepare " + files.size() + " uploads, from " + files.get(0).path() + " on";
  }
}
