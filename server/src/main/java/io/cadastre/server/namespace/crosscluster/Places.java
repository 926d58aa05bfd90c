package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.StorePlaceName;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreAt;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsPath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Where stores are mounted, and which of it two clusters have in common. Stateless. */
final class Places {
  private Places() {}

  /**
   * Invalidates everything that this cluster has mounted of these places.
   *
   * @return the records for each affected mount
   */
  static Map<MountPoint, List<JournalRecord>> invalidations(
      AppliedView view, Collection<StorePlace> places) {
    Map<MountPoint, List<JournalRecord>> records = new LinkedHashMap<>();
    mounted(view)
        .forEach((mount, root) -> {
          for (StorePlace shared : common(List.of(root), places)) {
            String below = shared.path().substring(root.path().length());
            records
                .computeIfAbsent(mount, unused -> new ArrayList<>())
                .add(Invalidations.ofPath(view, NamespacePath.of(mount.path() + "/" + below)));
          }
        });
    return records;
  }

  /** Each mount whose store says where it is, but for those that ask nothing of it. */
  static Map<MountPoint, StorePlace> mounted(AppliedView view) {
    Map<MountPoint, StorePlace> mounted = new LinkedHashMap<>();
    for (MountPoint mount : view.mounts().all()) {
      PutMount row = view.storedMount(mount.mountId());
      if (!mount.inactive() && !row.getPlaceRealm().isEmpty()) {
        mounted.put(mount, new StorePlace(row.getPlaceRealm(), row.getPlacePath()));
      }
    }
    return mounted;
  }

  /** The same places, without those that lie in others. */
  static List<StorePlace> topmost(Collection<StorePlace> places) {
    Set<StorePlace> distinct = new LinkedHashSet<>(places);
    return distinct.stream().filter(place -> !hasAncestorIn(distinct, place)).toList();
  }

  private static boolean hasAncestorIn(Set<StorePlace> places, StorePlace place) {
    for (String path = place.path(); !path.isEmpty(); ) {
      path = path.substring(0, Math.max(0, path.lastIndexOf('/')));
      if (!path.endsWith("/") && places.contains(new StorePlace(place.realm(), path))) {
        return true;
      }
    }
    return false;
  }

  /** Whether a place is another one or lies in it. */
  static boolean isIn(StorePlace place, StorePlace other) {
    return place.realm().equals(other.realm()) && UfsPath.isPrefix(other.path(), place.path());
  }

  static boolean areAllIn(Collection<StorePlace> places, Collection<StorePlace> others) {
    return places.stream().allMatch(place -> others.stream().anyMatch(other -> isIn(place, other)));
  }

  static boolean isShared(StorePlace place, Collection<StorePlace> others) {
    return others.stream().anyMatch(place::intersects);
  }

  /** What lies in a place on either side. */
  static List<StorePlace> common(Collection<StorePlace> ours, Collection<StorePlace> theirs) {
    List<StorePlace> common = new ArrayList<>();
    for (StorePlace own : ours) {
      for (StorePlace other : theirs) {
        if (own.intersects(other)) {
          common.add(isIn(own, other) ? own : other);
        }
      }
    }
    return topmost(common);
  }

  static StorePlace of(StorePlaceName name) {
    return new StorePlace(name.getRealm(), name.getPath());
  }

  static StorePlace of(StoreAt stored) {
    return new StorePlace(stored.getRealm(), stored.getPath());
  }

  static StorePlaceName toProto(StorePlace place) {
    return StorePlaceName.newBuilder().setRealm(place.realm()).setPath(place.path()).build();
  }

  static StoreAt toRow(StorePlace place) {
    return StoreAt.newBuilder().setRealm(place.realm()).setPath(place.path()).build();
  }
}
