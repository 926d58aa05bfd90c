package io.cadastre.server.model;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.journal.raft.InMemoryGroup;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.simulation.network.Network;
import io.cadastre.server.simulation.scheduler.Machine;
import io.cadastre.server.simulation.scheduler.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three whole masters, each on a simulated machine, with an in-memory Raft log and a real RocksDB.
 * Used by simulated threads.
 */
final class SimulatedCluster implements AutoCloseable {
  static final int SIZE = 3;

  /** Virtual time after which a cluster that makes no progress has failed. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final UUID CLUSTER_ID = new UUID(1, 1);
  private static final long POLL_NANOS = 5_000_000;

  /** The lease leaves a margin of 10 % for clocks that run at different rates. */
  private static final double MAX_CLOCK_DRIFT = 0.04;

  private static final long MAX_WALL_SKEW_MILLIS = 2_000;

  /** Whether the masters' clocks differ. */
  enum Clocks {
    EXACT,
    SKEWED;

    /** The maximum difference between two wall clocks, at a virtual time. */
    long maxDifferenceNanos(long nanos) {
      return this == EXACT
          ? 0
          : 2 * (MAX_WALL_SKEW_MILLIS * 1_000_000 + (long) (MAX_CLOCK_DRIFT * nanos));
    }
  }

