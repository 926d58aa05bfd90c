package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.cli.mount.UpgradedMounts;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.client.HdfsDataOutputStream;
import org.apache.hadoop.hdfs.client.HdfsDataOutputStream.SyncFlag;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With events, every read of HDFS equals the NameNode's own answer, and few need a listing. */
class HdfsBarrierTest {
  private static final int PARTITIONS = 100;

  /** Longer than a read takes, so that most reads find edits that the leader has not seen. */
  private static final Map<String, String> EVENTS =
      Map.of("hdfs.events", "true", "hdfs.events.interval", "1s");

  private final HdfsStoreFixture store = new HdfsStoreFixture();
  private final DistributedFileSystem files = store.cluster().files();
  private final Path root = new Path(URI.create(store.uri()).getPath());
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start(@TempDir java.nio.file.Path directory) throws IOException {
    for (int i = 0; i < PARTITIONS; i++) {
      store.write("t/p" + i + "/a", 0);
    }
    // The NameNode scans its open segment for new edits, and other tests may have made it so long
    // that no read waits for them.
    files.rollEdits();
    master = TestMaster.in(directory).start();
    client = master.client();
  }

  @AfterEach
  void stop() {
    master.close();
  }

  @Test
  void anUnchangedTableTakesOneCall() throws Exception {
    mountWithEvents("/m");

    assertThat(requestsOf(() -> listed("t", true))).isEqualTo(1);
    assertThat(requestsOf(() -> listed("t/p1", false))).isEqualTo(1);
    assertThat(listed("t", true)).isEqualTo(stored("t", true));
  }

  @Test
  void theUpgradeCheckNamesTheMountUnlessItsOwnerChoosesACache() {
    mountWithEvents("/m");
    assertThat(UpgradedMounts.of(client)).singleElement().matches(UpgradedMounts.Change::exact);

    client.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
    assertThat(UpgradedMounts.of(client)).isEmpty();
  }

  @Test
  void aChangedTableTakesFewCalls() throws Exception {
    mountWithEvents("/m");

    // A read compares the whole table if the edits arrive late.
    await()
        .until(() -> {
          store.write("t/p7/" + System.nanoTime(), 0);
          return requestsOf(() -> assertThat(listed("t", true)).isEqualTo(stored("t", true))) < 15;
        });
  }

  @Test
  void aFileThatWasOpenedBeforeOrAfterTheMountShowsEachLength() throws Exception {
    try (FSDataOutputStream before = files.create(new Path(root, "t/p1/before"))) {
      mountWithEvents("/m");
      try (FSDataOutputStream after = files.append(new Path(root, "t/p2/a"))) {
        // The first length of a block has an edit, and later ones have none.
        for (int round = 0; round < 6; round++) {
          if (round == 2) {
            files.rename(new Path(root, "t/p1"), new Path(root, "t/moved"));
          }
          grow(before);
          grow(after);
          assertThat(listed("t", true)).isEqualTo(stored("t", true));
          awaitCheapReads();
          grow(after);
          assertThat(listed("t/p2", false)).isEqualTo(stored("t/p2", false));
          grow(after);
          assertThat(status("t/p2/a")).isEqualTo(storedStatus("t/p2/a"));
        }
      }
    }
    await().until(() -> requestsOf(() -> listed("t", true)) == 1);
  }

  @Test
  void aMountThatGetsTheEventsLaterShowsWhatHadChangedBefore() throws Exception {
    store.mkdirs("other");
    client.mount("/m", store.uri() + "/t", MountOptions.DEFAULT);
    list("/m", true);
    store.write("t/p3/missed", 0);
    client.mount("/first", store.uri() + "/other", MountOptions.DEFAULT.withProperties(EVENTS));
    await().until(() -> client.listMounts().value().getMounts(0).getEvents().getGaps() > 0);
    store.mkdirs("other/proof");
    client.updateMount("/m", MountChanges.NONE.withSet(EVENTS));
    // An earlier read would compare the mount, and so repair it.
    await().until(() -> hasWorkingEvents("/m"));
    await().until(() -> isCheap("/m/p1"));

    assertThat(list("/m/p3", false)).containsKey("/m/p3/missed");
  }

  private boolean hasWorkingEvents(String path) {
    return client.listMounts().value().getMountsList().stream()
        .anyMatch(mount ->
            mount.getPath().equals(path) && mount.getEvents().getState().equals("working"));
  }

  /** Whether a listing has relied on the barrier, and so has not renewed its mark. */
  private boolean isCheap(String directory) {
    ReadOptions known = ReadOptions.DEFAULT.withSyncIntervalMillis(-1);
    long before = client.getStatus(directory, known).value().getChildrenSyncedMillis();
    list(directory, false);
    return client.getStatus(directory, known).value().getChildrenSyncedMillis() == before;
  }

