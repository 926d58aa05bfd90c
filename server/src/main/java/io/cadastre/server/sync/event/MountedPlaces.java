package io.cadastre.server.sync.event;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.EventSourceLimit;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsPath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns the events of one source into the changes of mounted places. Used by one thread. */
final class MountedPlaces {
  /** The entries of a directory that are searched for one that keeps it in existence. */
  private static final int MAX_SEARCHED_ENTRIES = 64;

  private final MountedFileSystems stores;
  private final Freshness freshness;
  private final Set<Long> named = new TreeSet<>();
  // Realms of stores by their own name, and by the one that a mount gives them.
  private final Map<String, String> realms = new HashMap<>();
  private final Map<NamespacePath, StorePlace> roots = new LinkedHashMap<>();
  private final List<StoreChanged> everything = new ArrayList<>();
  private List<Long> covered = List.of();
  private MountTable known;

  /**
   * @param mounts that name the source
   */
  MountedPlaces(MountedFileSystems stores, Freshness freshness, List<MountPoint> mounts) {
    this.freshness = freshness;
    this.stores = stores;
    mounts.forEach(mount -> named.add(mount.mountId()));
  }

  /**
   * Takes the mounts of now.
   *
   * @return false while it is not known where one of those is that name the source
   * @throws io.cadastre.ufs.spi.UfsException if its store does not say so
   */
  boolean look(AppliedView view) {
    if (view.mounts() == known) {
      return true;
    }
    realms.clear();
    roots.clear();
    everything.clear();
    for (MountPoint mount : view.mounts().all()) {
      PutMount row = view.storedMount(mount.mountId());
      if (!row.getPlaceRealm().isEmpty()) {
        StorePlace root = new StorePlace(row.getPlaceRealm(), row.getPlacePath());
        roots.put(mount.path(), root);
        if (named.contains(mount.mountId())) {
          StorePlace own = stores.of(mount).store().place(stores.deadline());
          realms.put(own.realm(), root.realm());
          everything.add(InvalidationWriter.changed(root, true));
        }
      }
    }
    List<StorePlace> reported =
        everything.stream().map(root -> new StorePlace(root.getRealm(), root.getPath())).toList();
    covered =
        view.mounts().all().stream()
            .filter(mount ->
                !named.contains(mount.mountId())
                    && !mount.inactive()
                    && roots.containsKey(mount.path()))
            .filter(
                mount -> reported.stream().anyMatch(root -> holds(root, roots.get(mount.path()))))
            .filter(mount -> EventSourceLimit.sourceOf(stores, mount).isEmpty())
            .map(MountPoint::mountId)
            .toList();
    boolean all = everything.size() == named.size();
    known = all ? view.mounts() : null;
    return all;
  }

  private static boolean holds(StorePlace outer, StorePlace inner) {
    return outer.intersects(inner) && outer.path().length() <= inner.path().length();
  }

  /**
   * The ids of the mounts without a source of their own, which lie within one that names this
   * source.
   */
  List<Long> covered() {
    return covered;
  }

  /** All that is mounted by those who name the source. */
  List<StoreChanged> everything() {
    return everything;
  }

  /** The roots of the mounts that name the source, except for these. */
  List<StoreChanged> rootsExcept(List<Long> mountIds) {
    return known.all().stream()
        .filter(mount -> named.contains(mount.mountId()) && !mountIds.contains(mount.mountId()))
        .map(mount -> InvalidationWriter.changed(roots.get(mount.path()), true))
        .toList();
  }

  /** Whether a journaled place is in the store of this source. */
  boolean isOfSource(StorePlace place) {
    return realms.containsValue(place.realm());
  }

  /** The paths at which mounts show an event's place. */
  List<NamespacePath> paths(AppliedView view, StorePlace place) {
    StorePlace renamed =
        new StorePlace(realms.getOrDefault(place.realm(), place.realm()), place.path());
    List<NamespacePath> paths = new ArrayList<>();
    roots.forEach((mountPoint, root) -> {
      if (holds(root, place) || holds(root, renamed)) {
        pathOn(view, mountPoint, place.path().substring(root.path().length()))
            .ifPresent(paths::add);
      }
    });
    return paths;
  }

