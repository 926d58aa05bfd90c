package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.proto.AwaitCluster;
import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ChangePosition;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.api.proto.PlaceChange;
import io.cadastre.core.api.proto.StorePlaceName;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.journal.record.proto.PutPosition;
import io.cadastre.journal.record.proto.StoreAt;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.transaction.LeadershipOfOne;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a cluster that is played by the test: answers get lost, come twice, or are forgotten. */
class PeerFollowerTest {
  private static final String PEER = "peer";

  private final Other other = new Other();
  private LeadershipOfOne one;

  /** Another cluster: one change of store `s` at each state index, named by it. */
  private static final class Other implements ClusterCalls {
    final List<String> questions = new ArrayList<>();
    long index;
    long epoch = 1;
    long from = 1;
    long most = 1_000;
    boolean losesAnswer;
    String in = "";

    @Override
    public ExchangeResult exchange(String address, ExchangeRequest request) {
      throw new AssertionError("not asked for");
    }

    @Override
    public ChangeBatch follow(String address, FollowRequest request) {
      long after = request.getPosition().getStateIndex();
      questions.add(request.hasPosition() ? "after " + after : "first");
      ChangeBatch.Builder batch = ChangeBatch.newBuilder().setConfirmed(true);
      long through = index;
      if (!request.hasPosition() || after + 1 < from) {
        batch.addPlaces(place(""));
        batch.setResetReason(request.hasPosition() ? "forgotten" : "");
      } else {
        through = Math.min(index, after + most);
        for (long i = after + 1; i <= through; i++) {
          batch.addChanges(PlaceChange.newBuilder().setPlace(place(in + "f" + i)));
        }
      }
      if (losesAnswer) {
        throw new MetadataException(ErrorCode.UNAVAILABLE, "lost");
      }
      return batch
          .setThrough(ChangePosition.newBuilder().setEpoch(epoch).setStateIndex(through))
          .setMore(through < index)
          .setNewestIndex(index)
          .build();
    }

    private static StorePlaceName place(String path) {
      return StorePlaceName.newBuilder().setRealm("s").setPath(path).build();
    }
  }

  @BeforeEach
  void start(@TempDir Path directory) {
    one = new LeadershipOfOne(directory);
    journal(
        Records.of(
            PutPeer.newBuilder()
                .setClusterId(PEER)
                .setName("peer")
                .addAddresses("127.0.0.1:1")
                .addPlaces(StoreAt.newBuilder().setRealm("s"))
                .setVersion(1)
                .build()),
        mount(1, "s"));
  }

  @AfterEach
  void stop() {
    one.close();
  }

  private void journal(JournalRecord... records) {
    one.leadership().append(List.of(records)).join();
  }

  private static JournalRecord mount(long id, String realm) {
    return Records.of(
        PutMount.newBuilder()
            .setMountId(id)
            .setPath(id == 1 ? "/" : "/mnt" + id)
            .setStoreUri("memory:" + id)
            .setPlaceRealm(realm)
            .build());
  }

  private PeerFollower follower() {
    return new PeerFollower(one.leadership(), other, PEER, Long.MAX_VALUE);
  }

  private Set<String> invalid() {
    Set<String> names = new TreeSet<>();
    try (AppliedView view = one.leadership().view();
        RowCursor rows = view.scan(Family.STALE, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        names.add(KeyLayout.nameOf(rows.key()));
      }
    }
    return names;
  }

  /** Since when all of the mount was held for changed. */
  private long allInvalid() {
    try (AppliedView view = one.leadership().view()) {
      return SyncRow.decode(view.get(Family.SYNC, KeyLayout.id(InodeRow.ROOT_ID)))
          .invalidatedIndex();
    }
  }

  private PutPosition position() {
    return ClusterRegistryUpdater.registry(one.leadership()).peer(PEER).orElseThrow().getPosition();
  }

  @Test
  void atFirstContactAllThatBothHaveIsHeldForChangedAndAfterThatOnlyWhatIs() throws Exception {
    other.index = 5;
    PeerFollower follower = follower();
    follower.once();
    long all = allInvalid();
    assertThat(all).isPositive();
    assertThat(invalid()).isEmpty();
    other.index = 7;
    follower.once();
    assertThat(invalid()).containsExactly("f6", "f7");
    assertThat(allInvalid()).isEqualTo(all);
    assertThat(position().getStateIndex()).isEqualTo(7);
    assertThat(position().getResets()).isZero();
  }

  @Test
  void anOldMasterOfARecoveredNeighbourIsNotFollowed() throws Exception {
    other.epoch = 2;
    follower().once();
    other.epoch = 1;
    other.index = 1;

    assertThatThrownBy(follower()::once)
        .hasMessageContaining("epoch 1, which epoch 2 has replaced");
    assertThat(position().getEpoch()).isEqualTo(2);
  }

