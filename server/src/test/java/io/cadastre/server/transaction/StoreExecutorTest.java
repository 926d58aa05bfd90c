package io.cadastre.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.state.admission.User;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tasks run when the test says so, in the order in which the pool got them. */
class StoreExecutorTest {
  private static final User ALICE = new User("alice", false);

  private final ArrayDeque<Runnable> pool = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private final StoreExecutor stores = new StoreExecutor(this::offer, 2, 1, () -> 0);
  private boolean full;

  private void offer(Runnable task) {
    if (full) {
      throw new RejectedExecutionException();
    }
    pool.add(task);
  }

  private void submit(long mount, String name) {
    stores.execute(mount, ALICE, () -> ran.add(name));
  }

  @Test
  void aMountTakesOnlyItsShare() {
    submit(1, "a");
    submit(1, "b");
    submit(1, "c");
    assertThat(pool).hasSize(2);
    assertThatThrownBy(() -> submit(1, "d"))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThatThrownBy(() -> stores.checkRoom(1, ALICE)).isInstanceOf(MetadataException.class);
    stores.checkRoom(2, ALICE);
    submit(2, "other");
    assertThat(pool).hasSize(3);
  }

  @Test
  void oneUsersBacklogNeitherFillsAMountsQueueNorDelaysAnotherUser() {
    StoreExecutor shared = new StoreExecutor(this::offer, 1, 90, () -> 0);
    User bob = new User("bob", false);
    for (int i = 0; i < 81; i++) {
      shared.execute(1, ALICE, () -> ran.add("a"));
    }

    assertThatThrownBy(() -> shared.checkRoom(1, ALICE)).hasMessageContaining("user 'alice'");
    shared.checkRoom(1, bob);
    shared.execute(1, bob, () -> ran.add("b"));
    pool.poll().run();

    assertThat(ran).hasSize(82).startsWith("a", "a", "b", "a");
  }

  @Test
  void theTasksThatRunTogetherFollowTheStoresLatency() {
    AtomicLong clock = new AtomicLong();
    StoreExecutor wide = new StoreExecutor(this::offer, 4_096, 10_000, clock::get);
    LongUnaryOperator concurrent =
        nanos -> {
          for (int i = 0; i < 5_000; i++) {
            wide.execute(1, ALICE, () -> clock.addAndGet(nanos));
          }
          int started = pool.size();
          while (!pool.isEmpty()) {
            pool.poll().run();
          }
          return started;
        };
    long slow = TimeUnit.SECONDS.toNanos(1);

    assertThat(concurrent.applyAsLong(1_000)).isEqualTo(4_096);
    assertThat(concurrent.applyAsLong(slow))
        .isEqualTo(Math.max(8, 2 * Runtime.getRuntime().availableProcessors()));
    assertThat(concurrent.applyAsLong(slow)).isEqualTo(4_096);
  }

  @Test
  void whatWaitsFollowsOnTheSameThread() {
    submit(1, "a");
    submit(1, "b");
    submit(1, "c");
    full = true;
    pool.poll().run();
    assertThat(ran).containsExactly("a", "c");
    pool.poll().run();
    full = false;
    submit(1, "e");
    pool.poll().run();
    assertThat(ran).containsExactly("a", "c", "b", "e");
  }

  @Test
  void aTaskThatFailsStopsNothing() {
    stores.execute(
        1,
        ALICE,
        () -> {
          throw new IllegalStateException("planted");
        });
    stores.execute(
        1,
        ALICE,
        () -> {
          throw new NoClassDefFoundError("planted");
        });
    submit(1, "b");
    pool.poll().run();
    pool.poll().run();
    assertThat(ran).containsExactly("b");
    submit(1, "c");
    submit(1, "d");
    assertThat(pool).as("both places are free again").hasSize(2);
  }

  @Test
  void aFullPoolRefusesAndForgets() {
    full = true;
    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() -> submit(1, "x")).isInstanceOf(MetadataException.class);
    }
    full = false;
    submit(1, "y");
    pool.poll().run();
    assertThat(ran).containsExactly("y");
  }
}
