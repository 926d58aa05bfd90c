package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.Exclusions;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.Synced;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.List;
import java.util.Optional;

/**
 * Removes a file, an empty directory, or a directory with everything in it. A directory that is not
 * empty is first compared with what is known here, unless that was asked not to be done: the store
 * must hold nothing else. {@link DeleteSteps} deletes subtrees.
 */
final class DeleteChange implements StoreWrite {
  private final MountedFileSystems mounted;
  private final MountResolution mount;
  private final NamespacePath path;
  private final InodeBody body;
  private final boolean subtree;
  private final boolean unchecked;
  private final Synced synced;
  private final List<JournalRecord> records;

  DeleteChange(
      MountedFileSystems mounted,
      MountResolution mount,
      Resolution target,
      boolean recursive,
      boolean unchecked,
      List<JournalRecord> records,
      Synced synced) {
    this.synced = synced;
    this.mounted = mounted;
    this.mount = mount;
    this.path = target.path();
    this.body = target.body();
    this.subtree = recursive && body.getKind() == InodeKind.DIRECTORY;
    this.unchecked = unchecked;
    this.records = List.copyOf(records);
  }

  @Override
  public long mountId() {
    return mount.mount().mountId();
  }

  @Override
  public OpenIntent.Builder intent() {
    boolean directory = body.getKind() == InodeKind.DIRECTORY;
    OpenIntent.Builder intent = OpenIntent.newBuilder();
    if (subtree) {
      intent.setProgress(IntentProgress.getDefaultInstance()).setUnchecked(unchecked);
    }
    return intent
        .setMountId(mountId())
        .setRepeatable(true)
        .setKind((subtree ? IntentKind.DELETE_RECURSIVE : IntentKind.DELETE).name())
        .addPaths(path.toString())
        .addStorePaths(mount.relativePath())
        .addBefore(StoreState.of(directory, body.getFingerprint()))
        .addAfter(StoreState.ABSENT);
  }

  @Override
  public Effect plannedEffect() {
    return new Effect(records, Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }

  @Override
  public Optional<Steps> steps() {
    return subtree
        ? Optional.of(new DeleteSteps(mounted, IntentProgress.getDefaultInstance()))
        : Optional.empty();
  }

  @Override
  public Conclusion execute(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount.mount(), call);
    String storePath = mount.relativePath();
    try {
      store.delete(storePath, body.getFingerprint().isEmpty() ? null : body.getFingerprint());
    } catch (UfsException e) {
      if (e.kind() != Kind.ABSENT || synced == Synced.NOTHING) {
        throw store.failure(error(e));
      }
      // Another program has deleted it, or an incomplete file was never written.
    }
    return Conclusion.of(Ending.CONFIRMED);
  }

  static MetadataException outOfSync(String difference, Object path) {
    if (difference.endsWith(Exclusions.REASON)) {
      // No sync would help.
      return new MetadataException(
              ErrorCode.OUT_OF_SYNC,
              "Nothing was deleted, because "
                  + difference
                  + "; delete that in the store, or use an unchecked delete")
          .with("path", path);
    }
    return FencedStore.stale(
        ErrorCode.OUT_OF_SYNC,
        "The subtree differs from its store (" + difference + "), so nothing was deleted",
        path);
  }

  private MetadataException error(UfsException e) {
    return switch (e.kind()) {
      case PRECONDITION -> FencedStore.changedInStore(path);
      case NOT_EMPTY -> FencedStore.notEmptyInStore(path, mount.mount());
      default -> FencedStore.error(e);
    };
  }

  @Override
  public String toString() {
    return "delete " + path;
  }
}
