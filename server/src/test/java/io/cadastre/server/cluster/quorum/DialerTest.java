package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.ErrorCode;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A follower closes its channel to a dead leader while other threads still forward calls. The test
 * runs gRPC's name resolution and callbacks itself, so each race has one fixed order.
 */
class DialerTest {
  private enum Step {
    NEW_CALL,
    START,
    SEND,
    HALF_CLOSE
  }

  private final Queue<Runnable> resolution = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();

  /** Runs inside the channel, just before gRPC takes the step. */
  private final Map<Step, Runnable> before = new EnumMap<>(Step.class);

  private final List<Status> ends = new ArrayList<>();
  private ServerSocket silent;
  private ManagedChannel channel;

  @BeforeEach
  void dial() throws IOException {
    silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
    channel =
        new Dialer(Optional.empty())
            .dial(
                new HostPort("127.0.0.1", silent.getLocalPort()),
                builder ->
                    builder
                        .offloadExecutor(resolution::add)
                        .executor(callbacks::add)
                        .intercept(new Hooks()));
  }

  @AfterEach
  void close() throws IOException {
    channel.shutdownNow();
    silent.close();
  }

  @Test
  void sendAfterTheShutdownHasCancelledTheCall() {
    ClientCall<CallRequest, CallResponse> call = start();
    runAll(resolution);
    channel.shutdownNow();
    runAll(callbacks);
    send(call);
    assertEndsOnceAndIsRetryable();
  }

  @Test
  void sendThatIsQueuedAfterTheCancellation() {
    ClientCall<CallRequest, CallResponse> call = start();
    runAll(resolution);
    channel.shutdownNow();
    send(call);
    assertEndsOnceAndIsRetryable();
  }

  @ParameterizedTest
  @EnumSource
  void shutdownDuringAStep(Step step) {
    before.put(
        step,
        () -> {
          runAll(resolution);
          channel.shutdownNow();
        });
    send(start());
    assertEndsOnceAndIsRetryable();
    assertThat(channel.isShutdown()).isTrue();
  }

  @Test
  void callAfterTheShutdown() {
    channel.shutdownNow();
    send(start());
    assertEndsOnceAndIsRetryable();
  }

  @ParameterizedTest
  @EnumSource
  void stepThatThrows(Step step) {
    RuntimeException failure = new NullPointerException("inside gRPC");
    before.put(
        step,
        () -> {
          throw failure;
        });
    send(start());
    assertEndsOnceAndIsRetryable();
    assertThat(ends.get(0).getCause()).isSameAs(failure);
  }

  private ClientCall<CallRequest, CallResponse> start() {
    ClientCall<CallRequest, CallResponse> call =
        channel.newCall(MetadataServiceGrpc.getCallMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ends.add(status);
          }
        },
        new Metadata());
    call.request(1);
    return call;
  }

  private static void send(ClientCall<CallRequest, CallResponse> call) {
    call.sendMessage(CallRequest.getDefaultInstance());
    call.halfClose();
  }

  private static void runAll(Queue<Runnable> tasks) {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private void assertEndsOnceAndIsRetryable() {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          runAll(callbacks);
          return !ends.isEmpty();
        });
    assertThat(ends)
        .extracting(status -> StatusMapper.fromStatus(status, null).code())
        .containsExactly(ErrorCode.UNAVAILABLE);
  }

  private final class Hooks implements ClientInterceptor {
    private void run(Step step) {
      before.getOrDefault(step, () -> {}).run();
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      run(Step.NEW_CALL);
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          run(Step.START);
          super.start(listener, headers);
        }

        @Override
        public void sendMessage(Q message) {
          run(Step.SEND);
          super.sendMessage(message);
        }

        @Override
        public void halfClose() {
          run(Step.HALF_CLOSE);
          super.halfClose();
        }
      };
    }
  }
}
