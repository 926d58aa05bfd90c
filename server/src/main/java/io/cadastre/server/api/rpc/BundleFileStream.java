package io.cadastre.server.api.rpc;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.BundleChunk;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends lines in chunks, no faster than the client reads them. It must be created on the event
 * loop; one other thread then writes to it, and may block.
 */
final class BundleFileStream {
  private static final int CHUNK_CHARACTERS = 128 << 10;

  /** A client that has stopped reading must not keep the thread from other operators. */
  private static final long STALL_SECONDS = 30;

  private final ServerCallStreamObserver<BundleChunk> observer;
  private final Semaphore events = new Semaphore(0);
  private final StringBuilder chunk = new StringBuilder();

  BundleFileStream(ServerCallStreamObserver<BundleChunk> observer) {
    this.observer = observer;
    observer.setOnReadyHandler(events::release);
    observer.setOnCancelHandler(events::release);
  }

  void line(String line) {
    chunk.append(line).append('\n');
    if (chunk.length() >= CHUNK_CHARACTERS) {
      flush();
    }
  }

  /**
   * @throws MetadataException CANCELLED if the client has left or does not read
   */
  void flush() {
    try {
      while (!observer.isReady()) {
        if (observer.isCancelled() || !events.tryAcquire(STALL_SECONDS, TimeUnit.SECONDS)) {
          throw new MetadataException(ErrorCode.CANCELLED, "The client stopped reading the file");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MetadataException(ErrorCode.CANCELLED, "The transfer was interrupted", e);
    }
    observer.onNext(
        BundleChunk.newBuilder().setData(ByteString.copyFromUtf8(chunk.toString())).build());
    chunk.setLength(0);
  }
}
