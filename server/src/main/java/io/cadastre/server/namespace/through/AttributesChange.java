package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.transaction.EvidenceRule;
import io.cadastre.server.transaction.IntentKind;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Optional;

/** Sets the attributes that a store can hold. The others are kept only in the namespace. */
final class AttributesChange implements StoreChange {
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

  @Override
  public long mountId() {
    return mount.mount().mountId();
  }

  @Override
  public Optional<OpenIntent.Builder> intent() {
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        OpenIntent.newBuilder()
            .setMountId(mountId())
            .setKind(IntentKind.SET_ATTRIBUTES.name())
            .addPaths(path.toString())
            .addStorePaths(mount.relativePath())
            .addBefore(before)
            .addAfter(StoreState.of(wanted)));
  }

  @Override
  public Effect plannedEffect() {
    return effect(planned);
  }

  private Effect effect(byte[] row) {
    return new Effect(
        List.of(Records.update(parentId, path.name(), body.getId(), row)),
        Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }

  @Override
  public Effect execute(StoreCall call) {
    if (wanted.isEmpty()) {
      return plannedEffect();
    }
    FencedStore store = new FencedStore(mounted, mount.mount(), call);
    Optional<UfsStatus> found = lookUp(store);
    try {
      UfsStatus status = store.setAttributes(mount.relativePath(), wanted);
      return effect(row(status, store.raw())).and(evidence(store, found, status));
    } catch (UfsException e) {
      if (e.kind() == Kind.ABSENT && body.getIncomplete()) {
        // The contents were never written, so only the namespace records the attributes.
        return plannedEffect();
      }
      throw store.failure(
          e.kind() == Kind.ABSENT
              ? FencedStore.outOfSync("The entry no longer exists in the store", path)
              : FencedStore.error(e));
    }
  }

  /** The new attributes change the fingerprint too, so the status before them is compared. */
  private List<JournalRecord> evidence(
      FencedStore store, Optional<UfsStatus> found, UfsStatus set) {
    if (body.getIncomplete()) {
      return List.of();
    }
    UfsStatus compared =
        found
            .filter(
                status ->
                    wanted.mtimeMillis().isPresent()
                        || store.raw().isSameContent(status.fingerprint(), set.fingerprint()))
            .orElse(set);
    try (AppliedView view = store.call().view()) {
      return EvidenceRule.ofLookup(view, parentId, path.name(), known, compared);
    }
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

  private byte[] row(UfsStatus status, UnderFileSystem store) {
    byte[] row = StoreRows.row(planned, status, store.supportsOwnership());
    if (store.supportsModificationTimes()) {
      return row;
    }
    InodeBody.Builder stored = InodeRow.body(row).toBuilder().clearMtimeFromStore();
    if (body.hasMtimeFromStore()) {
      stored.setMtimeFromStore(body.getMtimeFromStore());
    }
    return InodeRow.withBody(
        row, InodeRow.mtimeMillis(planned), InodeRow.ctimeMillis(planned), stored.build());
  }

  @Override
  public String toString() {
    return "set attributes of " + path;
  }
}
