package io.cadastre.stores;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A bucket behind s3proxy and a directory of a minicluster, each with the same small tree, as a
 * process of its own, for checks and measurements. Prints, for each, `STORE uri URI` and `STORE
 * option NAME=VALUE`, for HDFS `hdfs webhdfs-port PORT`, once for both `entry PATH` of all that is
 * in them, and `ready`; then it serves until its standard input is closed. Each line of that input
 * is one of the {@link BucketCommands}; the reply is printed as `reply TEXT`.
 */
final class StoresMain {
  private static final List<String> NAMES =
      List.of("a b", "c+d", "e%20f", "ü", "\uD83D\uDE00", "z-1", "z.1", "z");

  private StoresMain() {}

  /**
   * @param arguments a directory of its own, then the stores, `s3` or `hdfs`; without any, both
   */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    Map<String, Supplier<ReadableStore>> known = new TreeMap<>();
    known.put("s3", () -> new S3StoreFixture(directory.resolve("secrets")));
    known.put("hdfs", () -> new HdfsStoreFixture(directory.resolve("hdfs")));
    if (arguments.length > 1) {
      known.keySet().retainAll(List.of(arguments).subList(1, arguments.length));
    }
    Map<String, ReadableStore> stores = new TreeMap<>();
    try {
      known.forEach((name, store) -> stores.put(name, store.get()));
      stores.forEach(StoresMain::fill);
      List<List<String>> entries =
          stores.values().stream().map(store -> store.entries("tree")).distinct().toList();
      if (entries.size() != 1) {
        throw new IllegalStateException("the stores differ: " + entries);
      }
      entries
          .get(0)
          .forEach(
              entry -> System.out.println("entry " + entry.substring(0, entry.lastIndexOf(' '))));
      System.out.println("ready");
      BufferedReader input =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        S3StoreFixture bucket = (S3StoreFixture) stores.get("s3");
        System.out.println("reply " + new BucketCommands(bucket.server()).run(line));
      }
    } finally {
      stores.values().forEach(ReadableStore::close);
    }
    // Threads of theirs are left.
    System.exit(0);
  }

  private static void fill(String name, ReadableStore store) {
    for (String above : NAMES) {
      for (String below : NAMES) {
        store.write("tree/" + above + "/" + below, above.length());
      }
      store.mkdirs("tree/" + above + "/empty");
    }
    System.out.println(name + " uri " + store.uri() + "/tree");
    store
        .options()
        .forEach((key, value) -> System.out.println(name + " option " + key + "=" + value));
    if (store instanceof HdfsStoreFixture hdfs) {
      int port = hdfs.cluster().cluster().getNameNode().getHttpAddress().getPort();
      System.out.println(name + " webhdfs-port " + port);
    }
  }
}
