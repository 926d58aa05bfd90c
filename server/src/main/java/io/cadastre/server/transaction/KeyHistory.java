package io.cadastre.server.transaction;

import com.codahale.metrics.Counter;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.transaction.access.Resolution;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What the clients of keys have listed and written in one term, and the files at which the plans of
 * other clients have failed. It tells which length of a file a user may have planned with, and
 * which table a stale plan makes due. Nothing here is journaled. Thread-safe.
 *
 * <p>The history is bounded, and forgets its oldest facts first. A forgotten fact can cause a
 * needless refusal, but never hides a stale plan:
 *
 * <ul>
 *   <li>A user without a remembered page is assumed to have got one at the time of the newest
 *       forgotten page, or else just before the term.
 *   <li>After a resize is forgotten early, every file whose row has changed since a page is assumed
 *       to have had an unknown length.
 *   <li>A forgotten write or listing no longer excuses its file.
 * </ul>
 *
 * <p>Such a refusal ends when the user lists again, or when the resize expires.
 */
public final class KeyHistory {
  /** With a heap of 512 MB, this holds about 39,000 pages and 17,000 resizes. */
  public static final long MAX_BYTES = MemoryBudget.ofProcess().bytes(MemoryBound.KEY_HISTORY);

  /** Differs from the length of every object. */
  static final long UNKNOWN_SIZE = -1;

  /** How long the old length of a file is remembered, which outlasts the retries of an engine. */
  private static final long RESIZE_TTL_NANOS = Duration.ofMinutes(15).toNanos();

  /** Listings that begin this long before a page count as parts of the same job. */
  private static final long JOB_NANOS = Duration.ofMinutes(10).toNanos();

  /** The precision of the times in rows. */
  private static final long ROW_TIME_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  // The heap of one entry, without the characters of its user or path.
  private static final int USER_ENTRY_BYTES = 168;
  private static final int WRITE_BYTES = 112;
  private static final int RESIZE_BYTES = 224;

  /** A length that a page has shown, and the time since that page. */
  public record Shown(long size, Duration age) {}

  /** A file in a page. */
  public record PageFile(long id, long size) {}

  /** When a page could show a file. */
  public enum Servable {
    NEVER,
    EARLIER,
    NOW
  }

  private record UserInode(String user, long id) {
    int bytes() {
      return USER_ENTRY_BYTES + 2 * user.length();
    }
  }

  /**
   * The times at which a user has last dealt with a directory.
   *
   * @param listed the start of a listing of its entries
   * @param listedBelow the start of a listing of its subtree
   * @param firstPage the first served page of the last listing
   * @param assumed whether that page is forgotten, so that it may have been earlier
   */
  private record Visit(
      long listed, long listedBelow, long firstPage, long lastPage, boolean assumed) {
    long began() {
      return Math.max(listed, listedBelow);
    }
  }

  private record Resize(long directoryId, long oldSize, long nanos) {}

  private record FailedPlan(long stateIndex, long nanos) {}

  /** A directory that has remembered resizes. */
  private static final class Resized {
    int files;
    long forgottenPage;

    Resized(long forgottenPage) {
      this.forgottenPage = forgottenPage;
    }
  }

  private final TimeSource time;
  private final long originNanos;
  private final Counter forgottenPages;
  private final Counter forgottenResizes;
  private final AgingMap<UserInode, Visit> visits;

  /** Evicted visits of resized directories. They keep other users from being refused there. */
  private final AgingMap<UserInode, Visit> keptVisits;

  /** When a page has last shown a user the new length of a resized file. */
  private final AgingMap<UserInode, Long> sightings;

  private final AgingMap<String, Long> writes;
  private final AgingMap<Long, Resize> resizes;
  private final AgingMap<String, FailedPlan> failedPlans;
  private final Map<Long, Resized> resizedDirectories = new HashMap<>();

  // Times are nanoseconds since the start of the term, and 0 stands for never.
  private long lastTime = 1;
  private long forgottenPage = 1;
  private long forgottenResize;

