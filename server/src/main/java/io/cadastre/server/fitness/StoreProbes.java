package io.cadastre.server.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Journal;
import io.cadastre.server.fitness.Probe.Outcome;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.ufs.decorate.RootGuardUnderFileSystem;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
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
  /** Spreads the first probes of a master with many mounts. */
  private static final int MAX_STARTS = 4;

  /** Bounds the reports and their comparison while a store with many mounts is down. */
  private static final int MAX_FINDINGS = 64;

  /** Looking up any name needs the right to enter the root, which its identity does not. */
  private static final String ANY_NAME = ".cadastre-probe";

  private record Watched(MountPoint mount, StoreSchedule schedule) {}

  private final MountedFileSystems stores;
  private final Journal journal;
  private final Rules rules;
  private final Pauses pauses;
  private final Map<Long, Watched> byMountId = new ConcurrentHashMap<>();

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
    byMountId.keySet().retainAll(ids);
    for (MountPoint mount : active) {
      Watched known = byMountId.get(mount.mountId());
      if (known == null || !MountedFileSystems.isSameStore(known.mount(), mount)) {
        // Opening a store can load a plug-in first, which takes seconds.
        long hang = 3 * rules.waitNanos(FitnessCheck.STORE);
        Probe probe =
            new Probe(
                FitnessCheck.STORE, mount.path().toString(), hang, pauses, () -> attempt(mount));
        byMountId.put(
            mount.mountId(), new Watched(mount, new StoreSchedule(probe, rules, leads, now)));
      }
    }
  }

  /** The probes that the caller must start now. */
  List<Probe> due(List<Standing> others, boolean leads, long now) {
    List<Probe> due = new ArrayList<>();
    for (Watched watched : byMountId.values()) {
      if (due.size() < MAX_STARTS
          && watched.schedule().take(stores.failures(watched.mount()), others, leads, now)) {
        due.add(watched.schedule().probe());
      }
    }
    return due;
  }

  /**
   * The failing mounts, and the passing ones that fail on another voter. They are sorted by path,
   * so that all masters cut a long list at the same mount.
   */
  List<Finding> findings(List<Standing> others, long now) {
    return byMountId.values().stream()
        .flatMap(watched -> watched.schedule().finding(now).stream())
        .filter(one -> one.failing() || others.stream().anyMatch(other -> other.shares(one)))
        .sorted(Comparator.comparing(Finding::subject))
        .limit(MAX_FINDINGS)
        .toList();
  }

  /** The cause of a failure begins with its error code. */
  private Outcome attempt(MountPoint mount) {
    try (AppliedView view = journal.view()) {
      // Opening the store with outdated settings would close the one that calls are using.
      Optional<MountPoint> current = view.mounts().byId(mount.mountId());
      if (current.isEmpty()
          || current.get().inactive()
          || !MountedFileSystems.isSameStore(current.get(), mount)) {
        return Outcome.UNKNOWN;
      }
    }
    try {
      UnderFileSystem store = stores.of(mount).unguarded();
      read(
          store,
          mount,
          StoreDeadline.after(Duration.ofNanos(rules.waitNanos(FitnessCheck.STORE)))
              .withCause(RequestCause.PROBE)
              .withRetries(!isKnownToFail(mount)));
      return Outcome.PASSED;
    } catch (UfsException e) {
      return Outcome.failed(e.errorCode() + ": " + e.getMessage());
    } catch (MetadataException e) {
      return Outcome.failed(e.code() + ": " + e.getMessage());
    }
  }

  /** Retries keep a busy store from becoming a problem. Once it is one, they only cost requests. */
  private boolean isKnownToFail(MountPoint mount) {
    return Optional.ofNullable(byMountId.get(mount.mountId()))
        .flatMap(watched -> watched.schedule().probe().finding(System.nanoTime()))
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
