package io.cadastre.server.cluster.fitness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real masters on Ratis, of which one is partly broken. The check `partial-failures` has more. */
class FitnessTest {
  private static final Map<String, String> IMPATIENT =
      Map.of(
          "cadastre.master.fitness.timeout", "1500ms", "cadastre.master.fitness.disabled", "none");

  @TempDir Path directory;

  private MasterCluster cluster() {
    return new MasterCluster(directory, PlantedBug.NONE, IMPATIENT);
  }

  private static List<String> codes(MasterCluster cluster, int member) {
    return cluster.master(member).health().warningCodes();
  }

  private static void awaitHandover(MasterCluster cluster, int unfit, String check) {
    await().until(() -> cluster.master(unfit).gauge(MetricNames.FITNESS_PROBLEMS, check) > 0);
    await().until(() -> cluster.leader() != unfit);
  }

  @Test
  void aLeaderWhoseApplierHangsHandsOverAndAsksForARestart() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      int hung = cluster.leader();
      cluster.master(hung).stallUntil(end);
      try {
        client.createDirectory("/once", DirectoryOptions.DEFAULT);
        assertThat(cluster.leader()).isNotEqualTo(hung);
        await().until(() -> !cluster.master(hung).health().live());
        assertThat(cluster.master(hung).health().ready()).isFalse();
        assertThat(cluster.master(hung).health().warnings())
            .anyMatch(text -> text.contains("unfit to lead: it applies no journal entries"));
      } finally {
        end.complete(null);
      }
      await().until(() -> cluster.master(hung).health().live() && codes(cluster, hung).isEmpty());
      cluster.assertEqualStates();
    }
  }

  @Test
  void anIdleFollowerThatHangsDoesNotCountWhenAnotherIsRemoved() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      int leader = cluster.leader();
      await()
          .until(() ->
              IntStream.range(0, MasterCluster.SIZE)
                  .allMatch(i -> cluster.master(i).health().ready()));
      cluster.master((leader + 1) % MasterCluster.SIZE).stallWhileIdleUntil(end);
      ChangeMembersRequest remove =
          ChangeMembersRequest.newBuilder()
              .setRemove(MasterCluster.name((leader + 2) % MasterCluster.SIZE))
              .setPreview(true)
              .build();
      try {
        await()
            .untilAsserted(() ->
                assertThatThrownBy(() -> client.admin().changeMembers(remove))
                    .hasMessageContaining("no leader could be elected"));
      } finally {
        end.complete(null);
      }
    }
  }

  @Test
  void aLeaderWhoseClientPortIsBlockedHandsOver() {
    try (MasterCluster cluster = MasterCluster.partitionable(directory, IMPATIENT, Map.of())) {
      int blocked = cluster.leader();
      cluster.network().blockClientPort(blocked);
      awaitHandover(cluster, blocked, "ports");
      await()
          .untilAsserted(() ->
              assertThat(cluster.master(cluster.leader()).health().warnings())
                  .anyMatch(text -> text.contains("cannot reach its client port")));
    }
  }

  @Test
  void aFollowerThatCannotConnectToTheLeaderIsNotReady() {
    try (MasterCluster cluster = MasterCluster.partitionable(directory, IMPATIENT, Map.of())) {
      int leader = cluster.leader();
      int follower = (leader + 1) % MasterCluster.SIZE;
      // Without the check, the leader stays although its port is blocked.
      cluster.stop(leader);
      cluster.start(leader, Map.of("cadastre.master.fitness.disabled", "ports"));
      cluster.makeLeader(leader);
      cluster.stop(follower);
      cluster.network().blockClientPort(leader);
      cluster.start(follower);
      await()
          .untilAsserted(() ->
              assertThat(cluster.master(follower).health().warnings())
                  .anyMatch(text -> text.contains("the client port of the leader")));
      assertThat(cluster.master(follower).health().ready()).isFalse();

      cluster.stop(leader);
      await().until(() -> cluster.master(follower).health().ready());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "log_inprogress_.*", ".*"})
  void aMasterHaltsIfFilesOfItsStorageAreDeleted(String names) throws IOException {
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      client.createDirectory("/before", DirectoryOptions.DEFAULT);
      int victim = cluster.leader();
      awaitVolumeProbes(cluster, victim);
      assertThat(cluster.halted()).isEmpty();
      try (Stream<Path> files = Files.walk(cluster.storage(victim))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (file.getFileName().toString().matches(names)) {
            Files.deleteIfExists(file);
          }
        }
      }
      await()
          .untilAsserted(() ->
              assertThat(List.copyOf(cluster.halted()))
                  .anyMatch(text ->
                      text.startsWith(
                          MasterCluster.name(victim) + ": Its storage has lost the file")));
    }
  }

  /** A problem takes several rounds of all probes. The followers share it, so nothing moves. */
  private static void awaitVolumeProbes(MasterCluster cluster, int member) {
    IntStream.range(0, MasterCluster.SIZE).forEach(one -> cluster.host(one).setDiskSpace(1));
    await()
        .until(() -> cluster.master(member).gauge(MetricNames.FITNESS_PROBLEMS, "disk_space") > 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-watchdog", "-fitness-pacer"})
  void aMasterHaltsIfAThreadOfItsChecksDies(String suffix) {
    Set<Thread> earlier = Thread.getAllStackTraces().keySet();
    try (MasterCluster cluster = cluster()) {
      String name = MasterCluster.name(cluster.leader()) + suffix;
      Thread thread =
          Thread.getAllStackTraces().keySet().stream()
              .filter(one -> one.getName().equals(name) && !earlier.contains(one))
              .findAny()
              .orElseThrow();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, new StackOverflowError());
      assertThat(cluster.halted()).singleElement().asString().contains("A vital thread has died");
    }
  }

  @Test
  void aNearlyFullDiskMovesLeadershipOnlyToAVoterWithSpace() {
    try (MasterCluster cluster = cluster()) {
      int roomy = (cluster.leader() + 1) % MasterCluster.SIZE;
      IntStream.range(0, MasterCluster.SIZE)
          .filter(member -> member != roomy)
          .forEach(member -> cluster.host(member).setDiskSpace(1));
      await().until(() -> cluster.leader() == roomy);
    }
  }

  @Test
  void aWrongClockIsReportedAndNeverBecomesClusterTime() {
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      int wrong = cluster.leader();
      cluster.host(wrong).setClockOffset(Duration.ofHours(2));
      awaitHandover(cluster, wrong, "clock");
      assertThat(codes(cluster, wrong)).contains("MASTER_UNFIT", "CLOCK_OFFSET");
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> client.admin().transferLeadership(MasterCluster.name(wrong)))
                  .hasMessageContaining("is unfit to lead: its clock differs"));

      // An election can still choose it, if only it has the whole log.
      long term = cluster.term();
      await()
          .ignoreExceptions()
          .until(() -> {
            cluster.master(cluster.leader()).forceTransfer(MasterCluster.name(wrong));
            return true;
          });
      await().until(() -> cluster.term() > term);
      client.createDirectory("/after", DirectoryOptions.DEFAULT);
      assertThat(client.getStatus("/after").value().getMtimeMillis())
          .isLessThan(System.currentTimeMillis() + Duration.ofHours(1).toMillis());
    }
  }

  @Test
  void aLeaderThatTheStoreRefusesHandsOver() {
    MemoryStore store = MemoryStore.named("fitness-" + System.nanoTime());
    store.write("file", 1);
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      client.mount("/m", store.uri(), MountOptions.DEFAULT);
      int refused = cluster.leader();
      store
          .faults()
          .on(StoreOperation.values())
          .run(() -> {
            String thread = Thread.currentThread().getName();
            if (thread.contains("-fitness-")
                ? thread.startsWith(MasterCluster.name(refused))
                : cluster.master(refused).leadingTerm() != 0) {
              throw new UfsException(UfsException.Kind.DENIED, "the key is disabled");
            }
          });
      await().ignoreExceptions().until(() -> client.exists("/m/file").value());
      awaitHandover(cluster, refused, "store");
      assertThat(cluster.master(refused).health().warnings())
          .anyMatch(text -> text.contains("the store of /m (STORE_REFUSED)"))
          .noneMatch(text -> text.contains("the key is disabled"));
    }
  }

  @Test
  void aSoleMasterWarnsOfAStoreThatRefusesItAndStaysLive() {
    MemoryStore store = MemoryStore.named("refusing-" + System.nanoTime());
    try (TestMaster master = TestMaster.in(directory).with(IMPATIENT).withHttp().start()) {
      master.client().mount("/m", store.uri(), MountOptions.DEFAULT);
      store.faults().on(StoreOperation.values()).fail(UfsException.Kind.DENIED);
      assertThatThrownBy(() -> master.client().exists("/m/file")).isNotNull();
      await().until(() -> master.http("/health").contains("STORE_UNUSABLE"));
      assertThat(master.http("/health")).contains("\"live\": true", "\"ready\": true");
      assertThat(master.http("/metrics")).containsPattern("cause=\"probe\"[^\n]* [1-5]\n");
    }
  }

  @Test
  void slowCommitsAreAWarning() {
    try (TestMaster master =
        TestMaster.in(directory)
            .with("cadastre.master.fitness.disabled", "all")
            .withFailpoints(Failpoints.parse("applied-by-leader=sleep:1000"))
            .withHttp()
            .start()) {
      for (int i = 0; i < 3; i++) {
        master.client().createDirectory("/d" + i, DirectoryOptions.DEFAULT);
      }
      assertThat(master.http("/health")).contains("SLOW_COMMITS");
    }
  }
}
