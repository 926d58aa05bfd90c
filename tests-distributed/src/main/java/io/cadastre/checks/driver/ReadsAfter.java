package io.cadastre.checks.driver;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Checks read-your-writes across two clusters that share a store. Each writer owns one table. It
 * deletes or rewrites a partition through one cluster, and reads through the other with the calls
 * that {@code --after} makes. Nothing else changes that table, so each response must equal the
 * store. Other readers list the same tables concurrently, so that their syncs overlap the changes.
 *
 * <p>Arguments: `STORE READS SEED MASTERS MOUNT MASTERS MOUNT`. Prints `name value` lines, and
 * lines that begin with WRONG.
 */
public final class ReadsAfter {
  private static final int TABLES = 4;
  private static final int PARTITIONS = 3;
  private static final int PARTS = 3;
  private static final int OTHER_READERS = 6;
  private static final long OTHER_READER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int MAX_SHOWN = 20;

  private record Cluster(MetadataClient client, String mount) {
    static Cluster connect(String masters, String mount) {
      return new Cluster(
          MetadataClient.builder().masters(masters).callTimeout(Duration.ofMinutes(4)).build(),
          mount);
    }

    String path(String name) {
      return mount + "/" + name;
    }
  }

  private enum Read {
    STAT,
    LIST,
    RECURSIVE_LIST
  }

  private final Path store;
  private final long wantedReads;
  private final List<Cluster> clusters;
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private final AtomicLong stale = new AtomicLong();
  private final AtomicLong otherReads = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private volatile boolean finished;

  private ReadsAfter(Path store, long wantedReads, List<Cluster> clusters) {
    this.store = store;
    this.wantedReads = wantedReads;
    this.clusters = clusters;
  }

  public static void main(String[] args) throws InterruptedException {
    List<Cluster> clusters =
        List.of(Cluster.connect(args[3], args[4]), Cluster.connect(args[5], args[6]));
    ReadsAfter check = new ReadsAfter(Path.of(args[0]), Long.parseLong(args[1]), clusters);
    check.run(new Random(Long.parseLong(args[2])));
    check.report();
    System.exit(check.wrong.isEmpty() ? 0 : 1);
  }

  private void run(Random seeds) throws InterruptedException {
    List<Thread> writers = new ArrayList<>();
    for (int i = 0; i < TABLES; i++) {
      writers.add(new Thread(new Writer(table(i), new Random(seeds.nextLong()))));
    }
    List<Thread> readers = new ArrayList<>();
    for (int i = 0; i < OTHER_READERS; i++) {
      Random random = new Random(seeds.nextLong());
      readers.add(new Thread(() -> readConcurrently(random)));
    }
    writers.forEach(Thread::start);
    readers.forEach(Thread::start);
    for (Thread writer : writers) {
      writer.join();
    }
    finished = true;
    for (Thread reader : readers) {
      reader.join();
    }
  }

  private void report() {
    System.out.println("changes " + changes);
    System.out.println("reads " + reads);
    System.out.println("stale " + stale);
    System.out.println("other-reads " + otherReads);
    System.out.println("errors " + errors);
    wrong.stream().limit(MAX_SHOWN).forEach(text -> System.out.println("WRONG " + text));
  }

  private static String table(int number) {
    return "table" + number;
  }

  private static String partition(String table, Random random) {
    return table + "/day=" + random.nextInt(PARTITIONS);
  }

  private void failed(String what, Exception e) {
    errors.incrementAndGet();
    wrong.add(what + ": " + (e instanceof MetadataException m ? m.code() + " " : "") + e);
  }

  private final class Writer implements Runnable {
    private final String table;
    private final Random random;

    /** The size of the files of the latest rewrite, which identifies their version. */
    private int version;

    Writer(String table, Random random) {
      this.table = table;
      this.random = random;
    }

    @Override
    public void run() {
      try {
        Cluster first = clusters.get(0);
        first.client().createDirectory(first.path(table));
        readAfter(first, clusters.get(1), Read.LIST, table);
        while (reads.get() < wantedReads) {
          int writing = random.nextInt(2);
          changeAndRead(clusters.get(writing), clusters.get(1 - writing));
        }
      } catch (IOException | RuntimeException e) {
        failed("the writer of " + table, e);
      }
    }

    private void changeAndRead(Cluster writing, Cluster reading) throws IOException {
      String partition = partition(table, random);
      rewrite(writing, partition);
      changes.incrementAndGet();
      switch (random.nextInt(3)) {
        case 0 -> readAfter(writing, reading, Read.STAT, partition + "/" + part());
        case 1 -> readAfter(writing, reading, Read.LIST, partition);
        default -> readAfter(writing, reading, Read.RECURSIVE_LIST, table);
      }
      readAfter(writing, reading, Read.RECURSIVE_LIST, table);
    }

