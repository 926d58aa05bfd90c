package io.cadastre.checks.driver;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The load of clusters-agree and similar checks. Writers change one store through several clusters,
 * in the same directories and partly under the same names. Once each cluster has received the
 * others' changes, its listing is compared with a walk of the store.
 *
 * <p>Arguments: `change STORE END SEED MASTERS MOUNT ...`, until there is a file END, or, if that
 * is a number, so many changes as fast as possible; `compare STORE MASTERS MOUNT ...`; or `delay
 * STORE COUNT MASTERS MOUNT MASTERS MOUNT`, which needs the directory STORE/timed. Prints `name
 * value` lines, and lines that begin with WRONG.
 */
public final class Neighbours {
  private static final int WRITERS = 4;
  private static final int FAST_WRITERS = 32;
  private static final int DIRECTORIES = 8;
  private static final int NAMES = 24;
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(15);

  /** With two clusters that makes some 100 changes a second. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int SHOWN = 20;

  private final Path store;
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final AtomicLong changed = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();
  private final AtomicLong unknown = new AtomicLong();

  private Neighbours(Path store) {
    this.store = store;
  }

  public static void main(String[] args) throws Exception {
    Neighbours all = new Neighbours(Path.of(args[1]));
    switch (args[0]) {
      case "change" -> all.change(args);
      case "delay" -> delay(args);
      default -> all.compare(args);
    }
    all.wrong.stream().limit(SHOWN).forEach(text -> System.out.println("WRONG " + text));
    System.exit(all.wrong.isEmpty() ? 0 : 1);
  }

  private static MetadataClient client(String masters) {
    return MetadataClient.builder().masters(masters).callTimeout(Duration.ofMinutes(4)).build();
  }

  // Changes.

  private void change(String[] args) throws Exception {
    boolean fast = args[2].matches("\\d+");
    long most = fast ? Long.parseLong(args[2]) : Long.MAX_VALUE;
    Path end = Path.of(args[2]);
    BooleanSupplier over = () -> fast ? changed.get() >= most : Files.exists(end);
    int each = fast ? FAST_WRITERS : WRITERS;
    long seed = Long.parseLong(args[3]);
    List<MetadataClient> clients = new ArrayList<>();
    List<Thread> writers = new ArrayList<>();
    for (int i = 4; i < args.length; i += 2) {
      MetadataClient client = client(args[i]);
      clients.add(client);
      for (int w = 0; w < each; w++) {
        Writer writer =
            new Writer(client, args[i + 1], new Random(seed * 100 + (long) i * each + w));
        writers.add(new Thread(() -> writer.work(over, fast ? 0 : PAUSE_NANOS)));
      }
    }
    long begin = System.nanoTime();
    writers.forEach(Thread::start);
    for (Thread writer : writers) {
      writer.join();
    }
    clients.forEach(MetadataClient::close);
    System.out.println("millis " + (System.nanoTime() - begin) / 1_000_000);
    System.out.println("changed " + changed);
    System.out.println("refused " + refused);
    System.out.println("unknown " + unknown);
  }

  private final class Writer {
    private final MetadataClient client;
    private final String mount;
    private final Random random;

    Writer(MetadataClient client, String mount, Random random) {
      this.client = client;
      this.mount = mount;
      this.random = random;
    }

    void work(BooleanSupplier over, long pauseNanos) {
      while (!over.getAsBoolean()) {
        LockSupport.parkNanos(pauseNanos);
        try {
          one();
          changed.incrementAndGet();
        } catch (MetadataException e) {
          (e.code().retryable() ? unknown : refused).incrementAndGet();
          if (e.code() == ErrorCode.INTERNAL || e.code() == ErrorCode.CORRUPT) {
            wrong.add(mount + ": " + e.code() + " " + e.getMessage());
          }
        } catch (IOException e) {
          // The other cluster was faster: the file stays incomplete.
          refused.incrementAndGet();
        }
      }
    }

    private String name() {
      return "d" + random.nextInt(DIRECTORIES) + "/n" + random.nextInt(NAMES);
    }

    private void one() throws IOException {
      String name = name();
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> {
          client.createFile(mount + "/" + name);
          Files.write(store.resolve(name), new byte[random.nextInt(100)]);
          client.completeFile(mount + "/" + name, CompleteOptions.DEFAULT);
        }
        case 3 -> {
          client.createDirectory(mount + "/" + name);
          client.createDirectory(mount + "/" + name + "/below");
        }
        case 4, 5 -> client.rename(mount + "/" + name, mount + "/" + name(), false);
        case 6 ->
            client.setAttributes(
                mount + "/" + name, AttributeChanges.NONE.mode(0700 | random.nextInt(0100)));
        default -> client.delete(mount + "/" + name, DeleteOptions.DEFAULT.withRecursive(true));
      }
    }
  }

  /** Times changes of a mode in the first cluster, until a read in the second shows each. */
  private static void delay(String[] args) {
    long[] micros = new long[Integer.parseInt(args[2])];
    try (MetadataClient changing = client(args[3]);
        MetadataClient reading = client(args[5])) {
      for (int i = 0; i < micros.length; i++) {
        int mode = 0700 | (i % 0100);
        long begin = System.nanoTime();
        changing.setAttributes(args[4] + "/timed", AttributeChanges.NONE.mode(mode));
        while (reading.getStatus(args[6] + "/timed").value().getMode() != mode) {
          if (System.nanoTime() - begin > PATIENCE_NANOS) {
            throw new IllegalStateException("Change " + i + " has not arrived");
          }
          LockSupport.parkNanos(POLL_NANOS);
        }
        micros[i] = (System.nanoTime() - begin) / 1_000;
      }
    }
    Arrays.sort(micros);
    System.out.println("median-micros " + micros[micros.length / 2]);
    System.out.println("p99-micros " + micros[micros.length * 99 / 100]);
  }

