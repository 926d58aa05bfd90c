package io.cadastre.server.api.checkpoint;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.BorrowRequest;
import io.cadastre.core.api.proto.BorrowResult;
import io.cadastre.core.api.proto.CheckpointServiceGrpc;
import io.cadastre.core.api.proto.CheckpointServiceGrpc.CheckpointServiceBlockingStub;
import io.cadastre.core.api.proto.FetchReport;
import io.cadastre.core.api.proto.GiveBackRequest;
import io.cadastre.core.api.proto.PartRequest;
import io.cadastre.core.config.HostPort;
import io.cadastre.journal.snapshot.CheckpointLender;
import io.cadastre.journal.snapshot.CheckpointManifest;
import io.cadastre.server.cluster.quorum.Dialer;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another member, on a connection of its own: a transfer must not hold up what Raft sends.
 * Thread-safe.
 */
final class MemberLender implements CheckpointLender, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLender.class);
  private static final int MAX_MESSAGE_BYTES = 16 << 20;
  private static final long ASK_SECONDS = 5;

  /** A part may have to wait for its turn within the lender's rate. */
  private static final long PART_SECONDS = 60;

  private final String self;
  private final String groupId;
  private final String node;
  private final ManagedChannel channel;
  private final DeniedPause pause = new DeniedPause(System::nanoTime);
  private volatile int preparedPercent;

  MemberLender(String self, String groupId, String node, HostPort address, Dialer dialer) {
    this.self = self;
    this.groupId = groupId;
    this.node = node;
    this.channel =
        dialer.dial(address, builder -> builder.maxInboundMessageSize(MAX_MESSAGE_BYTES));
  }

  private <T> T ask(long seconds, Function<CheckpointServiceBlockingStub, T> call) {
    return pause.call(() -> send(seconds, call));
  }

  /** The member accepts this master's requests now. */
  void invited() {
    pause.end();
  }

  private <T> T send(long seconds, Function<CheckpointServiceBlockingStub, T> call) {
    try {
      return call.apply(
          CheckpointServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(seconds, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      throw StatusMapper.fromStatus(e);
    }
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public Optional<CheckpointManifest> borrow(long leastIndex) {
    BorrowRequest request =
        BorrowRequest.newBuilder()
            .setBorrower(self)
            .setGroupId(groupId)
            .setLeastIndex(leastIndex)
            .build();
    BorrowResult result = ask(ASK_SECONDS, stub -> stub.borrow(request));
    preparedPercent = result.getPreparedPercent();
    return result.hasCheckpoint()
        ? Optional.of(CheckpointManifest.of(result.getCheckpoint()))
        : Optional.empty();
  }

  @Override
  public int preparedPercent() {
    return preparedPercent;
  }

  @Override
  public Part read(String checkpoint, String file, long offset, int length) {
    PartRequest request =
        PartRequest.newBuilder()
            .setCheckpoint(checkpoint)
            .setFile(file)
            .setOffset(offset)
            .setLength(length)
            .build();
    io.cadastre.core.api.proto.Part part = ask(PART_SECONDS, stub -> stub.readPart(request));
    return new Part(part.getData().toByteArray(), part.getChecksum());
  }

  @Override
  public void giveBack(String checkpoint) {
    GiveBackRequest request =
        GiveBackRequest.newBuilder().setCheckpoint(checkpoint).setBorrower(self).build();
    try {
      ask(ASK_SECONDS, stub -> stub.giveBack(request));
    } catch (RuntimeException e) {
      LOG.info(
          "Cannot release the checkpoint on {}; it is kept until it expires: {}",
          node,
          e.getMessage());
    }
  }

  /** Tells the member how far this one's fetch is; one that does not hear it does not matter. */
  void report(long index, int percent) {
    FetchReport report =
        FetchReport.newBuilder()
            .setMember(self)
            .setGroupId(groupId)
            .setIndex(index)
            .setPercent(percent)
            .build();
    try {
      ask(ASK_SECONDS, stub -> stub.reportFetch(report));
    } catch (RuntimeException e) {
      LOG.debug("Cannot report the progress of the snapshot transfer to {}", node, e);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