  public KeyHistory(long maxBytes, TimeSource time, Metrics metrics) {
    this.time = time;
    originNanos = time.nanoTime();
    forgottenPages = metrics.counter(MetricNames.KEY_HISTORY_FORGOTTEN, "page");
    forgottenResizes = metrics.counter(MetricNames.KEY_HISTORY_FORGOTTEN, "resize");
    Counter forgottenWrites = metrics.counter(MetricNames.KEY_HISTORY_FORGOTTEN, "write");
    long percent = maxBytes / 100;
    visits = new AgingMap<>(45 * percent, UserInode::bytes, this::keepOrForget);
    keptVisits = new AgingMap<>(5 * percent, UserInode::bytes, this::forget);
    sightings = new AgingMap<>(10 * percent, UserInode::bytes, (file, nanos) -> {});
    writes =
        new AgingMap<>(
            12 * percent,
            path -> WRITE_BYTES + 2 * path.length(),
            (path, nanos) -> forgottenWrites.inc());
    resizes = new AgingMap<>(25 * percent, id -> RESIZE_BYTES, (id, resize) -> forget(resize));
    failedPlans =
        new AgingMap<>(3 * percent, path -> WRITE_BYTES + 2 * path.length(), (path, plan) -> {});
  }

  /** The estimated heap of all facts. */
  public synchronized long bytes() {
    return visits.bytes()
        + keptVisits.bytes()
        + sightings.bytes()
        + writes.bytes()
        + resizes.bytes()
        + failedPlans.bytes();
  }

  /** Returns a time after all earlier ones, and drops the resizes that have expired by then. */
  private long advance() {
    lastTime = Math.max(lastTime + 1, time.nanoTime() - originNanos);
    resizes.removeOldestWhile(this::isExpired, (id, resize) -> release(resize));
    failedPlans.removeOldestWhile(
        plan -> lastTime - plan.nanos() >= RESIZE_TTL_NANOS, (path, plan) -> {});
    return lastTime;
  }

  private boolean isExpired(Resize resize) {
    return lastTime - resize.nanos() >= RESIZE_TTL_NANOS;
  }

  private void keepOrForget(UserInode directory, Visit visit) {
    if (resizedDirectories.containsKey(directory.id())) {
      keptVisits.put(directory, visit);
    } else {
      forget(directory, visit);
    }
  }

  private void forget(UserInode directory, Visit visit) {
    forgottenPages.inc();
    forgottenPage = Math.max(forgottenPage, visit.lastPage());
    Resized resized = resizedDirectories.get(directory.id());
    if (resized != null) {
      resized.forgottenPage = Math.max(resized.forgottenPage, visit.lastPage());
    }
  }

  private void forget(Resize resize) {
    forgottenResizes.inc();
    forgottenResize = resize.nanos();
    release(resize);
  }

  private void release(Resize resize) {
    if (--resizedDirectories.get(resize.directoryId()).files == 0) {
      resizedDirectories.remove(resize.directoryId());
    }
  }

  /** The remembered visit, or else the latest one that may have been forgotten. */
  private Visit visit(String user, long directoryId) {
    UserInode directory = new UserInode(user, directoryId);
    Visit visit = visits.get(directory);
    visit = visit != null ? visit : keptVisits.get(directory);
    if (visit != null) {
      return visit;
    }
    Resized resized = resizedDirectories.get(directoryId);
    long page = resized != null ? resized.forgottenPage : forgottenPage;
    return new Visit(0, 0, page, page, true);
  }

  private void remember(String user, long directoryId, Visit visit) {
    UserInode directory = new UserInode(user, directoryId);
    keptVisits.remove(directory);
    visits.put(directory, visit);
  }

  /** A user has requested the first page of a listing, which replaces the user's older pages. */
  public synchronized void began(String user, long directoryId, boolean recursive) {
    long now = advance();
    Visit old = visit(user, directoryId);
    remember(
        user,
        directoryId,
        new Visit(
            recursive ? old.listed() : now, recursive ? now : old.listedBelow(), 0, 0, false));
  }

  /**
   * A user has got a page.
   *
   * @param directoryIds the directories whose entries it shows, starting with the listed one
   * @param first whether it starts a listing, also of only some names
   */
  public synchronized void served(
      String user, List<Long> directoryIds, List<PageFile> files, boolean first) {
    long now = advance();
    long began = visit(user, directoryIds.get(0)).listedBelow();
    for (long id : directoryIds) {
      Visit old = visit(user, id);
      boolean continued = !first && old.lastPage() > Math.max(began, old.began());
      remember(
          user,
          id,
          new Visit(
              old.listed(),
              old.listedBelow(),
              continued ? old.firstPage() : now,
              now,
              continued && old.assumed()));
    }
    if (directoryIds.stream().anyMatch(resizedDirectories::containsKey)) {
      files.forEach(file -> servedResized(user, file, now));
    }
  }

  private void servedResized(String user, PageFile file, long now) {
    Resize resize = resizes.get(file.id());
    if (resize == null) {
      return;
    }
    if (resize.oldSize() == file.size()) {
      // The page was read before the new length was applied.
      resized(resize.directoryId(), file.id(), file.size());
    } else {
      sightings.put(new UserInode(user, file.id()), now);
    }
  }

