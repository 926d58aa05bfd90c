package io.cadastre.server.namespace.feed;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedToken;
import io.cadastre.core.api.proto.ReadFeed;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedOffset;
import io.cadastre.journal.record.proto.FeedRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32;

/** A reader's position in a feed, which it receives as text. Used by one thread. */
public final class FeedCursor {
  /** Also makes the text begin with a letter, so that no command mistakes it for an option. */
  private static final String VERSION = "f1";

  private final NamespacePath watched;
  private final FeedRow feed;
  private final FeedToken.Builder token;
  private final PendingListings listings;

  private FeedCursor(NamespacePath watched, FeedRow feed, FeedToken token) {
    this.watched = watched;
    this.feed = feed;
    this.token = token.toBuilder();
    this.listings = new PendingListings(watched, token.getListingsList());
  }

  /**
   * Finds where a request begins in a view.
   *
   * @throws MetadataException NOT_FOUND without a feed, INVALID_ARGUMENT or POSITION_EXPIRED
   */
  public static FeedCursor of(AppliedView view, ReadFeed request) {
    NamespacePath watched = NamespacePath.of(request.getPath());
    return FeedStart.isStart(request.getFrom())
        ? start(view, watched, request)
        : resume(view, watched, decode(request.getFrom()));
  }

  private static FeedCursor start(AppliedView view, NamespacePath watched, ReadFeed request) {
    FeedRow feed =
        FeedRows.covering(view, watched)
            .orElseThrow(() ->
                new MetadataException(
                    ErrorCode.NOT_FOUND,
                    "No feed covers "
                        + watched
                        + ". A superuser can create one: cadastre fs feed create "
                        + ShellWords.quote(watched)));
    FeedCursor cursor =
        new FeedCursor(
            watched,
            feed,
            FeedToken.newBuilder()
                .setHistory(history(view))
                .setPath(checksum(watched.toString()))
                .setFeedId(feed.getSettings().getId())
                .build());
    long wanted =
        request.getFrom().equals(FeedStart.OLDEST)
            ? 0
            : feed.getLast().getSequence() - Integer.toUnsignedLong(request.getRecent());
    cursor.advance(FeedRows.offset(view, feed, Math.max(wanted, feed.getTrimmed().getSequence())));
    if (request.getFrom().equals(FeedStart.EXISTING)) {
      cursor.listings.begin(watched);
    }
    return cursor;
  }

  private static FeedCursor resume(AppliedView view, NamespacePath watched, FeedToken token) {
    if (token.getPath() != checksum(watched.toString())) {
      throw MetadataException.invalid(
          "from", "the position belongs to another directory than " + watched);
    }
    if (token.getHistory() != history(view)) {
      throw expired("it is from another cluster, or from before a restore or recovery");
    }
    FeedRow feed =
        FeedRows.byId(view, token.getFeedId())
            .filter(found -> FeedRows.path(found).isPrefixOf(watched))
            .orElseThrow(() -> expired("its feed was removed"));
    if (token.getSequence() < feed.getTrimmed().getSequence()) {
      throw expired(
          "the feed retains only the changes after " + Json.utc(feed.getTrimmed().getMillis()));
    }
    if (token.getSequence() > feed.getLast().getSequence()
        || token.getMillis() != FeedRows.offset(view, feed, token.getSequence()).getMillis()) {
      throw expired("the cluster was rolled back to an older state");
    }
    return new FeedCursor(watched, feed, token);
  }

  private static MetadataException expired(String reason) {
    return new MetadataException(
        ErrorCode.POSITION_EXPIRED,
        "The position has expired: "
            + reason
            + ". List again: watch the directory with its existing entries");
  }

  NamespacePath watched() {
    return watched;
  }

  FeedRow feed() {
    return feed;
  }

  PendingListings listings() {
    return listings;
  }

  /** The last change that the reader has passed. */
  long sequence() {
    return token.getSequence();
  }

  /** The number of the feed's changes after this position. */
  long backlog() {
    return feed.getLast().getSequence() - sequence();
  }

  void advance(FeedOffset offset) {
    token.setSequence(offset.getSequence()).setMillis(offset.getMillis());
  }

  /** A truncated token can be a valid message, so the text ends with a checksum. */
  String position() {
    byte[] message = token.clearListings().addAllListings(listings.toProto()).build().toByteArray();
    ByteBuffer bytes =
        ByteBuffer.allocate(message.length + Integer.BYTES).put(message).putInt(checksum(message));
    return VERSION + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static FeedToken decode(String position) {
    try {
      byte[] bytes =
          position.startsWith(VERSION)
              ? Base64.getUrlDecoder().decode(position.substring(VERSION.length()))
              : new byte[0];
      byte[] message = Arrays.copyOf(bytes, Math.max(0, bytes.length - Integer.BYTES));
      if (message.length == 0
          || ByteBuffer.wrap(bytes).getInt(message.length) != checksum(message)) {
        throw damaged();
      }
      return FeedToken.parseFrom(message);
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw damaged();
    }
  }

  static MetadataException damaged() {
    return MetadataException.invalid(
        "from",
        "expected a complete position from an earlier watch, or one of now, existing and oldest");
  }

  private static int history(AppliedView view) {
    return checksum(view.groupId() + " " + view.recoveryEpoch());
  }

  private static int checksum(String text) {
    return checksum(text.getBytes(StandardCharsets.UTF_8));
  }

  private static int checksum(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
