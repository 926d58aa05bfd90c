package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Journals the place of each mount that lacks one, because an earlier release created the mount or
 * its store did not respond. It also replaces the one name that earlier releases gave to all NFS
 * servers behind tunnels.
 */
public final class MountPlaces implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(MountPlaces.class);
  private static final long PERIOD_MILLIS = 10_000;

  private final MountedFileSystems stores;

  public MountPlaces(MountedFileSystems stores) {
    this.stores = stores;
  }

  @Override
  public String name() {
    return "place-mounts";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    List<MountPoint> unplaced;
    try (AppliedView view = leadership.view()) {
      unplaced = view.mounts().all().stream().filter(mount -> isUnplaced(view, mount)).toList();
    }
    for (MountPoint mount : unplaced) {
      try {
        StorePlace place =
            MountedFileSystems.place(stores.of(mount).store(), mount.options(), stores.deadline());
        journal(leadership, mount, place);
      } catch (UfsException | MetadataException e) {
        LOG.debug(
            "Cannot determine the location of the store of {} yet: {}",
            mount.path(),
            e.getMessage());
      }
    }
    return PERIOD_MILLIS;
  }

  private static boolean isUnplaced(AppliedView view, MountPoint mount) {
    String realm = view.storedMount(mount.mountId()).getPlaceRealm();
    return !mount.inactive() && (realm.isEmpty() || new StorePlace(realm, "").isNfsTunnel());
  }

  private static void journal(Leadership leadership, MountPoint mount, StorePlace place)
      throws InterruptedException {
    try (LockedPaths locks =
        leadership
            .locks()
            .await(
                LockRequest.nameLock("mounts"), System.nanoTime() + TimeUnit.SECONDS.toNanos(10))) {
      PutMount row;
      try (AppliedView view = leadership.view()) {
        // Its options may name the store otherwise by now.
        if (!view.mounts().byId(mount.mountId()).equals(java.util.Optional.of(mount))) {
          return;
        }
        row =
            view.storedMount(mount.mountId()).toBuilder()
                .setPlaceRealm(place.realm())
                .setPlacePath(place.path())
                .build();
      }
      leadership.append(List.of(Records.of(row))).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}
