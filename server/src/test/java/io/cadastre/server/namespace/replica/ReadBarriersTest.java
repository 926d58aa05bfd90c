package io.cadastre.server.namespace.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which reads may ride on which question. The leader's answers are the test's; the applier is real.
 */
@Timeout(300)
class ReadBarriersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final List<CompletableFuture<BarrierResponse>> asked = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private RocksInodeStore store;
  private ApplyEngine engine;
  private ReadBarriers barriers;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = RocksInodeStore.open(directory, new StoreSettings(8 << 20, 4 << 20, 16 << 20));
    engine = new ApplyEngine(store, "m1", ApplyMetrics.NONE, failure -> {});
    ReadIndexClient leader =
        new ReadIndexClient() {
          @Override
          public CompletableFuture<BarrierResponse> barrier() {
            CompletableFuture<BarrierResponse> answer = new CompletableFuture<>();
            synchronized (asked) {
              asked.add(answer);
            }
            return answer;
          }

          @Override
          public CompletableFuture<CompareResponse> compare(CompareRequest request) {
            throw new AssertionError("no path is read here");
          }
        };
    barriers = new ReadBarriers(engine, leader, timer, staleMounts -> {}, new Metrics());
  }

  @AfterEach
  void close() {
    timer.shutdownNow();
    engine.close();
    store.close();
  }

  private int questions() {
    synchronized (asked) {
      return asked.size();
    }
  }

  private void answer(int question, long stateIndex) {
    CompletableFuture<BarrierResponse> open;
    synchronized (asked) {
      open = asked.get(question);
    }
    open.complete(BarrierResponse.newBuilder().setStateIndex(stateIndex).build());
  }

  private CompletableFuture<Void> read() {
    long now = System.nanoTime();
    return barriers.since(now, now + PATIENCE.toNanos());
  }

  @Test
  void whoComesWhileAQuestionIsUnderWayWaitsForTheNext() {
    engine.advance(1, 5);
    CompletableFuture<Void> first = read();
    assertThat(questions()).isEqualTo(1);
    List<CompletableFuture<Void>> later = List.of(read(), read(), read());
    assertThat(questions()).as("one at a time").isEqualTo(1);
    answer(0, 5);
    first.join();
    assertThat(later).noneMatch(CompletableFuture::isDone);
    assertThat(questions()).as("one for all that came").isEqualTo(2);
    answer(1, 5);
    later.forEach(CompletableFuture::join);
    assertThat(questions()).isEqualTo(2);
  }

  @Test
  void anAnswerHoldsOnceItsIndexIsShown() {
    CompletableFuture<Void> first = read();
    answer(0, 7);
    engine.advance(1, 6);
    await().atMost(PATIENCE).until(() -> engine.published().stateIndex() == 6);
    assertThat(first).isNotDone();
    engine.advance(1, 7);
    first.join();
    long sent = System.nanoTime();
    assertThat(barriers.since(sent - Duration.ofMinutes(1).toNanos(), sent)).isDone();
    assertThat(questions()).as("what is new enough asks nobody").isEqualTo(1);
  }

  @Test
  void aLostQuestionIsAskedAgainAndWhoWaitedLongEnoughIsToldWhy() {
    long now = System.nanoTime();
    CompletableFuture<Void> late = barriers.since(now, now + Duration.ofMillis(200).toNanos());
    CompletableFuture<Void> patient = read();
    synchronized (asked) {
      asked
          .get(0)
          .completeExceptionally(new MetadataException(ErrorCode.UNAVAILABLE, "the line is cut"));
    }
    await()
        .atMost(PATIENCE)
        .until(() -> {
          barriers.sweep();
          return late.isDone();
        });
    assertThatThrownBy(late::join)
        .hasCauseInstanceOf(MetadataException.class)
        .hasMessageContaining("the line is cut");
    await().atMost(PATIENCE).until(() -> questions() == 2);
    engine.advance(1, 3);
    answer(1, 3);
    patient.join();
  }
}
