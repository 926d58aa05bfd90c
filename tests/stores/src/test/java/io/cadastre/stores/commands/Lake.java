package io.cadastre.stores.commands;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.stores.commands.Command.Operand;
import io.cadastre.stores.commands.Command.Route;
import io.cadastre.stores.commands.Command.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The files of one seed: the directory {@link #LOCAL}, and {@link #STORE}, which is mounted twice.
 * For a bucket, the directory {@link #STORE} is a copy of the bucket's prefix.
 */
final class Lake {
  static final String LOCAL = "local";
  static final String STORE = "store";

  private static final String INTERVAL = "cadastre.user.file.metadata.sync.interval";

  final Path root;
  final boolean inBucket;

  private final Testbed testbed;
  private final String mount;
  private final String secondMount;
  private final String prefix;
  private Snapshot latest;

  Lake(Testbed testbed, Path root, long seed, boolean inBucket) throws IOException {
    this.testbed = testbed;
    this.root = root;
    this.inBucket = inBucket;
    mount = "/first-" + seed;
    secondMount = "/second-" + seed;
    prefix = "lake-" + seed + "/";
    Files.createDirectories(root.resolve(LOCAL));
    createDirectory(STORE);
  }

  /** Loads nothing. The second mount always syncs. */
  void mount(String interval) {
    String uri = inBucket ? "s3://bucket/" + prefix : "file://" + root.resolve(STORE);
    MountOptions options =
        (inBucket ? testbed.bucketOptions().withMode(0755) : MountOptions.DEFAULT)
            .withWritable(true)
            .withShared(true);
    testbed.client.mount(mount, uri, options);
    testbed.client.mount(secondMount, uri, options);
    testbed.client.setPolicy(mount, Map.of(INTERVAL, interval));
    testbed.client.setPolicy(secondMount, Map.of(INTERVAL, "0"));
  }

  void unmount() {
    testbed.client.unmount(mount);
    testbed.client.unmount(secondMount);
  }

  void sync() {
    testbed.client.loadMetadata(
        mount, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  /** A rename onto itself changes nothing, but waits for the locks of all changes below it. */
  void awaitChanges() {
    testbed.client.rename(mount, mount, false);
    testbed.client.rename(secondMount, secondMount, false);
  }

  List<String> incompleteFiles() {
    ListOptions loaded =
        ListOptions.DEFAULT
            .withRecursive(true)
            .withRead(ReadOptions.DEFAULT.withLoadType(LoadType.NEVER).withSyncIntervalMillis(-1));
    List<String> paths = new ArrayList<>();
    try (ListStream pages = testbed.client.list("/", loaded)) {
      while (pages.hasNext()) {
        pages.next().entries().stream()
            .filter(FileStatus::getIncomplete)
            .forEach(entry -> paths.add(entry.getPath()));
      }
    }
    return paths;
  }

  boolean isObject(String path) {
    return inBucket && path.startsWith(STORE);
  }

  private String key(String path) {
    return prefix + (path + "/").substring(STORE.length() + 1).replaceFirst("/$", "");
  }

  void createDirectory(String path) throws IOException {
    Files.createDirectories(root.resolve(path));
    if (isObject(path)) {
      testbed.bucket.write(path.equals(STORE) ? prefix : key(path) + "/", "");
    }
  }

  /** Creates or replaces a file as another program. Returns what it has replaced, or null. */
  String write(String path, String contents) throws IOException {
    if (isObject(path)) {
      String old = testbed.bucket.contents(prefix).get(key(path));
      testbed.bucket.write(key(path), contents);
      return old;
    }
    Path file = root.resolve(path);
    String old = Files.isRegularFile(file) ? Files.readString(file) : null;
    Files.move(
        Files.writeString(root.resolve("next"), contents), file, StandardCopyOption.ATOMIC_MOVE);
    return old;
  }

  /** Whether {@link #write} can make a file at this path. */
  boolean canWrite(String path) {
    if (isObject(path)) {
      String parent = key(path).substring(0, key(path).lastIndexOf('/') + 1);
      return !path.equals(STORE)
          && testbed.bucket.objects(key(path) + "/").isEmpty()
          && !testbed.bucket.objects(parent).isEmpty();
    }
    Path file = root.resolve(path);
    return !Files.isDirectory(file) && Files.isDirectory(file.getParent());
  }

  Snapshot snapshot() throws IOException, InterruptedException {
    if (inBucket) {
      Programs.output(root, List.of("rm", "-r", STORE));
      for (Map.Entry<String, String> object : testbed.bucket.contents(prefix).entrySet()) {
        Path path = root.resolve(STORE).resolve(object.getKey().substring(prefix.length()));
        if (object.getKey().endsWith("/")) {
          Files.createDirectories(path);
        } else {
          Files.createDirectories(path.getParent());
          Files.writeString(path, object.getValue());
        }
      }
    }
    Snapshot now = Snapshot.of(root);
    latest = inBucket ? now : now.withRights(root, latest == null ? now : latest);
    return latest;
  }

  /** The arguments of {@code cadastre}. */
  List<String> words(Command command) {
    List<String> words = new ArrayList<>(List.of("fs"));
    words.add(command.verb().name().toLowerCase(Locale.ROOT));
    if (command.force()) {
      words.add("-f");
    }
    if (command.exact()) {
      words.add("-T");
    }
    for (Operand operand : command.operands()) {
      String local = (command.verb() == Verb.CP ? "file:" : "") + root.resolve(operand.path());
      String top = operand.route() == Route.MOUNT ? mount : secondMount;
      words.add(
          (operand.route() == Route.LOCAL ? local : top + operand.path().substring(STORE.length()))
              + (operand.slash() ? "/" : ""));
    }
    return words;
  }
}
