package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CreateFeed;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedRow;
import io.cadastre.journal.record.proto.PutFeed;
import io.cadastre.server.state.mount.SyncSources;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.lock.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Creates the feed of a directory, or changes its retention. */
public final class CreateFeedOperation implements Operation {
  /** Taken before a feed is created or removed. */
  static final String LOCK = "feeds";

  private static final int MAX_FEEDS = 256;
  private static final Duration DEFAULT_AGE = Duration.ofDays(7);
  private static final Duration MIN_AGE = Duration.ofSeconds(1);
  private static final Duration MAX_AGE = Duration.ofDays(3650);
  private static final long DEFAULT_BYTES = 1L << 30;
  private static final long MIN_BYTES = 1L << 10;
  private static final long MAX_BYTES = 1L << 40;

  private final NamespacePath path;
  private final CreateFeed request;
  private final SyncSources sources;

  public CreateFeedOperation(CreateFeed request, SyncSources sources) {
    this.path = NamespacePath.of(request.getPath());
    this.request = request;
    this.sources = sources;
    long age = request.getMaxAgeMillis();
    if (request.hasMaxAgeMillis() && (age < MIN_AGE.toMillis() || age > MAX_AGE.toMillis())) {
      throw MetadataException.invalid("maximum age", "expected 1s to 3650d, got " + age + "ms");
    }
    long bytes = request.getMaxBytes();
    if (request.hasMaxBytes() && (bytes < MIN_BYTES || bytes > MAX_BYTES)) {
      throw MetadataException.invalid(
          "maximum size", "expected 1KB to 1TB, got " + bytes + " bytes");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of(path);
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock(LOCK);
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "create a feed");
    AppliedView view = context.view();
    Optional<PutFeed> old = existing(view, path);
    PutFeed.Builder builder = old.map(PutFeed::toBuilder).orElseGet(() -> newFeed(context));
    if (request.hasMaxAgeMillis()) {
      builder.setMaxAgeMillis(request.getMaxAgeMillis());
    }
    if (request.hasMaxBytes()) {
      builder.setMaxBytes(request.getMaxBytes());
    }
    PutFeed feed = builder.build();
    Done.Builder done = Done.newBuilder().setNotice(sources.warning(view, path));
    return old.equals(Optional.of(feed))
        ? new Plan.Nothing(done.build())
        : new Plan.Commit(List.of(FeedRows.put(feed)), done.setChanged(true).build());
  }

  /** The feed at exactly this path. */
  static Optional<PutFeed> existing(AppliedView view, NamespacePath path) {
    return FeedRows.covering(view, path)
        .filter(feed -> FeedRows.path(feed).equals(path))
        .map(FeedRow::getSettings);
  }

  private PutFeed.Builder newFeed(PlanContext context) {
    if (!InodeRow.isDirectory(context.resolve(path).existing())) {
      throw new MetadataException(ErrorCode.NOT_A_DIRECTORY, "Not a directory: " + path);
    }
    List<FeedRow> feeds = FeedRows.all(context.view());
    feeds.stream().map(FeedRows::path).forEach(this::checkSeparate);
    if (feeds.size() >= MAX_FEEDS) {
      throw new MetadataException(
          ErrorCode.TOO_LARGE,
          "A cluster can have at most "
              + MAX_FEEDS
              + " feeds; replace some with one feed of their common parent");
    }
    // The lock is held until the record is applied, so no other feed is planned at this index.
    return PutFeed.newBuilder()
        .setId(context.view().stateIndex())
        .setPath(path.toString())
        .setMaxAgeMillis(DEFAULT_AGE.toMillis())
        .setMaxBytes(DEFAULT_BYTES);
  }

  private void checkSeparate(NamespacePath other) {
    if (other.isPrefixOf(path)) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          "The feed of " + other + " already covers " + path + ", so you can watch it now");
    }
    if (path.isPrefixOf(other)) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS, "Feeds cannot be nested; first remove the feed of " + other);
    }
  }
}
