package io.cadastre.checks.soak;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The namespace of the soak, and its bucket. The key {@code K} is at the path {@code /K}: {@code
 * /main} is a writable mount with a webhook and a feed, and each {@code /mounts/N} is a mount of
 * one file. {@code /native} is outside all mounts. Thread-safe.
 *
 * @param bucket bypasses Cadastre
 * @param store the mount options that reach the bucket
 * @param httpAddress of the master that is never killed
 */
record Lake(
    MetadataClient client,
    Calls calls,
    BucketClient bucket,
    Map<String, String> store,
    String httpAddress,
    int mounts) {
  static final String USER = System.getProperty("user.name");
  static final ReadOptions SYNC = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
  static final int PARTITIONS = 20;
  static final int PARTITION_FILES = 10;

  /** A directory whose listing exceeds the buffers of a connection. */
  static final String LARGE = "main/large";

  private static final int LARGE_FILES = 1_500;
  private static final String EVENT =
      """
      {"eventName":"s3:%s","s3":{"bucket":{"name":"%s"},"object":{"key":"%s"}}}\
      """;

  static String partition(long number) {
    return "main/table/p" + number % PARTITIONS;
  }

  static String tableFile(long number) {
    return partition(number) + "/f" + number / PARTITIONS % PARTITION_FILES;
  }

  String mountPrefix(long number) {
    return "mounts/" + number % mounts;
  }

  /** Fills the bucket, and mounts it. */
  void create(Path secretFile) throws IOException {
    IntStream.range(0, PARTITIONS * PARTITION_FILES).forEach(i -> bucket.put(tableFile(i), 1));
    IntStream.range(0, LARGE_FILES).forEach(i -> bucket.put(LARGE + "/" + "n".repeat(240) + i, 1));
    for (String directory : List.of("queue", "days", "uploads", "jobs")) {
      bucket.put("main/" + directory + "/_KEEP", 1);
    }
    Map<String, String> options = new HashMap<>(store);
    options.put("s3.events.secret", "file:" + Files.writeString(secretFile, BucketClient.SECRET));
    mount("main", MountOptions.DEFAULT.withWritable(true).withProperties(options));
    // The response follows the invalidation of the new mount, which must precede the load.
    report(List.of(tableFile(0)), List.of());
    LoadOptions all = LoadOptions.DEFAULT.withRecursive(true).withForce(true);
    calls.change(() -> client.loadMetadata("/main", all, progress -> {}));
    calls.change(() ->
        client.feeds().create("/main", FeedOptions.DEFAULT.withMaxAge(Duration.ofMinutes(1))));
    for (String directory : List.of("/native/queue", "/mounts")) {
      calls.change(
          () -> client.createDirectory(directory, DirectoryOptions.DEFAULT.withParents(true)));
    }
    for (int i = 0; i < mounts; i++) {
      bucket.put(mountPrefix(i) + "/file", 1);
      mountSmall(i);
    }
  }

  void mountSmall(long number) {
    mount(mountPrefix(number), MountOptions.DEFAULT.withProperties(store));
  }

  private void mount(String prefix, MountOptions options) {
    String uri = "s3://" + BucketClient.BUCKET + "/" + prefix;
    calls.change(() -> client.mount("/" + prefix, uri, options.withMode(0755)));
  }

  /** Makes the leader open the store of each small mount. */
  void syncSmallMounts() {
    IntStream.range(0, mounts).forEach(i -> list(client, "/" + mountPrefix(i), SYNC));
  }

  /** Posts one notification to the webhook of {@code /main}. */
  void report(List<String> written, List<String> deleted) {
    String body =
        Stream.concat(events("ObjectCreated:Put", written), events("ObjectRemoved:Delete", deleted))
            .collect(Collectors.joining(",", "{\"Records\":[", "]}"));
    calls.send(() ->
        Calls.request("http://" + httpAddress + "/events/main?secret=" + BucketClient.SECRET)
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static Stream<String> events(String name, List<String> keys) {
    return keys.stream().map(key -> EVENT.formatted(name, BucketClient.BUCKET, key));
  }

  List<FileStatus> list(MetadataClient reader, String path, ReadOptions read) {
    return list(reader, path, ListOptions.DEFAULT.withRead(read));
  }

  private List<FileStatus> list(MetadataClient reader, String path, ListOptions options) {
    return calls.get(() -> {
      List<FileStatus> entries = new ArrayList<>();
      try (ListStream pages = reader.list(path, options)) {
        pages.forEachRemaining(page -> entries.addAll(page.entries()));
      }
      return entries;
    });
  }

  /**
   * Compares the directories, files and sizes below a prefix with the bucket. It forces no sync,
   * which would repair what it must find.
   */
  List<String> differences(String prefix) {
    Set<String> stored = new TreeSet<>();
    bucket
        .list(prefix + "/")
        .forEach((key, size) -> {
          for (int end = key.lastIndexOf('/');
              end > prefix.length();
              end = key.lastIndexOf('/', end - 1)) {
            stored.add("/" + key.substring(0, end));
          }
          if (!key.endsWith("/")) {
            stored.add("/" + key + " of size " + size);
          }
        });
    Set<String> listed = new TreeSet<>();
    for (FileStatus entry : list(client, "/" + prefix, ListOptions.DEFAULT.withRecursive(true))) {
      boolean file = entry.getKind() == InodeKind.FILE;
      listed.add(entry.getPath() + (file ? " of size " + entry.getSize() : ""));
    }
    return Stream.concat(only(stored, listed, "bucket"), only(listed, stored, "namespace"))
        .toList();
  }

  private static Stream<String> only(Set<String> entries, Set<String> others, String place) {
    return entries.stream()
        .filter(entry -> !others.contains(entry))
        .map(entry -> entry + " is only in the " + place);
  }
}