    private String part() {
      return "part-" + random.nextInt(PARTS);
    }

    /** Deletes the partition. Then writes it in place, renames it into place, or leaves it out. */
    private void rewrite(Cluster cluster, String partition) throws IOException {
      int choice = random.nextInt(5);
      String staging = table + "/_temporary";
      if (choice == 0) {
        write(cluster, staging);
      }
      if (Files.exists(store.resolve(partition))) {
        cluster.client().delete(cluster.path(partition), DeleteOptions.DEFAULT.withRecursive(true));
      }
      if (choice == 0) {
        cluster.client().rename(cluster.path(staging), cluster.path(partition), false);
      } else if (choice > 1) {
        write(cluster, partition);
      }
    }

    private void write(Cluster cluster, String directory) throws IOException {
      version++;
      cluster.client().createDirectory(cluster.path(directory));
      for (String part : Stream.of(part(), part()).distinct().toList()) {
        String name = directory + "/" + part;
        cluster.client().createFile(cluster.path(name));
        Files.write(store.resolve(name), new byte[version]);
        cluster.client().completeFile(cluster.path(name), CompleteOptions.DEFAULT);
      }
    }
  }

  private void readAfter(Cluster writing, Cluster reading, Read read, String name)
      throws IOException {
    ClusterReport report = writing.client().admin().clusters(ManageRequest.getDefaultInstance());
    reading.client().admin().awaitCluster(report.getName(), report.getStateIndex());
    Map<String, String> response = response(reading, read, name, ReadOptions.DEFAULT);
    Map<String, String> stored = stored(read, name);
    reads.incrementAndGet();
    if (!response.equals(stored)) {
      stale.incrementAndGet();
      wrong.add(read + " " + reading.path(name) + ": " + response + ", in the store " + stored);
    }
  }

  /** Most of these reads sync only what a peer has invalidated; a few compare everything. */
  private void readConcurrently(Random random) {
    while (!finished) {
      LockSupport.parkNanos(OTHER_READER_PAUSE_NANOS);
      Cluster cluster = clusters.get(random.nextInt(2));
      String table = table(random.nextInt(TABLES));
      String name = random.nextInt(4) == 0 ? partition(table, random) : table;
      Read read = random.nextInt(4) == 0 ? Read.LIST : Read.RECURSIVE_LIST;
      ReadOptions options =
          random.nextInt(10) == 0
              ? ReadOptions.DEFAULT.withSyncIntervalMillis(0)
              : ReadOptions.DEFAULT;
      try {
        response(cluster, read, name, options);
        otherReads.incrementAndGet();
      } catch (RuntimeException e) {
        failed(read + " " + cluster.path(name), e);
      }
    }
  }

  /** The path and the entries that the read shows, by name in the store; empty if it is absent. */
  private static Map<String, String> response(
      Cluster cluster, Read read, String name, ReadOptions options) {
    String path = cluster.path(name);
    boolean recursive = read == Read.RECURSIVE_LIST;
    try {
      if (read == Read.STAT) {
        return Map.of(name, describe(cluster.client().getStatus(path, options).value()));
      }
      Map<String, String> entries = new TreeMap<>(Map.of(name, "directory"));
      ListOptions list = ListOptions.DEFAULT.withRecursive(recursive).withRead(options);
      try (ListStream pages = cluster.client().list(path, list)) {
        while (pages.hasNext()) {
          for (FileStatus entry : pages.next().entries()) {
            String below =
                recursive ? entry.getPath().substring(path.length() + 1) : entry.getName();
            entries.put(name + "/" + below, describe(entry));
          }
        }
      }
      return entries;
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
      return Map.of();
    }
  }

  private static String describe(FileStatus status) {
    return status.getKind() == InodeKind.DIRECTORY ? "directory" : status.getSize() + " bytes";
  }

  /** What {@link #response} must return. */
  private Map<String, String> stored(Read read, String name) throws IOException {
    Map<String, String> entries = new TreeMap<>();
    if (Files.exists(store.resolve(name))) {
      int depth = read == Read.RECURSIVE_LIST ? Integer.MAX_VALUE : 1;
      try (Stream<Path> tree = Files.walk(store.resolve(name), depth)) {
        for (Path path : tree.toList()) {
          entries.put(
              store.relativize(path).toString(),
              Files.isDirectory(path) ? "directory" : Files.size(path) + " bytes");
        }
      }
    }
    return entries;
  }
}
