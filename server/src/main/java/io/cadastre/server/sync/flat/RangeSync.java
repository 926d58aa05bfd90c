package io.cadastre.server.sync.flat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.compare.OddNames;
import io.cadastre.server.sync.flat.KnownChildren.Known;
import io.cadastre.server.sync.flat.OpenDirectory.Heard;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.traversal.DirectoryPairs;
import io.cadastre.server.sync.traversal.DirectorySync;
import io.cadastre.server.sync.traversal.ListedKeys;
import io.cadastre.server.sync.traversal.Seen;
import io.cadastre.server.sync.traversal.SyncRun;
import io.cadastre.server.sync.write.DeleteSpill;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares one range of keys with the namespace, page by page. For each page, it first decides
 * about the directories, level by level and many in one journal entry. It then joins the page's
 * keys with the known rows. A directory is marked once the listing has passed its last key. A
 * {@link CutDirectory}, which spans ranges, is finished only when those ranges are.
 *
 * <p>Used by one thread at a time; another thread may resume it between two pages.
 */
final class RangeSync implements AutoCloseable {
  /** Known rows that are read in one chunk. Deeper directories read proportionally fewer. */
  private static final int CHUNK_ROWS = 1_000;

  private static final int LEAST_CHUNK_ROWS = 8;

  /** No range is split while a run has this many cut directories: about 2 MB of heap. */
  private static final int MAX_CUT_DIRECTORIES = 5_000;

  private final SyncContext context;
  private final SyncRun run;
  private final SyncTarget target;
  private final FlatProgress flat;
  private final CutDirectories cuts;
  private final SyncSettings settings;
  private final Consumer<NamespacePath> kept;
  private final Segment segment;
  private final RangeListing listing;
  private final SyncWriter writer;
  private final DeleteSpill staged;
  private final PageKeys keys;
  private final Deque<DirectorySync.Listed> listed = new ArrayDeque<>();
  // The notes of the directories that this range has not left yet, by their keys.
  private final Map<String, ListedKeys> notes = new HashMap<>();
  private KeyRange range;
  private String lastKey;
  private OpenDirectory current;
  private String lastUnreadable;
  private long droppedFrom = Long.MAX_VALUE;
  private RangeListing.Page page;
  private MountTable mounts;
  private long settledNanos = System.nanoTime();

  /**
   * @param kept receives the directories that the store lacks, but that have a mount below them
   */
  RangeSync(
      SyncContext context,
      SyncRun run,
      KeyRange range,
      RangeSplitter.Part part,
      FlatProgress flat,
      SyncSettings settings,
      Consumer<NamespacePath> kept) {
    this.context = context;
    this.run = run;
    this.target = run.target();
    this.range = range;
    this.lastKey = range.startAfter();
    this.flat = flat;
    this.cuts = flat.cuts();
    this.settings = settings;
    this.kept = kept;
    this.segment = new Segment(context, flat, range.startAfter());
    this.listing =
        new RangeListing(context, target, range, part, () -> cuts.size() < MAX_CUT_DIRECTORIES);
    this.writer = run.newWriter(null);
    this.staged = new DeleteSpill(target, settings);
    this.current = OpenDirectory.top(target, cuts.top(), this::keep);
    this.keys = new PageKeys(current, cuts);
  }

  private void keep(NamespacePath directory) {
    segment.repeat();
    kept.accept(directory);
  }

  /** Whether a failed request is waiting for its next attempt. */
  boolean isPaused() {
    return listing.isPaused();
  }

  /** Prefetches the next page, if there is room. */
  void ahead() {
    listing.ahead();
  }

  /** Waits until all submitted journal entries are applied. */
  void drain() throws InterruptedException {
    writer.drain();
  }

  /** Whether the next page has arrived. */
  boolean isReady() {
    return listing.isReady();
  }

