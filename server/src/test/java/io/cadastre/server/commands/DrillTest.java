package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.api.http.Chromium;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `cadastre drill` on three masters. The test plays the operator, or the bug. */
class DrillTest {
  private static final String PATIENT = "--timeout=" + Waits.TIMEOUT.toSeconds() + "s";

  @TempDir Path directory;
  private MasterCluster cluster;
  private MetadataClient client;
  private Shell shell;

  /** A drill on a thread of its own. */
  private final class Running {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Said> result = new CompletableFuture<>();
    private final Thread thread;

    Running(String... options) {
      thread = new Thread(() -> result.complete(shell.run(err, arguments(options))));
      thread.start();
    }

    boolean hasNoted(String words) {
      return err.toString(StandardCharsets.UTF_8).contains(words);
    }

    void awaitNote(String words) {
      await().atMost(Waits.TIMEOUT).until(() -> result.isDone() || hasNoted(words));
      assertThat(hasNoted(words)).as(() -> String.valueOf(result.getNow(null))).isTrue();
    }
  }

  private void start() {
    use(new MasterCluster(directory.resolve("masters")));
  }

  private void startWithOperator() throws IOException {
    Path groups = Files.writeString(directory.resolve("groups"), "operators = olga");
    use(
        new MasterCluster(
            directory.resolve("masters"),
            PlantedBug.NONE,
            Map.of("cadastre.security.groups.file", groups.toString())));
  }

