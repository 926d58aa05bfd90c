package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Journal;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.ufs.decorate.RootGuardUnderFileSystem;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Checks that this master can read the root of each active mount, as often as a {@link
 * StoreSchedule} allows. One thread follows the mounts and picks the probes; any thread reads the
 * findings, without a lock.
 */
final class StoreProbes {
  /** Looking up any name needs the right to enter the root, which its identity does not. */
  private static final String ANY_NAME = ".cadastre-probe";

  private final MountedFileSystems stores;
  private final Journal journal;
  private final Rules rules;
  private final Pauses pauses;
  private final Map<Long, MountPoint> followed = new HashMap<>();
  private final Map<Long, StoreSchedule> byMountId = new ConcurrentHashMap<>();

  StoreProbes(MountedFileSystems stores, Journal journal, Rules rules, Pauses pauses) {
    this.stores = stores;
    this.journal = journal;
    this.rules = rules;
    this.pauses = pauses;
  }

  /**
   * Starts afresh for each mount that is new or has changed.
   *
   * @param leads whether this master leads, and so has just checked such a mount
   */
  void follow(List<MountPoint> mounts, boolean leads, long now) {
    List<MountPoint> active = mounts.stream().filter(mount -> !mount.inactive()).toList();
    Set<Long> ids = active.stream().map(MountPoint::mountId).collect(Collectors.toSet());
    followed.keySet().retainAll(ids);
    byMountId.keySet().retainAll(ids);
    for (MountPoint mount : active) {
      MountPoint known = followed.get(mount.mountId());
      if (known == null || !MountedFileSystems.isSameStore(known, mount)) {
        Probe probe =
            new Probe(
                FitnessCheck.STORE, mount.path().toString(), rules, pauses, () -> attempt(mount));
        followed.put(mount.mountId(), mount);
        byMountId.put(
            mount.mountId(),
            new StoreSchedule(probe, () -> stores.failures(mount), rules, pauses, leads, now));
      }
    }
  }

  Collection<StoreSchedule> schedules() {
    return byMountId.values();
  }

  /** The cause of a failure begins with its error code. */
  private Outcome attempt(MountPoint mount) {
    StoreSchedule schedule = byMountId.get(mount.mountId());
    try (AppliedView view = journal.view()) {
      // Opening the store with outdated settings would close the one that calls are using.
      Optional<MountPoint> current = view.mounts().byId(mount.mountId());
      if (schedule == null
          || current.isEmpty()
          || current.get().inactive()
          || !MountedFileSystems.isSameStore(current.get(), mount)) {
        return Outcome.UNKNOWN;
      }
    }
    boolean passed = false;
    long start = System.nanoTime();
    try {
      UnderFileSystem store = stores.of(mount).unguarded();
      start = System.nanoTime();
      read(
          store,
          mount,
          StoreDeadline.after(Duration.ofNanos(rules.waitNanos(FitnessCheck.STORE)))
              .withCause(RequestCause.PROBE)
              .withRetries(!isKnownToFail(schedule)));
      passed = true;
      return Outcome.PASSED;
    } catch (UfsException e) {
      return Outcome.failed(e.errorCode() + ": " + e.getMessage());
    } catch (MetadataException e) {
      return Outcome.failed(e.code() + ": " + e.getMessage());
    } finally {
      long now = System.nanoTime();
      schedule.timed(passed, now - pauses.awakeSince(start, now), now);
    }
  }

  /** Retries keep a busy store from becoming a problem. Once it is one, they only cost requests. */
  private boolean isKnownToFail(StoreSchedule schedule) {
    return schedule
        .probe()
        .finding(System.nanoTime())
        .filter(one -> one.failing() && one.spanNanos() >= rules.waitNanos(FitnessCheck.STORE))
        .isPresent();
  }

  /** One request, or two system calls. A bucket's identity is only its name. */
  private static void read(UnderFileSystem store, MountPoint mount, StoreDeadline deadline) {
    if (mount.isBucket()) {
      require(store.status("", deadline));
      return;
    }
    new RootGuardUnderFileSystem(store, mount.rootIdentity()).checkRoot(deadline);
    if (mount.storeUri().startsWith("file:")) {
      require(store.status(ANY_NAME, deadline));
    }
  }

  private static void require(StoreLookup lookup) {
    if (lookup instanceof StoreLookup.Unknown unknown) {
      throw unknown.cause();
    }
  }
}
