package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.namespace.operation.RequestedMode;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.StoreWrite;
import io.cadastre.server.transaction.Synced;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the missing directories above a path, and the directory itself unless the target is a
 * file, whose bytes the client writes. If the store refuses a directory of the chain, the earlier
 * ones are removed. In a bucket, one key implies the whole chain: the file, or the marker of the
 * last directory.
 */
final class CreateChange implements StoreWrite {
  private static final Logger LOG = LoggerFactory.getLogger(CreateChange.class);

  private final MountedFileSystems mounted;
  private final MountResolution mount;
  private final NamespacePath path;
  private final NamespacePath topmost;
  private final boolean file;
  private final boolean overwrite;
  private final boolean mayReplace;
  private final boolean lasting;
  private final boolean known;
  private final boolean withParents;
  private final boolean checksParent;
  private final List<String> directories = new ArrayList<>();
  private final List<InodeBody> bodies = new ArrayList<>();
  private final List<RequestedMode> modes = new ArrayList<>();
  private final List<DirectoryEntry> above;
  private final boolean inheritsAcl;
  private final List<JournalRecord> records;
  private final Set<Long> ownersDenied;
  private final Caller caller;
  private final MissingMarkers markers;
  private final Optional<NewDirectories> implied;
  private final long targetId;

  /**
   * @param target empty for an upload that may replace a file, and gets no entry yet
   * @param own the records of the path itself
   * @param mayReplace whether the store may have a file at the path
   * @param lasting whether the marker of the target stays beside its files
   */
  CreateChange(
      MountedFileSystems mounted,
      MountResolution mount,
      Resolution resolution,
      List<JournalRecord> parents,
      boolean withParents,
      Optional<InodeBody> target,
      RequestedMode mode,
      List<JournalRecord> own,
      boolean mayReplace,
      boolean lasting,
      Set<Long> ownersDenied,
      PlanContext context) {
    this.caller = context.caller();
    this.markers = MissingMarkers.of(context.view(), mount.mount(), resolution);
    this.checksParent = context.synced() == Synced.NOTHING;
    this.withParents = withParents && !checksParent;
    this.mounted = mounted;
    this.mount = mount;
    this.path = resolution.path();
    this.file = target.filter(body -> body.getKind() == InodeKind.DIRECTORY).isEmpty();
    this.overwrite = target.isEmpty();
    this.mayReplace = mayReplace;
    this.lasting = lasting;
    this.known = resolution.exists();
    this.ownersDenied = ownersDenied;
    this.targetId = target.map(InodeBody::getId).orElse(0L);
    this.above = resolution.directories();
    Acl acl = above.get(above.size() - 1).access().acl();
    this.inheritsAcl = !acl.defaults().isEmpty() || acl.unreadableReason().isPresent();
    int depth = path.depth() - parents.size();
    this.topmost = path.ancestor(depth);
    for (JournalRecord parent : parents) {
      directories.add(path.ancestor(depth++).relativeTo(mount.mount().path()));
      bodies.add(InodeRow.body(parent.getCreateInode().getRow().toByteArray()));
      modes.add(
          mode.ofParents(mounted.of(mount.mount()).store().permissionRules(), resolution, file));
    }
    if (!file) {
      directories.add(mount.relativePath());
      bodies.add(target.orElseThrow());
      modes.add(mode);
    }
    implied =
        NewDirectories.of(
            context.view(),
            mount.mount(),
            mounted.of(mount.mount()).store(),
            directories.isEmpty() ? List.of() : List.of(resolution));
    records = new ArrayList<>(parents);
    records.addAll(own);
  }

  /** A file needs only lookups if its parents exist or need no markers. */
  StoreChange orRead() {
    return file && (directories.isEmpty() || implied.isPresent()) ? asRead() : this;
  }

  @Override
  public long mountId() {
    return mount.mount().mountId();
  }

  @Override
  public OpenIntent.Builder intent() {

    OpenIntent.Builder intent =
        OpenIntent.newBuilder()
            .setMountId(mountId())
            .setKind(IntentKind.MKDIR.name())
            .addPaths(topmost.toString())
            .addAllStorePaths(directories)
            .setRepeatable(implied.isPresent() || markers.storePaths().isEmpty());
    if (implied.isPresent()) {
      intent.setMarker(
          lasting ? OpenIntent.Marker.LASTING_MARKER : OpenIntent.Marker.MARKER_WHILE_EMPTY);
    }
    for (int i = 0; i < directories.size(); i++) {
      intent.addBefore(StoreState.ABSENT).addAfter(StoreState.DIRECTORY);
    }
    return intent;
  }

  @Override
  public Effect plannedEffect() {
    return new Effect(records, done());
  }

  private Done done() {
    Done.Builder done =
        Done.newBuilder().setInodeId(targetId).setChanged(!overwrite || !directories.isEmpty());
    if (file) {
      done.setStoreUri(mounted.of(mount.mount()).store().uriOf(mount.relativePath()));
      done.setInheritsAcl(inheritsAcl);
    }
    return done.build();
  }

