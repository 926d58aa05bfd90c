package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.objects.BatchLookup;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.objects.ObjectLookup.Found;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The lookups that precede a change. No condition of S3 can replace them, because none refers to a
 * prefix. Those of one change are sent together, and judged in a fixed order. A failure is never
 * UNKNOWN, because the change has not been sent. Thread-safe.
 */
record ChangeChecks(S3Bucket bucket, ObjectLookup lookup, RequestThreads threads) {
  /** Room in one listing for the keys of a small subdirectory, and one more. */
  private static final int SPARE_KEYS = 16;

  private static final int MAX_LISTINGS = 3;

  /** Appended to a name, it gives a position after all keys below that name. */
  private static final String AFTER_SLASH = "/\ud7ff";

  /** Starts a read, and returns the call that waits for its result. */
  <T> Supplier<T> start(Supplier<T> read) {
    Supplier<T> started = threads.read(read);
    return () -> {
      try {
        return started.get();
      } catch (UfsException e) {
        throw e.beforeChange();
      }
    };
  }

  /** What is at each of these paths. */
  Map<String, Found> find(Collection<String> paths, StoreDeadline deadline) {
    try {
      return new BatchLookup(bucket, lookup, threads).find(paths, deadline);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  /**
   * What is to be changed.
   *
   * @throws UfsException ABSENT, and as {@link ObjectLookup#findForChange}
   */
  Found findPresent(String path, StoreDeadline deadline) {
    Found found = lookup.findForChange(path, deadline);
    if (found.absent()) {
      throw lookup.absent(path);
    }
    return found;
  }

  boolean isEmpty(String directory, StoreDeadline deadline) {
    try {
      return lookup.isEmptyDirectory(directory, deadline);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  void refuseRoot(String path, String action) {
    if (UfsPath.check(path).isEmpty()) {
      throw new UfsException(
          Kind.REFUSED, "Cannot " + action + " the root of a store: " + bucket.uriOf(""));
    }
  }

  /**
   * Checks that nothing is at these paths, and that their parents exist.
   *
   * @throws UfsException EXISTS, and as {@link ObjectLookup#requireDirectory}
   */
  void checkFree(List<String> paths, StoreDeadline deadline) {
    List<Runnable> parents =
        parents(paths).stream().map(parent -> requireDirectory(parent, deadline)).toList();
    for (Found found : find(paths, deadline).values()) {
      if (!found.absent()) {
        throw exists(found.path());
      }
    }
    parents.forEach(Runnable::run);
  }

  private static List<String> parents(Collection<String> paths) {
    return paths.stream().map(UfsPath::parent).filter(path -> !path.isEmpty()).distinct().toList();
  }

  private Runnable requireDirectory(String path, StoreDeadline deadline) {
    Supplier<String> check =
        start(() -> {
          lookup.requireDirectory(path, deadline);
          return path;
        });
    return () -> {
      String unused = check.get();
    };
  }

  private UfsException exists(String path) {
    return new UfsException(Kind.EXISTS, bucket.uriOf(path) + " already exists");
  }

  /**
   * Starts to look up whether the directories above these paths would vanish with them. The result
   * creates the markers of those that would. Nobody sees such a marker: if that fails, nothing has
   * changed.
   */
  Runnable keepParents(Collection<String> paths, StoreDeadline deadline) {
    Supplier<List<String>> missing = missingMarkers(paths, deadline);
    return () -> createMarkers(missing.get(), deadline);
  }

  /** The first half of {@link #keepParents}. */
  Supplier<List<String>> missingMarkers(Collection<String> paths, StoreDeadline deadline) {
    Map<String, Set<String>> leaving =
        paths.stream()
            .collect(
                Collectors.groupingBy(
                    UfsPath::parent, Collectors.mapping(UfsPath::name, Collectors.toSet())));
    List<Supplier<Optional<String>>> missing =
        parents(paths).stream()
            .map(parent -> start(() -> missingMarker(parent, leaving.get(parent), deadline)))
            .toList();
    return () -> missing.stream().flatMap(key -> key.get().stream()).toList();
  }

  private Optional<String> missingMarker(
      String directory, Set<String> leaving, StoreDeadline deadline) {
    String marker = bucket.directoryKey(directory);
    boolean stays =
        bucket.directories().isImplied(directory)
            ? hasOtherKey(marker, leaving, deadline)
            : lookup.object(marker, deadline).isPresent();
    return stays ? Optional.empty() : Optional.of(marker);
  }

  /**
   * Whether a few listings show a key that is not at or below one of these names. A miss only costs
   * a marker, so the result does not depend on the store's order.
   */
  private boolean hasOtherKey(String prefix, Set<String> names, StoreDeadline deadline) {
    int keys = Math.min(ListQuery.PAGE_KEYS, names.size() + SPARE_KEYS);
    ListQuery query = bucket.firstKeys(prefix, keys);
    for (int listings = 0; listings < MAX_LISTINGS; listings++) {
      ListPage page = bucket.list(query, deadline);
      String after = query.startAfter();
      for (ObjectStatus object : page.objects()) {
        int slash = object.key().indexOf('/', prefix.length());
        String child = slash < 0 ? object.key() : object.key().substring(0, slash);
        if (!names.contains(child.substring(prefix.length()))) {
          return true;
        }
        after = slash < 0 ? child : child + AFTER_SLASH;
      }
      if (!page.truncated()) {
        return false;
      }
      query = new ListQuery(prefix, "", after, "", query.maxKeys());
    }
    return false;
  }

  /** Sends several requests concurrently. */
  void createMarkers(List<String> keys, StoreDeadline deadline) {
    if (keys.size() <= 1) {
      keys.forEach(key -> createMarker(key, deadline));
      return;
    }
    try {
      threads.first(
          keys.stream().map(key -> Executors.callable(() -> createMarker(key, deadline))).toList(),
          () -> true);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  private void createMarker(String key, StoreDeadline deadline) {
    try {
      bucket.create(key, RequestStamp.next(), deadline);
    } catch (UfsException e) {
      // Any marker will do, including one of a concurrent writer.
      if (!S3Errors.isTaken(e)) {
        throw S3Errors.retryableIfDisputed(e.beforeChange());
      }
    }
  }

  /**
   * A rename that has passed its checks.
   *
   * @param replaced the file at the destination; null if there is none
   * @param keepParent run this before the first copy; see {@link #keepParents}
   */
  record Rename(Found source, ObjectStatus replaced, Runnable keepParent) {}

  /**
   * Checks a rename, with the errors of {@link io.cadastre.ufs.spi.UnderFileSystem#replace}.
   *
   * @param replaced see {@link io.cadastre.ufs.spi.UfsStep#replaced()}
   * @param findSource as {@link #findPresent}; the caller may read more with the same request
   */
  Rename checkRename(
      String source,
      String destination,
      String replaced,
      Supplier<Found> findSource,
      StoreDeadline deadline) {
    refuseRoot(source, "rename");
    refuseRoot(destination, "rename to");
    if (UfsPath.isPrefix(source, destination) && !source.equals(destination)) {
      throw new UfsException(
          Kind.REFUSED,
          "Cannot move " + bucket.uriOf(source) + " into itself: " + bucket.uriOf(destination));
    }
    String from = UfsPath.parent(source);
    String to = UfsPath.parent(destination);
    Supplier<Found> old = start(() -> lookup.find(destination, deadline));
    // The source proves that its own ancestors exist, and the destination keeps its own.
    Runnable newParent = UfsPath.isPrefix(to, from) ? () -> {} : requireDirectory(to, deadline);
    Runnable oldParent =
        keepParents(UfsPath.isPrefix(from, to) ? List.of() : List.of(source), deadline);
    Found found = findSource.get();
    bucket.directories().checkName(destination, deadline);
    if (old.get().absent()) {
      newParent.run();
    } else {
      checkReplaced(found, old.get(), replaced, deadline);
    }
    return new Rename(found, old.get().file(), oldParent);
  }

  private void checkReplaced(Found source, Found old, String replaced, StoreDeadline deadline) {
    if (replaced == null || source.path().equals(old.path())) {
      throw exists(old.path());
    }
    boolean expected =
        old.directory()
            ? isEmpty(old.path(), deadline)
            : replaced.isEmpty() || replaced.equals(old.file().fingerprint());
    if (!expected || old.directory() != source.directory()) {
      throw UfsException.notReplaced(bucket.uriOf(old.path()));
    }
  }
}
