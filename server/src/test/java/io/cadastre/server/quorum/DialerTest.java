package io.cadastre.server.quorum;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.config.HostPort;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DialerTest {
  /** The race occurs about once in 1,000 rounds on two cores. */
  private static final int ROUNDS = 4_000;

  private static final int CALLERS = 3;
  private static final int CALLS_BEFORE_SHUTDOWN = 50;

  private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);

  @AfterEach
  void stopCallers() {
    callers.shutdownNow();
  }

  /** A follower closes its channel to a dead leader while other threads still forward calls. */
  @Test
  void callThatRacesWithShutdownFailsWithStatus() throws Exception {
    Dialer dialer = new Dialer(Optional.empty());
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      HostPort address = new HostPort("127.0.0.1", silent.getLocalPort());
      for (int round = 0; round < ROUNDS; round++) {
        ManagedChannel channel =
            dialer.dial(address).directExecutor().offloadExecutor(Runnable::run).build();
        for (Future<?> call : callDuringShutdown(channel)) {
          Throwable failure =
              assertThrows(ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS));
          Status.Code code = Status.fromThrowable(failure).getCode();
          assertTrue(
              code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED, failure::toString);
        }
      }
    }
  }

  private List<Future<?>> callDuringShutdown(ManagedChannel channel) throws Exception {
    MetadataServiceGrpc.MetadataServiceFutureStub stub = MetadataServiceGrpc.newFutureStub(channel);
    AtomicInteger started = new AtomicInteger();
    Callable<List<Future<?>>> caller =
        () -> {
          List<Future<?>> calls = new ArrayList<>();
          while (!channel.isShutdown()) {
            calls.add(stub.call(CallRequest.getDefaultInstance()));
            if (started.incrementAndGet() == CALLS_BEFORE_SHUTDOWN) {
              channel.shutdownNow();
            }
          }
          return calls;
        };
    List<Future<?>> all = new ArrayList<>();
    for (Future<List<Future<?>>> calls : callers.invokeAll(Collections.nCopies(CALLERS, caller))) {
      all.addAll(calls.get());
    }
    return all;
  }
}
