package io.cadastre.stores.bucket;

import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

/**
 * A random bucket of three pages, whose names sort differently as keys and as paths. Some keys are
 * written and then deleted, which leaves delete markers or empty directories in the store.
 */
final class GeneratedBucket {
  /** All keys are below it. */
  static final String TOP = "t/";

  private static final List<String> NAMES = List.of("a", "a", "a-b", "a.b", "a b", "a0", "b", "ü");
  private static final List<Integer> GROUP_SIZES = List.of(3, 20, 150, 400, 1_100);
  private static final int MIN_KEYS = 2_001;
  private static final int WRITERS = 4;

  final NavigableSet<String> keys = new TreeSet<>(NamespacePath::compareNames);
  final List<String> deleted = new ArrayList<>();
  private final Random random;

  GeneratedBucket(Random random) {
    this.random = random;
    while (keys.size() < MIN_KEYS) {
      addGroup(Math.min(any(GROUP_SIZES), MIN_KEYS - keys.size()));
    }
    for (int i = 0; i < 20; i++) {
      add(directory() + any(NAMES) + any(List.of("", "/")));
    }
    List<String> kept = List.copyOf(keys);
    addGroup(any(List.of(3, 150)));
    deleted.addAll(keys);
    deleted.removeAll(new TreeSet<>(kept));
    deleted.forEach(keys::remove);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Files in one directory, or partitions of a few files. */
  private void addGroup(int size) {
    String directory = directory();
    String name = any(List.of("f", "a-", "a."));
    int partitionFiles = any(List.of(0, 0, 1, 7, 40));
    boolean markers = random.nextBoolean();
    int end = keys.size() + size;
    for (int i = 0; i < size && keys.size() < end; i++) {
      String parent = partitionFiles == 0 ? directory : directory + "p=" + i / partitionFiles + "/";
      add(parent + name + i);
      if (markers) {
        add(parent);
      }
    }
  }

  private String directory() {
    StringBuilder directory = new StringBuilder(TOP);
    for (int depth = any(List.of(0, 1, 1, 1, 2, 2, 3)); depth > 0; depth--) {
      directory.append(any(NAMES)).append('/');
    }
    return directory.toString();
  }

  /** Skips a key that would give a file and a directory the same name; few stores can hold both. */
  private void add(String key) {
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      if (keys.contains(key.substring(0, slash))) {
        return;
      }
    }
    String below = keys.ceiling(key + "/");
    if (below == null || !below.startsWith(key + "/")) {
      keys.add(key);
    }
  }

  void write(S3Client client, String bucket, boolean versioned) throws Exception {
    if (versioned) {
      client.putBucketVersioning(r ->
          r.bucket(bucket).versioningConfiguration(v -> v.status(BucketVersioningStatus.ENABLED)));
    }
    Consumer<String> put =
        key -> client.putObject(r -> r.bucket(bucket).key(key), RequestBody.empty());
    inParallel(keys, put);
    inParallel(deleted, put);
    inParallel(deleted, key -> client.deleteObject(r -> r.bucket(bucket).key(key)));
  }

  private static void inParallel(Collection<String> keys, Consumer<String> action)
      throws InterruptedException, ExecutionException {
    ForkJoinPool writers = new ForkJoinPool(WRITERS);
    try {
      writers.submit(() -> List.copyOf(keys).parallelStream().forEach(action)).get();
    } finally {
      writers.shutdown();
    }
  }
}
