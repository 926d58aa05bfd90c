package io.cadastre.client;

import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedPage;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;

/**
 * The changes below a directory, in order, from {@link Feeds#watch} or {@link Feeds#changes}. Not
 * thread-safe. It holds no resources; interrupt the thread to stop a wait. After a {@link
 * io.cadastre.core.error.MetadataException}, the next call continues at the same position.
 */
public final class FeedIterator implements Iterator<FeedChange> {
  private final Function<String, Answer<FeedPage>> pages;
  private final boolean endless;
  private Answer<FeedPage> page;
  private String pageStart;
  private int delivered;

  FeedIterator(
      Answer<FeedPage> first,
      Function<String, Answer<FeedPage>> pages,
      String from,
      boolean endless) {
    this.page = first;
    this.pages = pages;
    this.pageStart = from;
    this.endless = endless;
  }

  @Override
  public boolean hasNext() {
    while (isPageDone() && (endless || page.value().getMore())) {
      String start = page.value().getPosition();
      page = pages.apply(start);
      pageStart = start;
      delivered = 0;
    }
    return !isPageDone();
  }

  @Override
  public FeedChange next() {
    if (!hasNext()) {
      throw new NoSuchElementException("All changes have been delivered");
    }
    return page.value().getChanges(delivered++);
  }

  /**
   * Resumes after the last delivered change. It also advances over changes outside the watched
   * directory.
   */
  public String position() {
    if (isPageDone()) {
      return page.value().getPosition();
    }
    return delivered == 0 ? pageStart : page.value().getChanges(delivered - 1).getPosition();
  }

  /** The state from which the current page was read, and whether it may lag behind its store. */
  public Served served() {
    return page.served();
  }

  private boolean isPageDone() {
    return delivered == page.value().getChangesCount();
  }
}
