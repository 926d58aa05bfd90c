package io.cadastre.ufs.objects;

import io.cadastre.ufs.objects.ObjectLookup.Found;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The lookups and listings of an {@link ObjectStore}. A dialect adds its root's identity and the
 * changes, and overrides the capabilities in which its store differs from a plain bucket.
 */
public abstract class ObjectUnderFileSystem implements UnderFileSystem {
  /** Concurrent requests for split points and batch lookups. */
  private static final int PROBE_THREADS = 16;

  private final ObjectStore bucket;
  private final ObjectLookup lookup;
  private final RequestThreads probes;
  private final int pageEntries;

  /**
   * @param threadName of the threads that find split points
   * @param pageEntries most entries in a page that is given out
   */
  protected ObjectUnderFileSystem(ObjectStore bucket, String threadName, int pageEntries) {
    this.bucket = bucket;
    this.lookup = new ObjectLookup(bucket);
    this.probes = new RequestThreads(threadName, PROBE_THREADS);
    this.pageEntries = pageEntries;
  }

  @Override
  public String uriOf(String path) {
    return bucket.uriOf(UfsPath.check(path));
  }

  @Override
  public StoreLookup status(String path, StoreDeadline deadline) {
    return status(path, () -> lookup.find(path, deadline));
  }

  @Override
  public StoreLookup fileStatus(String path, StoreDeadline deadline) {
    return status(path, () -> lookup.findFile(path, deadline));
  }

  @Override
  public Map<String, UfsStatus> statuses(List<String> paths, StoreDeadline deadline) {
    if (!supportsBatches()) {
      return UnderFileSystem.super.statuses(paths, deadline);
    }
    paths.forEach(UfsPath::check);
    return findAll(paths, deadline).values().stream()
        .filter(found -> !found.absent())
        .collect(Collectors.toMap(Found::path, Found::status));
  }

  /** As {@link BatchLookup#find}, in a store that {@link #supportsBatches}. */
  protected Map<String, Found> findAll(List<String> paths, StoreDeadline deadline) {
    return new BatchLookup(bucket, lookup, probes).find(paths, deadline);
  }

  private static StoreLookup status(String path, Supplier<Found> request) {
    UfsPath.check(path);
    try {
      Found found = request.get();
      return found.absent()
          ? StoreLookup.ABSENT
          : new StoreLookup.Present(found.status(), found.hidesFile());
    } catch (UfsException e) {
      return StoreLookup.unknown(e);
    }
  }

  @Override
  public UfsListing list(String path, String startAfter, StoreDeadline deadline) {
    return list(path, startAfter, null, deadline);
  }

  @Override
  public UfsListing list(String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsPath.check(path);
    if (endAt != null && !supportsListingRanges()) {
      return UnderFileSystem.super.list(path, startAfter, endAt, deadline);
    }
    bucket.begin(deadline);
    return new ObjectListing(
        lookup, path, startAfter == null ? "" : startAfter, endAt, pageEntries);
  }

  @Override
  public UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsPath.check(path);
    if (!supportsFlatListing()) {
      return UnderFileSystem.super.listFlat(path, startAfter, endAt, deadline);
    }
    bucket.begin(deadline);
    return new ObjectFlatListing(
        lookup, path, startAfter == null ? "" : startAfter, endAt, pageEntries);
  }

  @Override
  public List<String> splitPoints(String path, int ranges, StoreDeadline deadline) {
    UfsPath.check(path);
    if (!supportsFlatListing()) {
      return UnderFileSystem.super.splitPoints(path, ranges, deadline);
    }
    return new SplitPoints(bucket, bucket.directoryKey(path), probes, deadline).find(ranges);
  }

  @Override
  public boolean supportsOwnership() {
    return false;
  }

  @Override
  public boolean supportsModificationTimes() {
    return false;
  }

  @Override
  public boolean supportsDirectories() {
    return bucket.hasDirectories();
  }

  @Override
  public boolean supportsOrderedListing() {
    return true;
  }

  @Override
  public boolean supportsFlatListing() {
    return !bucket.hasDirectories();
  }

  @Override
  public boolean supportsListingRanges() {
    return !bucket.hasDirectories();
  }

  /** While the store's order is unknown, a range is a walk through its directories. */
  @Override
  public boolean hasCheapRanges() {
    return bucket.order().isByKey();
  }

  @Override
  public void close() {
    probes.close();
  }
}
