package io.cadastre.server.sync.plan;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.ledger.Scan;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Listing;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.transaction.access.Resolution;
import java.util.List;

/**
 * Lists the {@link Window} of a large directory: from its start, until the pages have enough
 * entries. Such a listing leaves no mark, unless it happens to cover the whole directory. Used by
 * one thread at a time.
 *
 * <p>A difference that it finds is evidence against the directory's listing, as a lookup's would
 * be.
 */
public final class WindowListing {
  /** Below this many entries, a window does not prefetch a page that it may not need. */
  private static final long PREFETCH_ENTRIES = 10_000;

  private final SyncContext context;
  private final Ledger ledger;
  private final SyncTarget target;
  private final Window window;
  private final Planner.Work work;
  private long directoryId;
  private long found;
  private boolean begun;

  /** The name after which the last listing has stopped; empty unless one has. */
  private String upTo = "";

  public WindowListing(
      SyncContext context, Ledger ledger, SyncTarget target, Window window, Planner.Work work) {
    this.context = context;
    this.ledger = ledger;
    this.target = target;
    this.window = window;
    this.work = work;
  }

  /**
   * Begins the listing, unless that of the whole directory costs about the same. That one leaves a
   * mark.
   */
  boolean begin(AppliedView view, Resolution directory) {
    if (window.equals(Window.WHOLE) || !target.store().supportsOrderedListing()) {
      return false;
    }
    long known = InodeRow.childCount(directory.row());
    int pageKeys = target.store().flatPageKeys();
    boolean listed = context.marks().isListed(view, directory.id());
    boolean fromStart = window.after().isEmpty() && window.prefix().isEmpty();
    if (listed && known - pageKeys < (fromStart ? window.entries() : 0)) {
      return false;
    }
    begun = true;
    directoryId = directory.id();
    // A directory that was never listed may fit in its first page.
    list(listed || known >= pageKeys / 2 ? window.after() : "", listed);
    return true;
  }

  private void list(String after, boolean partial) {
    Scan scan = new Scan(ledger, target, directoryId, true, List.of(KeyRange.ALL));
    if (partial || !after.isEmpty()) {
      scan.setPartial();
    }
    upTo = "";
    work.add(
        scan,
        new Listing(
            context,
            target,
            after,
            window.prefix().isEmpty() && window.entries() > PREFETCH_ENTRIES));
  }

  public boolean hasBegun() {
    return begun;
  }

  /** Takes note of a page before it is compared, and returns whether its listing ends with it. */
  public boolean endsWith(Scan scan, Page page) {
    // A page may have only unreadable keys, and so no last name.
    if (!begun || page.last() || page.upTo().isEmpty()) {
      return false;
    }
    found += page.entries().stream().filter(entry -> window.includes(entry.key())).count();
    boolean ends =
        found >= window.entries()
            || window.endsBefore(page.upTo())
            || NamespacePath.compareNames(page.upTo(), window.after()) < 0;
    if (ends) {
      scan.setPartial();
      upTo = page.upTo();
    }
    return ends;
  }

  /**
   * Continues a listing that has stopped before the window, or whose entries were excluded or have
   * been removed.
   *
   * @return whether there is new work
   */
  public boolean resume() {
    if (upTo.isEmpty()) {
      return false;
    }
    boolean before = NamespacePath.compareNames(upTo, window.after()) < 0;
    try (AppliedView view = context.leadership().view()) {
      if (!before && window.isWithin(view, directoryId, upTo)) {
        return false;
      }
    }
    list(before ? window.after() : upTo, true);
    return true;
  }

  /** See {@link Coverage#upTo}. */
  public String upTo() {
    return upTo;
  }
}
