package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.OpenIntentOrBuilder;
import io.cadastre.server.namespace.operation.StoreAccess.RenameRecords;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.Synced;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Renames within one store. A replacing rename is one call of the store, so a failure never leaves
 * the destination missing.
 *
 * <p>{@link RenameSteps} renames directories and large files in a store that copies.
 */
final class RenameChange implements StoreWrite {
  private final MountedFileSystems mounted;
  private final MountResolution from;
  private final MountResolution to;
  private final NamespacePath source;
  private final NamespacePath destination;
  private final InodeBody body;
  private final InodeBody replaced;
  private final List<JournalRecord> records;
  private final boolean inSteps;
  private final MissingMarkers markers;

  RenameChange(
      MountedFileSystems mounted,
      MountResolution from,
      MountResolution to,
      Resolution source,
      Resolution destination,
      RenameRecords records,
      PlanContext context) {
    this.mounted = mounted;
    this.from = from;
    this.to = to;
    this.source = source.path();
    this.destination = destination.path();
    this.body = source.body();
    this.markers = MissingMarkers.of(context.view(), from.mount(), source, destination);
    this.inSteps =
        !body.getIncomplete() && needsSteps(mounted.of(from.mount()).store(), destination);
    if (inSteps && context.synced() == Synced.NOTHING) {
      // The refusal of a step would be stored as the call's answer.
      throw FencedStore.outOfSync("The file must be compared with the store first", source.path());
    }
    this.replaced = destination.exists() ? destination.body() : null;
    this.records =
        records.withRow(
            InodeRow.withBody(
                source.row(),
                InodeRow.mtimeMillis(source.row()),
                context.nowMillis(),
                new ContentVersions(mounted)
                    .kept(from.mount(), from.relativePath(), source.row())));
  }

  private boolean needsSteps(UnderFileSystem store, Resolution target) {
    return store.supportsRenameInSteps()
        && (!target.exists() || store.supportsReplaceInSteps())
        && (body.getKind() == InodeKind.DIRECTORY
            || store.needsStepsToRename(body.getSize(), mounted.deadline()));
  }

  @Override
  public long mountId() {
    return from.mount().mountId();
  }

  @Override
  public OpenIntent.Builder intent() {
    String moved = state(body);
    OpenIntent.Builder intent = OpenIntent.newBuilder();
    if (inSteps) {
      intent.setProgress(IntentProgress.getDefaultInstance());
    }
    return intent
        .setMountId(mountId())
        .setRepeatable(!body.getIncomplete() && markers.storePaths().isEmpty())
        .setKind(IntentKind.RENAME.name())
        .addPaths(source.toString())
        .addPaths(destination.toString())
        .addStorePaths(from.relativePath())
        .addStorePaths(to.relativePath())
        .addBefore(moved)
        .addBefore(replaced == null ? StoreState.ABSENT : state(replaced))
        .addAfter(StoreState.ABSENT)
        .addAfter(moved);
  }

  private static String state(InodeBody body) {
    return StoreState.of(body.getKind() == InodeKind.DIRECTORY, body.getFingerprint());
  }

  @Override
  public Effect plannedEffect() {
    return new Effect(records, Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }

  @Override
  public Optional<Steps> steps() {
    return inSteps
        ? Optional.of(new RenameSteps(mounted, IntentProgress.getDefaultInstance(), markers))
        : Optional.empty();
  }

  @Override
  public Conclusion execute(StoreCall call) {
    OpenIntentOrBuilder intent = intent();
    FencedStore store = new FencedStore(mounted, from.mount(), call);
    markers.write(store);
    try {
      String expected = StoreState.fingerprint(state(body));
      UfsStatus moved =
          replaced == null
              ? store.rename(from.relativePath(), to.relativePath(), expected)
              : store.replace(
                  from.relativePath(),
                  to.relativePath(),
                  expected,
                  StoreState.fingerprint(state(replaced)));
      // Only a rename in steps records the fingerprints of the copies.
      boolean copied = moved.isDirectory() && store.raw().supportsRenameInSteps();
      return Conclusion.of(Ending.CONFIRMED, store.raw(), Map.of(body.getId(), moved))
          .and(copied ? List.of(Discovery.otherContents(body.getId())) : List.of());
    } catch (UfsException e) {
      if (e.kind() == Kind.ABSENT && body.getIncomplete() && isAbsent(store, from)) {
        if (isAbsent(store, to)) {
          // The file has not been written yet, so there is nothing to move in the store.
          return Conclusion.of(Ending.CONFIRMED);
        }
        if (replaced != null) {
          throw new MetadataException(
                  ErrorCode.FILE_STATE,
                  "The file cannot replace another before it has been written: " + source)
              .with("path", source);
        }
      }
      throw store.failure(error(e, intent, from.mount()));
    }
  }

  private static boolean isAbsent(FencedStore store, MountResolution path) {
    StoreLookup there = store.status(path.relativePath());
    if (there instanceof StoreLookup.Unknown unknown) {
      throw store.failure(FencedStore.unreadable(unknown));
    }
    return there instanceof StoreLookup.Absent;
  }

  static boolean replaces(OpenIntentOrBuilder intent) {
    return !intent.getBefore(1).equals(StoreState.ABSENT);
  }

  static MetadataException error(UfsException e, OpenIntentOrBuilder intent, MountPoint mount) {
    return switch (e.kind()) {
      case ABSENT -> gone(intent.getPaths(0));
      case EXISTS -> destinationTaken(intent, mount);
      case PRECONDITION -> FencedStore.changedInStore(intent.getPaths(0));
      default -> FencedStore.error(e);
    };
  }

  private static MetadataException destinationTaken(OpenIntentOrBuilder intent, MountPoint mount) {
    String path = intent.getPaths(1);
    if (intent.getBefore(1).startsWith(StoreState.DIRECTORY)) {
      return FencedStore.notEmptyInStore(path, mount);
    }
    return replaces(intent)
        ? FencedStore.changedInStore(path)
        : FencedStore.unknownToNamespace(path);
  }

  private static MetadataException gone(String path) {
    return FencedStore.outOfSync("The entry no longer exists in the store", path);
  }

  @Override
  public String toString() {
    return "rename " + source + " to " + destination;
  }
}
