package io.cadastre.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.Optional;

/**
 * Requests a whole listing in one pipelined call, which costs much less than a stream. A master
 * serves it if the directory is small and fresh. Stateless.
 *
 * <p>A due directory needs a stream too. Its size is unknown before the sync, and if it were too
 * large, the stream would list the store a second time.
 *
 * <p>The master declines a large or due directory with an empty page, and writes no audit line.
 */
final class ShortListings {
  private ShortListings() {}

  /**
   * Returns the only page of a listing, or empty if the listing needs a stream.
   *
   * @throws MetadataException if the listing has failed
   */
  static Optional<Page> request(
      CallEngine engine, String path, ListOptions options, CallSettings call) {
    if (!isPlain(options)) {
      return Optional.empty();
    }
    Answer<ByteString> answer;
    try {
      answer = engine.await(Operation.shortList(path, options.read()), call);
    } catch (MetadataException e) {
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
