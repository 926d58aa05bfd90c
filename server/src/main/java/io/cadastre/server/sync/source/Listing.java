package io.cadastre.server.sync.source;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.pool.ListingsAhead;
import io.cadastre.server.sync.pool.PagesAhead;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.StoreRetries;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsFlatListing.Entry;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The listing of a range of one directory's names, or of the keys below it, one page ahead of its
 * reader. A listing shows what the store had at some time since it was opened. A range may take
 * hours, so it opens a new listing after each {@link Stretch}, and also after a split or a failure.
 * Read by one thread at a time.
 *
 * <p>A thread fetches a page itself if its prefetch has not started, so a store that hangs the
 * prefetch pool cannot stop other syncs.
 */
public final class Listing implements AutoCloseable {
  private final SyncContext context;
  private final SyncTarget top;
  private final RangeSplitter.Part part;
  private final StoreRetries.Attempts attempts;
  private PagesAhead<Response> pages;
  private boolean prefetches = true;

  // Written by the thread that requests a page, and read by the one that requests the next.
  private final Stretch stretch = new Stretch();
  private UfsListing directory;
  private UfsFlatListing keys;
  private RangeCount.Meter meter;
  private String after;
  private String lastReadable;
  private String endAt;
  private List<KeyNote> laterNotes = List.of();
  private long index;
  private long millis;

  /**
   * @param page null if the response has no keys, and more follow
   * @param rest if the range was split, the keys that it no longer lists
   */
  public record Response(Page page, Listing rest) {}

  /** Lists the entries of a directory in a range of names, and times the first response. */
  public Listing(SyncContext context, SyncTarget directory, KeyRange names, RangeCount count) {
    this(context, directory, names, (RangeSplitter.Part) null);
    this.meter = count.newMeter();
  }

  /** Lists the entries of a directory after a name. */
  public Listing(SyncContext context, SyncTarget directory, String after, boolean prefetches) {
    this(context, directory, new KeyRange(after, null), (RangeSplitter.Part) null);
    this.prefetches = prefetches;
  }

  /** Lists a range of the keys below a directory. */
  public Listing(SyncContext context, SyncTarget top, KeyRange range, RangeSplitter.Part part) {
    this.context = context;
    this.top = top;
    this.part = part;
    this.attempts = context.retries().attempts(top);
    this.after = range.startAfter();
    this.lastReadable = after;
    this.endAt = range.endAt();
    this.pages = new PagesAhead<>(context.listings(), new Requests());
  }

  public boolean isFlat() {
    return part != null;
  }

  /** The entries that one request can bring into memory. */
  public int maxEntries() {
    return Math.max(ListingsAhead.PAGE, top.store().flatPageKeys());
  }

  /** Where the range begins. Call it before the first page is requested. */
  public String start() {
    return after;
  }

  private final class Requests implements PagesAhead.Source<Response> {
    @Override
    public Response ask() {
      long startNanos = System.nanoTime();
      if (directory == null && keys == null) {
        open();
      }
      if (!isFlat()) {
        UfsListing.Page page = directory.next(context.storeDeadline());
        if (meter != null) {
          meter.page(page.entries().size(), System.nanoTime() - startNanos, page.last());
        }
        List<Entry> entries =
            page.entries().stream().map(one -> new Entry(one.name(), one)).toList();
        return new Response(take(entries, page.unreadable(), page.notes(), page.last()), null);
      }
      context.progress().add(Count.LISTINGS);
      UfsFlatListing.Page listed = keys.next(context.storeDeadline());
      meter.page(listed.entries().size(), System.nanoTime() - startNanos, listed.last());
      context.retries().allow();
      // A new listing starts after the last readable key, so it may repeat unreadable ones.
      List<UnreadableEntry> unreadable =
          listed.unreadable().stream().filter(entry -> isAfter(entry.name(), after)).toList();
      Page page = take(listed.entries(), unreadable, listed.notes(), listed.last());
      stretch.read(page == null);
      if (page == null || page.last() || !page.upTo().equals(lastReadable)) {
        return new Response(page, null);
      }
      Optional<RangeSplitter.Split> split = part.listed(page.entries().get(0).key(), after, endAt);
      Listing rest =
          split
              .map(at -> new Listing(context, top, new KeyRange(at.point(), endAt), at.rest()))
              .orElse(null);
      endAt = split.map(RangeSplitter.Split::point).orElse(endAt);
      if (rest != null || stretch.isOver()) {
        close();
      }
      return new Response(page, rest);
    }

