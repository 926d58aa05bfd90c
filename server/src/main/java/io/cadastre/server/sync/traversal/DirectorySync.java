package io.cadastre.server.sync.traversal;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.compare.MergeJoin;
import io.cadastre.server.sync.compare.OddNames;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.DeleteCollector;
import io.cadastre.server.sync.write.DeleteSpill;
import io.cadastre.server.sync.write.EmptyRoot;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.HashSet;
import java.util.Set;

/**
 * Compares one directory with its store, by a merge join of the listing's pages with the
 * directory's rows. Creates, updates and replacements go to the writer immediately, and deletes to
 * the collector. An entry that the store cannot read is reported and left unchanged. So is every
 * known entry that an invalid name could match.
 */
public final class DirectorySync {
  /**
   * The result of comparing one directory.
   *
   * @param complete whether every entry that can be mirrored was read
   * @param holdsDeletes whether deletes of this directory wait for the end of the run
   * @param index the state index before the request to the store
   * @param millis the cluster time before the request to the store
   */
  public record Outcome(
      boolean complete, boolean holdsDeletes, long index, long millis, ListedKeys keys) {}

  /** A completely listed directory, which is marked once all its decisions are written. */
  public record Listed(NamespacePath path, long id, Outcome outcome) {}

  private final SyncContext context;
  private final SyncWriter writer;
  private final DeleteSpill staged;
  private final DeleteCollector deletes;

  /** Receives the subdirectories in name order, and the end of each page. */
  interface Subdirectories extends DirectoryPairs.Subdirectories {
    /** Called when the writer has received all decisions of one page. */
    void pageEnded() throws InterruptedException;
  }

  /**
   * @param staged holds deletes until the listing ends; empty before and after each run
   * @param deletes receives the deletes when the listing has ended
   */
  DirectorySync(
      SyncContext context, SyncWriter writer, DeleteSpill staged, DeleteCollector deletes) {
    this.context = context;
    this.writer = writer;
    this.staged = staged;
    this.deletes = deletes;
  }

  /**
   * Syncs the entries of a directory that the namespace has.
   *
   * @param listing the directory's listing, positioned at its start
   * @throws UfsException ABSENT if the store does not have the directory
   */
  Outcome run(
      SyncTarget directory,
      long directoryId,
      DirectoryListing listing,
      Subdirectories subdirectories)
      throws InterruptedException {
    Pages pages = null;
    boolean ended = false;
    try {
      boolean last = false;
      while (!last) {
        UfsListing.Page next = listing.next();
        last = next.last();
        if (pages == null) {
          pages = new Pages(directory, directoryId, listing.index(), subdirectories);
        }
        pages.join(next);
        if (context.leadership().isClosed()) {
          throw new InterruptedException("the leader's term has ended");
        }
        subdirectories.pageEnded();
      }
      ended = true;
    } finally {
      if (!ended || pages.seen() == Seen.PART) {
        deletes.drop(staged);
      }
    }
    return end(pages, listing.millis());
  }

  /**
   * Syncs the entries of a directory with a complete listing that was received earlier.
   *
   * @param index the state index before the request to the store
   * @param millis the cluster time before the request to the store
   */
  Outcome run(
      SyncTarget directory,
      long directoryId,
      UfsListing.Page listing,
      long index,
      long millis,
      DirectoryPairs.Subdirectories subdirectories)
      throws InterruptedException {
    Pages pages = new Pages(directory, directoryId, index, subdirectories);
    pages.join(listing);
    if (pages.seen() == Seen.PART) {
      deletes.drop(staged);
    }
    return end(pages, millis);
  }

  private Outcome end(Pages pages, long millis) throws InterruptedException {
    pages.keepMeant();
    context.progress().directories.increment();
    boolean holdsDeletes = !staged.isEmpty();
    deletes.take(staged);
    return new Outcome(
        pages.seen() == Seen.ALL, holdsDeletes, pages.index, millis, pages.pairs.keys());
  }

  /** One listing's pages, joined in order. */
  private final class Pages implements MergeJoin.Pairs {
    private final SyncTarget directory;
    private final long directoryId;
    private final long index;
    private final DirectoryPairs pairs;
    private final MergeJoin join = new MergeJoin();
    private final Set<String> unreadable = new HashSet<>();
    private final OddNames odd = new OddNames();
    private byte[] from;
    private String after = "";
    private boolean anyEntry;

    Pages(
        SyncTarget directory,
        long directoryId,
        long index,
        DirectoryPairs.Subdirectories subdirectories) {
      this.directory = directory;
      this.directoryId = directoryId;
      this.index = index;
      this.pairs =
          new DirectoryPairs(context, directory, directoryId, writer, staged, subdirectories);
      this.from = KeyLayout.firstChild(directoryId);
    }

    Seen seen() {
      return pairs.seen();
    }

    /** Drops the deletes that an invalid name could match. Such a name can sort after its match. */
    void keepMeant() throws InterruptedException {
      if (!odd.isEmpty()) {
        deletes.drop(staged, 0, delete -> odd.mayMean(delete.decision().name()));
      }
    }

    void join(UfsListing.Page page) throws InterruptedException {
      writer.received(directory, Observation.ofPage(directory.path(), after, page), index);
      page.notes().forEach(pairs.keys()::add);
      anyEntry |= !page.entries().isEmpty() || !page.unreadable().isEmpty();
      String upTo =
          page.entries().isEmpty() ? null : page.entries().get(page.entries().size() - 1).name();
      for (UfsListing.UnreadableEntry entry : page.unreadable()) {
        if (entry.exact()) {
          unreadable.add(entry.name());
        } else {
          odd.add(entry.name());
        }
        pairs.unreadable(entry);
      }
      try (AppliedView view = context.leadership().view();
          RowCursor rows = view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(directoryId))) {
        if (page.last()
            && !anyEntry
            && directory.isRoot()
            && !context.how().overrideGuard()
            && holdsDeletesOfEmptyRoot(view)) {
          pairs.setUnknown();
          return;
        }
        if (!directory.isOn(view.mounts())) {
          // Another store was mounted here since the listing, and these rows belong to it.
          pairs.setUnknown();
          return;
        }
        pairs.from(view.mounts(), index);
        join.join(page.entries(), rows, page.last(), upTo, this);
        if (upTo != null) {
          after = upTo;
          unreadable.removeIf(name -> NamespacePath.compareNames(name, upTo) <= 0);
          from = KeyLayout.after(KeyLayout.child(directoryId, upTo));
        }
      }
      pairs.checkInterrupted();
    }

    /**
     * @throws MetadataException STORE_ROOT_CHANGED if nothing explains that the root is empty
     */
    private boolean holdsDeletesOfEmptyRoot(AppliedView view) {
      EmptyRoot root = EmptyRoot.of(view, directory.path(), directoryId);
      if (root == EmptyRoot.UNEXPLAINED) {
        throw new MetadataException(
            ErrorCode.STORE_ROOT_CHANGED, EmptyRoot.reason(directory.path()));
      }
      if (root.holdsDeletes()) {
        root.report(context.progress(), directory.path());
      }
      return root.holdsDeletes();
    }

    @Override
    public void onlyInStore(UfsStatus status) {
      pairs.onlyInStore(status);
    }

    @Override
    public void onlyInNamespace(String name, byte[] row) {
      if (!unreadable.contains(name)) {
        pairs.onlyInNamespace(name, row);
      }
    }

    @Override
    public void inBoth(UfsStatus status, byte[] row) {
      pairs.inBoth(status, row);
    }
  }
}
