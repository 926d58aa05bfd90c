package io.cadastre.server.namespace.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.client.Page;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.Served;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client reads from masters that do not lead. Three real ones; later tests lose some of them.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClientReadsTest {
  private static final int ENTRIES = 500;

  /** What the network holds of a listing (1 MB) came before its master died. */
  private static final int LARGE = 8_000;

  private static final String LONG_NAME = "-".repeat(200);

  private Path home;
  private MasterCluster cluster;
  private MetadataClient client;
  private MetadataClient any;

  @BeforeAll
  void start(@TempDir Path directory) {
    home = directory;
    cluster = new MasterCluster(directory.resolve("masters"));
    client = cluster.client();
    any = client.withReadFrom(ReadFrom.ANY);
    fill("/many", "", ENTRIES);
    fill("/large", LONG_NAME, LARGE);
  }

  private void fill(String path, String prefix, int entries) {
    client.createDirectory(path);
    client
        .batch(
            IntStream.range(0, entries)
                .mapToObj(i -> path + "/" + prefix + i)
                .map(entry -> Operation.createDirectory(entry, DirectoryOptions.DEFAULT))
                .toList())
        .forEach(answer -> assertThat(answer.join().value().getChanged()).isTrue());
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  private String leader() {
    return MasterCluster.name(cluster.leader());
  }

  private static int member(String name) {
    return name.charAt(1) - '1';
  }

  private static List<String> names(MetadataClient reader, String path, Served[] served) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = reader.list(path)) {
      while (pages.hasNext()) {
        Page page = pages.next();
        served[0] = page.served();
        page.entries().forEach(entry -> names.add(entry.getName()));
      }
    }
    return names;
  }

  /** Waits until this client reads from another master than the leader. */
  private String replica() {
    await().until(() -> !any.exists("/many").served().node().equals(leader()));
    return any.exists("/many").served().node();
  }

  @Test
  @Order(1)
  void whatWasWrittenIsInTheNextListingWhoeverAnswersIt() {
    replica();
    Served[] served = new Served[1];
    int byOthers = 0;
    for (int i = 0; i < 200; i++) {
      long index = client.createDirectory("/many/new-" + i).served().stateIndex();
      List<String> names = names(client, "/many", served);
      assertThat(names.contains("new-" + i) && names.size() == ENTRIES + i + 1).isTrue();
      assertThat(served[0].stateIndex()).isGreaterThanOrEqualTo(index);
      assertThat(served[0].epoch()).isEqualTo(1);
      assertThat(client.count("/many").value().getDirectories()).isEqualTo(ENTRIES + i + 2);
      String node = any.getStatus("/many/new-" + i).served().node();
      byOthers += node.equals(leader()) ? 0 : 1;
    }
    // All, but for elections on a busy machine.
    assertThat(byOthers).isGreaterThan(100);
  }

  @Test
  @Order(2)
  void aSessionGoesOnInAnotherProcess() {
    for (int i = 0; i < 20; i++) {
      String path = "/session-" + i;
      client.createDirectory(path);
      try (MetadataClient other =
          MetadataClient.builder()
              .masters(cluster.addresses())
              .user("admin")
              .readFrom(ReadFrom.ANY)
              .session(client.session())
              .build()) {
        assertThat(other.exists(path).value()).isTrue();
        assertThat(other.lastSeenIndex()).isGreaterThanOrEqualTo(client.lastSeenIndex());
      }
    }
  }

  @Test
  @Order(3)
  void commandsHandTheirSessionOn() {
    Shell shell = new Shell(home, String.join(",", cluster.addresses()));
    String token = shell.run("fs", "mkdir", "/typed", "--print-session").succeeds().out().strip();
    Said said =
        shell
            .run("fs", "stat", "--json", "--read-from", "any", "--session", token, "/typed")
            .succeeds();
    assertThat(said.out()).contains("\"epoch\":1,\"ageMillis\":").contains("\"node\":\"m");
    // A bounded read need not show what was just made.
    shell.run("fs", "ls", "/", "--read-level", "bounded=5s").succeeds();
    assertThat(shell.run("fs", "mounts", "--json", "--print-session").succeeds().out())
        .startsWith("{\"session\":\"s1:");
  }

  @Test
  @Order(4)
  void aListingWhoseMasterDiesSaysSoOrGoesOnAtANewerState() {
    replica();
    try (ListStream strict = client.list("/large");
        ListStream lenient = client.list("/large", ListOptions.DEFAULT.withAllowNewerView(true))) {
      List<String> names = new ArrayList<>();
      int holder = member(strict.next().served().node());
      lenient.next().entries().forEach(entry -> names.add(entry.getName()));

      cluster.kill(holder);

      lenient.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
      assertThat(names.stream().distinct().count()).isEqualTo(names.size()).isEqualTo(LARGE);
      MetadataException failure =
          catchThrowableOfType(
              MetadataException.class, () -> strict.forEachRemaining(page -> page.entries()));
      assertThat(failure.code()).isEqualTo(ErrorCode.VIEW_EXPIRED);
    }
    cluster.startAll();
  }

  @Test
  @Order(5)
  void noReadFailsAndNoneGoesBackWhileLeadershipMoves() {
    Served[] served = new Served[1];
    long newest = 0;
    for (int round = 0; round < 4; round++) {
      InProcessMaster leader = cluster.master(cluster.leader());
      long term = leader.leadingTerm();
      leader.stepDown();
      for (int inNextTerm = 0; inNextTerm < 20; inNextTerm += cluster.term() > term ? 1 : 0) {
        assertThat(names(client, "/many", served).size()).isEqualTo(ENTRIES + 200);
        assertThat(served[0].stateIndex()).isGreaterThanOrEqualTo(newest);
        newest = any.exists("/many").served().stateIndex();
        assertThat(newest).isGreaterThanOrEqualTo(served[0].stateIndex());
      }
    }
    replica();
  }

  @Test
  @Order(6)
  void whatIsLeftOfAClusterShowsWhatItHas() {
    int leader = cluster.leader();
    int left = (leader + 1) % MasterCluster.SIZE;
    // The leader last: else the one that is left may be elected meanwhile, and answer by its lease.
    cluster.kill((leader + 2) % MasterCluster.SIZE);
    cluster.kill(leader);
    ReadOptions local = ReadOptions.DEFAULT.withReadLevel(ReadLevel.LOCAL);
    assertThat(any.exists("/many", local).served().node()).isEqualTo(MasterCluster.name(left));

    Shell shell = new Shell(home, String.join(",", cluster.addresses()));
    Said said = shell.run("fs", "ls", "-C", "--read-level", "local", "/many").succeeds();
    assertThat(said.out().lines().count()).isEqualTo(ENTRIES + 200);
    assertThat(
            shell
                .run("fs", "stat", "--read-level", "local", "--read-from", "any", "--json", "/many")
                .succeeds()
                .out())
        .contains("\"node\":\"" + MasterCluster.name(left) + "\"");
    shell.run("fs", "ls", "--timeout", "3s", "/many").refuses(5, "No leader is reachable");
  }
}