  private void use(MasterCluster started) {
    cluster = started;
    client = cluster.client();
    shell = new Shell(directory, String.join(",", cluster.addresses()));
    shell.run("quorum", "wait").succeeds();
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private static String[] arguments(String... options) {
    return Stream.concat(Stream.of("drill", "--json", "--interval=300ms"), Stream.of(options))
        .toArray(String[]::new);
  }

  private static Map<Object, Object> result(Said said, int exit) {
    assertThat(said.exit()).as(said.toString()).isEqualTo(exit);
    return new HashMap<>((Map<?, ?>) JsonReader.read(said.out()));
  }

  private List<String> names(String path) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = client.list(path)) {
      pages.forEachRemaining(
          page -> page.entries().stream().map(FileStatus::getName).forEach(names::add));
    }
    return names;
  }

  private String firstWriter() {
    return "/" + names("/").get(0) + "/writer-1";
  }

  @Test
  void transfersReachEachVoterAndLeaveNothingBehind() {
    start();
    client.createDirectory("/kept");
    Map<Object, Object> result = result(shell.run(arguments(PATIENT)), 0);
    assertThat(result)
        .containsEntry("verdict", "PASSED")
        .containsEntry("replicas", "EQUAL")
        .containsEntry("warnings", List.of());
    assertThat(result.get("rounds").toString())
        .contains("transfer to m1", "transfer to m2", "transfer to m3");
    assertThat(names("/")).containsExactly("kept");

    assertThat(result(shell.run(arguments(PATIENT, "--max-pause=0", "--no-compare")), 7))
        .containsEntry("verdict", "LIMIT_EXCEEDED")
        .containsEntry("replicas", "NOT_COMPARED");
  }

  @Test
  void theOperatorsCommandsGetTheLeaderAndRunInOrder() throws Exception {
    start();
    // The drill must find the other masters itself.
    shell = new Shell(directory, cluster.address(cluster.leader()));
    Path failed = directory.resolve("failed");
    Path recovered = directory.resolve("recovered");
    Running drill =
        new Running(
            PATIENT,
            "--fault=echo $CADASTRE_LEADER $CADASTRE_LEADER_HOST:$CADASTRE_LEADER_PORT >" + failed,
            "--recover=echo $CADASTRE_LEADER >" + recovered);
    await().atMost(Waits.TIMEOUT).until(() -> Files.exists(failed) && Files.size(failed) > 0);
    int leader = Files.readString(failed).charAt(1) - '1';
    assertThat(failed).hasContent(MasterCluster.name(leader) + " " + cluster.address(leader));
    cluster.kill(leader);
    await().atMost(Waits.TIMEOUT).until(() -> Files.exists(recovered));
    assertThat(drill.result).as("a drill whose old leader is down").isNotDone();
    cluster.start(leader);
    Map<Object, Object> result = result(drill.result.join(), 0);
    assertThat(drill.hasNoted("cannot fail over")).isTrue();
    assertThat(recovered).hasContent(MasterCluster.name(leader));
    assertThat(((Number) result.get("returnMillis")).longValue()).isPositive();
    assertThat(((Number) result.get("writePauseMillis")).longValue()).isGreaterThan(100);
  }

  @Test
  void aCommandThatDoesNothingIsNoPass() {
    start();
    // An election on an overloaded host is a failover too, so such a run is repeated.
    Said said;
    long term;
    do {
      term = cluster.term();
      said = shell.run(arguments("--fault=exit 3", "--timeout=6s"));
    } while (cluster.term() != term);
    assertThat(result(said, 1).get("reason").toString())
        .contains("No failover happened", "exited with 3");
    assertThat(
            result(shell.run(arguments("--fault=exit 127", PATIENT)), 1).get("reason").toString())
        .contains("cannot find");
    assertThat(names("/")).isEmpty();
  }

  @Test
  void aLostWriteAndARepeatedChangeFailTheDrillAndAreKept() {
    start();
    Running lost = new Running("--wait", PATIENT);
    lost.awaitNote("Now stop");
    client.delete(firstWriter(), DeleteOptions.DEFAULT.withRecursive(true));
    Map<Object, Object> result = result(lost.result.join(), 8);
    assertThat(result).containsEntry("lostWrites", 1L).containsEntry("repeatedChanges", 0L);
    assertThat(result.get("remaining").toString())
        .contains("cadastre fs rm -R " + result.get("directory"));
    shell.run("fs", "rm", "-R", result.get("directory").toString()).succeeds();

    Running repeated = new Running("--wait", PATIENT);
    repeated.awaitNote("Now stop");
    await()
        .atMost(Waits.TIMEOUT)
        .until(() -> Collections.disjoint(names(firstWriter()), List.of("0", "1", "3")));
    client.createFile(firstWriter() + "/1", FileOptions.DEFAULT.withComplete(true));
    assertThat(result(repeated.result.join(), 8)).containsEntry("repeatedChanges", 1L);
  }

  @Test
  void aFollowerWithoutAReadBarrierFailsTheDrill() {
    use(
        MasterCluster.partitionable(
            directory.resolve("masters"), Map.of("cadastre.test.failpoints", "read-barrier=skip")));
    cluster.makeLeader(1);
    Running drill = new Running("--wait", PATIENT);
    await().atMost(Waits.TIMEOUT).until(() -> drill.result.isDone() || drill.hasNoted("Now stop"));
    cluster.network().isolate(0);
    Map<Object, Object> result = result(drill.result.join(), 8);
    assertThat(result.get("reason").toString()).startsWith("m1 listed");
    assertThat(((Number) result.get("staleReads")).longValue()).as(result.toString()).isPositive();
  }

  @Test
  void mastersWithDifferentStatesFailTheDrill() {
    use(new MasterCluster(directory.resolve("masters"), PlantedBug.SKIPPED_APPLY, Map.of()));
    cluster.makeLeader(1);
    for (int i = 0; i < 100; i++) {
      client.createDirectory("/d" + i);
    }
    assertThat(result(shell.run(arguments(PATIENT)), 8)).containsEntry("replicas", "DIFFERENT");
  }

  @Test
  void noFaultStartsWhileAMasterIsDown() {
    start();
    cluster.kill((cluster.leader() + 1) % MasterCluster.SIZE);
    await().atMost(Waits.TIMEOUT).until(() -> shell.run("health").exit() == 7);
    Path ran = directory.resolve("ran");
    assertThat(result(shell.run(arguments("--fault=: >" + ran)), 4).get("reason").toString())
        .contains("No fault was started");
    assertThat(ran).doesNotExist();
    assertThat(names("/")).isEmpty();
  }

  @Test
  void aSecondDrillIsRefusedAndAnInterruptRecoversAndCleansUp() throws IOException {
    startWithOperator();
    Path recovered = directory.resolve("recovered");
    client.createDirectory("/drills", DirectoryOptions.DEFAULT.withMode(0777));
    Running first = new Running(PATIENT, "--in=/drills", "--fault=:", "--recover=: >" + recovered);
    first.awaitNote("Round 1");
    assertThat(
            result(shell.run(arguments(PATIENT, "--in=/drills", "--user=olga")), 4)
                .get("reason")
                .toString())
        .contains("another drill");
    first.thread.interrupt();
    assertThat(result(first.result.join(), 130)).containsEntry("remaining", List.of());
    assertThat(recovered).exists();
    assertThat(names("/drills")).isEmpty();
  }

  @Test
  void anotherUsersClosedLeftoverIsOnlyAWarning() throws IOException {
    startWithOperator();
    client.createDirectory("/drills", DirectoryOptions.DEFAULT.withMode(0777));
    client.createDirectory("/drills/cadastre-drill-old", DirectoryOptions.DEFAULT.withMode(0700));
    Said said = shell.run(arguments(PATIENT, "--in=/drills", "--user=olga"));
    assertThat(result(said, 0).get("warnings").toString()).contains("cadastre-drill-old");
  }

  @Test
  void aManualFaultIsWithdrawnWhenAnotherVoterGoesDown() {
    start();
    Running drill = new Running("--wait", PATIENT);
    drill.awaitNote("Now stop");
    int follower = (cluster.leader() + 1) % MasterCluster.SIZE;
    cluster.kill(follower);
    drill.awaitNote("Do not stop the leader: " + MasterCluster.name(follower) + " is down");
    cluster.start(follower);
    result(drill.result.join(), 4);
  }

  @Test
  void aFaultStartsAtThePreferredLeaderEvenIfTheClientDoesNotNameIt() {
    start();
    cluster.stop(0);
    cluster.start(0, Map.of("cadastre.master.leader.preference", "10"));
    cluster.makeLeader(1);
    shell = new Shell(directory, cluster.address(1));
    Path failed = directory.resolve("failed");
    String fault = "--fault=echo $CADASTRE_LEADER $CADASTRE_LEADER_PID >" + failed + "; exit 127";
    result(shell.run(arguments(PATIENT, fault)), 1);
    assertThat(failed).hasContent("m1 " + ProcessHandle.current().pid());
  }

  @Test
  void aShortTimeoutDoesNotKillTheRecovery() {
    start();
    Path recovered = directory.resolve("recovered");
    result(
        shell.run(
            arguments("--timeout=1s", "--fault=exit 127", "--recover=sleep 2; : >" + recovered)),
        1);
    assertThat(recovered).exists();
  }

  @Test
  void aMountThatFailsAfterAFailoverFailsTheDrillAndLeadershipReturns() throws IOException {
    start();
    cluster.makeLeader(0);
    Path store = Files.createDirectory(directory.resolve("store"));
    Path broken = Files.createDirectory(directory.resolve("broken"));
    client.mount("/m", store.toUri().toString(), MountOptions.DEFAULT);
    client.mount("/broken", broken.toUri().toString(), MountOptions.DEFAULT);
    assertThat(names("/m")).isEmpty();
    Files.delete(broken);
    Path report = directory.resolve("report.html");
    Running drill = new Running("--wait", PATIENT, "--report", report.toString());
    drill.awaitNote("Now stop");
    Files.delete(store);
    cluster.makeLeader(1);
    Map<Object, Object> result = result(drill.result.join(), 5);
    assertThat(result.get("reason").toString())
        .contains("The mount /m worked before the drill, but not with m2", "check-mount /m");
    assertThat(result.get("mountLookups").toString())
        .contains(
            "round=0, mount=/broken, leader=m1, status=SKIPPED",
            "round=1, mount=/m, leader=m2, status=FAILED");
    assertThat(report)
        .content()
        .contains("The mount /m failed on m2 in round 1", "The mount /broken was skipped");
    assertThat(cluster.leader()).isZero();
  }

  @Test
  void eachFailoverCostsOneLookupOfAMountAndNeedsNoFurtherRights() {
    start();
    String name = UUID.randomUUID().toString();
    MemoryStore store = MemoryStore.named(name);
    try {
      client.createDirectory("/open", DirectoryOptions.DEFAULT.withMode(0777));
      client.createDirectory("/closed", DirectoryOptions.DEFAULT.withMode(0700));
      store.mkdirs("a");
      store.mkdirs("b");
      client.mount("/m", store.uri() + "a", MountOptions.DEFAULT);
      client.mount("/closed/m", store.uri() + "b", MountOptions.DEFAULT);
      long before = store.requests(StoreOperation.STATUS);
      String out =
          shell
              .run("drill", "--interval=300ms", PATIENT, "--in=/open", "--user=alice")
              .succeeds()
              .out();
      assertThat(out)
          .contains(
              "3 OK, 0 failed, 1 skipped", "The mount /closed/m was skipped", "PERMISSION_DENIED");
      assertThat(store.requests(StoreOperation.STATUS) - before).isBetween(4L, 5L);
      assertThat(store.requests(StoreOperation.LIST)).isZero();
    } finally {
      MemoryStore.forget(name);
    }
  }

  @Test
  void aDrillStaysOutOfMounts() throws IOException {
    start();
    Path store = Files.createDirectory(directory.resolve("store"));
    client.mount("/m", store.toUri().toString(), MountOptions.DEFAULT.withWritable(true));
    shell.run("drill", "--in", "/m").refuses(2, "is on the mount /m", "--in");
    shell.run("drill", "--in", "/missing").refuses(2, "--in", "/missing");
    shell.run("drill", "--fault", "true $CADASTRE_LEADR").refuses(2, "$CADASTRE_LEADR is not set");
    shell.run("drill", "--recover", "true").refuses(2, "needs --fault");
    shell
        .run("drill", "--report", directory.resolve("no/report.html").toString())
        .refuses(2, "--report");
    assertThat(store).isEmptyDirectory();
  }

  @Test
  @Needs(Tool.CHROMIUM)
  void theReportShowsEachRoundAndKeepsNamesAsText() throws Exception {
    start();
    String hostile = "/<img src=x onerror=alert(1)>&amp;";
    client.createDirectory(hostile);
    Path report = directory.resolve("report.html");
    result(shell.run(arguments(PATIENT, "--in", hostile, "--report", report.toString())), 0);
    try (Chromium browser = new Chromium(report.toUri().toString())) {
      browser.waitFor("document.body.innerText.includes('" + hostile + "')");
      browser.waitFor("document.images.length == 0 && document.title == 'Failover drill: PASSED'");
      browser.waitFor(
          "document.querySelectorAll('svg .fault').length == 3 && document.querySelectorAll('svg .leader').length >= 4");
    }
  }
}
