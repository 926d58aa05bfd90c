package io.cadastre.server.sync.flat;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.pool.PagesAhead;
import io.cadastre.server.sync.run.StoreRetries;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The keys of one range, a page ahead of their reader. A listing shows what was there at some
 * moment since it was opened, so what changed after that is left alone. A range may take hours, so
 * it is listed in {@link Stretch stretches}. After a split or a failure, too, a new listing
 * continues after the last key. Read by one thread at a time.
 */
final class RangeListing implements AutoCloseable {
  private final SyncContext context;
  private final SyncTarget top;
  private final RangeSplitter.Part part;
  private final BooleanSupplier maySplit;
  private final StoreRetries.Attempts attempts;
  private PagesAhead<Page> pages;
  // Written by the thread that requests a page, read by the one that requests the next.
  private UfsFlatListing listing;
  private final Stretch stretch = new Stretch();
  private String startAfter;
  private String endAt;
  private String lastUnreadable;
  private long index;
  private long millis;

  /**
   * A page.
   *
   * @param index state index before the listing was opened that it is of
   * @param millis cluster time of that
   * @param split set if the range ends earlier from this page on
   */
  record Page(
      UfsFlatListing.Page page, long index, long millis, Optional<RangeSplitter.Split> split) {
    int size() {
      return page.entries().size() + page.unreadable().size();
    }

    /** The last key, if it is exactly known; the name of an unreadable entry may be inexact. */
    Optional<String> lastKey() {
      return page.entries().isEmpty() || !page.unreadable().isEmpty()
          ? Optional.empty()
          : Optional.of(page.entries().get(page.entries().size() - 1).key());
    }
  }

  RangeListing(
      SyncContext context,
      SyncTarget top,
      KeyRange range,
      RangeSplitter.Part part,
      BooleanSupplier maySplit) {
    this.context = context;
    this.top = top;
    this.part = part;
    this.maySplit = maySplit;
    this.attempts = context.retries().attempts(top);
    this.startAfter = range.startAfter().isEmpty() ? null : range.startAfter();
    this.endAt = range.endAt();
    this.pages = new PagesAhead<>(context.listings(), new Source());
  }

  /** Asks the store page by page. */
  private final class Source implements PagesAhead.Source<Page> {
    /** Up to here, keys were delivered before the listing was opened; null if none can repeat. */
    private String delivered;

    @Override
    public Page ask() {
      if (listing == null) {
        open();
      }
      context.progress().listings.increment();
      UfsFlatListing.Page keys = withoutDelivered(listing.next(context.storeDeadline()));
      context.retries().allow();
      Page page = new Page(keys, index, millis, Optional.empty());
      stretch.read(page.size() == 0);
      if (!keys.entries().isEmpty()) {
        startAfter = keys.entries().get(keys.entries().size() - 1).key();
      }
      if (!keys.unreadable().isEmpty()) {
        lastUnreadable = keys.unreadable().get(keys.unreadable().size() - 1).name();
      }
      if (keys.last() || page.lastKey().isEmpty()) {
        return page;
      }
      Optional<RangeSplitter.Split> split =
          maySplit.getAsBoolean()
              ? part.listed(keys.entries().get(0).key(), startAfter, endAt)
              : Optional.empty();
      split.ifPresent(made -> endAt = made.point());
      if (split.isPresent() || stretch.isOver()) {
        close();
      }
      return new Page(keys, index, millis, split);
    }

    private void open() {
      millis = context.leadership().clock().millis();
      try (AppliedView view = context.leadership().view()) {
        index = view.stateIndex();
      }
      stretch.begin();
      boolean repeats =
          lastUnreadable != null
              && (startAfter == null || NamespacePath.compareNames(lastUnreadable, startAfter) > 0);
      delivered = repeats ? lastUnreadable : null;
      listing = top.store().listFlat(top.storePath(), startAfter, endAt, context.storeDeadline());
    }

    /**
     * A retry starts after the last readable key, so it lists the unreadable ones after it again.
     */
    private UfsFlatListing.Page withoutDelivered(UfsFlatListing.Page page) {
      if (delivered == null) {
        return page;
      }
      Predicate<String> isNew = key -> NamespacePath.compareNames(key, delivered) > 0;
      return new UfsFlatListing.Page(
          page.entries().stream().filter(entry -> isNew.test(entry.key())).toList(),
          page.unreadable().stream().filter(entry -> isNew.test(entry.name())).toList(),
          page.last(),
          page.notes());
    }

    @Override
    public int entries(Page page) {
      return page.size();
    }

    @Override
    public boolean isLast(Page page) {
      return page.page().last();
    }

    @Override
    public void close() {
      if (listing != null) {
        listing.close();
        listing = null;
      }
    }
  }

  /** Requests the next page on another thread, if there is room and no pause. */
  void ahead() {
    if (!isPaused()) {
      pages.ahead();
    }
  }

  /** Whether the next page is there. */
  boolean isReady() {
    return pages.isReady();
  }

  /** Whether a failed request is waiting for its next attempt. */
  boolean isPaused() {
    return attempts.isPaused();
  }

  /**
   * The next page; asks for it if nobody has.
   *
   * @return empty if the request has failed and will be repeated by a later call
   * @throws UfsException as {@link UfsFlatListing#next}, if the request will not be repeated
   */
  Optional<Page> next() throws InterruptedException {
    if (!attempts.awaitTurn()) {
      return Optional.empty();
    }
    try {
      Page page = pages.next();
      attempts.reset();
      return Optional.of(page);
    } catch (UfsException e) {
      pages.close();
      pages = new PagesAhead<>(context.listings(), new Source());
      attempts.failed(e);
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    attempts.reset();
    part.remove();
    pages.close();
  }
}
