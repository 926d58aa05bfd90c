package io.cadastre.cli.drill;

import io.cadastre.cli.drill.MountLookup.Status;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Looks up the root of each mount before the first fault, and of those that worked after each
 * failover. A lookup is a stat with the sync interval 0. It makes the leader ask the store, and
 * needs only the right to reach the mount point. Used by the drill's thread.
 */
final class MountLookups {
  private static final ReadOptions FROM_STORE =
      ReadOptions.DEFAULT.withSyncIntervalMillis(0).withAllowStale(false);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** For a busy leader. A store's error is final, because the leader has already retried. */
  private static final int ATTEMPTS = 3;

  private static final Set<ErrorCode> NOT_SERVED =
      Set.of(ErrorCode.NOT_LEADER, ErrorCode.BUSY, ErrorCode.UNAVAILABLE);

  private final MetadataClient client;
  private final List<MountLookup> all = new ArrayList<>();
  private final Set<Long> workingIds = new HashSet<>();

  MountLookups(MetadataClient client) {
    this.client = client.withReadFrom(ReadFrom.LEADER).withTimeout(TIMEOUT);
  }

  List<MountLookup> all() {
    return List.copyOf(all);
  }

  /** Finds the mounts that work. The others are skipped from now on. */
  void beforeFaults(QuorumMember leader) throws InterruptedException {
    List<MountEntry> active = new ArrayList<>();
    for (MountEntry mount : client.listMounts().value().getMountsList()) {
      if (mount.getCondition().startsWith("INACTIVE")) {
        all.add(
            new MountLookup(
                0, mount.getPath(), leader.getNode(), Status.SKIPPED, "The mount is inactive"));
      } else {
        active.add(mount);
      }
    }
    List<MountLookup> lookups = lookUp(0, active, leader);
    for (int i = 0; i < lookups.size(); i++) {
      MountLookup lookup = lookups.get(i);
      if (lookup.status() == Status.OK) {
        workingIds.add(active.get(i).getMountId());
      }
      all.add(
          lookup.status() != Status.FAILED
              ? lookup
              : new MountLookup(
                  0,
                  lookup.mount(),
                  lookup.leader(),
                  Status.SKIPPED,
                  "It failed before the first fault: " + lookup.detail()));
    }
  }

  /** Returns the failures. A mount that was removed meanwhile is none. */
  List<MountLookup> afterFailover(int round, QuorumMember leader) throws InterruptedException {
    if (workingIds.isEmpty()) {
      return List.of();
    }
    List<MountEntry> mounts =
        client.listMounts().value().getMountsList().stream()
            .filter(mount -> workingIds.contains(mount.getMountId()))
            .toList();
    List<MountLookup> lookups = lookUp(round, mounts, leader);
    all.addAll(lookups);
    return lookups.stream().filter(lookup -> lookup.status() == Status.FAILED).toList();
  }

  /** Concurrently, because the fault is still in effect. */
  private List<MountLookup> lookUp(int round, List<MountEntry> mounts, QuorumMember leader)
      throws InterruptedException {
    MetadataClient pinned = client.pinnedTo(leader.getClientAddress()).withRetries(false);
    List<CompletableFuture<?>> running = new ArrayList<>();
    mounts.forEach(mount -> running.add(stat(pinned, mount.getPath(), ATTEMPTS)));
    List<MountLookup> lookups = new ArrayList<>();
    for (int i = 0; i < mounts.size(); i++) {
      Status status = Status.OK;
      String detail = "";
      try {
        running.get(i).get();
      } catch (ExecutionException e) {
        MetadataException error = errorOf(e.getCause());
        boolean untested =
            NOT_SERVED.contains(error.code()) || error.code() == ErrorCode.PERMISSION_DENIED;
        status = untested ? Status.SKIPPED : Status.FAILED;
        detail = error.code() + ": " + error.getMessage();
      }
      lookups.add(
          new MountLookup(round, mounts.get(i).getPath(), leader.getNode(), status, detail));
    }
    return lookups;
  }

  private static MetadataException errorOf(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof MetadataException error) {
      return error;
    }
    throw new IllegalStateException("The lookup of a mount has failed unexpectedly", cause);
  }

  private static CompletableFuture<Void> stat(MetadataClient leader, String path, int attempts) {
    CompletableFuture<Void> done =
        leader.async().getStatus(path, FROM_STORE).thenAccept(unused -> {});
    return done.exceptionallyCompose(failure ->
        attempts == 1 || !NOT_SERVED.contains(errorOf(failure).code())
            ? done
            : new CompletableFuture<Void>()
                .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                .thenCompose(unused -> stat(leader, path, attempts - 1)));
  }
}