  /** Empty if the path is too long for the namespace, or another mount covers it. */
  private static Optional<NamespacePath> pathOn(
      AppliedView view, NamespacePath mountPoint, String relative) {
    try {
      NamespacePath path = NamespacePath.of(mountPoint + "/" + relative);
      return view.mounts()
          .resolve(path)
          .filter(on -> on.mount().path().equals(mountPoint))
          .map(on -> path);
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.INVALID_PATH) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** The changes that lie on a mount, or have a mount in them. */
  Set<StoreChanged> changes(AppliedView view, List<StoreEvents.Change> events) {
    Set<StoreChanged> changes = new LinkedHashSet<>();
    Set<StorePlace> changed = new HashSet<>();
    List<StorePlace> removed = new ArrayList<>();
    for (StoreEvents.Change event : events.stream().flatMap(MountedPlaces::withListing).toList()) {
      String realm = event.place().realm();
      for (String name : new TreeSet<>(List.of(realm, realms.getOrDefault(realm, realm)))) {
        StorePlace place = new StorePlace(name, event.place().path());
        if (roots.values().stream().anyMatch(place::intersects)) {
          changed.add(place);
          changes.add(change(place, event));
          if (event.scope() == StoreEvents.Scope.REMOVED) {
            removed.add(place);
          }
        }
      }
    }
    for (StorePlace place : removed) {
      roots.forEach((mountPoint, root) -> {
        if (place.intersects(root)) {
          vanishing(view, mountPoint, place, changed)
              .forEach(above -> changes.add(InvalidationWriter.changed(above, false)));
        }
      });
    }
    return changes;
  }

  /**
   * A name that is not UTF-8 arrives with replacement characters, so only a listing can find it.
   */
  private static Stream<StoreEvents.Change> withListing(StoreEvents.Change event) {
    String path = event.place().path();
    int invalid = path.indexOf('\uFFFD');
    if (invalid < 0) {
      return Stream.of(event);
    }
    String directory = path.substring(0, Math.max(0, path.lastIndexOf('/', invalid)));
    return Stream.of(
        event,
        new StoreEvents.Change(
            new StorePlace(event.place().realm(), directory), StoreEvents.Scope.ENTRIES));
  }

  private static StoreChanged change(StorePlace place, StoreEvents.Change event) {
    if (event.scope() == StoreEvents.Scope.ENTRIES) {
      return InvalidationWriter.changed(place, false).toBuilder().setEntries(true).build();
    }
    StoreChanged change =
        InvalidationWriter.changed(place, event.scope() == StoreEvents.Scope.SUBTREE);
    return event.fileOnly()
        ? change.toBuilder()
            .setFile(
                event.scope() == StoreEvents.Scope.REMOVED
                    ? StoreChanged.File.REMOVED
                    : StoreChanged.File.WRITTEN)
            .build()
        : change;
  }

  /**
   * The directories that may have vanished with a removed entry, which it adds to the changed
   * places. A directory stays while it has a valid entry: if that is gone too, its own event
   * follows, and finds the entries of this batch invalid.
   */
  private List<StorePlace> vanishing(
      AppliedView view, NamespacePath mountPoint, StorePlace removed, Set<StorePlace> changed) {
    List<StorePlace> directories = new ArrayList<>();
    int rootLength = roots.get(mountPoint).path().length();
    for (String path = removed.path(); path.lastIndexOf('/') > rootLength; ) {
      path = UfsPath.parent(path);
      StorePlace directory = new StorePlace(removed.realm(), path);
      if (hasValidEntry(
          view,
          mountPoint,
          path.substring(rootLength),
          name -> changed.contains(directory.resolve(name)))) {
        break;
      }
      changed.add(directory);
      directories.add(directory);
    }
    return directories;
  }

  private boolean hasValidEntry(
      AppliedView view, NamespacePath mountPoint, String relative, Predicate<String> changed) {
    NamespacePath path = pathOn(view, mountPoint, relative).orElse(null);
    Resolution directory =
        path == null ? null : freshness.rules().directory(view, path).orElse(null);
    if (directory == null || view.mounts().holdsMountBelow(path)) {
      return false;
    }
    NameStates.Directory names =
        NameStates.of(view.mounts().at(mountPoint).orElseThrow()).in(view, path, directory.id());
    try (RowCursor rows = view.children(directory.id())) {
      for (int read = 0; rows.valid() && read < MAX_SEARCHED_ENTRIES; read++, rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        if (!changed.test(name)
            && NameStates.fits(path, name)
            && names.provesKey(name, rows.value())
            && freshness.isAnswered(view, path.child(name))) {
          return true;
        }
      }
    }
    return false;
  }
}
