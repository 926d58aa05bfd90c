package io.cadastre.ufs.s3;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.objects.RequestThreads;
import io.cadastre.ufs.s3.request.MarkersFirst;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;

/** Creates empty files, and the markers of directories. Thread-safe. */
record EmptyObjects(
    S3Bucket bucket, ChangeChecks checks, DisputedChange disputed, RequestThreads threads) {
  /** Any metadata besides the stamp keeps a marker: see {@link StampedObject#isOwnMarker}. */
  private static final String LASTING = ObjectHeaders.USER_METADATA + "cadastre-lasting";

  void createFile(String path, StoreDeadline deadline) {
    check(List.of(path), deadline);
    create(path, bucket.keyOf(path), deadline);
  }

  void createMarker(String path, StoreDeadline deadline) {
    checks.refuseRoot(path, "create");
    create(path, bucket.directoryKey(path), deadline);
  }

  void createLastingMarker(String path, StoreDeadline deadline) {
    checks.refuseRoot(path, "create");
    String key = bucket.directoryKey(path);
    bucket.ownMarkers().forget(key);
    create(
        path,
        key,
        stamp ->
            bucket
                .directories()
                .createMarker(
                    key, Map.of(RequestStamp.HEADER, stamp.value(), LASTING, "true"), deadline),
        deadline);
  }

  /** See {@link io.cadastre.ufs.spi.UnderFileSystem#createDirectories}. */
  void createDirectories(List<String> paths, StoreDeadline deadline) {
    check(paths, deadline);
    String first = paths.get(0);
    create(first, bucket.directoryKey(first), deadline);
    Deque<String> created = new ConcurrentLinkedDeque<>(List.of(bucket.directoryKey(first)));
    MarkersFirst<String> rest = new MarkersFirst<>(bucket.mayBeDirectoryTree());
    for (String key :
        paths.stream()
            .skip(1)
            .map(bucket::directoryKey)
            .sorted(NamespacePath::compareNames)
            .toList()) {
      rest.add(
          key,
          () -> {
            create(key.substring(bucket.keyOf("").length(), key.length() - 1), key, deadline);
            created.push(key);
            return key;
          });
    }
    try {
      threads.first(rest.requests(), () -> true);
    } catch (UfsException e) {
      throw e.kind().changedNothing() ? undo(created, e, deadline) : e;
    }
  }

  /** Nothing can be below a path that is free, so only the topmost paths are looked up. */
  private void check(List<String> paths, StoreDeadline deadline) {
    paths.forEach(path -> checks.refuseRoot(path, "create"));
    Set<String> all = new HashSet<>(paths);
    checks.checkFree(
        paths.stream().filter(path -> !all.contains(UfsPath.parent(path))).toList(), deadline);
    paths.forEach(path -> bucket.directories().checkName(path, deadline));
  }

  private void create(String path, String key, StoreDeadline deadline) {
    create(path, key, stamp -> bucket.create(key, stamp, deadline), deadline);
  }

  private void create(String path, String key, Consumer<RequestStamp> put, StoreDeadline deadline) {
    RequestStamp stamp = RequestStamp.next();
    try {
      put.accept(stamp);
    } catch (UfsException e) {
      if (!S3Errors.isDisputed(e)) {
        throw e;
      }
      disputed.checkMade(path, key, stamp, e, deadline);
    }
  }

  /** Deletes markers. A directory into which another program has written stays. */
  private UfsException undo(Deque<String> markers, UfsException failure, StoreDeadline deadline) {
    try {
      markers.forEach(key -> bucket.delete(key, null, deadline));
      return failure;
    } catch (UfsException e) {
      return e.afterChange("Created only some of the directories: " + failure.getMessage());
    }
  }
}