    private void open() {
      millis = context.leadership().clock().millis();
      index = context.stateIndex();
      stretch.begin();
      if (isFlat()) {
        String start = lastReadable.isEmpty() ? null : lastReadable;
        meter = part.newMeter();
        keys = top.store().listFlat(top.storePath(), start, endAt, context.storeDeadline());
      } else {
        context.progress().add(Count.LISTINGS);
        directory =
            top.store()
                .list(
                    top.storePath(),
                    after.isEmpty() ? null : after,
                    endAt,
                    context.storeDeadline());
      }
    }

    @Override
    public boolean prefetches() {
      return prefetches && !context.run().tentative;
    }

    @Override
    public int maxEntries() {
      return Listing.this.maxEntries();
    }

    /** A store with larger responses keeps the rest of one for the following pages. */
    @Override
    public int entries(Response response) {
      int kept = isLast(response) ? 0 : maxEntries() - ListingsAhead.PAGE;
      return kept + (response.page() == null ? 0 : response.page().entries().size());
    }

    @Override
    public boolean isLast(Response response) {
      return response.page() != null && response.page().last();
    }

    @Override
    public void close() {
      if (keys != null) {
        keys.close();
        keys = null;
      } else if (directory != null) {
        directory.close();
      }
    }
  }

  /**
   * Makes the page that continues the previous one; null if the response has nothing to compare.
   */
  private Page take(
      List<Entry> entries, List<UnreadableEntry> unreadable, List<KeyNote> notes, boolean last) {
    String upTo = lastKey(after, entries);
    lastReadable = entries.isEmpty() ? lastReadable : upTo;
    for (UnreadableEntry entry : unreadable) {
      upTo = (isFlat() || entry.exact()) && isAfter(entry.name(), upTo) ? entry.name() : upTo;
    }
    List<KeyNote> all = new ArrayList<>(laterNotes);
    all.addAll(notes);
    laterNotes = all;
    if (!last && entries.isEmpty() && unreadable.isEmpty()) {
      return null;
    }
    // A note may precede the first key of its directory.
    String end = upTo;
    laterNotes = all.stream().filter(note -> isFlat() && isAfter(note.directory(), end)).toList();
    Page page =
        new Page(
            isFlat(), after, last ? endAt : upTo, entries, unreadable, all, last, index, millis);
    after = upTo;
    return page;
  }

  /**
   * @throws MetadataException STORE_UNAVAILABLE if the keys do not ascend from this one on, because
   *     entries would then seem to be missing
   */
  static String lastKey(String after, List<Entry> entries) {
    String last = after;
    for (Entry entry : entries) {
      if (!isAfter(entry.key(), last)) {
        throw new MetadataException(
                ErrorCode.STORE_UNAVAILABLE,
                "The store's listing is not in ascending order, so it cannot be used for a sync")
            .with("name", entry.key())
            .with("after", last);
      }
      last = entry.key();
    }
    return last;
  }

  private static boolean isAfter(String key, String other) {
    return NamespacePath.compareNames(key, other) > 0;
  }

  /** Requests the next page on another thread, if there is room and no pause. */
  public void ahead() {
    if (!isPaused()) {
      pages.ahead();
    }
  }

  /** Whether the next page has arrived. */
  public boolean isReady() {
    return pages.isReady();
  }

  /** Whether a failed request is waiting for its next attempt. */
  public boolean isPaused() {
    return attempts.isPaused();
  }

  /**
   * The next response, which this thread requests unless a prefetch has started. It has no page if
   * the request of a range has failed, and will be repeated by a later call.
   *
   * @throws UfsException if the request will not be repeated
   */
  public Response next() throws InterruptedException {
    if (attempts.awaitTurn()) {
      try {
        Response response = pages.next();
        attempts.reset();
        context.progress().responded();
        return response;
      } catch (UfsException e) {
        if (!isFlat()) {
          throw e;
        }
        pages.close();
        pages = new PagesAhead<>(context.listings(), new Requests());
        attempts.failed(e);
      }
    }
    return new Response(null, null);
  }

  @Override
  public void close() {
    attempts.reset();
    if (isFlat()) {
      part.remove();
    }
    pages.close();
  }
}
