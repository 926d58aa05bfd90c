package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.transaction.KnownMarkers;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link ImpliedDirectories} that an upload or a mkdir adds to a bucket. It checks what the
 * store checks before it creates a directory: that each topmost new name is free, and that its
 * parent is still a directory. Nothing can be below a name that is free.
 */
final class NewDirectories {
  /** One listing of a parent with at most this many known entries replaces both lookups. */
  private static final int MAX_LISTED_ENTRIES = 100;

  /** A bucket looks up this many paths concurrently, and more of them by a listing. */
  private static final int MAX_SINGLE_LOOKUPS = 2;

  /**
   * A known directory that gets new ones.
   *
   * @param target one of the paths below it that the change creates
   */
  private record Parent(Resolution target, boolean isSmall, boolean awaitsUpload) {
    long id() {
      return target.directories().get(target.existingDepth()).id();
    }

    NamespacePath path() {
      return target.path().ancestor(target.existingDepth());
    }
  }

  private final MountPoint mount;
  private final MissingMarkers kept;

  /** The path that the caller has named, by the store path of its topmost new directory. */
  private final Map<String, NamespacePath> topmost = new LinkedHashMap<>();

  /** Without the mount point, which always exists. */
  private final Map<NamespacePath, Parent> parents = new LinkedHashMap<>();

  private NewDirectories(AppliedView view, MountPoint mount, List<Resolution> targets) {
    this.mount = mount;
    for (Resolution target : targets) {
      NamespacePath first = target.path().ancestor(target.existingDepth() + 1);
      topmost.putIfAbsent(inStore(first), target.path());
      if (!first.parent().equals(mount.path())) {
        parents.computeIfAbsent(first.parent(), path -> parent(view, target, path));
      }
    }
    this.kept =
        MissingMarkers.of(
            view, mount, parents.values().stream().map(Parent::target).toArray(Resolution[]::new));
  }

  /**
   * Empty if the directories need markers.
   *
   * @param targets the new directory, or the files whose parents are missing
   */
  static Optional<NewDirectories> of(
      AppliedView view, MountPoint mount, UnderFileSystem store, List<Resolution> targets) {
    boolean implied =
        !targets.isEmpty()
            && mount.isS3()
            && targets.stream()
                .allMatch(target -> store.impliesDirectory(target.path().relativeTo(mount.path())));
    return implied ? Optional.of(new NewDirectories(view, mount, targets)) : Optional.empty();
  }

  private Parent parent(AppliedView view, Resolution target, NamespacePath path) {
    long aboveId = target.directories().get(path.depth() - 1).id();
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(aboveId, path.name()));
    return new Parent(
        target,
        InodeRow.childCount(row) <= MAX_LISTED_ENTRIES,
        ImpliedDirectories.awaitsUpload(view, mount, path, InodeRow.id(row)));
  }

  private String inStore(NamespacePath path) {
    return path.relativeTo(mount.path());
  }

  /**
   * Checks the store, and notes that the directories which these records create have no keys.
   *
   * @param withParents whether the change may bring back a parent that the bucket has lost
   * @return those parents
   * @throws MetadataException ALREADY_EXISTS, NOT_A_DIRECTORY, OUT_OF_SYNC, or an error of the
   *     store
   */
  List<Discovery> check(FencedStore store, boolean withParents, List<JournalRecord> records) {
    List<Discovery> lost = new ArrayList<>();
    try {
      // The upload that has added a parent has also checked it.
      List<Parent> checked =
          parents.values().stream()
              .filter(parent ->
                  !parent.awaitsUpload()
                      || !store.markers().is(parent.id(), KnownMarkers.State.NONE))
              .toList();
      Map<String, UfsStatus> found = lookUp(store, checked);
      topmost.forEach((name, target) -> {
        if (found.containsKey(name)) {
          throw FencedStore.unknownToNamespace(target);
        }
      });
      for (Parent parent : checked) {
        lost.addAll(lostAncestors(store, parent, found.get(inStore(parent.path())), withParents));
      }
    } catch (UfsException e) {
      throw FencedStore.error(e.beforeChange());
    }
    records.stream()
        .filter(JournalRecord::hasCreateInode)
        .map(record -> record.getCreateInode().getRow().toByteArray())
        .filter(InodeRow::isDirectory)
        .map(InodeRow::id)
        .forEach(id -> {
          store.markers().set(id, KnownMarkers.State.NONE);
          store.call().leadership().created().add(id);
        });
    return lost;
  }

  /** The statuses of those topmost names and parents that the store has. */
  private Map<String, UfsStatus> lookUp(FencedStore store, List<Parent> checked) {
    List<String> names = List.copyOf(topmost.keySet());
    List<String> above = checked.stream().map(parent -> inStore(parent.path())).toList();
    Map<String, UfsStatus> found = new HashMap<>();
    Optional<Set<String>> listed =
        checked.size() == 1 && checked.get(0).isSmall()
            ? children(store, above.get(0))
            : Optional.empty();
    if (listed.isPresent()) {
      String parent = above.get(0);
      found.put(parent, UfsStatus.impliedDirectory(UfsPath.name(parent)));
      // Some stores list a common prefix that has no keys, so a listed name is looked up too.
      found.putAll(
          statuses(
              store,
              names.stream()
                  .filter(name ->
                      !UfsPath.parent(name).equals(parent)
                          || listed.get().contains(UfsPath.name(name)))
                  .toList()));
    } else if (names.size() + above.size() <= MAX_SINGLE_LOOKUPS) {
      found.putAll(statuses(store, Stream.concat(names.stream(), above.stream()).toList()));
    } else {
      found.putAll(statuses(store, names));
      found.putAll(statuses(store, above));
    }
    return found;
  }

  /** The names in a directory; empty if it is missing, or has more than a page. */
  private static Optional<Set<String>> children(FencedStore store, String directory) {
    try (UfsListing listing = store.list(directory, null)) {
      return Optional.of(listing.next(store.readDeadline()))
          .filter(page -> page.last() && page.unreadable().isEmpty())
          .map(page -> page.entries().stream().map(UfsStatus::name).collect(Collectors.toSet()));
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.ABSENT && e.kind() != UfsException.Kind.NOT_A_DIRECTORY) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static Map<String, UfsStatus> statuses(FencedStore store, List<String> paths) {
    return paths.isEmpty() ? Map.of() : store.raw().statuses(paths, store.readDeadline());
  }

  /**
   * Finds the nearest directory that the bucket has, from the parent upwards.
   *
   * @param ofParent null if the bucket lacks the parent
   */
  private List<Discovery> lostAncestors(
      FencedStore store, Parent parent, UfsStatus ofParent, boolean withParents) {
    List<Discovery> lost = new ArrayList<>();
    for (NamespacePath path = parent.path(); !path.equals(mount.path()); path = path.parent()) {
      String name = inStore(path);
      UfsStatus status =
          path.equals(parent.path()) ? ofParent : statuses(store, List.of(name)).get(name);
      if (status != null && !status.isDirectory()) {
        throw FencedStore.stale(
            ErrorCode.NOT_A_DIRECTORY, "Not a directory: " + store.raw().uriOf(name), path);
      }
      if (status != null) {
        break;
      }
      long id = parent.target().directories().get(path.depth()).id();
      if (!kept.contains(id)) {
        lost.add(Discovery.recreatedDirectory(id));
      }
    }
    if (!lost.isEmpty() && !withParents) {
      throw CreateChange.lostParent(parent.target().path());
    }
    return lost;
  }
}