  static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry("cadastre.security.superuser", Namespace.USER),
          // A simulated connection has no socket, and so no owner.
          Map.entry("cadastre.security.insecure.network", "true"),
          Map.entry("cadastre.security.supergroup", Namespace.GROUP),
          Map.entry("cadastre.master.http.enabled", "false"),
          // The checks use real files and sockets, and their reports travel over Ratis.
          Map.entry("cadastre.master.fitness.disabled", "all"),
          Map.entry("cadastre.master.raft.election.timeout.min", "200ms"),
          Map.entry("cadastre.master.raft.election.timeout.max", "400ms"),
          Map.entry("cadastre.master.ufs.deadline", "500ms"),
          Map.entry("cadastre.master.store.block.cache", "8MB"),
          Map.entry("cadastre.master.store.write.buffer", "4MB"),
          Map.entry("cadastre.master.store.max.wal", "16MB"),
          Map.entry("cadastre.master.list.page.entries", "50"),
          Map.entry("cadastre.master.metadata.sync.mark.delay", "10ms"),
          // The model does not predict which requests an open circuit breaker refuses.
          Map.entry("cadastre.master.ufs.breaker.failures", "0"),
          // Resting depends on the real CPU load.
          Map.entry("cadastre.master.metadata.sync.rest", "0"),
          // The model changes only at its steps, so it cannot predict a background sync. BucketRun
          // turns it on.
          Map.entry("cadastre.master.metadata.sync.invalidated.rate", "0"),
          Map.entry("cadastre.master.metadata.sync.read.ahead", "0"),
          // Nothing is loaded unless a step asks for it, so the model knows what is loaded.
          Map.entry("cadastre.user.file.metadata.load.type", "NEVER"));

  private record Member(Machine machine, InProcessMaster master) {}

  private final Scheduler scheduler;
  private final Network network;
  private final InMemoryGroup log;
  private final Path directory;
  private final PlantedBug bug;
  private final Map<String, String> overrides;
  private final Clocks clocks;
  private final Member[] members = new Member[SIZE];
  private final List<String> halted = new ArrayList<>();

  SimulatedCluster(
      Scheduler scheduler,
      Network network,
      Path directory,
      PlantedBug bug,
      Map<String, String> overrides,
      Clocks clocks) {
    this.scheduler = scheduler;
    this.network = network;
    this.log = new InMemoryGroup(network);
    this.directory = directory;
    this.bug = bug;
    this.overrides = overrides;
    this.clocks = clocks;
    for (int member = 0; member < SIZE; member++) {
      NodeIdentity.format(storage(member), name(member), CLUSTER_ID, CLUSTER_ID, false, false);
    }
    for (int member = 0; member < SIZE; member++) {
      start(member);
    }
  }

  static String name(int member) {
    return "m" + (member + 1);
  }

  private static int port(int member, int offset) {
    return 10_000 + 10 * member + offset;
  }

  String address(int member) {
    return "127.0.0.1:" + port(member, 1);
  }

  List<String> addresses() {
    return IntStream.range(0, SIZE).mapToObj(this::address).toList();
  }

  MetadataClient client(ReadFrom readFrom) {
    return MetadataClient.builder()
        .masters(addresses())
        .user(Namespace.USER)
        .readFrom(readFrom)
        .callTimeout(TIMEOUT)
        .build();
  }

  private Path storage(int member) {
    return directory.resolve(name(member));
  }

  private Map<String, String> settings(int member) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(bug.settings());
    settings.putAll(overrides);
    settings.put("cadastre.master.name", name(member));
    settings.put("cadastre.master.storage.dir", storage(member).toString());
    settings.put(
        "cadastre.cluster.members",
        IntStream.range(0, SIZE)
            .mapToObj(
                i -> name(i) + "=127.0.0.1:" + port(i, 0) + ":" + port(i, 1) + ":" + port(i, 2))
            .collect(Collectors.joining(",")));
    return settings;
  }

  /** Starts every member that is down, each with new clocks. */
  void startAll() {
    for (int member = 0; member < SIZE; member++) {
      if (!isUp(member)) {
        start(member);
      }
    }
  }

  private void start(int member) {
    Machine machine =
        clocks == Clocks.EXACT
            ? scheduler.addMachine(name(member), 1, 0)
            : scheduler.addMachine(
                name(member),
                1 + scheduler.random().nextDouble(-MAX_CLOCK_DRIFT, MAX_CLOCK_DRIFT),
                scheduler.random().nextLong(-MAX_WALL_SKEW_MILLIS, MAX_WALL_SKEW_MILLIS));
    network.attach(machine);
    PlantedBug planted = bug == PlantedBug.SKIPPED_APPLY && member != 0 ? PlantedBug.NONE : bug;
    InProcessMaster master =
        machine.call(() ->
            InProcessMaster.start(
                settings(member),
                (reason, cause) -> halted.add(name(member) + ": " + reason + " / " + cause),
                planted,
                log));
    members[member] = new Member(machine, master);
  }

  /** Cuts a member off from the network, and then stops it. */
  void kill(int member) {
    Member killed = members[member];
    members[member] = null;
    network.detach(killed.machine());
    killed.machine().run(killed.master()::kill);
    killed.machine().stop();
  }

  void killAll() {
    IntStream.range(0, SIZE).filter(this::isUp).forEach(member -> network.detach(machine(member)));
    IntStream.range(0, SIZE).filter(this::isUp).forEach(this::kill);
  }

  /** Deletes the inode store of a member that is down; it then replays the whole log. */
  void loseInodeStore(int member) {
    Directories.delete(new StorageDirectory(storage(member)).store());
  }

  boolean isUp(int member) {
    return members[member] != null;
  }

  Machine machine(int member) {
    return members[member].machine();
  }

  /** The master that runs on a machine; empty if it was killed. */
  Optional<InProcessMaster> masterOn(Machine machine) {
    return Arrays.stream(members)
        .filter(member -> member != null && member.machine() == machine)
        .map(Member::master)
        .findFirst();
  }

  /** Runs code inside a master; empty if it is down. */
  <T> Optional<T> inside(int member, Function<InProcessMaster, Optional<T>> code) {
    Member target = members[member];
    return target == null
        ? Optional.empty()
        : target.machine().call(() -> code.apply(target.master()));
  }

  /** Has a member give up leadership if it has it; does not wait. */
  void stepDown(int member) {
    Member target = members[member];
    if (target != null) {
      target.machine().run(target.master()::stepDown);
    }
  }

  /** The term in which a member leads, or 0. */
  long leadingTerm(int member) {
    return isUp(member) ? members[member].master().leadingTerm() : 0;
  }

  /** What masters reported when they would have halted their process. */
  List<String> halted() {
    return halted;
  }

  /** The member that leads; waits for one. */
  int leader() {
    long deadline = scheduler.now() + TIMEOUT.toNanos();
    while (leading() < 0) {
      if (scheduler.now() > deadline) {
        throw new AssertionError("No leader was elected; halted: " + halted);
      }
      scheduler.sleep(POLL_NANOS);
    }
    return leading();
  }

  /** The member that leads in the newest term, or -1. */
  private int leading() {
    long term = term();
    return IntStream.range(0, SIZE)
        .filter(member -> term != 0 && leadingTerm(member) == term)
        .findFirst()
        .orElse(-1);
  }

  /** The newest term in which a member leads, or 0. */
  long term() {
    return IntStream.range(0, SIZE).mapToLong(this::leadingTerm).max().orElseThrow();
  }

  /** Runs code inside the leader; empty if there is none. */
  <T> Optional<T> askLeader(Function<InProcessMaster, Optional<T>> question) {
    int leading = leading();
    return leading < 0 ? Optional.empty() : inside(leading, question);
  }

  @Override
  public void close() {
    killAll();
  }
}
