package io.cadastre.client;

import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.CreateFeed;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FeedList;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.api.proto.ReadFeed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The calls on change feeds: {@code client.feeds()}. Cheap to create, and thread-safe. Reads use
 * the client's sync options.
 *
 * <p>A read starts {@code from} a position that an earlier read of the same path has returned, or
 * from a constant of {@link io.cadastre.core.api.FeedStart}. It fails with POSITION_EXPIRED if
 * changes after the position are gone.
 */
public final class Feeds {
  private static final Duration MAX_WAIT = Duration.ofMinutes(1);
  private static final Duration WATCH_WAIT = Duration.ofSeconds(20);

  private final MetadataClient client;
  private final Duration timeout;

  Feeds(MetadataClient client, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
  }

  /**
   * Creates the feed of a directory, or changes its retention. Needs a superuser. The response's
   * notice warns of mounts that miss outside changes.
   */
  public Answer<Done> create(String path, FeedOptions options) {
    CreateFeed.Builder create = CreateFeed.newBuilder().setPath(path);
    options.maxAge().ifPresent(age -> create.setMaxAgeMillis(age.toMillis()));
    options.maxBytes().ifPresent(create::setMaxBytes);
    return client.call(Operation.createFeed(create.build()));
  }

  /** Removes a feed, so that all of its positions expire. Needs a superuser. */
  public Answer<Done> remove(String path) {
    return client.call(Operation.removeFeed(path));
  }

  public Answer<FeedList> list() {
    return client.call(Operation.listFeeds(client.reads()));
  }

  /**
   * Returns an endless iterator that waits for each change. Its start is fixed when this method
   * returns.
   */
  public FeedIterator watch(String path, String from) {
    return new FeedIterator(
        read(path, from, 0, Duration.ZERO),
        position -> read(path, position, 0, WATCH_WAIT),
        from,
        true);
  }

  /** Returns an iterator that ends when it has delivered all changes so far. */
  public FeedIterator changes(String path, String from) {
    return new FeedIterator(
        read(path, from, 0, Duration.ZERO),
        position -> read(path, position, 0, Duration.ZERO),
        from,
        false);
  }

  /**
   * Returns one page.
   *
   * @param limit the maximum number of changes; 0 means 1,000
   * @param wait how long the master waits for a change after a position, up to a minute. It extends
   *     the call's timeout
   */
  public Answer<FeedPage> read(String path, String from, int limit, Duration wait) {
    return waiting(wait).call(operation(path, from, limit, wait));
  }

  /** As {@link #read}. The future completes as in {@link AsyncMetadata}. */
  public CompletableFuture<Answer<FeedPage>> readAsync(
      String path, String from, int limit, Duration wait) {
    return waiting(wait).submit(operation(path, from, limit, wait));
  }

  /** Returns a page that begins this many of the feed's changes ago. */
  public Answer<FeedPage> recent(String path, int changes) {
    Checks.require(changes > 0, "changes", "1 or more expected");
    return client.call(
        Operation.readFeed(
            ReadFeed.newBuilder().setPath(path).setFrom(FeedStart.NOW).setRecent(changes),
            client.reads()));
  }

  /** A master waits for at most half of the timeout. */
  private MetadataClient waiting(Duration wait) {
    Checks.require(
        !wait.isNegative() && wait.compareTo(MAX_WAIT) <= 0, "wait", "0 to 60 seconds expected");
    return client.withTimeout(wait.plus(wait.compareTo(timeout) > 0 ? wait : timeout));
  }

  private Operation<FeedPage> operation(String path, String from, int limit, Duration wait) {
    return Operation.readFeed(
        ReadFeed.newBuilder()
            .setPath(path)
            .setFrom(from)
            .setLimit(limit)
            .setWaitMillis((int) wait.toMillis()),
        client.reads());
  }
}
