package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Unary calls to one master or to the leader, wherever it is. Thread-safe; each call blocks. */
final class AdminCalls {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final CallEngine engine;
  private final CallSettings settings;

  AdminCalls(CallEngine engine, CallSettings settings) {
    this.engine = engine;
    this.settings = settings;
  }

  <Q, T> T at(MasterChannel master, MethodDescriptor<Q, T> method, Q request) {
    long end = System.nanoTime() + settings.timeout().toNanos();
    while (true) {
      try {
        return once(master, method, request, remaining(end));
      } catch (MetadataException e) {
        // The master is looking up the caller's groups, to check the right that the method needs.
        boolean early = e.code() == ErrorCode.BUSY && e.context().containsKey(ErrorInfos.NOT_BEGUN);
        if (!early || end - System.nanoTime() < 2 * PAUSE_NANOS) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /**
   * Sends an idempotent request to the leader, and again after a failover.
   *
   * @param check throws the error that a response contains
   */
  <Q, T> T atLeader(MethodDescriptor<Q, T> method, Q request, Consumer<T> check) {
    return atLeader(method, request, request, check);
  }

  /** The same, but sends {@code retry} once a master may have received {@code request}. */
  <Q, T> T atLeader(MethodDescriptor<Q, T> method, Q request, Q retry, Consumer<T> check) {
    if (settings.pin() != null) {
      T answer = at(settings.pin(), method, request);
      check.accept(answer);
      return answer;
    }
    long end = System.nanoTime() + settings.timeout().toNanos();
    AtomicBoolean sent = new AtomicBoolean();
    AtomicBoolean answered = new AtomicBoolean();
    try (LeaderStream<Q, T> stream = new LeaderStream<>(engine, settings, method)) {
      return stream.withRetries(
          remaining -> {
            answered.set(false);
            stream.open(sent.get() ? retry : request, 1, remaining);
            sent.set(true);
            T answer = stream.take(remaining(end)).orElseThrow(AdminCalls::noAnswer);
            answered.set(true);
            check.accept(answer);
            return answer;
          },
          // A leader that answered with an error has already used the time that it was given.
          (error, allowed) -> allowed && (!answered.get() || error.code() == ErrorCode.NOT_LEADER));
    }
  }

  /** To the first master that is reachable; a pinned view uses its master. */
  <Q, T> T atAny(MethodDescriptor<Q, T> method, Q request) {
    MetadataException failure = null;
    for (MasterChannel master : settings.pin() == null ? byResponse() : List.of(settings.pin())) {
      try {
        return at(master, method, request);
      } catch (MetadataException e) {
        // A status with an error of Cadastre comes from the service, and has no gRPC code.
        boolean ofTransport = e.context().containsKey("grpc");
        // UNSUPPORTED comes from the port of another service, such as Raft's.
        if (!ofTransport
            || (e.code() != ErrorCode.UNAVAILABLE && e.code() != ErrorCode.UNSUPPORTED)) {
          throw e;
        } else if (failure == null) {
          failure = e;
        }
      }
    }
    throw failure;
  }

  /** The masters that answer a probe, so that a frozen one is not waited for; else all. */
  private List<MasterChannel> byResponse() {
    engine.refuseOnLoop();
    List<MasterChannel> all = engine.masters().configured();
    List<CompletableFuture<NodeAnswer>> probes = all.stream().map(engine::ask).toList();
    List<MasterChannel> answering =
        IntStream.range(0, all.size())
            .filter(i -> probes.get(i).join().info().isPresent())
            .mapToObj(all::get)
            .toList();
    return answering.isEmpty() ? all : answering;
  }

  private static MetadataException noAnswer() {
    return new MetadataException(
        ErrorCode.INTERNAL, "The master ended the call without a response");
  }

  private <Q, T> T once(
      MasterChannel master, MethodDescriptor<Q, T> method, Q request, Duration timeout) {
    engine.refuseOnLoop();
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    try {
      return ClientCalls.blockingUnaryCall(master.channel(), method, options, request);
    } catch (StatusRuntimeException e) {
      throw StatusMapper.fromStatus(e).with("master", master.address());
    }
  }

  private static Duration remaining(long endNanos) {
    return Duration.ofNanos(Math.max(1, endNanos - System.nanoTime()));
  }
}
