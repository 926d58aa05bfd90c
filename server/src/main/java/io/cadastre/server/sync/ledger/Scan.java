package io.cadastre.server.sync.ledger;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.sync.write.Pending;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The listings below one directory, in any number of ranges and pages. Pages are compared
 * independently, in any order. A directory that contains the end of a page is <em>cut</em>: each
 * unfinished page or range holds the cut directories around its two ends, and such a directory is
 * complete when nothing holds it. The listed directory itself is always cut. Thread-safe.
 */
public final class Scan {
  private final Ledger ledger;
  private final SyncTarget top;
  private final long topId;
  private final boolean comparesTop;

  /** The keys that the scan lists, with adjacent ranges joined. */
  private final List<KeyRange> covered = new ArrayList<>();

  // Guarded by this.
  private final Map<String, Cut> cuts = new HashMap<>();
  private ScanPosition position;

  private volatile boolean partial;
  private final AtomicBoolean lost = new AtomicBoolean();

  /** A directory that spans pages. The first page with one of its keys decides about its entry. */
  public static final class Cut {
    private final Listed sum;
    private final AtomicBoolean claimed = new AtomicBoolean();
    private final CompletableFuture<Long> id = new CompletableFuture<>();
    private int holds;

    /** The removal of the known directory, if a page without any of its keys has passed it. */
    private volatile Pending removal;

    private Cut(String key) {
      this.sum = new Listed(key);
    }

    /** If true, the caller must call {@link #decided} before it waits for another page. */
    public boolean claim() {
      return claimed.compareAndSet(false, true);
    }

    /**
     * A page has no key of the known directory. Unless another page claims it, it is removed when
     * all of them are finished.
     *
     * @return false if a page has claimed it already
     */
    public boolean lacks(Pending delete) {
      removal = delete;
      return !claimed.get();
    }

    /** The directory whose entries the pages have compared so far; 0 if there is none. */
    private long comparedId() {
      return id.getNow(removal == null ? 0 : removal.decision().inodeId());
    }

    /**
     * @param directoryId 0 if the directory's entries are not to be compared
     */
    public void decided(long directoryId) {
      id.complete(directoryId);
    }

    /** Waits for the decision. */
    public long id() throws InterruptedException {
      try {
        return id.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /**
   * @param comparesTop false if only subdirectories are listed, and not the entries beside them
   */
  public Scan(
      Ledger ledger, SyncTarget top, long topId, boolean comparesTop, List<KeyRange> ranges) {
    this.ledger = ledger;
    this.top = top;
    this.topId = topId;
    this.comparesTop = comparesTop;
    ranges.forEach(range -> hold(range.startAfter()));
    ranges.forEach(range -> hold(range.endAt()));
    for (KeyRange next : KeyRange.union(ranges)) {
      int last = covered.size() - 1;
      if (last >= 0 && next.startAfter().equals(covered.get(last).endAt())) {
        covered.set(last, new KeyRange(covered.get(last).startAfter(), next.endAt()));
      } else {
        covered.add(next);
      }
    }
  }

  /** Whether the scan lists every key that an entry can have, as a file or as a directory. */
  public boolean covers(String key) {
    return covered.stream()
        .anyMatch(range ->
            NamespacePath.compareNames(range.startAfter(), key) < 0
                && !range.endsBefore(key + (char) ('/' + 1)));
  }

  public SyncTarget top() {
    return top;
  }

  public long topId() {
    return topId;
  }

  public boolean comparesTop() {
    return comparesTop;
  }

  /** The scan covers only some entries of its directory, which therefore gets no mark. */
  public void setPartial() {
    partial = true;
  }

  public boolean isPartial() {
    return partial;
  }

  /** A listing has not found the directory. Returns whether it is the first one. */
  public boolean setLost() {
    return !lost.getAndSet(true);
  }

  public boolean isLost() {
    return lost.get();
  }

  /** The keys of the directories that contain a key, from the top. */
  static List<String> directoriesOf(String key) {
    List<String> keys = new ArrayList<>(List.of(""));
    int start = 0;
    for (int slash = key == null ? -1 : key.indexOf('/');
        slash >= 0;
        slash = key.indexOf('/', start)) {
      if (!NamespacePath.isValidComponent(key.substring(start, slash))) {
        break;
      }
      start = slash + 1;
      keys.add(key.substring(0, start));
    }
    return keys;
  }

  private void hold(String key) {
    directoriesOf(key).forEach(directory -> cuts.computeIfAbsent(directory, Cut::new).holds++);
  }

  /** A range is divided at this key, into two ranges or into a page and the rest. */
  public synchronized void divide(String key) {
    hold(key);
    hold(key);
  }

  /** Null unless this directory contains an end of the page. */
  public synchronized Cut cut(Page page, String directoryKey) {
    boolean around =
        page.after().startsWith(directoryKey)
            || (page.upTo() != null && page.upTo().startsWith(directoryKey));
    return around ? cuts.get(directoryKey) : null;
  }

  /** All decisions of one span are applied. */
  public void finished(Page page, Listed part) {
    synchronized (this) {
      Cut cut = cut(page, part.key);
      if (cut != null) {
        cut.sum.add(part);
        return;
      }
    }
    ledger.listed(part);
  }

  /**
   * All spans of a page are finished.
   *
   * @param repeat whether it has found something that only this leader's memory holds
   */
  public synchronized void finished(Page page, long files, boolean repeat) {
    if (position != null && !repeat) {
      position.finished(page, files);
    }
    release(page.after(), page.index(), page.millis());
    release(page.upTo(), page.index(), page.millis());
  }

  private void release(String key, long index, long millis) {
    for (String directory : directoriesOf(key)) {
      release(cuts.get(directory), index, millis);
    }
  }

  private void release(Cut cut, long index, long millis) {
    cut.sum.requested(index, millis);
    if (--cut.holds == 0) {
      if (partial && cut.sum.key.isEmpty()) {
        cut.sum.setPartial();
      }
      if (cut.removal != null && !cut.claimed.get()) {
        ledger.vanished(cut.removal);
      } else if (cut.sum.path != null) {
        ledger.listed(cut.sum);
      }
      if (position == null || !position.endsIn(cut.sum.key)) {
        cuts.remove(cut.sum.key);
      }
    }
  }

  /** A range was not listed to its end, so the cut directories may have any other entry. */
  public void abandon() {
    List<Long> unfinished;
    synchronized (this) {
      unfinished =
          cuts.values().stream().filter(cut -> cut.holds > 0).map(Cut::comparedId).toList();
    }
    ledger.keepEntries(unfinished);
  }

  /**
   * Journals the progress of this scan with its load's task.
   *
   * @param earlier what an earlier leader has found of the cut directories
   */
  public synchronized void track(ScanPosition start, List<FlatPosition.Directory> earlier) {
    position = start;
    for (FlatPosition.Directory directory : earlier) {
      Cut cut = cuts.computeIfAbsent(directory.getKey(), Cut::new);
      cut.holds++;
      // The position does not say what the earlier leader's pages showed.
      cut.sum.setUnverified();
      if (directory.getFoundId() != 0 && cut.claim()) {
        cut.sum.path = top.below(directory.getKey()).path();
        cut.sum.id = directory.getFoundId();
        cut.decided(directory.getFoundId());
      }
      release(cut, start.beginIndex(), start.beginMillis());
    }
  }

  /** The marks of all that this position omits are already in the mark buffer. */
  public synchronized FlatPosition position() {
    return position.toProto(key -> cuts.containsKey(key) ? cuts.get(key).id.getNow(0L) : 0);
  }
}
