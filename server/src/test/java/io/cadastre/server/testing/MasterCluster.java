package io.cadastre.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.bootstrap.TestHost;
import io.cadastre.server.cluster.upgrade.Migration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three whole masters in this process, as they are wired in the product: Raft over loopback, a
 * RocksDB store each. Faults come from one thread, questions from any.
 */
public final class MasterCluster implements AutoCloseable {
  public static final int SIZE = 3;

  private static final String SUPERUSER = "admin";

  private final Path directory;
  private final PlantedBug bug;
  private final Map<String, String> more;
  private final int migrationLevel;
  private final Optional<RaftNetwork> network;
  private final String clusterId = UUID.randomUUID().toString();
  private final List<Integer> ports = FreePorts.find(3 * SIZE);
  private final AtomicReferenceArray<InProcessMaster> masters = new AtomicReferenceArray<>(SIZE);
  private final List<TestHost> hosts = Stream.generate(TestHost::new).limit(SIZE).toList();
  private final List<String> halted = Collections.synchronizedList(new ArrayList<>());

  public MasterCluster(Path directory) {
    this(directory, PlantedBug.NONE, Map.of());
  }

  /**
   * A member that has a storage in the directory starts on that.
   *
   * @param more settings beside those that make the tests quick
   */
  public MasterCluster(Path directory, PlantedBug bug, Map<String, String> more) {
    this(directory, bug, more, FormatVersion.LEVEL, false, Map.of());
  }

  /**
   * A cluster of the previous release. A member that is started again runs the current one, which
   * serves that level.
   */
  public static MasterCluster ofFormatLevel(Path directory, int level, Map<String, String> more) {
    return new MasterCluster(directory, PlantedBug.NONE, more, level, false, Map.of());
  }

  /**
   * A cluster whose members reach each other through {@link #network}.
   *
   * @param first settings that only the first member has
   */
  public static MasterCluster partitionable(Path directory, Map<String, String> first) {
    return partitionable(directory, Map.of(), first);
  }

  /** The same, with settings for all masters. */
  public static MasterCluster partitionable(
      Path directory, Map<String, String> all, Map<String, String> first) {
    return new MasterCluster(directory, PlantedBug.NONE, all, FormatVersion.LEVEL, true, first);
  }

  private MasterCluster(
      Path directory,
      PlantedBug bug,
      Map<String, String> more,
      int formatLevel,
      boolean relayed,
      Map<String, String> first) {
    this.directory = directory;
    this.bug = bug;
    this.more = Map.copyOf(more);
    this.migrationLevel = Math.min(Migration.LEVEL, formatLevel);
    boolean isNew = IntStream.range(0, SIZE).noneMatch(i -> Files.exists(storage(i)));
    this.network = relayed ? Optional.of(new RaftNetwork(ports(0), ports(1))) : Optional.empty();
    for (int i = 0; i < SIZE; i++) {
      format(i);
    }
    for (int i = 0; i < SIZE; i++) {
      start(i, i == 0 ? first : Map.of(), migrationLevel, formatLevel);
    }
    if (isNew) {
      masters.get(ThreadLocalRandom.current().nextInt(SIZE)).startFirstElection();
    }
    awaitEntries();
  }

  /** One port of each member: 0 for Raft, 1 for clients. */
  private List<Integer> ports(int kind) {
    return IntStream.range(0, SIZE).mapToObj(member -> ports.get(3 * member + kind)).toList();
  }

  /** Of a {@link #partitionable} cluster. */
  public RaftNetwork network() {
    return network.orElseThrow();
  }

  /**
   * Waits until every member has an entry of the log. Before, it is none whose vote counts: its
   * empty log looks like that of a lost disk, so a leader that is killed then has no successor.
   */
  private void awaitEntries() {
    for (int i = 0; i < SIZE; i++) {
      InProcessMaster master = masters.get(i);
      await()
          .atMost(Waits.TIMEOUT)
          .pollInterval(Duration.ofMillis(5))
          // It closes and opens again if it has to begin with a checkpoint.
          .ignoreException(MetadataException.class)
          .until(() -> {
            announceCommit();
            return master.look(AppliedView::stateIndex).orElse(0L) > 0;
          });
    }
  }