  @Test
  void aPermissionThatAnOuterMountHasLostClosesTheMountBelow(@TempDir java.nio.file.Path disk)
      throws IOException {
    java.nio.file.Path team = Files.createDirectories(disk.resolve("outer/team"));
    Files.setPosixFilePermissions(team, PosixFilePermissions.fromString("rwxr-xr-x"));
    client.mount("/outer", team.getParent().toUri().toString(), MountOptions.DEFAULT);
    list("/outer", false);
    client.mount("/outer/team/m", store.uri(), MountOptions.DEFAULT.withProperties(EVENTS));
    await().until(() -> client.listMounts().value().getMounts(1).getEvents().getGaps() > 0);
    store.mkdirs("proof");
    await().until(() -> hasWorkingEvents("/outer/team/m") && isCheap("/outer/team/m/t"));

    try (MetadataClient bob =
        MetadataClient.builder().masters(master.address()).user("bob").build()) {
      assertThat(bob.exists("/outer/team/m/t").value()).isTrue();
      Files.setPosixFilePermissions(team, PosixFilePermissions.fromString("rwx------"));
      assertThatThrownBy(() -> bob.exists("/outer/team/m/t")).hasMessageContaining("denied");
    }
  }

  @SeededTest({1, 2})
  void eachReadEqualsTheNameNodesAnswer(long seed) throws Exception {
    mountWithEvents("/m");
    Random random = new Random(seed);
    for (int step = 0; step < 60; step++) {
      String directory = "t/p" + random.nextInt(4);
      String change = change(directory, random);
      if (random.nextBoolean()) {
        // Now the edits are journaled, so even a small read relies on them.
        assertThat(listed("t", true)).as(change).isEqualTo(stored("t", true));
      }
      assertThat(status(directory)).as(change).isEqualTo(storedStatus(directory));
      assertThat(status(directory + "/b")).as(change).isEqualTo(storedStatus(directory + "/b"));
      assertThat(listed("t", false)).as(change).isEqualTo(stored("t", false));
      assertThat(status("t")).as(change).isEqualTo(storedStatus("t"));
    }
  }

  private String change(String directory, Random random) throws IOException {
    Path parent = new Path(root, directory);
    Path file = new Path(parent, "b");
    int kind = random.nextInt(files.exists(file) ? 7 : 2);
    switch (kind) {
      case 0 -> store.write(directory + "/b", random.nextInt(3));
      case 1 -> files.mkdirs(new Path(parent, "d" + random.nextInt(3) + "/e"));
      case 2 -> files.delete(file, false);
      case 3 -> files.setPermission(file, new FsPermission((short) (0600 + random.nextInt(8))));
      case 4 -> files.setTimes(file, 1_000_000 + random.nextInt(1_000), -1);
      case 5 -> files.rename(file, new Path(root, "t/p" + random.nextInt(4) + "/b"));
      default -> files.rename(parent, new Path(root, "t/q" + random.nextInt(1_000_000)));
    }
    return "change " + kind + " in " + directory;
  }

  private static void grow(FSDataOutputStream file) throws IOException {
    file.write(1);
    ((HdfsDataOutputStream) file).hsync(EnumSet.of(SyncFlag.UPDATE_LENGTH));
  }

  /** Events count once they have reported a change. */
  private void mountWithEvents(String path) {
    client.mount(path, store.uri(), MountOptions.DEFAULT.withProperties(EVENTS));
    await().until(() -> client.listMounts().value().getMounts(0).getEvents().getGaps() > 0);
    store.mkdirs("proof");
    await().until(() -> requestsOf(() -> listed("t", true)) <= 3);
  }

  private void awaitCheapReads() {
    await().until(() -> requestsOf(() -> listed("t", true)) < 15);
  }

  private long requestsOf(Callable<?> read) throws Exception {
    long before = requests();
    read.call();
    return requests() - before;
  }

  private long requests() {
    return client.listMountStates().value().getMountsList().stream()
        .mapToLong(mount -> mount.getState().getBalance().getTotal().getSentOrDefault("read", 0))
        .sum();
  }

  private Map<String, String> listed(String path, boolean recursive) {
    return list("/m/" + path, recursive);
  }

  private Map<String, String> list(String path, boolean recursive) {
    Map<String, String> entries = new TreeMap<>();
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRecursive(recursive))) {
      while (pages.hasNext()) {
        for (FileStatus entry : pages.next().entries()) {
          entries.put(recursive ? entry.getPath() : path + "/" + entry.getName(), text(entry));
        }
      }
    }
    return entries;
  }

  private Map<String, String> stored(String path, boolean recursive) throws IOException {
    Map<String, String> entries = new TreeMap<>();
    for (var entry : files.listStatus(new Path(root, path))) {
      String child = path + "/" + entry.getPath().getName();
      entries.put("/m/" + child, text(entry));
      if (recursive && entry.isDirectory()) {
        entries.putAll(stored(child, true));
      }
    }
    return entries;
  }

  private String status(String path) {
    return client.exists("/m/" + path).value() ? text(client.getStatus("/m/" + path).value()) : "";
  }

  private String storedStatus(String path) throws IOException {
    Path stored = new Path(root, path);
    return files.exists(stored) ? text(files.getFileStatus(stored)) : "";
  }

  private static String text(FileStatus entry) {
    long size = entry.getKind() == InodeKind.DIRECTORY ? -1 : entry.getSize();
    return "%d %o %d".formatted(size, entry.getMode(), entry.getMtimeMillis());
  }

  private static String text(org.apache.hadoop.fs.FileStatus entry) {
    long size = entry.isDirectory() ? -1 : entry.getLen();
    return "%d %o %d".formatted(size, entry.getPermission().toShort(), entry.getModificationTime());
  }
}
