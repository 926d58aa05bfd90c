package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sets the attributes that a store can hold. The others are kept only in the namespace. */
final class AttributesChange implements StoreWrite {
  private final MountedFileSystems mounted;
  private final MountResolution mount;
  private final NamespacePath path;
  private final long parentId;
  private final InodeBody body;
  private final byte[] known;
  private final byte[] planned;
  private final UfsAttributes wanted;
  private final String before;

  AttributesChange(
      MountedFileSystems mounted,
      MountResolution mount,
      Resolution target,
      UfsAttributes attributes,
      InodeBody body,
      long nowMillis) {
    this.mounted = mounted;
    this.mount = mount;
    this.path = target.path();
    this.parentId = target.parentId();
    this.body = body;
    this.known = target.row();
    long mtime = attributes.mtimeMillis().orElse(InodeRow.mtimeMillis(target.row()));
    this.planned = InodeRow.withBody(target.row(), mtime, nowMillis, body);
    this.wanted = held(mounted.of(mount.mount()).store(), attributes);
    this.before =
        StoreState.of(body.getKind() == InodeKind.DIRECTORY, target.body().getFingerprint());
  }

  private static UfsAttributes held(UnderFileSystem store, UfsAttributes attributes) {
    boolean owners = store.supportsOwnership();
    return new UfsAttributes(
        owners ? attributes.owner() : UfsAttributes.NONE.owner(),
        owners ? attributes.group() : UfsAttributes.NONE.group(),
        owners ? attributes.mode() : UfsAttributes.NONE.mode(),
        store.supportsModificationTimes()
            ? attributes.mtimeMillis()
            : UfsAttributes.NONE.mtimeMillis(),
        attributes.unmaskedMode(),
        attributes.caller());
  }

  /** Needs no intent if the store holds none of the attributes. */
  StoreChange orRead() {
    return wanted.isEmpty() ? asRead() : this;
  }

  @Override
  public long mountId() {
    return mount.mount().mountId();
  }

  @Override
  public OpenIntent.Builder intent() {
    return OpenIntent.newBuilder()
        .setMountId(mountId())
        .setRepeatable(true)
        .setKind(IntentKind.SET_ATTRIBUTES.name())
        .addPaths(path.toString())
        .addStorePaths(mount.relativePath())
        .addBefore(before)
        .addAfter(StoreState.of(wanted));
  }

  @Override
  public Effect plannedEffect() {

    return new Effect(
        List.of(Records.update(parentId, path.name(), body.getId(), planned)),
        Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }

  @Override
  public Conclusion execute(StoreCall call) {
    if (wanted.isEmpty()) {
      return Conclusion.of(Ending.CONFIRMED);
    }
    FencedStore store = new FencedStore(mounted, mount.mount(), call);
    Optional<UfsStatus> found = lookUp(store);
    try {
      UfsStatus status = store.setAttributes(mount.relativePath(), wanted);
      return Conclusion.of(Ending.CONFIRMED, store.raw(), Map.of(body.getId(), status))
          .and(statusBefore(store, found, status));
    } catch (UfsException e) {
      if (e.kind() == Kind.ABSENT && body.getIncomplete()) {
        // The contents were never written, so only the namespace records the attributes.
        return Conclusion.of(Ending.CONFIRMED);
      }
      throw store.failure(
          e.kind() == Kind.ABSENT
              ? FencedStore.outOfSync("The entry no longer exists in the store", path)
              : FencedStore.error(e));
    }
  }

  /** The new attributes change the fingerprint too, so the status before them is compared. */
  private List<Discovery> statusBefore(
      FencedStore store, Optional<UfsStatus> found, UfsStatus set) {
    if (body.getIncomplete()) {
      return List.of();
    }
    UfsStatus compared =
        found
            .filter(status ->
                wanted.mtimeMillis().isPresent()
                    || store.raw().isSameContent(status.fingerprint(), set.fingerprint()))
            .orElse(set);
    return List.of(Discovery.status(parentId, path.name(), known, compared));
  }

  /** An entry of a different type is a different entry, so its attributes must not be set. */
  private Optional<UfsStatus> lookUp(FencedStore store) {
    StoreLookup there = store.status(mount.relativePath());
    if (there instanceof StoreLookup.Unknown unknown) {
      throw FencedStore.unreadable(unknown);
    }
    if (there instanceof StoreLookup.Present present
        && present.status().isDirectory() != (body.getKind() == InodeKind.DIRECTORY)) {
      throw FencedStore.outOfSync("The store has an entry of a different type at that path", path);
    }
    return there.orThrow();
  }

  @Override
  public String toString() {
    return "set attributes of " + path;
  }
}