  private void announceCommit() {
    int leading = leading();
    if (leading >= 0) {
      masters.get(leading).announceCommit();
    }
  }

  public static String name(int member) {
    return "m" + (member + 1);
  }

  public String address(int member) {
    return "127.0.0.1:" + ports.get(3 * member + 1);
  }

  /** As in the configuration. */
  public String place(int member) {
    return name(member)
        + "="
        + (network.isPresent() ? RaftNetwork.HOST : "127.0.0.1")
        + ":"
        + ports.get(3 * member)
        + ":"
        + ports.get(3 * member + 1)
        + ":"
        + ports.get(3 * member + 2);
  }

  /** Gives a member that does not run an empty disk, prepared for it to join the cluster anew. */
  public void replaceDisk(int member) {
    replaceDisk(member, UUID.fromString(clusterId));
  }

  /** The same for any life of the cluster. */
  public void replaceDisk(int member, UUID group) {
    NodeIdentity.format(
        storage(member), name(member), UUID.fromString(clusterId), group, true, true);
  }

  public List<String> addresses() {
    return IntStream.range(0, SIZE).mapToObj(this::address).toList();
  }

  public MetadataClient client() {
    return MetadataClient.builder()
        .masters(addresses())
        .user(SUPERUSER)
        .callTimeout(Waits.TIMEOUT)
        .build();
  }

  private Map<String, String> settings(int member) {
    Map<String, String> settings = new HashMap<>();
    List<String> members = new ArrayList<>();
    for (int i = 0; i < SIZE; i++) {
      members.add(place(i));
    }
    settings.put("cadastre.cluster.members", String.join(",", members));
    settings.put("cadastre.master.name", name(member));
    settings.put("cadastre.master.storage.dir", storage(member).toString());
    settings.put("cadastre.master.http.enabled", "false");
    // Longer than the pauses of a busy machine: the leader changes only when a test says so.
    settings.put("cadastre.master.raft.election.timeout.min", "1500ms");
    settings.put("cadastre.master.raft.election.timeout.max", "3s");
    settings.put("cadastre.master.raft.segment.size", "1MB");
    settings.put("cadastre.master.raft.log.preservation", "0");
    // It goes by the wall clock, and a run must be the same when it is repeated.
    settings.put("cadastre.master.ufs.breaker.failures", "0");
    settings.put("cadastre.master.store.block.cache", "8MB");
    settings.put("cadastre.master.store.write.buffer", "4MB");
    settings.put("cadastre.master.store.max.wal", "16MB");
    settings.put("cadastre.master.list.page.entries", "50");
    settings.put("cadastre.master.metadata.sync.mark.delay", "10ms");
    // Tests count the store requests of reads.
    settings.put("cadastre.master.metadata.sync.invalidated.rate", "0");
    settings.put("cadastre.master.fitness.disabled", "store");
    settings.put("cadastre.security.superuser", SUPERUSER);
    settings.putAll(more);
    return settings;
  }

  public Path storage(int member) {
    return directory.resolve(name(member));
  }

