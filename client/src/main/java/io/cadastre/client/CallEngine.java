package io.cadastre.client;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The boundary between the callers' threads and the client's I/O thread. It puts calls into a
 * bounded lock-free queue, wakes the I/O thread once for all calls that are queued meanwhile, and
 * lets callers wait for the results. Thread-safe.
 */
final class CallEngine {
  /** The largest single call in bytes. Masters also enforce their own, lower, limit on records. */
  static final int MAX_CALL_BYTES = 2 << 20;

  private static final Duration CLOSING = Duration.ofSeconds(1);

  private final ClientSettings settings;
  private final IoLoop loop;
  private final Masters masters;
  private final SeenIndex seen;
  private final KnownEpochs epochs;
  private final CallDispatcher dispatcher;
  private final ConcurrentLinkedQueue<PendingCall<?>> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicInteger outstanding = new AtomicInteger();
  private volatile boolean closed;

  /**
   * @param session the state that another client has seen
   */
  CallEngine(ClientSettings settings, SessionToken session) {
    this.settings = settings;
    this.epochs = new KnownEpochs(session);
    this.loop = new IoLoop(settings.tls(), settings.token(), epochs);
    this.seen = new SeenIndex(session.seen());
    this.masters = new Masters(settings.masters(), loop);
    this.dispatcher =
        new CallDispatcher(
            settings, loop, masters, seen, epochs, done -> outstanding.decrementAndGet());
  }

  ClientSettings settings() {
    return settings;
  }

  Masters masters() {
    return masters;
  }

  SeenIndex seen() {
    return seen;
  }

  /**
   * Records the state that served a message outside the pipelined streams.
   *
   * @throws MetadataException UNAVAILABLE if its epoch is lower than one that this client has seen
   */
  void saw(ServedAt served, CallSettings call) {
    if (call.pin() == null && epochs.supersedes(served)) {
      throw CallErrors.servedBeforeRecovery(served);
    }
    if (epochs.isRaisedBy(served)) {
      loop.later(() -> dispatcher.finder().leaveExcluded());
    }
    seen.saw(served);
  }

  /** Returns the channel to this address, whether it is configured or not. */
  MasterChannel master(String address) {
    return masters.get(address);
  }

  <T> CompletableFuture<Answer<T>> submit(Operation<T> operation, CallSettings call) {
    return forCallbacks(send(operation, call));
  }

  /** Returns a future with the same result, which completes on the callback executor, if any. */
  <T> CompletableFuture<T> forCallbacks(CompletableFuture<T> answer) {
    return settings.callbackExecutor() == null
        ? answer
        : completedOn(settings.callbackExecutor(), answer);
  }

  /**
   * Returns a future with the same result, completed on the executor, or inline if that rejects.
   */
  private static <T> CompletableFuture<T> completedOn(
      Executor executor, CompletableFuture<T> source) {
    CompletableFuture<T> target = new CompletableFuture<>();
    source.whenComplete((value, error) -> {
      try {
        executor.execute(() -> complete(target, value, error));
      } catch (RejectedExecutionException e) {
        complete(target, value, error);
      }
    });
    return target;
  }

  private static <T> void complete(CompletableFuture<T> target, T value, Throwable error) {
    if (error == null) {
      target.complete(value);
    } else {
      target.completeExceptionally(error);
    }
  }