  @Override
  public Conclusion execute(StoreCall call) {
    FencedStore store = new FencedStore(mounted, mount.mount(), call);
    if (directories.isEmpty()) {
      return Conclusion.of(Ending.CONFIRMED).and(checkNothingInTheWay(store));
    }
    if (implied.isPresent()) {
      return createImplied(store, implied.get());
    }
    markers.write(store);
    Map<Long, UfsStatus> statuses = new HashMap<>();
    List<Discovery> recreated = new ArrayList<>();
    try {
      try {
        make(store, statuses);
      } catch (UfsException e) {
        // A bucket loses a directory with its last object, and any new key below it brings it back.
        if (e.kind() != Kind.ABSENT
            || !statuses.isEmpty()
            || !withParents
            || !StoreKinds.hasOnlyPrefixes(mount.mount(), store.raw())) {
          throw e;
        }
        restoreAncestors(store, recreated);
        make(store, statuses);
      }
    } catch (UfsException e) {
      takeBack(store, statuses.size());
      throw store.failure(error(e, path));
    }
    return Conclusion.of(Ending.CONFIRMED, store.raw(), statuses).and(recreated);
  }

  private Conclusion createImplied(FencedStore store, NewDirectories chain) {
    List<Discovery> recreated = chain.check(store, withParents, records);
    if (!file) {
      try {
        store.createMarker(mount.relativePath(), targetId, lasting);
      } catch (UfsException e) {
        throw store.failure(error(e, path));
      }
    }
    return Conclusion.of(Ending.CONFIRMED).and(recreated);
  }

  static MetadataException lostParent(NamespacePath path) {
    return FencedStore.outOfSync("The parent directory no longer exists in the store", path);
  }

  /** The error for a directory that the store has not created. */
  static MetadataException error(UfsException e, NamespacePath path) {
    return switch (e.kind()) {
      case EXISTS -> FencedStore.unknownToNamespace(path);
      case ABSENT -> lostParent(path);
      default -> FencedStore.error(e);
    };
  }

  /**
   * Adds each directory that it has made to the statuses, unless it makes all of them in one call.
   */
  private void make(FencedStore store, Map<Long, UfsStatus> statuses) {
    if (store.raw().supportsBatches()) {
      store.createDirectories(directories);
      return;
    }
    DirectoryMaker maker = new DirectoryMaker(store, mountId(), ownersDenied, caller);
    for (int i = 0; i < directories.size(); i++) {
      UfsStatus made = maker.make(directories.get(i), bodies.get(i), modes.get(i));
      statuses.put(bodies.get(i).getId(), made);
      maker.checkUsable(directories.get(i), bodies.get(i), made);
    }
  }

  private void restoreAncestors(FencedStore store, List<Discovery> recreated) {
    NamespacePath root = mount.mount().path();
    for (int depth = root.depth() + 1; depth < above.size(); depth++) {
      try {
        store.createDirectory(path.ancestor(depth).relativeTo(root), UfsAttributes.NONE);
        recreated.add(Discovery.recreatedDirectory(above.get(depth).id()));
      } catch (UfsException e) {
        if (e.kind() != Kind.EXISTS) {
          throw e;
        }
      }
    }
  }

  /** Returns the object that the upload replaces, if the namespace lacks it. */
  private List<Discovery> checkNothingInTheWay(FencedStore store) {
    StoreLookup there = lookUp(store);
    if (there instanceof StoreLookup.Present present
        && !(mayReplace && present.status().isFile())) {
      throw FencedStore.unknownToNamespace(path);
    }
    if (there instanceof StoreLookup.Unknown unknown) {
      throw FencedStore.unreadable(unknown);
    }
    if (known || there instanceof StoreLookup.Absent) {
      return List.of();
    }
    return List.of(Discovery.unlistedEntry(above.get(above.size() - 1).id(), path.name()));
  }

  /** Looks the parent up in the same round trip, unless it was synced. */
  private StoreLookup lookUp(FencedStore store) {
    String own = mount.relativePath();
    String parent = UfsPath.parent(own);
    if (!checksParent || parent.isEmpty()) {
      return store.status(own);
    }
    Map<String, UfsStatus> found = store.statuses(List.of(own, parent));
    if (!found.containsKey(parent) || !found.get(parent).isDirectory()) {
      throw lostParent(path);
    }
    return found.containsKey(own) ? StoreLookup.present(found.get(own)) : StoreLookup.ABSENT;
  }

  /** Removes what was made, deepest first; what cannot be removed is left for the settler. */
  private void takeBack(FencedStore store, int made) {
    try {
      for (int i = made - 1; i >= 0; i--) {
        store.delete(directories.get(i), null);
      }
      store.takenBack();
    } catch (UfsException e) {
      LOG.info("Cannot remove a directory that was created for {}: {}", path, e.getMessage());
    }
  }

  @Override
  public String toString() {
    return "create " + path;
  }
}