  private void format(int member) {
    if (Files.exists(storage(member).resolve("identity.properties"))) {
      return;
    }
    try {
      Files.createDirectories(storage(member));
      Files.write(
          storage(member).resolve("identity.properties"),
          List.of(
              "version=1",
              "cluster-id=" + clusterId,
              "node=" + name(member),
              "incarnation=" + UUID.randomUUID(),
              "joined=false"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void start(int member) {
    start(member, Map.of());
  }

  /** Starts it with settings that the others do not have. */
  public void start(int member, Map<String, String> own) {
    start(member, own, migrationLevel, FormatVersion.LEVEL);
  }

  /** Starts it as a release that cannot serve the level of {@link #ofFormatLevel}. */
  public void startMigrating(int member) {
    start(member, Map.of(), Migration.LEVEL, FormatVersion.LEVEL);
  }

  private void start(int member, Map<String, String> own, int oldestLevel, int formatLevel) {
    Map<String, String> settings = settings(member);
    settings.putAll(own);
    PlantedBug planted = bug == PlantedBug.SKIPPED_APPLY && member != 0 ? PlantedBug.NONE : bug;
    masters.set(
        member,
        InProcessMaster.start(
            settings,
            (reason, cause) -> halted.add(name(member) + ": " + reason + " / " + cause),
            planted,
            oldestLevel,
            formatLevel,
            hosts.get(member)));
  }

  public TestHost host(int member) {
    return hosts.get(member);
  }

  public void startAll() {
    for (int i = 0; i < SIZE; i++) {
      if (masters.get(i) == null) {
        start(i);
      }
    }
  }

  /** Stops it as TERM does. */
  public void stop(int member) {
    masters.getAndSet(member, null).stop();
  }

  public void kill(int member) {
    masters.getAndSet(member, null).kill();
  }

  public void killAll() {
    CompletableFuture.allOf(
            IntStream.range(0, SIZE)
                .mapToObj(member -> masters.getAndSet(member, null))
                .filter(Objects::nonNull)
                .map(master -> CompletableFuture.runAsync(master::kill))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  public InProcessMaster master(int member) {
    return masters.get(member);
  }

  public boolean isUp(int member) {
    return masters.get(member) != null;
  }

  /** What masters said when they would have halted their process. */
  public List<String> halted() {
    return halted;
  }

  /** The member that leads by now; waits for one. */
  public int leader() {
    await()
        .atMost(Waits.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> leading() >= 0);
    int leader = leading();
    return leader < 0 ? leader() : leader;
  }

  /** Transfers leadership until this member leads. */
  public void makeLeader(int member) {
    try (MetadataClient client = client()) {
      await()
          .atMost(Waits.TIMEOUT)
          .ignoreException(MetadataException.class)
          .until(() -> {
            if (leader() != member) {
              client.admin().transferLeadership(name(member));
            }
            return leader() == member;
          });
    }
  }

  /** Has all members hash their state at one index, and checks that none differs or has halted. */
  public void assertEqualStates() {
    try (MetadataClient client = client()) {
      CheckStateResult result =
          await()
              .atMost(Waits.TIMEOUT)
              .ignoreException(MetadataException.class)
              .until(
                  () -> client.admin().checkState(),
                  check -> !check.getVerdict().equals("INCOMPLETE"));
      assertThat(result.getVerdict()).as("%s", result).isEqualTo("EQUAL");
      assertThat(result.getMembersList()).hasSize(SIZE);
    }
    assertThat(halted).isEmpty();
  }

  /** The member that leads in the newest term; -1 if none does just now. */
  private int leading() {
    int leading = -1;
    long newest = 0;
    for (int i = 0; i < SIZE; i++) {
      InProcessMaster master = masters.get(i);
      long term = master == null ? 0 : master.leadingTerm();
      if (term > newest) {
        leading = i;
        newest = term;
      }
    }
    return leading;
  }

  /** The newest term in which a member leads; 0 if none does just now. */
  public long term() {
    int leading = leading();
    InProcessMaster master = leading < 0 ? null : masters.get(leading);
    return master == null ? 0 : master.leadingTerm();
  }

  /** Asks the member that leads; empty if none does just now, or it was killed meanwhile. */
  public <T> Optional<T> askLeader(Function<InProcessMaster, Optional<T>> question) {
    int leading = leading();
    InProcessMaster master = leading < 0 ? null : masters.get(leading);
    return master == null ? Optional.empty() : question.apply(master);
  }

  /** A master that halts ends its process; here what is left of it is not waited for. */
  @Override
  public void close() {
    network.ifPresent(RaftNetwork::close);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(this::killAll);
    if (halted.isEmpty()) {
      closed.join();
    } else {
      closed.completeOnTimeout(null, 10, TimeUnit.SECONDS).join();
    }
  }
}
