package io.cadastre.server.namespace.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.LeadershipOfOne;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class OperationExpirerTest {
  private static final long LIFE_MILLIS = TimeUnit.HOURS.toMillis(1);

  @Test
  void oneScanRemovesTheOldAnswersOfMoreClientsThanFitIntoARecord(@TempDir Path directory)
      throws Exception {
    try (LeadershipOfOne leader = new LeadershipOfOne(directory)) {
      Leadership leadership = leader.leadership();
      long now = leadership.clock().millis();
      long old = now - 2 * LIFE_MILLIS;
      int clients = OldAnswers.MAX_CLIENTS + 100;
      for (int client = 1; client <= clients; client++) {
        CompletableFuture<Void> stored = store(leadership, client, 1, old);
        if (client % 1_000 == 0) {
          stored.join();
        }
      }
      // An old answer after a recent one stays: removing it would refuse the recent one's retry.
      store(leadership, 7, 2, now);
      store(leadership, 7, 3, old).join();

      new OperationExpirer(LIFE_MILLIS, 1_000_000).runOnce(leadership);

      try (AppliedView view = leadership.view()) {
        assertThat(view.operationCount()).isEqualTo(2);
        assertThat(view.get(Family.OPERATIONS, KeyLayout.operation(7, 2))).isNotNull();
        for (int client : List.of(1, 7, OldAnswers.MAX_CLIENTS + 1, clients)) {
          assertThat(view.get(Family.OPERATIONS, KeyLayout.operation(client, 1))).isNull();
          assertThat(OldAnswers.watermark(view, client)).isEqualTo(2);
        }
      }
    }
  }

  @Test
  void aFullTableCostsOnlyTheUsersAboveAFairShareTheirAnswers(@TempDir Path directory)
      throws Exception {
    ManualTimeSource time = new ManualTimeSource();
    try (LeadershipOfOne leader = new LeadershipOfOne(directory, time)) {
      Leadership leadership = leader.leadership();
      long now = leadership.clock().millis();
      // Of 100 answers, the two large users can have 45 each: the small one leaves them the rest.
      for (int i = 1; i <= 200; i++) {
        store(leadership, "many-clients", 100 + i, 1, now);
      }
      for (int i = 1; i <= 45; i++) {
        store(leadership, "at-its-share", 1, i, now);
      }
      for (int i = 1; i <= 10; i++) {
        store(leadership, "small", 2, i, now).join();
      }
      OperationExpirer expirer = new OperationExpirer(LIFE_MILLIS, 100);
      expirer.runOnce(leadership);
      store(leadership, "many-clients", 101, 2, now).join();

      time.advance(Duration.ofMinutes(2));
      expirer.runOnce(leadership);

      try (AppliedView view = leadership.view()) {
        assertThat(view.operationCount()).isEqualTo(45 + 10 + 1);
        assertThat(OldAnswers.watermark(view, 1)).isZero();
        assertThat(OldAnswers.watermark(view, 2)).isZero();
        assertThat(OldAnswers.watermark(view, 101)).isEqualTo(2);
      }
    }
  }

  @Test
  void onlyTheNewestWatermarksOutlastTheirTtl(@TempDir Path directory) throws Exception {
    ManualTimeSource time = new ManualTimeSource();
    try (LeadershipOfOne leader = new LeadershipOfOne(directory, time)) {
      Leadership leadership = leader.leadership();
      OperationExpirer expirer = new OperationExpirer(LIFE_MILLIS, 100, 2);
      for (int client = 5; client >= 1; client--) {
        store(leadership, client, 1, leadership.clock().millis()).join();
        time.advance(Duration.ofMillis(2 * LIFE_MILLIS));
        expirer.runOnce(leadership);
      }

      try (AppliedView view = leadership.view()) {
        assertThat(List.of(1, 2, 3, 4, 5))
            .filteredOn(client -> OldAnswers.watermark(view, client) > 0)
            .containsExactly(1, 2, 3);
      }
    }
  }

  private static CompletableFuture<Void> store(
      Leadership leadership, long client, long sequence, long mintedMillis) {
    return store(leadership, "", client, sequence, mintedMillis);
  }

  private static CompletableFuture<Void> store(
      Leadership leadership, String user, long client, long sequence, long mintedMillis) {
    OperationAnswer.Builder answer =
        OperationAnswer.newBuilder()
            .setUser(user)
            .setClient(client)
            .setSequence(sequence)
            .setMintedMillis(mintedMillis);
    Answer submission =
        new Answer(
            PlannedOperation.newBuilder().setAnswer(answer).build(), new CompletableFuture<>());
    leadership.writer().submit(submission);
    return submission.stored();
  }

  private record Answer(PlannedOperation operation, CompletableFuture<Void> stored)
      implements JournalWriter.Submission {
    @Override
    public void applied(long stateIndex, long term) {
      stored.complete(null);
    }

    @Override
    public void refused(MetadataException reason) {
      stored.completeExceptionally(reason);
    }

    @Override
    public void unknown() {
      stored.completeExceptionally(new AssertionError("The leader was deposed"));
    }
  }
}
