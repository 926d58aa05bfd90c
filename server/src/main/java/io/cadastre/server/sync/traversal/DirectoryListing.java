package io.cadastre.server.sync.traversal;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.pool.PagesAhead;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import java.util.List;

/**
 * The listing of one directory for one run, prefetched one page ahead. It carries the state index
 * and the time from just before its first request, whichever thread sent that, so that the run does
 * not overwrite later changes. Read by one thread.
 */
final class DirectoryListing implements AutoCloseable {
  private final SyncContext context;
  private final SyncTarget directory;
  private final boolean nothing;
  private final PagesAhead<UfsListing.Page> pages;
  // Written by the thread that fetches a page, and read by the thread that receives it.
  private UfsListing listing;
  private long index;
  private long millis;

  DirectoryListing(SyncContext context, SyncTarget directory) {
    this(context, directory, false);
  }

  private DirectoryListing(SyncContext context, SyncTarget directory, boolean nothing) {
    this.context = context;
    this.directory = directory;
    this.nothing = nothing;
    this.pages = new PagesAhead<>(context.listings(), new Source());
  }

  /** An empty listing for a directory that the store lacks. One lookup confirms the absence. */
  static DirectoryListing ofNothing(SyncContext context, SyncTarget directory) {
    return new DirectoryListing(context, directory, true);
  }

  /** Fetches the pages from the store. */
  private final class Source implements PagesAhead.Source<UfsListing.Page> {
    @Override
    public UfsListing.Page ask() {
      if (listing == null) {
        millis = context.leadership().clock().millis();
        try (AppliedView view = context.leadership().view()) {
          index = view.stateIndex();
        }
        if (nothing) {
          return absent();
        }
        context.progress().listings.increment();
        listing = directory.store().list(directory.storePath(), null, context.storeDeadline());
      }
      return listing.next(context.storeDeadline());
    }

    private UfsListing.Page absent() {
      StoreLookup lookup = context.lookup(directory);
      if (lookup instanceof StoreLookup.Unknown unknown) {
        throw unknown.cause();
      }
      if (lookup instanceof StoreLookup.Present present && present.status().isDirectory()) {
        throw new UfsException(
            UfsException.Kind.REPLACED, "The directory reappeared during the sync");
      }
      return new UfsListing.Page(List.of(), List.of(), true);
    }

    @Override
    public int entries(UfsListing.Page page) {
      return page.entries().size();
    }

    @Override
    public boolean isLast(UfsListing.Page page) {
      return page.last();
    }

    @Override
    public void close() {
      if (listing != null) {
        listing.close();
      }
    }
  }

  /** Prefetches the first page on another thread, if there is room and a free thread. */
  boolean ahead() {
    return pages.ahead();
  }

  /**
   * Returns the next page, and fetches it if no prefetch has started.
   *
   * @throws io.cadastre.ufs.spi.UfsException if the listing fails
   */
  UfsListing.Page next() throws InterruptedException {
    return pages.next();
  }

  /** The state index before the first request. Valid once a page has arrived. */
  long index() {
    return index;
  }

  /** The cluster time before the first request. Valid once a page has arrived. */
  long millis() {
    return millis;
  }

  @Override
  public void close() {
    pages.close();
  }
}
