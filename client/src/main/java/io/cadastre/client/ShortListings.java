package io.cadastre.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.TimeSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Requests a whole listing in one pipelined call, which costs much less than a stream. A master
 * serves it if the directory is small and fresh. Thread-safe.
 */
final class ShortListings {
  /** A master of an earlier release audits each attempt as a failed call, so attempts are rare. */
  private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final CallEngine engine;
  private final TimeSource time;
  private volatile long pausedUntilNanos;

  ShortListings(CallEngine engine, TimeSource time) {
    this.engine = engine;
    this.time = time;
    this.pausedUntilNanos = time.nanoTime();
  }

  /**
   * Returns the only page of a listing, or empty if the listing needs a stream.
   *
   * @throws MetadataException if the listing has failed
   */
  Optional<Page> request(String path, ListOptions options, CallSettings call) {
    if (!isPlain(options) || time.nanoTime() - pausedUntilNanos < 0) {
      return Optional.empty();
    }
    Answer<ByteString> answer;
    try {
      answer = engine.await(Operation.shortList(path, options.read()), call);
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.UNSUPPORTED) {
        pausedUntilNanos = time.nanoTime() + PAUSE_NANOS;
        return Optional.empty();
      }
      // The client's limit on outstanding calls does not apply to listings.
      if (e.code() == ErrorCode.BUSY) {
        return Optional.empty();
      }
      throw e;
    }
    return answer.value().isEmpty() ? Optional.empty() : Optional.of(page(answer));
  }

  private static boolean isPlain(ListOptions options) {
    return options.equals(
        ListOptions.DEFAULT.withRead(options.read()).withAllowNewerView(options.allowNewerView()));
  }

  private static Page page(Answer<ByteString> answer) {
    try {
      return new Page(
          FrameReader.entries(ListPage.parseFrom(answer.value())),
          answer.served(),
          ByteString.EMPTY,
          false,
          true);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.INTERNAL, "The master's page cannot be parsed", e);
    }
  }
}
