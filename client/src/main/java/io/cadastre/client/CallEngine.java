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
 * The border between the caller's threads and the client's I/O thread: takes calls into a bounded
 * lock-free queue, wakes the I/O thread at most once for all that queue up meanwhile, and lets
 * callers wait. Thread-safe.
 */
final class CallEngine {
  /** The largest single call in bytes; masters refuse more than their own, lower, record limit. */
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
   * @param session what another client has seen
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
   * Notes where a message outside the streams of calls was read.
   *
   * @throws MetadataException UNAVAILABLE if that was in a lower epoch than this client has seen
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

  /** The master of this address, configured or not. */
  MasterChannel master(String address) {
    return masters.get(address);
  }

  <T> CompletableFuture<Answer<T>> submit(Operation<T> operation, CallSettings call) {
    CompletableFuture<Answer<T>> answer = send(operation, call);
    return settings.callbackExecutor() == null
        ? answer
        : completedOn(settings.callbackExecutor(), answer);
  }

  /** A future that gets the same value or error on the executor; here, if that refuses. */
  private static <T> CompletableFuture<T> completedOn(
      Executor executor, CompletableFuture<T> source) {
    CompletableFuture<T> target = new CompletableFuture<>();
    source.whenComplete(
        (value, error) -> {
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

  /** What this client has seen up to now; asks for the cluster's id if that is not known yet. */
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
   * The leader, waiting for one if none is known.
   *
   * @throws MetadataException UNAVAILABLE if none is found within the time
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
   * The master for a read that any may answer: one that does not lead, else the leader.
   *
   * @param refusals how many masters have refused the read
   * @return with term 0 if it does not lead
   * @throws MetadataException UNAVAILABLE if none is found within the time
   */
  Leader replica(int refusals, Duration timeout) {
    return awaitLeader(timeout, found -> dispatcher.findReplica(refusals, found));
  }

  /** The master of this name; empty if none that answers has it. */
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
   * Asks a master what it is, for at most the time of such a question; a second more if the client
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
    // What comes once the client's thread has ended is not told to anybody.
    return answer.completeOnTimeout(
        NodeAnswer.failed(
            master.address(),
            new MetadataException(
                ErrorCode.UNAVAILABLE,
                "The master did not respond in time, or the client is closed")),
        settings.probeTimeout().plus(CLOSING).toNanos(),
        TimeUnit.NANOSECONDS);
  }

  /** A master that does not lead has answered a read outside the streams of calls. */
  void replicaAnswered() {
    loop.later(() -> dispatcher.replicas().answered());
  }

  /** The same for one that refused it, or broke off. */
  void replicaRefused(MasterChannel master, ErrorCode code) {
    loop.later(() -> dispatcher.replicas().refused(master, code));
  }

  /**
   * Asks all masters whether this leader still leads, and gives the one that does. For a stream
   * that went silent. Ends with the time if neither it nor another one says that it leads.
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

  /** A master said that it does not lead, or broke off. */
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
    loop.later(
        () -> {
          dispatcher.close();
          drain();
          masters.close();
        });
    loop.close();
  }

  private <T> CompletableFuture<Answer<T>> send(Operation<T> operation, CallSettings call) {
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

  /** Wakes the I/O thread unless it is on its way; false once it has ended. */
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

  private MetadataException noLeader() {
    return new MetadataException(
            ErrorCode.UNAVAILABLE,
            "No leader is reachable; check that a majority of the masters is running and"
                + " that their addresses are correct")
        .with("masters", dispatcher.finder().lastWords());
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
      throw dispatcher.finder().nobody().orElseGet(this::noLeader);
    } finally {
      found.cancel(false);
    }
  }
}
