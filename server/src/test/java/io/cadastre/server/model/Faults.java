package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.simulation.scheduler.Machine;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Injects faults while the steps run: one after the other, each on a thread of its own. At most one
 * member is down at a time, except while all are.
 */
final class Faults {
  private static final long MAX_NANOS_BETWEEN_RESETS = MILLISECONDS.toNanos(100);
  private static final long NANOS_BETWEEN_READS = MILLISECONDS.toNanos(100);

  private final World world;
  private final SimulatedCluster cluster;
  private final MetadataClient client;
  private final Map<Fault.Kind, Integer> done = new EnumMap<>(Fault.Kind.class);
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
  private int late;

  Faults(World world) {
    this.world = world;
    this.cluster = world.cluster;
    this.client = world.client.withTimeout(Duration.ofSeconds(5));
  }

  /** Starts a fault; waits only for the previous one. */
  void begin(Fault fault) {
    settle();
    done.merge(fault.kind(), 1, Integer::sum);
    last = CompletableFuture.runAsync(() -> happen(fault));
  }

  /** Waits until the last fault is over; only a member that was killed may be down then. */
  void settle() {
    last.join();
  }

  /** Waits until the last fault is over, even if it fails. */
  void finish() {
    last.exceptionally(failure -> null).join();
  }

  /** Whether no fault is in progress. */
  boolean areOver() {
    return last.isDone();
  }

  /** Waits for the last fault, and starts the members that are down. */
  void heal() {
    settle();
    cluster.startAll();
  }

  Map<Fault.Kind, Integer> done() {
    return done;
  }

  private void happen(Fault fault) {
    world.scheduler.sleep(MICROSECONDS.toNanos(fault.delayMicros()));
    world.history.note("   fault " + fault + " begins");
    String end = "is over";
    try {
      inject(fault, world.scheduler.now() + MILLISECONDS.toNanos(fault.millis()));
    } catch (MetadataException e) {
      end = "did not succeed: " + e.getMessage();
    }
    world.history.note("   fault " + fault.kind() + " " + end);
  }

  private void inject(Fault fault, long until) {
    cluster.startAll();
    int member = fault.member();
    switch (fault.kind()) {
      case TRANSFER -> client.admin().transferLeadership(SimulatedCluster.name(member));
      case STEP_DOWN -> cluster.stepDown(cluster.leader());
      case KILL_LEADER -> cluster.kill(cluster.leader());
      case KILL_FOLLOWER -> cluster.kill(follower(member));
      case RESTART -> {
        // Done above.
      }
      case KILL_ALL -> {
        cluster.killAll();
        cluster.startAll();
      }
      case REPLAY -> {
        cluster.kill(member);
        cluster.loseInodeStore(member);
        cluster.startAll();
      }
      case SNAPSHOT -> client.admin().checkpoint(cluster.address(member));
      case LATE_ENTRY -> lateEntry();
      case PAUSE_LEADER -> pause(cluster.leader(), until);
      case PAUSE -> pause(member, until);
      case STALL_APPLY -> {
        world.scheduler.stall(cluster.machine(cluster.leader()), "-apply", until);
        observeUntil(until);
      }
      case ISOLATE_LEADER -> isolate(cluster.leader(), until);
      case ISOLATE -> {
        cutBothWays(Machine.current().name(), SimulatedCluster.name(member), until);
        isolate(member, until);
      }
      case CUT_ONE_WAY -> {
        String leader = SimulatedCluster.name(cluster.leader());
        world.network.cut(leader, SimulatedCluster.name(follower(member)), until);
        sleepUntil(until);
      }
      case BAD_NETWORK -> {
        world.network.degrade(until);
        sleepUntil(until);
      }
      case RESETS -> resetConnections(until);
      case STORE_ERRORS -> failStores(StoreFaults.Mode.ERRORS, until);
      case LOST_STORE_ANSWERS -> failStores(StoreFaults.Mode.LOST_ANSWERS, until);
      case LATE_STORE_ANSWERS -> delayStores(until, /* deposes= */ member != 0);
    }
  }

  private int follower(int choice) {
    return (cluster.leader() + 1 + choice % 2) % SimulatedCluster.SIZE;
  }

  private void sleepUntil(long time) {
    world.scheduler.sleep(Math.max(0, time - world.scheduler.now()));
  }

  /** Reads while the members' states differ, because the steps may be blocked for all that time. */
  private void observeUntil(long time) {
    while (world.scheduler.now() < time) {
      sleepUntil(Math.min(time, world.scheduler.now() + NANOS_BETWEEN_READS));
      world.observers.read(100);
    }
  }

  private void pause(int member, long until) {
    cluster.machine(member).pauseUntil(until);
    sleepUntil(until);
  }

  private void isolate(int member, long until) {
    for (int other = 0; other < SimulatedCluster.SIZE; other++) {
      if (other != member) {
        cutBothWays(SimulatedCluster.name(member), SimulatedCluster.name(other), until);
      }
    }
    observeUntil(until);
  }

  private void cutBothWays(String one, String other, long until) {
    world.network.cut(one, other, until);
    world.network.cut(other, one, until);
  }

  private void resetConnections(long until) {
    while (world.scheduler.now() < until) {
      world.network.resetConnections();
      world.scheduler.sleep(world.scheduler.random().nextLong(MAX_NANOS_BETWEEN_RESETS));
    }
  }

  private void failStores(StoreFaults.Mode mode, long until) {
    world.storeFaults.set(mode);
    sleepUntil(until);
    world.storeFaults.set(StoreFaults.Mode.NONE);
  }

  /** A leader that is deposed leaves its late request to its successor. */
  private void delayStores(long until, boolean deposes) {
    world.storeFaults.set(StoreFaults.Mode.LATE_ANSWERS);
    long before = world.storeFaults.injected();
    while (deposes && world.storeFaults.injected() == before && world.scheduler.now() < until) {
      world.scheduler.sleep(MILLISECONDS.toNanos(5));
    }
    if (deposes && world.storeFaults.injected() > before) {
      world.storeFaults.set(StoreFaults.Mode.NONE);
      cluster.stepDown(cluster.leader());
    }
    sleepUntil(until);
    world.storeFaults.set(StoreFaults.Mode.NONE);
  }

  private void lateEntry() {
    cluster
        .inside(cluster.leader(), leader -> Optional.of(leader.lateEntry("late-" + late++)))
        .orElseThrow()
        .exceptionally(failure -> {
          world.history.note("   the late entry was not logged: " + failure.getMessage());
          return null;
        })
        .join();
  }
}
