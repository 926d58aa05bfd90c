package io.cadastre.server.namespace.balance;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.BalanceEffect;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.ufs.spi.RequestCause;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Counts the reads that this master serves, and estimates the requests that a good client of the
 * bare store would have sent for each. Reads outside mounts are ignored. Thread-safe.
 */
public final class ServedReads {
  /** How often a bare client is assumed to poll a directory instead of watching it. */
  private static final Duration POLL_PERIOD = Duration.ofMinutes(1);

  private static final int MAX_WATCHED = 10_000;

  private final LocalCounts counts;
  private final SyncRules rules;
  private final ToIntFunction<MountPoint> pageEntries;

  /** When each watched directory last counted as a listing, in nanoseconds. */
  private final Cache<NamespacePath, Long> polled =
      Caffeine.newBuilder().maximumSize(MAX_WATCHED).executor(Runnable::run).build();

  private record Size(long directories, long files) {
    Size plus(Size other) {
      return new Size(directories + other.directories, files + other.files);
    }
  }

  public ServedReads(LocalCounts counts, SyncRules rules, ToIntFunction<MountPoint> pageEntries) {
    this.pageEntries = pageEntries;
    this.counts = counts;
    this.rules = rules;
  }

  public void lookup(MountPoint mount, BalanceEffect effect) {
    counts.of(mount).lookup(effect == BalanceEffect.SAVES_REQUESTS ? 1 : 0);
    if (effect == BalanceEffect.COSTS_A_REQUEST && mount.isBucket()) {
      counts.of(mount).sent(RequestCause.OPEN);
    }
  }

  /** A listing that a bare client would have taken from its own cache. */
  public void repeatedListing(MountPoint mount) {
    counts.of(mount).listing(0);
  }

  /** A listing of one directory, or a part of any listing. */
  public void listing(MountPoint mount, long entries) {
    counts.of(mount).listing(pages(mount, entries));
  }

  /** The same, if a bare client would also have listed this many subdirectories. */
  public void listing(MountPoint mount, long entries, long subdirectories) {
    counts.of(mount).listing(Math.max(pages(mount, entries), 1 + subdirectories));
  }

  /** A read of everything below a directory. It counts for each mount in it. */
  public void subtree(AppliedView view, NamespacePath top) {
    if (view.mounts().resolve(top).isPresent() || view.mounts().holdsMountBelow(top)) {
      subtree(view, top, size(view, top));
    }
  }

  /** The same, for a caller that has counted the subtree. */
  public void subtree(AppliedView view, NamespacePath top, CountResult counted) {
    subtree(view, top, new Size(counted.getDirectories(), counted.getFiles()));
  }

  private void subtree(AppliedView view, NamespacePath top, Size all) {
    sizes(view, top, all).forEach((mount, size) -> counts.of(mount).listing(requests(mount, size)));
  }

  /** The requests to buckets that a listing of everything below a directory takes. */
  public long bucketRequests(AppliedView view, NamespacePath top) {
    return sizes(view, top, size(view, top)).entrySet().stream()
        .filter(part -> part.getKey().isBucket())
        .mapToLong(part -> requests(part.getKey(), part.getValue()))
        .sum();
  }

  /** Divides the size of a subtree among its mounts. */
  private Map<MountPoint, Size> sizes(AppliedView view, NamespacePath top, Size all) {
    Map<MountPoint, Size> sizes = new HashMap<>();
    view.mounts().resolve(top).ifPresent(found -> sizes.put(found.mount(), all));
    for (MountPoint inner : view.mounts().mountsBelow(top)) {
      Size size = size(view, inner.path());
      sizes.merge(inner, size, Size::plus);
      MountPoint outer = view.mounts().around(inner);
      if (outer != null) {
        sizes.merge(outer, new Size(-size.directories(), -size.files()), Size::plus);
      }
    }
    return sizes;
  }

  private long requests(MountPoint mount, Size size) {
    return mount.isBucket()
        ? pages(mount, size.files())
        : Math.max(1, size.directories() + size.files() / pageEntries.applyAsInt(mount));
  }

  /** Includes the mounts below. */
  private Size size(AppliedView view, NamespacePath directory) {
    return rules
        .directory(view, directory)
        .map(found -> view.totals(found.id()))
        .map(totals -> new Size(totals.directories() + 1, totals.files()))
        .orElse(new Size(0, 0));
  }

  /**
   * A read of a change feed.
   *
   * @param intervalMillis the sync interval; a positive one shows that a bare client would poll at
   *     least that often
   */
  public void watch(AppliedView view, NamespacePath top, long intervalMillis) {
    long period = POLL_PERIOD.toNanos();
    if (intervalMillis > 0) {
      period = Math.min(period, TimeUnit.MILLISECONDS.toNanos(intervalMillis));
    }
    long now = counts.nanoTime();
    Long last = polled.asMap().putIfAbsent(top, now);
    if (last == null || (now - last >= period && polled.asMap().replace(top, last, now))) {
      subtree(view, top);
    }
  }

  private long pages(MountPoint mount, long entries) {
    return pages(entries, pageEntries.applyAsInt(mount));
  }

  static long pages(long entries, int pageEntries) {
    return Math.max(1, (entries + pageEntries - 1) / pageEntries);
  }
}
