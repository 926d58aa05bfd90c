package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * A server stream from whichever master leads: opened there, watched for silence, and told apart
 * between a leader that works and one that is gone. For one thread, which may block.
 */
class LeaderStream<Q, T> implements AutoCloseable {
  private final CallEngine engine;
  private final CallSettings settings;
  private final MethodDescriptor<Q, T> method;
  private Leader source;
  private ServerStream<Q, T> stream;
  private String progressId = "";

  LeaderStream(CallEngine engine, CallSettings settings, MethodDescriptor<Q, T> method) {
    engine.refuseOnLoop();
    this.engine = engine;
    this.settings = settings;
    this.method = method;
  }

  /** That of the last report of a sync that the request waits for; empty if there was none. */
  final String progressId() {
    return progressId;
  }

  final boolean isOpen() {
    return stream != null;
  }

  /** Sends the request to the leader, or to the master that the calls are pinned to. */
  final void open(Q request, int prefetch, Duration timeout) {
    source = null;
    source = settings.pin() == null ? find(timeout) : new Leader(settings.pin(), 0);
    stream = new ServerStream<>(source.master(), method, request, prefetch);
  }

  /** The master to ask, if the calls are pinned to none. */
  Leader find(Duration timeout) {
    return engine.leader(timeout);
  }

  /** That master refused the request or broke off, so that another one is to be asked. */
  void lost(Leader master, MetadataException error) {
    engine.lost(master.master(), error.context().getOrDefault(ErrorInfos.LEADER, ""));
  }

  /**
   * The next message; while the master is silent, checks that it still leads.
   *
   * @return empty when the stream ended in order
   * @throws MetadataException DEADLINE_EXCEEDED if no message came in time; UNAVAILABLE if the
   *     stream broke or its master was replaced; or the master's own error
   */
  final Optional<T> take(Duration patience) {
    long end = System.nanoTime() + patience.toNanos();
    Duration silence = engine.settings().silentAfter();
    while (true) {
      long remaining = end - System.nanoTime();
      if (remaining <= 0) {
        throw deadline(null);
      }
      Optional<T> message = stream.take(shorter(silence, remaining));
      if (message.isPresent() || stream.ended()) {
        return message;
      }
      remaining = end - System.nanoTime();
      if (settings.pin() == null && remaining > 0) {
        verify(source, end);
      }
    }
  }

  /**
   * Repeats an attempt until it succeeds or the call's timeout is over. A failure closes the
   * stream.
   *
   * @param attempt receives the remaining time
   * @param repeats decides after each failure, given the error and what the retry policy allows
   */
  final <R> R withRetries(
      Function<Duration, R> attempt, BiPredicate<MetadataException, Boolean> repeats) {
    return withRetries(System.nanoTime(), attempt, repeats);
  }

  /** The same, for a call whose timeout began earlier. */
  final <R> R withRetries(
      long startNanos,
      Function<Duration, R> attempt,
      BiPredicate<MetadataException, Boolean> repeats) {
    long end = startNanos + settings.timeout().toNanos();
    RetryPolicy backoff =
        new RetryPolicy(engine.settings().retry(), () -> ThreadLocalRandom.current().nextDouble());
    int storeErrors = 0;
    for (int attempts = 1; ; attempts++) {
      try {
        return attempt.apply(Duration.ofNanos(Math.max(1, end - System.nanoTime())));
      } catch (MetadataException e) {
        if (e.code() == ErrorCode.DEADLINE_EXCEEDED
            && e.context().containsKey(ErrorInfos.PROGRESS_ID)) {
          // A master reports only a sync that has advanced, so the timeout restarts.
          close();
          progressId = e.context().get(ErrorInfos.PROGRESS_ID);
          end = System.nanoTime() + settings.timeout().toNanos();
          engine.settings().retry().waiting().report(e);
          continue;
        }
        storeErrors = RetryPolicy.countStoreError(storeErrors, e);
        boolean again = repeats.test(e, failed(e, storeErrors));
        long pause = backoff.backoff(attempts, 1);
        if (!again || System.nanoTime() + pause - end >= 0) {
          throw e;
        }
        pause(pause);
      }
    }
  }

  /**
   * Gives the broken stream up.
   *
   * @param storeErrors so far, this error included; see {@link RetryPolicy#countStoreError}
   * @return whether the request may be sent again
   */
  private boolean failed(MetadataException error, int storeErrors) {
    close();
    boolean ofReplica = source != null && source.term() == 0;
    RetryAdvice.Retry retry = (ofReplica ? CallErrors.ofReplica(error) : error).advice().retry();
    if (retry == RetryAdvice.Retry.ELSEWHERE && source != null && settings.pin() == null) {
      lost(source, error);
    }
    // These requests have no operation id, and the master has used all the time that they allow.
    boolean repeatable =
        error.code() != ErrorCode.DEADLINE_EXCEEDED
            && error.advice().outcome() != RetryAdvice.Outcome.UNKNOWN;
    return settings.retries()
        && repeatable
        && RetryPolicy.allows(
            engine.settings().retry(), retry, storeErrors, settings.pin() != null);
  }

  @Override
  public final void close() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  /**
   * Checks a master that has said nothing for a while.
   *
   * @param end when the reader's patience is over
   * @throws MetadataException if it is not the one to ask any more, or nobody says so in time
   */
  void verify(Leader silent, long end) {
    Leader leader;
    try {
      leader = engine.verify(silent, Duration.ofNanos(end - System.nanoTime()));
    } catch (MetadataException e) {
      // Nobody has said in time who leads; what the reader waited for is a message.
      throw System.nanoTime() - end >= 0 ? deadline(e) : e;
    }
    if (!leader.master().equals(silent.master())) {
      throw CallErrors.silent(silent.master(), true);
    }
  }

  private MetadataException deadline(MetadataException last) {
    return CallErrors.readDeadline(last).with("master", source.master().address());
  }

  private static Duration shorter(Duration duration, long nanos) {
    return Duration.ofNanos(Math.min(duration.toNanos(), nanos));
  }

  /** Waits before the next attempt. */
  static void pause(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CallErrors.interrupted(false);
    }
  }
}
