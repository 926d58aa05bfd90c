package io.cadastre.server.state.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
  private static final User ALICE = new User("alice", false);
  private static final User BOB = new User("bob", false);

  /** Each element stands for a thread that has been started. */
  private final ArrayDeque<Runnable> threads = new ArrayDeque<>();

  private final List<String> ran = new ArrayList<>();

  private void submit(Executor executor, String... names) {
    for (String name : names) {
      executor.execute(() -> ran.add(name));
    }
  }

  private void runAll() {
    while (!threads.isEmpty()) {
      threads.remove().run();
    }
  }

  @Test
  void usersTakeTurnsHoweverManyTasksOneHasQueued() {
    FairExecutor pool = new FairExecutor(threads::add, 1, 1, 100);
    submit(ALICE.on(pool), "a1", "a2", "a3", "a4", "a5");
    submit(BOB.on(pool), "b1", "b2");

    runAll();

    assertThat(ran).containsExactly("a1", "a2", "b1", "a3", "b2", "a4", "a5");
  }

  @Test
  void aTaskWithoutAUserIsNotOvertakenAndStarvesNobody() {
    FairExecutor pool = new FairExecutor(threads::add, 1, 1, 100);
    submit(ALICE.on(pool), "a1");
    submit(pool, "s1", "s2");
    submit(BOB.on(pool), "b1");
    submit(pool, "s3");

    runAll();

    assertThat(ran).containsExactly("a1", "s1", "s2", "b1", "s3");
  }

  @Test
  void theRestOfATaskRunsAfterOtherUsersButBeforeItsOwnUsersNextTask() {
    FairExecutor pool = new FairExecutor(threads::add, 1, 1, 100);
    submit(pool, "first");
    ALICE.on(pool).execute(() -> ALICE.resume(pool, () -> ran.add("rest")));
    submit(ALICE.on(pool), "a2");
    submit(BOB.on(pool), "b1");

    runAll();

    assertThat(ran).containsExactly("first", "b1", "rest", "a2");
  }

  @Test
  void usersWithLongTasksLeaveThreadsForTheNextUser() {
    FairExecutor pool = new FairExecutor(threads::add, 12, 4, 1_000);
    List<Integer> started = new ArrayList<>();
    for (int user = 0; user < 5; user++) {
      for (int i = 0; i < 10; i++) {
        submit(new User("u" + user, false).on(pool), "task");
      }
      started.add(threads.size());
    }

    assertThat(started).containsExactly(4, 8, 10, 11, 12);
    runAll();
    assertThat(ran).hasSize(50);
  }

  @Test
  void aUserCannotFillTheQueueForOthers() {
    FairExecutor pool = new FairExecutor(threads::add, 1, 1, 90);
    for (int i = 0; i < 81; i++) {
      submit(ALICE.on(pool), "a");
    }

    assertThatThrownBy(() -> submit(ALICE.on(pool), "a"))
        .isInstanceOf(RejectedExecutionException.class);
    submit(BOB.on(pool), "b");
    runAll();
    assertThat(ran).hasSize(82).contains("b");
  }

  @Test
  void aTaskThatFailsDoesNotCostAThread() {
    FairExecutor pool = new FairExecutor(threads::add, 1, 1, 100);
    pool.execute(() -> {
      throw new StackOverflowError();
    });
    submit(pool, "next");

    assertThatThrownBy(this::runAll).isInstanceOf(StackOverflowError.class);
    runAll();

    assertThat(ran).containsExactly("next");
  }
}
