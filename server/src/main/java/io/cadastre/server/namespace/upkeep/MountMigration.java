package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.bucket.AwsHosts;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the mounts that an earlier release took for AWS. That release did not verify their
 * listings, so their entries may be incomplete. There are two steps, and neither needs the store:
 *
 * <ol>
 *   <li>The leader invalidates the mount, so that reads and the background sync compare it again.
 *   <li>Once all members run this version, it journals the mount's true identity and place.
 * </ol>
 *
 * <p>Until the second step, an older master can lead, use the mount, and trust its listings again.
 * So each new leader repeats the first step. An inactive mount is migrated after its activation.
 */
public final class MountMigration implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(MountMigration.class);
  private static final long PERIOD_MILLIS = 10_000;
  private static final long PENDING_MILLIS = 2_000;

  /** Short, because changes in the mount queue up after this task while it waits. */
  private static final long LOCK_MILLIS = 500;

  private final MountedFileSystems stores;
  private final BooleanSupplier oneVersion;

  /** The ids of the mounts that were invalidated in the term of {@link #current}. */
  private final Set<Long> invalidated = new HashSet<>();

  private Leadership current;

  /**
   * @param oneVersion whether all members are known to run this master's version; may block
   */
  public MountMigration(MountedFileSystems stores, BooleanSupplier oneVersion) {
    this.stores = stores;
    this.oneVersion = oneVersion;
  }

  @Override
  public String name() {
    return "migrate-mounts";
  }

  @Override
  public synchronized long runOnce(Leadership leadership) throws InterruptedException {
    if (leadership != current) {
      current = leadership;
      invalidated.clear();
    }
    List<MountPoint> candidates;
    try (AppliedView view = leadership.view()) {
      candidates = view.mounts().all().stream().filter(MountMigration::mayNameAws).toList();
    }
    boolean pending = false;
    for (MountPoint mount : candidates) {
      try {
        pending |= !migrate(leadership, mount);
      } catch (UfsException | MetadataException e) {
        LOG.debug(
            "Cannot check the identity of the mount {} yet: {}", mount.path(), e.getMessage());
      }
    }
    return pending ? PENDING_MILLIS : PERIOD_MILLIS;
  }

  /** Avoids opening other stores. A very long identity has lost the name of its service. */
  private static boolean mayNameAws(MountPoint mount) {
    String identity = mount.rootIdentity();
    return mount.isS3()
        && !mount.inactive()
        && (identity.startsWith("s3:" + AwsHosts.S3 + ":") || !identity.startsWith("s3:"));
  }

  /** Returns false if the mount waits for the other members. */
  private boolean migrate(Leadership leadership, MountPoint mount) throws InterruptedException {
    UnderFileSystem store = stores.of(mount).store();
    Optional<String> identity = store.correctedIdentity(mount.rootIdentity());
    if (identity.isEmpty()) {
      return true;
    }
    if (!invalidated.contains(mount.mountId())) {
      JournalRecord invalidation;
      try (AppliedView view = leadership.view()) {
        invalidation = Invalidations.ofPath(view, mount.path());
      }
      Journaling.append(leadership, invalidation);
      invalidated.add(mount.mountId());
      LOG.warn(
          "An earlier release took the store of {} for AWS, and may have missed keys; comparing the mount again",
          mount.path());
    }
    if (!oneVersion.getAsBoolean()) {
      return false;
    }
    StorePlace place = MountedFileSystems.place(store, mount.options(), stores.deadline());
    rename(leadership, mount, identity.get(), place);
    return true;
  }

  /** Takes the locks of an update of the mount, because the new identity reopens its store. */
  private static void rename(
      Leadership leadership, MountPoint mount, String identity, StorePlace place)
      throws InterruptedException {
    LockRequest request = LockRequest.forWrite(mount.path()).and(LockRequest.nameLock("mounts"));
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOCK_MILLIS);
    try (LockedPaths locks = leadership.locks().await(request, deadlineNanos)) {
      PutMount.Builder row;
      try (AppliedView view = leadership.view()) {
        if (!view.mounts().byId(mount.mountId()).equals(Optional.of(mount))) {
          return;
        }
        row = view.storedMount(mount.mountId()).toBuilder().setRootIdentity(identity);
        row.setPlaceRealm(place.realm()).setPlacePath(place.path());
      }
      Journaling.append(leadership, Records.of(row.build()));
      LOG.info("The mount {} now has the identity {}", mount.path(), identity);
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}
