package io.cadastre.stores.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.stores.differential.Scenario.Disturbance;
import io.cadastre.stores.differential.Transfer.View;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Runs one scenario on new trees, and checks {@link Conservation}. If the scenario holds no mistake
 * and no disturbance, the result must also be that of the bare store.
 */
final class TransferRun implements StoreHook, AutoCloseable {
  /** Only a copy into itself gets this far below a root. */
  private static final int MAX_DEPTH = 20;

  private final Testbed testbed;
  private final Store store;
  private final LocalStore disk;
  private final Scenario scenario;
  private final Transfer transfer;
  private final URI storeRoot;
  private final URI diskRoot;
  private final Map<View, Path> roots = new EnumMap<>(View.class);
  private final List<Client> mounts = new ArrayList<>();

  /** Further mounts, by the top of a snapshot. They show permissions, and load no other mount. */
  private final Map<String, Path> observers = new HashMap<>();

  private final Set<String> written = new HashSet<>();
  private final Set<String> superseded = new HashSet<>();
  private int reads;
  private int writes;

  private static final class Interruption extends Error {
    private static final long serialVersionUID = 1;
  }

  TransferRun(Testbed testbed, LocalStore disk, Scenario scenario) throws IOException {
    this.testbed = testbed;
    this.disk = disk;
    this.scenario = scenario;
    store = testbed.store();
    transfer = scenario.transfer();
    storeRoot = store.create(scenario.store());
    diskRoot = disk.create(scenario.disk());
    for (Map.Entry<String, Scenario.Protection> entry : scenario.protections().entrySet()) {
      String[] parts = entry.getKey().split("/", 2);
      if (parts[0].equals(Snapshot.DISK)) {
        disk.protect(diskRoot, parts[1], entry.getValue());
      } else {
        store.protect(storeRoot, parts[1], entry.getValue());
      }
    }
    roots.put(View.MOUNT, mount(store, storeRoot));
    roots.put(View.SECOND_MOUNT, mount(store, storeRoot));
    roots.put(View.STORE_URL, new Path(storeRoot));
    roots.put(View.DISK, new Path(diskRoot));
    observers.put(Snapshot.DISK, mount(disk, diskRoot));
    if (store.kind() != Store.Kind.S3) {
      observers.put(Snapshot.STORE, mount(store, storeRoot));
    }
    if (store.kind() == Store.Kind.LOCAL) {
      java.nio.file.Path link = java.nio.file.Path.of(storeRoot.getPath() + "-link");
      Files.createSymbolicLink(link, java.nio.file.Path.of(storeRoot));
      roots.put(View.LINK, new Path("file://" + link));
    }
  }

  private Path mount(Store owner, URI root) {
    Client mount = testbed.mountShared(owner, root);
    mounts.add(mount);
    return mount.root();
  }

  /** The broken rule, if any, followed by a colon and the details. */
  Optional<String> check() throws IOException {
    Client first = mounts.get(0);
    new Call.ListFiles(scenario.loaded(), true).run(first);
    Snapshot before = snapshot();
    String source = transfer.sources().get(0);
    if (scenario.disturbances().contains(Disturbance.EARLIER_FILE)
        && before.tree().isDirectory(transfer.from().key(source))) {
      View bare = transfer.from() == View.DISK ? View.DISK : View.STORE_URL;
      writeAsAnotherProgram(new Path(roots.get(bare), Tree.child(source, "earlier")));
    }
    StoreHook.CURRENT.set(this);
    ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();
    Thread caller = Thread.currentThread();
    Future<?> unused =
        watch.scheduleWithFixedDelay(() -> stopIfEndless(caller), 1, 1, TimeUnit.SECONDS);
    Result result;
    try {
      result = run(roots);
    } finally {
      StoreHook.CURRENT.remove();
      watch.shutdown();
    }
    if (Stream.concat(store.read(storeRoot).paths().stream(), disk.read(diskRoot).paths().stream())
        .anyMatch(path -> path.split("/", -1).length >= MAX_DEPTH)) {
      return Optional.of("copies a directory into itself without end: " + result);
    }
    Snapshot after = snapshot();
    Optional<String> violation =
        new Conservation(scenario, before, after, written, superseded).violation();
    if (violation.isEmpty()
        && scenario.disturbances().isEmpty()
        && !transfer.overlaps()
        && !transfer.hasEqualNames()) {
      violation = differenceFromBare(result, after.tree());
    }
    return violation.map(text ->
        "%s\n  %s\n  removed %s, added %s"
            .formatted(
                text,
                result,
                before.tree().minus(after.tree()),
                after.tree().minus(before.tree())));
  }