  @Test
  void aNewLeaderGoesOnWhereTheLastOneWas() throws Exception {
    follower().once();
    other.index = 2;
    follower().once();
    other.index = 3;
    follower().once();
    assertThat(other.questions).containsExactly("first", "after 0", "after 2");
    assertThat(invalid()).containsExactly("f1", "f2", "f3");
  }

  @Test
  void nothingIsMissingHoweverOftenAnswersAreLostAndLeadersChange() throws Exception {
    Random random = new Random(22);
    PeerFollower follower = follower();
    follower.once();
    long all = allInvalid();
    Set<String> expected = new TreeSet<>();
    for (int i = 0; i < 60; i++) {
      other.index += random.nextInt(4);
      other.most = 1 + random.nextInt(3);
      other.losesAnswer = random.nextInt(3) == 0;
      follower = random.nextInt(5) == 0 ? follower() : follower;
      if (other.losesAnswer) {
        assertThatThrownBy(follower::once).hasMessageContaining("lost");
      } else {
        follower.once();
      }
    }
    other.losesAnswer = false;
    while (position().getStateIndex() < other.index) {
      follower.once();
    }
    for (long i = 1; i <= other.index; i++) {
      expected.add("f" + i);
    }
    assertThat(invalid()).isEqualTo(expected);
    assertThat(allInvalid()).isEqualTo(all);
  }

  @Test
  void aHistoryThatIsForgottenCountsOnceAndSaysWhy() throws Exception {
    follower().once();
    long first = allInvalid();
    other.index = 9;
    other.from = 5;
    PeerFollower follower = follower();
    follower.once();
    long second = allInvalid();
    assertThat(second).isGreaterThan(first);
    follower.once();
    assertThat(allInvalid()).isEqualTo(second);
    assertThat(position().getResets()).isEqualTo(1);
    assertThat(position().getResetReason()).isEqualTo("forgotten");
  }

  /** Else that directory would come into the namespace behind the news, and without the entry. */
  @Test
  void whatIsInADirectoryThatIsBeingMadeHereIsTakenOnceItIsMade() throws Exception {
    PeerFollower follower = follower();
    follower.once();
    journal(
        Records.of(
            OpenIntent.newBuilder()
                .setClient(1)
                .setSequence(1)
                .setMountId(1)
                .setKind("MKDIR")
                .addPaths("/dir")
                .addStorePaths("dir")
                .build()));
    other.in = "dir/";
    other.index = 1;
    CompletableFuture<Boolean> taken =
        CompletableFuture.supplyAsync(() -> {
          try {
            return follower.once();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    await().until(() -> invalid().contains("dir"));
    assertThat(position().getStateIndex()).isZero();
    journal(Records.closeIntent(1, 1));
    long closed;
    try (AppliedView view = one.leadership().view()) {
      closed = view.stateIndex();
    }
    assertThat(taken.join()).isTrue();
    assertThat(position().getStateIndex()).isEqualTo(1);
    try (AppliedView view = one.leadership().view()) {
      assertThat(view.stateIndex()).as("told again behind it").isGreaterThan(closed);
    }
  }

  @Test
  void whatCameSinceAMountWasMadeIsAskedForAgain() throws Exception {
    PeerFollower follower = follower();
    follower.once();
    other.index = 4;
    follower.once();
    journal(mount(2, "t"));
    other.index = 6;
    follower.once();
    assertThat(other.questions).containsExactly("first", "after 0", "after 0");
    follower.once();
    assertThat(other.questions).endsWith("after 6");
  }

  private Following following() {
    String ownId = ClusterRegistryUpdater.registry(one.leadership()).ownId();
    journal(
        Records.of(PutPeer.newBuilder().setClusterId(ownId).setName("own").setVersion(1).build()));
    return new Following(other, new StaleMounts(), 1_000, new Metrics());
  }

  private CompletableFuture<?> awaitFutureChange(Following following) {
    ClusterRegistryUpdater updater = new ClusterRegistryUpdater(other, () -> null, Runnable::run);
    return new ClusterCommands(one::leadership, one.engine(), other, updater, following)
        .await(
            AwaitCluster.newBuilder()
                .setCluster("peer")
                .setStateIndex(1_000_000)
                .setTimeoutMillis(600_000)
                .build());
  }

  @Test
  void awaitIsSentToTheNextLeaderWhenTheTermEnds() {
    Following following = following();
    following.runOnce(one.leadership());
    CompletableFuture<?> waiting = awaitFutureChange(following);
    one.leadership().close();
    assertThatThrownBy(() -> waiting.get(20, TimeUnit.SECONDS))
        .cause()
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_LEADER));
  }

  @Test
  void awaitIsRetriedUntilANewLeaderFollowsThePeer() {
    Following following = following();
    assertThatThrownBy(() -> awaitFutureChange(following))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }
}