  /**
   * Compares the next page, unless its request has to be retried first.
   *
   * @param splitOff receives the rest of this range, if the range is split
   * @return whether more pages follow
   * @throws io.cadastre.ufs.spi.UfsException if the listing fails, which fails the range
   */
  boolean compareNext(Consumer<RangeSync> splitOff) throws InterruptedException {
    Optional<RangeListing.Page> next = listing.next();
    if (next.isEmpty()) {
      return true;
    }
    boolean begun = page != null;
    Optional<String> resumeAfter = begun ? page.lastKey() : Optional.empty();
    page = next.get();
    writer.received(
        target,
        Observation.ofKeys(target.path(), lastKey, range.endAt(), page.page()),
        page.index());
    resumeAfter.ifPresent(this::reread);
    lastKey = page.lastKey().orElse(lastKey);
    try (AppliedView view = context.leadership().view()) {
      mounts = view.mounts();
    }
    if (!begun) {
      openCuts(range.startAfter());
    }
    for (KeyNote note : page.page().notes()) {
      notes.computeIfAbsent(note.directory(), key -> new ListedKeys()).add(note);
    }
    keys.begin(page.page());
    while (!keys.isEmpty()) {
      PageKeys.Slice slice = keys.next();
      for (List<OpenDirectory> level : slice.levels()) {
        decide(level);
      }
      for (PageKeys.Item item : slice.items()) {
        join(item);
      }
    }
    if (context.leadership().isClosed()) {
      throw new InterruptedException("the leader's term has ended");
    }
    if (page.page().last()) {
      finish();
      return false;
    }
    page.split().map(this::split).ifPresent(splitOff);
    if (segment.countPage() || SyncRun.isToSettle(listed.size(), settledNanos)) {
      settle();
      // The end of the range is a boundary only after the range has left its directories.
      page.lastKey()
          .filter(key -> !key.equals(range.endAt()))
          .ifPresent(key -> segment.endAt(key, current, staged.size()));
      run.journalMarks(writer);
    }
    return true;
  }

  /** Ends this range at the split point, and returns the rest. */
  private RangeSync split(RangeSplitter.Split split) {
    cuts.add(split.point(), current);
    KeyRange rest = new KeyRange(split.point(), range.endAt());
    range = new KeyRange(range.startAfter(), split.point());
    return new RangeSync(context, run, rest, split.rest(), flat, settings, kept);
  }

  /** Journals the pending decisions, and marks the directories that are finished. */
  private void settle() throws InterruptedException {
    settledNanos = System.nanoTime();
    writer.finish();
    run.mark(listed);
  }

  private void finish() throws InterruptedException {
    if (range.endAt() != null) {
      openCuts(range.endAt());
    }
    while (current != null) {
      leave();
    }
    settle();
    segment.endAt(range.endAt(), null, staged.size());
    run.deletes().take(staged);
    flat.retireDirectories();
  }

  /** Abandons the rest of the range. Its deletes are dropped, and its other changes are kept. */
  void giveUp() throws InterruptedException {
    run.deletes().drop(staged);
    for (CutDirectory cut : cuts.all()) {
      cut.left(Seen.PART, false);
    }
    settle();
  }

  // Directories.

  /**
   * Opens the directories at the range's start or end. No other range compares the known entries
   * that are next to this key.
   */
  private void openCuts(String key) throws InterruptedException {
    OpenDirectory at = top();
    expect(at);
    for (CutDirectory cut : cuts.above(key)) {
      if (cut.parent() != null) {
        at = at.child(cut.path().name(), cuts);
        expect(at);
      }
    }
    goTo(at);
  }

  private OpenDirectory top() {
    OpenDirectory top = current;
    while (top.parent() != null) {
      top = top.parent();
    }
    return top;
  }

  /** Opens a known directory in which the store may have no key within this range. */
  private void expect(OpenDirectory directory) {
    long knownId = directory.cut().knownId();
    if (directory.pairs() == null
        && !directory.isDecided()
        && knownId != DirectoryPairs.NOT_THERE) {
      begin(directory);
      directory.expect(knownId, pairs(directory, knownId));
      directory.join(known(directory, knownId));
    }
  }

  private void begin(OpenDirectory directory) {
    directory.asked(page.index(), page.millis());
    directory.stagedFrom(staged.size());
    if (directory.cut() != null) {
      directory.cut().asked(page.index(), page.millis());
    }
  }

  private DirectoryPairs pairs(OpenDirectory directory, long id) {
    DirectoryPairs pairs =
        new DirectoryPairs(context, directory.target(), id, writer, staged, directory);
    pairs.from(mounts, page.index());
    return pairs;
  }

  /** A page must be compared with rows that were read after it was received. */
  private void reread(String afterKey) {
    for (OpenDirectory at = current; at != null; at = at.parent()) {
      if (context.how().refresh()
          && !context.how().dryRun()
          && at.pairs() != null
          && afterKey.startsWith(at.key())) {
        at.join(known(at, at.id(), afterKey));
      }
    }
  }

  private KnownChildren known(OpenDirectory directory, long id) {
    return known(directory, id, directory.cut() == null ? "" : range.startAfter());
  }

  private KnownChildren known(OpenDirectory directory, long id, String afterKey) {
    String from = "";
    if (afterKey.startsWith(directory.key())) {
      String rest = afterKey.substring(directory.key().length());
      from = rest.substring(0, rest.indexOf('/') + 1);
      from = from.isEmpty() ? rest : from;
    }
    int chunk = Math.max(LEAST_CHUNK_ROWS, CHUNK_ROWS / (directory.depth() + 1));
    return new KnownChildren(context.leadership()::view, id, from, chunk);
  }