  private void stopIfEndless(Thread caller) {
    long depth =
        Stream.of(caller.getStackTrace())
            .filter(frame -> frame.getMethodName().matches("copy|recursePath"))
            .count();
    if (depth > 3 * MAX_DEPTH) {
      mounts.subList(0, 2).forEach(testbed::makeReadOnly);
    }
  }

  private Result run(Map<View, Path> views) {
    try {
      return Result.returned(
          testbed.asUser(() -> transfer.run(views::get, testbed.configuration())));
    } catch (IOException | RuntimeException e) {
      return Result.thrown(e);
    } catch (Interruption e) {
      return Result.returned(false);
    }
  }

  private Optional<String> differenceFromBare(Result result, Tree after) throws IOException {
    URI bareStore = store.create(scenario.store());
    URI bareDisk = disk.create(scenario.disk());
    Map<View, Path> views = new EnumMap<>(View.class);
    roots.keySet().forEach(view -> views.put(view, new Path(bareStore)));
    views.put(View.DISK, new Path(bareDisk));
    boolean succeeds = !run(views).failed();
    Tree expected = Snapshot.join(store.read(bareStore), disk.read(bareDisk));
    store.delete(bareStore);
    disk.delete(bareDisk);
    // Only s3a can create a path below a file.
    succeeds &= expected.files().stream().noneMatch(expected::isDirectory);
    return succeeds && (result.failed() || !after.equals(expected))
        ? Optional.of("differs from the bare store: expected " + expected)
        : Optional.empty();
  }

  @Override
  public void atWrite() throws IOException {
    if (writes++ == scenario.step() && scenario.disturbances().contains(Disturbance.WRITE_ERROR)) {
      throw new IOException("The test fails this write");
    }
  }

  @Override
  public void beforeRead(Path file) throws IOException {
    if (reads++ != scenario.step()) {
      return;
    }
    for (Disturbance disturbance : scenario.disturbances()) {
      switch (disturbance) {
        case EARLIER_FILE, WRITE_ERROR -> {}
        case READ_ONLY -> mounts.subList(0, 2).forEach(testbed::makeReadOnly);
        case NEW_FILE -> writeAsAnotherProgram(new Path(file.getParent(), "new"));
        case NEW_VERSION -> writeAsAnotherProgram(file);
        case SYNC -> mounts.subList(0, 2).forEach(testbed::sync);
        case READ_ERROR -> throw new IOException("The test fails this read");
        case INTERRUPTION -> throw new Interruption();
      }
    }
  }

  private void writeAsAnotherProgram(Path file) throws IOException {
    StoreHook hook = StoreHook.CURRENT.get();
    StoreHook.CURRENT.remove();
    FileSystem found = testbed.asUser(() -> file.getFileSystem(testbed.configuration()));
    FileSystem files = found instanceof LocalFileSystem local ? local.getRaw() : found;
    Path next = file.suffix(".next");
    String content = "w" + written.size();
    try (OutputStream out = files.create(next)) {
      out.write(content.getBytes(UTF_8));
    }
    if (files.exists(file)) {
      try (var in = files.open(file)) {
        superseded.add(new String(in.readAllBytes(), UTF_8));
      }
      files.delete(file, false);
    }
    files.rename(next, file);
    written.add(content);
    StoreHook.CURRENT.set(hook);
  }

  private Snapshot snapshot() throws IOException {
    Tree tree = Snapshot.join(store.read(storeRoot), disk.read(diskRoot));
    Map<String, InodeAccess> access = new HashMap<>();
    for (String path : tree.paths()) {
      String[] parts = path.split("/", 2);
      if (observers.containsKey(parts[0])) {
        access.put(path, testbed.access(new Path(observers.get(parts[0]), parts[1])));
      }
    }
    return new Snapshot(tree, access);
  }

  @Override
  public void close() throws IOException {
    mounts.forEach(testbed::unmount);
    store.delete(storeRoot);
    disk.delete(diskRoot);
  }
}
