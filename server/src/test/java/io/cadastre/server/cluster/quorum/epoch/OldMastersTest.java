package io.cadastre.server.cluster.quorum.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.AnnounceRequest;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.api.proto.EpochServiceGrpc;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.cluster.quorum.Dialer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Masters that run again after the cluster was recovered without them. */
class OldMastersTest {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int CONFLICT = 4;
  private static final int PARTIAL = 7;

  @TempDir Path directory;
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private TestNode node(String name, String host) {
    TestNode node = new TestNode(directory.resolve("storage" + open.size()), name, host);
    open.add(node);
    return node;
  }

  private MetadataClient client(TestNode... masters) {
    MetadataClient client =
        MetadataClient.builder()
            .masters(List.of(masters).stream().map(TestNode::address).toList())
            .user("admin")
            .callTimeout(Waits.TIMEOUT)
            .readFrom(ReadFrom.LEADER)
            .build();
    open.add(client);
    return client;
  }

  /** A cluster of one master that has served and is stopped. */
  private static TestNode stopped(TestNode node) {
    node.format().lead().close();
    return node;
  }

  private Shell shell(TestNode master) {
    return new Shell(directory, master.address());
  }

  private void undo(TestNode node) {
    shell(node).run("journal", "undo", "--yes", "--dir", node.storage.toString()).succeeds();
  }

  private static void change(MetadataClient client, ChangeMembersRequest.Builder change) {
    await()
        .ignoreException(MetadataException.class)
        .until(() -> !client.admin().changeMembers(change.build()).getChanges());
  }

  /**
   * Covers the case that a master starts with its storage from before a recovery. The master halts:
   * "The cluster was recovered without this master". The error says how to rejoin or undo. The exit
   * code is 70.
   */
  @Test
  @Tag("bad-input:recover.old.master")
  void aReaderIsRecoveredAndTheOldVoterHaltsUntilItJoinsAgain() throws Exception {
    TestNode voter = node("m1", LOOPBACK).format().lead();
    TestNode reader = node("m2", LOOPBACK).formatToJoin(voter).start();
    MetadataClient client = client(voter, reader);
    change(client, ChangeMembersRequest.newBuilder().setAdd(reader.place()).setReader(true));
    long kept = client.createDirectory("/kept").served().stateIndex();
    await()
        .ignoreException(MetadataException.class)
        .until(() ->
            reader.health().role().equals("READER") && reader.health().appliedIndex() >= kept);
    voter.close();
    reader.close();

    reader.recover().lead();
    assertThat(client.createDirectory("/kept/after").served().epoch()).isEqualTo(2);
    try (InputStream health = URI.create(reader.httpAddress() + "/health").toURL().openStream()) {
      assertThat(health).asString(StandardCharsets.UTF_8).contains("\"epoch\": 2");
    }

    // On a busy machine the response may come after the start.
    assertThat(haltsAfterStart(voter)).contains("m2 at " + reader.address(), "epoch 2", "--join");
    reader.close();
    assertThatThrownBy(voter::start).hasMessageContaining("recovered without this master");

    reader.lead();
    voter.formatToJoin(reader).halted.clear();
    voter.start();
    change(client, ChangeMembersRequest.newBuilder().setAdd(voter.place()));
    ChangeMembersRequest remove = ChangeMembersRequest.newBuilder().setRemove("m2").build();
    await()
        .ignoreException(MetadataException.class)
        .until(() ->
            client.admin().quorum().getMembersCount() == 1
                || !client.admin().changeMembers(remove).getChanges());
    assertThat(client.createDirectory("/kept/after/removal").served().node()).isEqualTo("m1");
    assertThat(client.admin().quorum().getMembersList())
        .extracting(QuorumMember::getNode)
        .containsExactly("m1");
    assertThat(voter.halted).isEmpty();
  }

  private static String haltsAfterStart(TestNode node) {
    try {
      node.start();
    } catch (MetadataException e) {
      assertThat(node.halted).contains(e.getMessage());
    }
    await().until(() -> !node.halted.isEmpty());
    node.close();
    return node.halted.get(0);
  }

  @Test
  void anOldMasterHaltsForANewOneAtAnUnknownAddressAndAnUndoLetsItServeAgain() throws Exception {
    TestNode old = stopped(node("m1", LOOPBACK));
    TestNode recovered = node("m1", LOOPBACK).copyOf(old).recover().lead();
    MetadataClient running = client(old, recovered);
    long index = running.createDirectory("/undone").served().stateIndex();
    assertThat(haltsAfterStart(old)).contains("reported epoch 2");
    recovered.close();

    undo(old);
    old.lead();
    assertThat(client(old, recovered).createDirectory("/back").served().epoch()).isEqualTo(1);
    assertThatThrownBy(() -> running.withTimeout(Duration.ofSeconds(1)).createDirectory("/never"))
        .isInstanceOf(MetadataException.class);

    // A client that keeps running follows only to a higher epoch.
    old.close();
    old.recover().lead();
    assertThat(running.exists("/back").value()).isTrue();
    assertThat(running.exists("/undone").value()).isFalse();
    assertThat(running.exists("/never").value()).isFalse();
    assertThat(running.exists("/").served().epoch()).isEqualTo(3);
    assertThat(running.exists("/").served().stateIndex() / ClusterEpoch.INDEXES)
        .isGreaterThan(index / ClusterEpoch.INDEXES);
  }