  /** Decides about the directories of one level. Their parents are already decided. */
  private void decide(List<OpenDirectory> level) throws InterruptedException {
    List<OpenDirectory> wanted = new ArrayList<>();
    for (OpenDirectory directory : level) {
      OpenDirectory parent = directory.parent();
      if (parent != null && parent.isIgnored()) {
        directory.ignore();
      } else if (directory.cut() != null) {
        decideCut(directory);
      } else {
        wanted.add(directory);
      }
    }
    look(wanted);
  }

  /** Decides about a directory that other ranges may reach concurrently. */
  private void decideCut(OpenDirectory directory) throws InterruptedException {
    CutDirectory cut = directory.cut();
    synchronized (cut.deciding()) {
      if (cut.parent() == null) {
        cut.see(cut.knownId(), false);
      } else if (!cut.isDecided()) {
        look(List.of(directory));
        cut.see(directory.id(), directory.isIgnored());
      }
    }
    if (cut.isIgnored()) {
      directory.ignore();
    } else if (directory.pairs() == null || directory.id() != cut.id()) {
      compare(directory, cut.id(), cut.id() == cut.knownId());
    } else {
      directory.compare(directory.id(), directory.pairs());
    }
  }

  private void compare(OpenDirectory directory, long id, boolean wasThere) {
    begin(directory);
    directory.compare(id, pairs(directory, id));
    directory.join(wasThere && id != DirectoryPairs.NOT_THERE ? known(directory, id) : null);
  }

  /** Compares directories with the namespace's entries at their paths, and creates missing ones. */
  private void look(List<OpenDirectory> wanted) throws InterruptedException {
    List<byte[]> rows = new ArrayList<>(wanted.size());
    rows(wanted, rows);
    List<OpenDirectory> made = new ArrayList<>();
    for (int i = 0; i < wanted.size(); i++) {
      OpenDirectory directory = wanted.get(i);
      switch (look(directory, rows.get(i))) {
        case KNOWN -> compare(directory, InodeRow.id(rows.get(i)), true);
        case MADE -> made.add(directory);
        default -> directory.ignore();
      }
    }
    if (!made.isEmpty()) {
      writer.finish();
      born(made);
    }
  }

  private void rows(List<OpenDirectory> wanted, List<byte[]> rows) {
    try (AppliedView view = context.leadership().view()) {
      for (OpenDirectory directory : wanted) {
        byte[] key = KeyLayout.child(directory.parent().id(), directory.name());
        rows.add(view.get(Family.CHILDREN, key));
      }
    }
  }

  private Heard look(OpenDirectory directory, byte[] row) throws InterruptedException {
    DirectoryPairs pairs = directory.parent().pairs();
    UfsStatus status = status(directory, pairs);
    if (status == null) {
      return Heard.NOTHING;
    }
    pairs.from(mounts, page.index());
    if (row == null) {
      pairs.onlyInStore(status);
    } else {
      pairs.inBoth(status, row);
    }
    pairs.checkInterrupted();
    return directory.parent().heard();
  }