  /** A client has ended its lease on these paths, or on keys below them. */
  public synchronized void written(Collection<NamespacePath> paths) {
    long now = advance();
    paths.forEach(path -> writes.put(path.toString(), now));
  }

  public synchronized boolean wasWritten(NamespacePath path) {
    return writes.get(path.toString()) != null;
  }

  /** The listings before this state index have shown a file that is gone, or its old length. */
  public synchronized void planFailed(NamespacePath file, long stateIndex) {
    failedPlans.put(file.toString(), new FailedPlan(stateIndex, advance()));
  }

  /** The state index of a file's last {@link #planFailed}; 0 if there is none. */
  public synchronized long failedPlanIndex(NamespacePath file) {
    advance();
    FailedPlan plan = failedPlans.get(file.toString());
    return plan == null ? 0 : plan.stateIndex();
  }

  /** The store's object no longer has the length of its file. */
  public synchronized void resized(long directoryId, long fileId, long oldSize) {
    long now = advance();
    resizedDirectories.computeIfAbsent(directoryId, id -> new Resized(forgottenPage)).files++;
    Resize replaced = resizes.get(fileId);
    if (replaced != null) {
      release(replaced);
    }
    resizes.put(fileId, new Resize(directoryId, oldSize, now));
  }

  /**
   * The length in the user's last served page that had the file. Empty if the user has listed the
   * file again since, or if a client has written it since.
   *
   * @param nowMillis the cluster's time
   */
  public synchronized Optional<Shown> shown(
      String user, Resolution file, Servable servable, long nowMillis) {
    long now = advance();
    Visit visit = visit(user, file.parentId());
    long page = visit.lastPage();
    long began = visit.began();
    for (DirectoryEntry above : file.directories()) {
      began = Math.max(began, visit(user, above.id()).listedBelow());
    }
    boolean onlyAssumed = visit.assumed() && visit.firstPage() == page;
    long created = timeOf(file.body().getCreatedMillis(), nowMillis) - ROW_TIME_NANOS;
    if (page < began
        || page < timeIn(writes, file.path().toString())
        || (onlyAssumed && (servable == Servable.NEVER || page < created))) {
      return Optional.empty();
    }
    Resize resize = resize(file, nowMillis);
    if (resize != null
        && resize.nanos() > Math.max(began, timeIn(sightings, new UserInode(user, file.id())))
        && (resize.nanos() > visit.firstPage() || visit.assumed())) {
      long stalePage = resize.nanos() > page ? page : Math.min(visit.firstPage(), resize.nanos());
      return Optional.of(new Shown(resize.oldSize(), Duration.ofNanos(now - stalePage)));
    }
    return onlyAssumed && servable != Servable.NOW
        ? Optional.empty()
        : Optional.of(new Shown(file.body().getSize(), Duration.ofNanos(now - page)));
  }

  /** The remembered resize, or else the latest one that may have been forgotten, or null. */
  private Resize resize(Resolution file, long nowMillis) {
    Resize remembered = resizes.get(file.id());
    long changedMillis = InodeRow.ctimeMillis(file.row());
    if (remembered != null
        || forgottenResize == 0
        || changedMillis == file.body().getCreatedMillis()) {
      return remembered;
    }
    long nanos = Math.min(forgottenResize, timeOf(changedMillis, nowMillis) + ROW_TIME_NANOS);
    Resize assumed = new Resize(file.parentId(), UNKNOWN_SIZE, nanos);
    return isExpired(assumed) ? null : assumed;
  }

  private long timeOf(long clusterMillis, long nowMillis) {
    return lastTime - TimeUnit.MILLISECONDS.toNanos(nowMillis - clusterMillis);
  }

  private static <K> long timeIn(AgingMap<K, Long> times, K key) {
    return Objects.requireNonNullElse(times.get(key), 0L);
  }

  /**
   * The subtree that a job which has listed a file probably reads: the highest directory that the
   * user has listed shortly before, and at least the table above a partition.
   *
   * @return the id of its directory
   */
  public synchronized long jobRoot(String user, Resolution file, NamespacePath mountPoint) {
    long page = visit(user, file.parentId()).lastPage();
    for (int depth = mountPoint.depth(); depth < file.path().depth() - 1; depth++) {
      long above = file.directories().get(depth).id();
      long began = visit(user, above).began();
      if ((began > 0 && began > page - JOB_NANOS) || file.path().component(depth).contains("=")) {
        return above;
      }
    }
    return file.parentId();
  }
}
