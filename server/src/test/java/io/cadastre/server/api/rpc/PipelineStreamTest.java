package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.server.testing.TestMaster;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Frames as they go over the wire, without the client's own order and retries. */
@Timeout(300)
class PipelineStreamTest {
  private static final int CALLS = 200;
  private static final int ROUNDS = 20;
  private static final int TIMEOUT_MILLIS = 240_000;

  private TestMaster master;
  private ManagedChannel channel;

  @BeforeEach
  void start(@TempDir Path directory) {
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .with("cadastre.master.lock.timeout", "5m")
            .start();
    master.client().exists("/");
    channel = NettyChannelBuilder.forTarget(master.address()).usePlaintext().build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    master.close();
  }

  /** Each needs the one before it: run at the same time, some would not find their parent. */
  @Test
  void changesOfOneFrameRunInItsOrder() throws Exception {
    long minted = System.currentTimeMillis();
    long sequence = 1;
    for (int round = 0; round < ROUNDS; round++) {
      RequestFrame.Builder frame = frame();
      StringBuilder path = new StringBuilder("/r" + round);
      for (int i = 0; i < CALLS; i++) {
        frame.addCalls(
            CallRequest.newBuilder()
                .setCallId(i)
                // The last call waits for all the others.
                .setTimeoutMillis(TIMEOUT_MILLIS)
                .setOperationId(
                    OperationId.newBuilder()
                        .setMintedMillis(minted)
                        .setClient(7)
                        .setSequence(sequence++))
                .setCreateDirectory(CreateDirectory.newBuilder().setPath(path.toString())));
        path.append("/d");
      }

      assertThat(answersTo(frame.build())).hasSize(CALLS).noneMatch(CallResponse::hasError);
    }
  }

  @Test
  void eachLookupOfAFrameIsAnsweredOnce() throws Exception {
    RequestFrame.Builder frame = frame();
    for (int i = 0; i < CALLS; i++) {
      frame.addCalls(
          CallRequest.newBuilder().setCallId(i).setExists(Exists.newBuilder().setPath("/")));
    }

    List<CallResponse> answers = answersTo(frame.build());

    assertThat(answers).noneMatch(CallResponse::hasError);
    assertThat(answers.stream().map(CallResponse::getCallId))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, CALLS).mapToObj(Long::valueOf).toList());
  }

  @Test
  void aFrameOfTooManyCallsEndsItsStream() {
    RequestFrame.Builder frame = frame();
    for (int i = 0; i <= FrameLimits.MAX_CALLS; i++) {
      frame.addCalls(
          CallRequest.newBuilder().setCallId(i).setExists(Exists.newBuilder().setPath("/")));
    }

    assertThatThrownBy(() -> answersTo(frame.build()))
        .hasCauseInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("INVALID_ARGUMENT")
        .hasMessageContaining("at most 4096 calls, got 4097");
  }

  /** A stream that the master has to wait for is cut off with an error instead. */
  @Test
  void anIdleStreamDoesNotDelayAGracefulStop() throws Exception {
    Answers answers = new Answers();
    MetadataServiceGrpc.newStub(channel)
        .pipeline(answers)
        .onNext(
            frame()
                .addCalls(CallRequest.newBuilder().setExists(Exists.newBuilder().setPath("/")))
                .build());
    await().until(() -> !answers.heard.isEmpty());

    master.stop();

    assertThat(answers.all.get()).hasSize(1);
  }

  private static RequestFrame.Builder frame() {
    return RequestFrame.newBuilder().setCaller(Caller.newBuilder().setUser("admin"));
  }

  private List<CallResponse> answersTo(RequestFrame frame) throws Exception {
    Answers answers = new Answers();
    StreamObserver<RequestFrame> stream = MetadataServiceGrpc.newStub(channel).pipeline(answers);
    stream.onNext(frame);
    stream.onCompleted();
    return answers.all.get();
  }

  private static final class Answers implements StreamObserver<ResponseFrame> {
    final Queue<CallResponse> heard = new ConcurrentLinkedQueue<>();

    /** Completes when the stream ends without an error. */
    final CompletableFuture<List<CallResponse>> all = new CompletableFuture<>();

    @Override
    public void onNext(ResponseFrame some) {
      heard.addAll(some.getResponsesList());
    }

    @Override
    public void onError(Throwable failure) {
      all.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      all.complete(List.copyOf(heard));
    }
  }
}