  /** Returns the store's status of a directory, or null if it is unknown or not a directory. */
  private UfsStatus status(OpenDirectory directory, DirectoryPairs parent)
      throws InterruptedException {
    if (directory.said() != null) {
      return directory.said();
    }
    if (!target.store().supportsDirectories()) {
      return UfsStatus.impliedDirectory(directory.name());
    }
    // The directory's own key is before this range, or was created after the listing passed it.
    StoreLookup lookup = context.lookupWithRetries(directory.target());
    if (lookup instanceof StoreLookup.Present present && present.status().isDirectory()) {
      return present.status();
    }
    parent.setUnknown();
    segment.repeat();
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(directory.target().path(), unknown);
    }
    return null;
  }

  /** Opens the new directories by their ids, unless a concurrent change has removed them. */
  private void born(List<OpenDirectory> made) {
    List<byte[]> rows = new ArrayList<>(made.size());
    rows(made, rows);
    for (int i = 0; i < made.size(); i++) {
      byte[] row = rows.get(i);
      if (row != null && InodeRow.isDirectory(row)) {
        compare(made.get(i), InodeRow.id(row), false);
      } else if (context.how().dryRun() && !context.how().knownOnly()) {
        compare(made.get(i), DirectoryPairs.NOT_THERE, false);
      } else {
        context.progress().skipped.increment();
        made.get(i).ignore();
      }
    }
  }

  // Keys.

  private void join(PageKeys.Item item) throws InterruptedException {
    goTo(item.home());
    if (current.isIgnored()) {
      return;
    }
    current.pairs().from(mounts, page.index());
    if (item.status() != null) {
      segment.countFile();
      current.file(item.status(), cuts);
    } else if (item.unreadable() != null) {
      unreadable(item.unreadable());
    }
  }

  /** Reports an unreadable entry once, even if several keys map to it. */
  private void unreadable(UnreadableEntry entry) {
    String whole = current.key() + entry.name();
    if (!whole.equals(lastUnreadable)) {
      current.passUnreadable(entry.name(), cuts);
      current.pairs().unreadable(entry);
      lastUnreadable = whole;
    }
    if (!entry.exact() && OddNames.isAmbiguous(entry.name())) {
      // The sort position of such a name does not show which known entry it could match.
      current.pairs().setUnknown();
    }
    if (context.how().refresh() || current.pairs().seen() != Seen.ALL) {
      segment.repeat();
    }
  }

  private void goTo(OpenDirectory home) throws InterruptedException {
    if (home == current) {
      return;
    }
    Deque<OpenDirectory> way = new ArrayDeque<>();
    OpenDirectory at = home;
    while (at.depth() > current.depth()) {
      way.addFirst(at);
      at = at.parent();
    }
    while (current != at) {
      if (current.depth() == at.depth()) {
        way.addFirst(at);
        at = at.parent();
      }
      leave();
    }
    for (OpenDirectory next : way) {
      next.parent().pass(next, cuts);
      current = next;
    }
  }

  /** Finishes the current directory, which has no more keys in this range. */
  private void leave() throws InterruptedException {
    OpenDirectory left = current;
    current = left.parent();
    drain(left);
    ListedKeys shown = takeKeys(left);
    DirectoryPairs pairs = left.pairs();
    if (pairs == null) {
      return;
    }
    if (left.cut() != null) {
      left.cut().left(pairs.seen(), pairs.holdsDeletes());
      return;
    }
    context.progress().directories.increment();
    if (pairs.seen() == Seen.PART && pairs.holdsDeletes()) {
      // An earlier drop has moved the deletes after it to lower positions.
      droppedFrom = Math.min(droppedFrom, left.stagedFrom());
      run.deletes().drop(staged, droppedFrom, delete -> delete.directoryId() == left.id());
    }
    if (pairs.seen() != Seen.ALL) {
      return;
    }
    DirectorySync.Listed done =
        new DirectorySync.Listed(
            left.target().path(),
            left.id(),
            new DirectorySync.Outcome(
                true, pairs.holdsDeletes(), left.index(), left.millis(), shown));
    if (pairs.holdsDeletes()) {
      run.markLater(done);
    } else {
      listed.add(done);
    }
  }

  private ListedKeys takeKeys(OpenDirectory left) {
    ListedKeys shown = Objects.requireNonNullElseGet(notes.remove(left.key()), ListedKeys::new);
    if (left.pairs() != null) {
      shown.add(left.pairs().keys());
    }
    if (left.cut() != null) {
      left.cut().addKeys(shown);
    }
    return shown;
  }

  private void drain(OpenDirectory left) throws InterruptedException {
    if (!context.how().refresh() || left.pairs() == null) {
      return;
    }
    left.pairs().from(mounts, page.index());
    for (Known entry : left.drain(range, cuts)) {
      SyncTarget there = target.at(left.target().path().child(entry.name()));
      StoreLookup lookup = context.lookupWithRetries(there);
      if (lookup == StoreLookup.ABSENT) {
        left.pairs().onlyInNamespace(entry.name(), entry.row());
      } else if (lookup instanceof StoreLookup.Unknown unknown) {
        left.pairs().setUnknown();
        segment.repeat();
        context.fail(there.path(), unknown);
      } else if (lookup instanceof StoreLookup.Present present) {
        returned(left, entry, present.status());
      }
    }
  }

  /** This range lacked a known entry, but a lookup has found its name. */
  private void returned(OpenDirectory parent, Known entry, UfsStatus status)
      throws InterruptedException {
    DirectoryPairs pairs = parent.pairs();
    if (status.isDirectory() != entry.directory()) {
      // A dry run cannot tell whether another range has reported the difference.
      if (!context.how().dryRun()) {
        segment.repeat();
        pairs.defer(status, entry.row()).ifPresent(cuts.kindChanges()::add);
      }
    } else if (entry.directory()) {
      // The second pass finds it present, and outdates its subtree.
      pairs.onlyInNamespace(entry.name(), entry.row());
    } else {
      pairs.inBoth(status, entry.row());
      pairs.checkInterrupted();
    }
  }

  @Override
  public void close() {
    listing.close();
    staged.close();
  }
}