  <T> Answer<T> await(Operation<T> operation, CallSettings call) {
    refuseOnLoop();
    CompletableFuture<Answer<T>> answer = send(operation, call);
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw (MetadataException) e.getCause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CallErrors.interrupted(operation.mutation());
    }
  }

  long lastSeenIndex() {
    return seen.get().index();
  }

  /** Returns what this client has seen so far. Requests the cluster's id if it is not known yet. */
  SessionToken session(CallSettings call) {
    SeenIndex.State state = seen.get();
    String cluster = dispatcher.replicas().cluster();
    if (cluster.isEmpty() && state.index() > 0) {
      MasterChannel master = call.pin() == null ? leader(call.timeout()).master() : call.pin();
      NodeAnswer answer = ask(master).join();
      cluster = answer.info().orElseThrow(() -> answer.error().orElseThrow()).getClusterId();
    }
    return new SessionToken(cluster, state);
  }

  /**
   * Returns the leader, and waits for one if none is known.
   *
   * @throws MetadataException UNAVAILABLE if none is found within the timeout
   */
  Leader leader(Duration timeout) {
    return awaitLeader(
        timeout,
        found -> {
          Leader leader = dispatcher.finder().current();
          if (leader != null) {
            found.complete(leader);
          } else {
            dispatcher.waiters().add(found);
            dispatcher.finder().search();
          }
        });
  }

  /**
   * Returns the master for a read that any master may serve: a follower, or else the leader.
   *
   * @param refusals how many masters have refused the read
   * @return the master, with term 0 if it is a follower
   * @throws MetadataException UNAVAILABLE if none is found within the timeout
   */
  Leader replica(int refusals, Duration timeout) {
    return awaitLeader(timeout, found -> dispatcher.findReplica(refusals, found));
  }

  /** Finds the master with this name; empty if no reachable master has it. */
  Optional<MasterChannel> named(String node) {
    Optional<MasterChannel> known = dispatcher.replicas().named(node);
    if (known.isPresent()) {
      return known;
    }
    List<CompletableFuture<NodeAnswer>> answers = masters.all().stream().map(this::ask).toList();
    return answers.stream()
        .map(CompletableFuture::join)
        .filter(answer -> answer.info().filter(info -> info.getNode().equals(node)).isPresent())
        .findFirst()
        .map(answer -> master(answer.master()));
  }

  /**
   * Requests a master's status. Waits for at most the probe timeout, or a second more if the client
   * is closed meanwhile.
   */
  CompletableFuture<NodeAnswer> ask(MasterChannel master) {
    refuseOnLoop();
    CompletableFuture<NodeAnswer> answer = new CompletableFuture<>();
    master.askNodeDetails(
        settings.probeTimeout(),
        (NodeInfo info, MetadataException failure) ->
            answer.complete(
                info == null
                    ? NodeAnswer.failed(master.address(), failure)
                    : NodeAnswer.of(master.address(), info)));
    // A response is never delivered once the client's I/O thread has ended.
    return answer.completeOnTimeout(
        NodeAnswer.failed(
            master.address(),
            new MetadataException(
                ErrorCode.UNAVAILABLE,
                "The master did not respond in time, or the client is closed")),
        settings.probeTimeout().plus(CLOSING).toNanos(),
        TimeUnit.NANOSECONDS);
  }

  /** Records that a follower has served a read outside the pipelined streams. */
  void replicaAnswered() {
    loop.later(() -> dispatcher.replicas().answered());
  }

  /** Records that a follower has refused such a read, or has disconnected. */
  void replicaRefused(MasterChannel master) {
    loop.later(() -> dispatcher.replicas().refused(master));
  }

  /**
   * Probes all masters after a stream has gone silent, and returns the current leader. Times out if
   * no master reports that it leads.
   */
  Leader verify(Leader doubtful, Duration timeout) {
    return awaitLeader(
        timeout,
        found -> {
          Leader leader = dispatcher.finder().current();
          if (leader != null && !leader.master().equals(doubtful.master())) {
            found.complete(leader);
            return;
          }
          dispatcher.waiters().add(found);
          dispatcher.finder().doubt();
          dispatcher.finder().search();
        });
  }

  /** Records that a master is not the leader, or has disconnected. */
  void lost(MasterChannel master, String hint) {
    loop.later(() -> dispatcher.finder().lost(master, hint));
  }

  /** Fails a blocking call on the I/O thread, which would wait for itself. */
  void refuseOnLoop() {
    if (loop.inLoop()) {
      throw new IllegalStateException(
          "A blocking call from a callback on the client's I/O thread would never return;"
              + " use the asynchronous methods there, or set a callbackExecutor");
    }
  }

  void close() {
    closed = true;
    loop.later(() -> {
      dispatcher.close();
      drain();
      masters.close();
    });
    loop.close();
  }

  boolean isClosed() {
    return closed;
  }

  /** See {@link IoLoop#after}. */
  void after(Duration pause, Runnable task) {
    loop.after(pause.toNanos(), task);
  }

  /** As {@link #submit}, but the future never completes on the callback executor. */
  <T> CompletableFuture<Answer<T>> send(Operation<T> operation, CallSettings call) {
    int size = operation.request().getSerializedSize();
    if (size > MAX_CALL_BYTES) {
      return CompletableFuture.failedFuture(
          new MetadataException(
                  ErrorCode.TOO_LARGE, "The request is too large; split it into smaller requests")
              .with("bytes", size)
              .with("limit", MAX_CALL_BYTES));
    }
    if (outstanding.incrementAndGet() > settings.maxOutstanding()) {
      outstanding.decrementAndGet();
      return CompletableFuture.failedFuture(CallErrors.busy(settings.maxOutstanding()));
    }
    PendingCall<T> pending = new PendingCall<>(operation, call, System.nanoTime());
    submitted.add(pending);
    if (closed || !schedule()) {
      failSubmitted();
    }
    return pending.future;
  }

  /** Wakes the I/O thread unless a wake-up is pending; false once the thread has ended. */
  private boolean schedule() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        loop.execute(this::drain);
      } catch (RejectedExecutionException e) {
        return false;
      }
    }
    return true;
  }

  private void drain() {
    scheduled.set(false);
    PendingCall<?> call;
    while ((call = submitted.poll()) != null) {
      dispatcher.admit(call);
    }
    dispatcher.flush();
  }

  private void failSubmitted() {
    PendingCall<?> call;
    while ((call = submitted.poll()) != null) {
      outstanding.decrementAndGet();
      call.future.completeExceptionally(CallErrors.closed());
    }
  }

  private interface LeaderRequest {
    void ask(CompletableFuture<Leader> found);
  }

  private Leader awaitLeader(Duration timeout, LeaderRequest request) {
    refuseOnLoop();
    CompletableFuture<Leader> found = new CompletableFuture<>();
    try {
      loop.execute(() -> request.ask(found));
      return found.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      throw CallErrors.closed();
    } catch (ExecutionException e) {
      throw (MetadataException) e.getCause();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CallErrors.interrupted(false);
    } catch (TimeoutException e) {
      throw dispatcher.finder().notFound();
    } finally {
      found.cancel(false);
    }
  }
}
