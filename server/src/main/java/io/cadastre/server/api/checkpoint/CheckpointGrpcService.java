package io.cadastre.server.api.checkpoint;

import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.BorrowRequest;
import io.cadastre.core.api.proto.BorrowResult;
import io.cadastre.core.api.proto.CheckpointServiceGrpc;
import io.cadastre.core.api.proto.FetchReport;
import io.cadastre.core.api.proto.FetchReportResult;
import io.cadastre.core.api.proto.GiveBackRequest;
import io.cadastre.core.api.proto.GiveBackResult;
import io.cadastre.core.api.proto.Part;
import io.cadastre.core.api.proto.PartRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.snapshot.CheckpointFetcher;
import io.cadastre.journal.snapshot.CheckpointManifest;
import io.cadastre.journal.snapshot.CheckpointSource;
import io.cadastre.journal.snapshot.TransferRate;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32C;

/**
 * Serves this master's checkpoints to other members. Calls never run on the event loop. Requests
 * for file parts wait for the rate limit that all transfers share, so they have their own pool and
 * delay no other call.
 */
public final class CheckpointGrpcService extends CheckpointServiceGrpc.CheckpointServiceImplBase
    implements AutoCloseable {
  private static final int THREADS = 2;
  private static final int PART_THREADS = 2 * CheckpointFetcher.PARALLEL_FILES;
  private static final int QUEUE = 64;

  private final String groupId;
  private final CheckpointSource source;
  private final JournalMember journal;
  private final TransferRate rate;
  private final LongAdder sentBytes = new LongAdder();
  private final ThreadPoolExecutor control;
  private final ThreadPoolExecutor parts;

  public CheckpointGrpcService(
      String node,
      String groupId,
      CheckpointSource source,
      JournalMember journal,
      TransferRate rate) {
    this.groupId = groupId;
    this.source = source;
    this.journal = journal;
    this.rate = rate;
    this.control = pool(node + "-lend", THREADS);
    this.parts = pool(node + "-lend-part", PART_THREADS);
  }

  private static ThreadPoolExecutor pool(String name, int threads) {

    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            60,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE),
            Threads.numbered(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Bytes of checkpoints that were sent. */
  public long sentBytes() {
    return sentBytes.sum();
  }

  @Override
  public void borrow(BorrowRequest request, StreamObserver<BorrowResult> observer) {
    answer(
        control,
        observer,
        () -> {
          requireSameGroup(request.getGroupId());
          BorrowResult.Builder result =
              BorrowResult.newBuilder().setPreparedPercent(source.preparedPercent());
          source
              .borrow(request.getBorrower(), request.getLeastIndex())
              .map(CheckpointManifest::toProto)
              .ifPresent(result::setCheckpoint);
          return result.build();
        });
  }

  @Override
  public void readPart(PartRequest request, StreamObserver<Part> observer) {
    answer(
        parts,
        observer,
        () -> {
          byte[] data =
              source.read(
                  request.getCheckpoint(),
                  request.getFile(),
                  request.getOffset(),
                  request.getLength());
          rate.take(data.length);
          CRC32C checksum = new CRC32C();
          checksum.update(data);
          sentBytes.add(data.length);
          return Part.newBuilder()
              .setData(UnsafeByteOperations.unsafeWrap(data))
              .setChecksum((int) checksum.getValue())
              .build();
        });
  }

  @Override
  public void giveBack(GiveBackRequest request, StreamObserver<GiveBackResult> observer) {
    answer(
        control,
        observer,
        () -> {
          source.giveBack(request.getCheckpoint(), request.getBorrower());
          return GiveBackResult.getDefaultInstance();
        });
  }

  @Override
  public void reportFetch(FetchReport request, StreamObserver<FetchReportResult> observer) {
    answer(
        control,
        observer,
        () -> {
          requireSameGroup(request.getGroupId());
          journal.fetching(request.getMember(), request.getIndex(), request.getPercent());
          return FetchReportResult.getDefaultInstance();
        });
  }

  /** Does not require membership: a joining master needs the checkpoint to become a member. */
  private void requireSameGroup(String group) {
    if (!group.equals(groupId)) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT, "This master belongs to another cluster")
          .with("cluster", groupId)
          .with("asked", group);
    }
  }

  private static <T> void answer(
      ThreadPoolExecutor pool, StreamObserver<T> observer, Callable<T> work) {
    try {
      pool.execute(() -> {
        T result;
        try {
          result = work.call();
        } catch (MetadataException e) {
          observer.onError(StatusMapper.toStatus(e));
          return;
        } catch (Exception e) {
          observer.onError(
              StatusMapper.toStatus(
                  new MetadataException(ErrorCode.UNAVAILABLE, String.valueOf(e), e)));
          return;
        }
        observer.onNext(result);
        observer.onCompleted();
      });
    } catch (RejectedExecutionException e) {
      observer.onError(
          StatusMapper.toStatus(
              new MetadataException(
                  ErrorCode.BUSY, "Too many snapshot transfers are in progress")));
    }
  }

  @Override
  public void close() {
    control.shutdownNow();
    parts.shutdownNow();
  }
}
