package io.cadastre.core.thread;

import static io.cadastre.core.testing.Waits.TIMEOUT_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class ThreadShareTest {
  private final CountDownLatch released = new CountDownLatch(1);

  private static <T> Future<T> submit(ThreadShare share, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    share.execute(task);
    return task;
  }

  private boolean awaitRelease() throws InterruptedException {
    return released.await(TIMEOUT_SECONDS, SECONDS);
  }

  @Test
  void aFullShareDelaysOnlyItsOwnTasks() throws Exception {
    try (ThreadShare full = new ThreadShare("full", 1);
        ThreadShare other = new ThreadShare("other", 1)) {
      Future<Boolean> first = submit(full, this::awaitRelease);
      Future<Boolean> second = submit(full, first::isDone);
      assertThat(full.tryExecute(() -> {})).isFalse();
      assertThat(submit(other, () -> Thread.currentThread().getName()).get()).isEqualTo("other");

      released.countDown();
      assertThat(second.get(TIMEOUT_SECONDS, SECONDS)).isTrue();
    }
  }

  @Test
  void aTaskHasItsSubmittersClassLoaderAndNoEarlierInterrupt() throws Exception {
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    ClassLoader plugin = new ClassLoader(own) {};
    try (ThreadShare share = new ThreadShare("share", 1)) {
      Future<Boolean> unused = submit(share, this::awaitRelease);
      share.execute(() -> Thread.currentThread().interrupt());
      Future<Boolean> interrupted = submit(share, Thread::interrupted);
      Thread.currentThread().setContextClassLoader(plugin);
      Future<ClassLoader> loader =
          submit(share, () -> Thread.currentThread().getContextClassLoader());
      released.countDown();
      assertThat(interrupted.get(TIMEOUT_SECONDS, SECONDS)).isFalse();
      assertThat(loader.get(TIMEOUT_SECONDS, SECONDS)).isSameAs(plugin);
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  @Test
  void closingInterruptsRunningTasksAndRefusesNewOnes() {
    ThreadShare share = new ThreadShare("share", 1);
    Future<Boolean> running = submit(share, this::awaitRelease);
    share.close();

    assertThatThrownBy(running::get).hasCauseInstanceOf(InterruptedException.class);
    assertThatThrownBy(() -> share.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }
}