  // What is there afterwards.

  private void compare(String[] args) throws IOException {
    Map<String, MetadataClient> byMount = new TreeMap<>();
    for (int i = 2; i < args.length; i += 2) {
      byMount.put(args[i + 1], client(args[i]));
    }
    long begin = System.nanoTime();
    byMount.forEach((mount, changing) ->
        byMount.keySet().stream()
            .filter(other -> !other.equals(mount))
            .forEach(other -> caughtUp(changing, byMount.get(other))));
    System.out.println("caught-up-millis " + (System.nanoTime() - begin) / 1_000_000);
    Map<String, String> there = walked();
    byMount.forEach((mount, client) -> compare(client, mount, there));
    byMount.values().forEach(MetadataClient::close);
  }

  /** Waits until the second one knows what the first one has changed. */
  private static void caughtUp(MetadataClient changing, MetadataClient reading) {
    long end = System.nanoTime() + PATIENCE_NANOS;
    ClusterReport report =
        patiently(end, () -> changing.admin().clusters(ManageRequest.getDefaultInstance()));
    patiently(
        end,
        () -> {
          reading.admin().awaitCluster(report.getName(), report.getStateIndex());
          return report;
        });
  }

  private static <T> T patiently(long end, Supplier<T> question) {
    while (true) {
      try {
        return question.get();
      } catch (MetadataException e) {
        if (System.nanoTime() - end > 0) {
          throw e;
        }
      }
    }
  }

  private Map<String, String> walked() throws IOException {
    Map<String, String> found = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(store)) {
      for (Path path : tree.filter(entry -> !entry.equals(store)).toList()) {
        int mode = (Integer) Files.getAttribute(path, "unix:mode") & 07777;
        boolean directory = Files.isDirectory(path);
        found.put(
            store.relativize(path).toString(),
            text(directory, mode, directory ? 0 : Files.size(path)));
      }
    }
    return found;
  }

  private static String text(boolean directory, int mode, long size) {
    return directory
        ? "directory " + Integer.toOctalString(mode)
        : "file " + Integer.toOctalString(mode) + " of " + size + " bytes";
  }

  /** An incomplete file may be missing or different in the store, but must not hide a directory. */
  private void compare(MetadataClient client, String mount, Map<String, String> walked) {
    Map<String, String> there = new TreeMap<>(walked);
    Map<String, String> listed = new TreeMap<>();
    try (ListStream pages = client.list(mount, ListOptions.DEFAULT.withRecursive(true))) {
      while (pages.hasNext()) {
        for (FileStatus entry : pages.next().entries()) {
          String name = entry.getPath().substring(mount.length() + 1);
          if (entry.getIncomplete() && !Files.isDirectory(store.resolve(name))) {
            there.remove(name);
          } else {
            listed.put(
                name,
                text(
                    entry.getKind() == InodeKind.DIRECTORY,
                    entry.getMode(),
                    entry.getKind() == InodeKind.DIRECTORY ? 0 : entry.getSize()));
          }
        }
      }
    }
    listed.forEach((name, text) -> {
      if (!text.equals(there.get(name))) {
        wrong.add(mount + "/" + name + ": " + text + ", in the store " + there.get(name));
      }
    });
    there.keySet().removeAll(listed.keySet());
    there.forEach(
        (name, text) -> wrong.add(mount + "/" + name + ": missing, in the store " + text));
    System.out.println("entries " + listed.size());
  }
}
