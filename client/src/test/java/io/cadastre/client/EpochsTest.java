package io.cadastre.client;

import static io.cadastre.client.Clients.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a recovery the higher epoch wins, whatever the terms are and whoever answers first. */
class EpochsTest {
  private static final Duration SHORT = Duration.ofMillis(400);

  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  /** A follower of this epoch; it answers every call all the same. */
  private FakeMaster master(String name, long epoch, String group) {
    FakeMaster master = FakeMaster.follower(name);
    open.add(master);
    become(master, epoch, group);
    return master;
  }

  private static void become(FakeMaster master, long epoch, String group) {
    master.info =
        master.info.toBuilder()
            .setClusterId("c")
            .setGroupId(group)
            .setEpoch(epoch)
            .setAppliedIndex((epoch - 1) * ClusterEpoch.INDEXES + 5)
            .build();
    servesIn(master, epoch);
  }

  private static void servesIn(FakeMaster master, long epoch) {
    master.handler =
        call -> {
          CallResponse.Builder response = master.ok(call).toBuilder();
          response.getServedBuilder().setEpoch(epoch).setStateIndex(master.info.getAppliedIndex());
          return response.build();
        };
  }

  private MetadataClient client(MetadataClientBuilder builder) {
    MetadataClient client = builder.probeTimeout(Duration.ofSeconds(20)).build();
    open.add(0, client);
    return client;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewClientChoosesTheHigherEpochThoughTheOldLeaderAnswersFirst(boolean oldReportsEpoch) {
    FakeMaster old = master("old", 2, "g2").leads(9);
    if (!oldReportsEpoch) {
      old.info = old.info.toBuilder().clearEpoch().build();
    }
    FakeMaster recovered = master("new", 3, "g3").leads(1);
    recovered.infoDelay = Duration.ofMillis(200);

    assertThat(client(Clients.of(old, recovered)).createFile("/a").served().node())
        .isEqualTo("new");
    assertThat(old.received).isEmpty();
  }

  @Test
  void aClientNeverGoesBackToALowerEpochNotEvenForAFollowerRead() {
    FakeMaster old = master("old", 1, "c").leads(9);
    FakeMaster oldFollower = master("follower", 1, "c");
    FakeMaster recovered = master("new", 2, "g").leads(1);
    MetadataClient client = client(Clients.of(old, oldFollower, recovered).readFrom(ReadFrom.ANY));
    client.createFile("/a");
    recovered.close();

    assertThat(failureOf(() -> client.withTimeout(SHORT).createFile("/b"))).isNotNull();
    MetadataException read = failureOf(() -> client.withTimeout(SHORT).exists("/a"));
    assertThat(read.context().get("masters")).contains("epoch 1, but this client has seen epoch 2");
    assertThat(old.received).isEmpty();
    assertThat(oldFollower.received).isEmpty();
  }

  @Test
  void aClientThatNamesItsClusterDoesNotReadFromAnOldFollowerThatAnswersFirst() {
    FakeMaster old = master("old", 1, "c");
    FakeMaster recovered = master("new", 2, "g").leads(1);
    recovered.infoDelay = Duration.ofMillis(500);
    MetadataClient client =
        client(Clients.of(old, recovered).clusterId("c").readFrom(ReadFrom.ANY));
    CompletableFuture<?> first = client.submit(Operation.createFile("/a", FileOptions.DEFAULT));
    await().pollDelay(Duration.ZERO).until(() -> old.probes.get() > 1);

    assertThat(client.exists("/a").served().node()).isEqualTo("new");
    Clients.get(first);
  }

  @Test
  void aSessionTokenCarriesTheEpochToAnotherClient() {
    MetadataClient first = client(Clients.of(master("new", 2, "g").leads(1)));
    first.createFile("/a");
    FakeMaster old = master("old", 1, "c").leads(9);
    MetadataClient second = client(Clients.of(old).session(first.session()));

    assertThat(failureOf(() -> second.createFile("/b")).code()).isEqualTo(ErrorCode.EPOCH_CHANGED);
    assertThat(old.received).isEmpty();
  }

  @Test
  void aCallAtTheOldLeaderMovesWhenAHigherEpochIsHeard() {
    FakeMaster old = master("old", 1, "c").leads(9);
    FakeMaster other = master("other", 1, "c");
    MetadataClient client = client(Clients.of(old, other).silentAfter(Duration.ofMillis(50)));
    client.createFile("/a");
    old.handler = call -> null;
    CompletableFuture<?> held = client.submit(Operation.createFile("/b", FileOptions.DEFAULT));
    await().until(() -> old.received.size() == 2);
    become(other, 2, "g");
    other.leads(1);

    Clients.get(held);
    assertThat(other.operationIds()).containsExactly(old.operationIds().get(1));
  }

  @Test
  void aResponseFromALowerEpochIsNotAnAnswer() {
    FakeMaster master = master("m1", 2, "g").leads(1);
    MetadataClient client = client(Clients.of(master));
    client.exists("/a");
    // As an old master would answer on a stream without the header.
    servesIn(master, 1);

    assertThat(failureOf(() -> client.withTimeout(SHORT).exists("/a"))).isNotNull();
  }

  @Test
  void aClientStaysWithItsGroupAndANewOneRefusesTwoOfOneEpoch() {
    FakeMaster one = master("one", 2, "g").leads(1);
    FakeMaster other = master("other", 2, "h");
    MetadataClient client = client(Clients.of(one, other));
    client.createFile("/a");
    other.leads(9);

    assertThat(failureOf(() -> client(Clients.of(one, other)).createFile("/b")))
        .hasMessageContaining("recovered twice");
    one.close();
    assertThat(failureOf(() -> client.withTimeout(SHORT).createFile("/c"))).isNotNull();
    assertThat(other.received).isEmpty();
  }

  @Test
  void aClusterThatIsSetUpAnewStartsAtTheFirstEpoch() {
    FakeMaster recovered = master("m1", 2, "g").leads(1);
    FakeMaster next = master("m2", 1, "d");
    next.info = next.info.toBuilder().setClusterId("d").build();
    MetadataClient client = client(Clients.of(recovered, next));
    client.createFile("/a");
    recovered.close();
    next.leads(1);

    assertThat(client.createFile("/b").served().node()).isEqualTo("m2");
  }
}