  /**
   * Covers the case that two masters of one cluster were recovered separately, and both run. The
   * error says "The cluster was recovered twice", with both addresses. The exit code is 4.
   */
  @Test
  @Tag("bad-input:recover.twice")
  void twoRecoveriesOfOneEpochAreReportedAndANewClientChoosesNeither() throws Exception {
    TestNode one = stopped(node("m1", LOOPBACK));
    TestNode other = node("m1", LOOPBACK).copyOf(one).recover().lead();
    one.recover().lead();

    await().until(() -> !other.health().warnings().isEmpty());
    assertThat(other.health().warnings().get(0)).contains(one.address(), "recovered twice");
    assertThat(shell(other).run("quorum", "info").succeeds().out())
        .contains("Epoch   2", "Conflict: m1 at " + one.address());
    assertThat(shell(other).run("health").exit()).isEqualTo(PARTIAL);
    new Shell(directory, one.address() + "," + other.address())
        .run("fs", "mkdir", "/either")
        .refuses(CONFLICT, "recovered twice");
    assertThat(one.halted).isEmpty();
    assertThat(other.halted).isEmpty();

    one.close();
    await().until(() -> other.health().warnings().isEmpty());
  }

  @Test
  void withTlsOnlyAMasterOnAMembersHostHaltsAnother() throws Exception {
    CertificateDirectory authority = CertificateDirectory.create(directory.resolve("ca"), "ca");
    Duration life = Duration.ofDays(365);
    TestNode old =
        stopped(node("m1", LOOPBACK).with(authority.master("old", List.of(LOOPBACK), life)));
    TestNode stranger =
        node("m1", "localhost").with(authority.master("stranger", List.of("localhost"), life));
    stranger.copyOf(old).recover();
    TestNode member =
        node("m1", LOOPBACK).with(authority.master("member", List.of(LOOPBACK), life));
    member.copyOf(stranger);

    old.start();
    stranger.start();
    await().until(() -> !old.health().warnings().isEmpty());
    assertThat(old.health().warnings().get(0)).contains("epoch 2", "does not halt automatically");
    await().until(() -> !stranger.health().warnings().isEmpty());
    assertThat(stranger.health().warnings().get(0)).contains("runs epoch 1", "Stop m1");
    assertThat(old.halted).isEmpty();

    stranger.close();
    member.start();
    await().until(() -> !old.halted.isEmpty());
  }

  /**
   * Covers a {@code Cadastre-Epoch} header that is malformed or has a higher epoch. The error is
   * INVALID_ARGUMENT with the expected form, or UNAVAILABLE with both epochs.
   */
  @Test
  @Tag("bad-input:recover.epoch.header")
  void aCallersHigherEpochRefusesItsChangeAndHaltsNobody() throws Exception {
    TestNode master = node("m1", LOOPBACK).format().lead();
    String cluster = NodeIdentity.read(master.storage).clusterId().toString();

    HttpResponse<String> refused = mkdir(master, "2 " + cluster + " g");
    assertThat(refused.statusCode()).isEqualTo(503);
    assertThat(refused.body()).contains("serves epoch 1", "has seen epoch 2");
    assertThat(refused.headers().firstValue(ClusterEpoch.HEADER))
        .contains("1 " + cluster + " " + cluster);
    assertThat(mkdir(master, "two").body()).contains("INVALID_ARGUMENT", "EPOCH CLUSTER-ID");

    Metadata header = new Metadata();
    header.put(ClusterEpoch.METADATA, "2 " + cluster);
    ManagedChannel channel = new Dialer(Optional.empty()).dial(HostPort.parse(master.address()));
    open.add(channel::shutdownNow);
    assertThatThrownBy(() ->
            EpochServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(header))
                .announce(AnnounceRequest.getDefaultInstance()))
        .hasMessageContaining("has seen epoch 2");

    assertThat(client(master).exists("/new").value()).isFalse();
    assertThat(mkdir(master, "2 another-cluster g").statusCode()).isEqualTo(200);
    assertThat(master.halted).isEmpty();
  }

  private static HttpResponse<String> mkdir(TestNode master, String epoch) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(master.httpAddress() + "/v1/mkdir"))
                .headers("Cadastre-User", "admin", "Content-Type", "application/json")
                .header(ClusterEpoch.HEADER, epoch)
                .POST(HttpRequest.BodyPublishers.ofString("{\"path\":\"/new\"}"))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void scheduledBackupsResumeAfterARecoveryAndATakeOverChoosesThem() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    TestNode master =
        node("m1", LOOPBACK).with("cadastre.master.backup.repository", backups.toString());
    master.format().lead();
    MetadataClient client = client(master);
    awaitBackup(master, backups, 1);
    master.close();
    master.recover().lead();
    client.createDirectory("/second");
    awaitBackup(master, backups, 2);
    shell(master).run("journal", "backup", backups.toString()).succeeds();
    master.close();

    String storage = master.storage.toString();
    shell(master)
        .run(
            "journal",
            "restore",
            "--take-over",
            "--from",
            backups.toString(),
            "--dir",
            storage,
            "--name",
            "m1",
            "--yes")
        .succeeds();
    master.lead();
    assertThat(client.getStatus("/second").served().epoch()).isEqualTo(3);
  }

  private void awaitBackup(TestNode master, Path backups, int epoch) {
    await()
        .pollInterval(Duration.ofMillis(300))
        .until(() ->
            shell(master)
                .run("journal", "backups", backups.toString(), "--json")
                .out()
                .contains("\"epoch\":" + epoch));
  }
}
