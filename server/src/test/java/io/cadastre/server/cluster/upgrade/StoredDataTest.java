package io.cadastre.server.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.testing.TotalsWalk;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.journal.tools.JournalVerify;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A whole master starts on each stored storage directory, and on each stored backup. It has no kind
 * of store, because the mounts of this data name stores that do not exist.
 */
@Timeout(300)
class StoredDataTest {
  private static final Path RESOURCES = Path.of("../journal/src/test/resources");
  private static final Path INCIDENT = Path.of("src/test/resources/format-5-incident");
  private static final StoreSettings SETTINGS = new StoreSettings(8 << 20, 4 << 20, 16 << 20);

  @TempDir Path directory;

  private static Stream<Path> resources(String names) throws IOException {
    try (Stream<Path> all = Files.list(RESOURCES)) {
      List<Path> found =
          all.filter(path -> path.getFileName().toString().matches(names)).sorted().toList();
      assertThat(found).isNotEmpty();
      return found.stream();
    }
  }

  static Stream<Path> storages() throws IOException {
    return Stream.concat(resources("format-.*"), Stream.of(INCIDENT))
        .map(folder -> folder.resolve("storage"));
  }

  static Stream<Path> repositories() throws IOException {
    return Stream.concat(
        resources("(repository|log-archive)-.*"), Stream.of(INCIDENT.resolve("backups")));
  }

  private Path storage() {
    return directory.resolve("data");
  }

  @ParameterizedTest
  @MethodSource("storages")
  void aMasterServesTheStorage(Path stored) throws IOException {
    TestFiles.copy(stored, storage());
    try (ServerSocket peers = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      makeRandomRowsUsable("127.0.0.1:" + peers.getLocalPort());
      assertServed();
    }
  }

  @ParameterizedTest
  @MethodSource("repositories")
  void aMasterServesTheRestoredBackup(Path repository) throws Exception {
    JournalRestore restore = new JournalRestore(repository, Progress.NONE);
    JournalRestore.Target target = new JournalRestore.Target(storage(), "m1", null);
    restore.restore(restore.preview("", RestorePoint.END, target));
    assertServed();
  }

  /**
   * Most of the data comes from a random journal. Its peer clusters have a made-up address, and its
   * intents have no effect that a leader could journal.
   */
  private void makeRandomRowsUsable(String peerAddress) throws IOException {
    try (RocksInodeStore store = RocksInodeStore.open(storage().resolve("store"), SETTINGS);
        RowCursor intents = store.scan(Family.INTENTS, new byte[0], null);
        RowCursor peers = store.scan(Family.PEERS, new byte[0], null)) {
      StoreBatch batch = new StoreBatch(store);
      for (; intents.valid(); intents.next()) {
        if (!OpenIntent.parseFrom(intents.value()).hasEffect()) {
          batch.delete(Family.INTENTS, intents.key());
        }
      }
      for (; peers.valid(); peers.next()) {
        Peer.Builder peer = Peer.parseFrom(peers.value()).toBuilder();
        peer.getEntryBuilder().clearAddresses().addAddresses(peerAddress);
        batch.put(Family.PEERS, peers.key(), peer.build().toByteArray());
      }
      batch.commit();
    }
  }

  private void assertServed() {
    Map<String, Long> stored;
    try (RocksInodeStore store =
        RocksInodeStore.openReadOnly(storage().resolve("store"), SETTINGS)) {
      stored = inodeIds(store);
    }
    assertThat(stored).isNotEmpty();
    try (TestMaster master = TestMaster.in(directory, new UnderFileSystems(List.of())).start()) {
      MetadataClient client = master.client();
      // The random journal also mounts a store at the root, which no leader allows.
      client.listMounts().value().getMountsList().stream()
          .filter(mount -> mount.getPath().equals("/"))
          .forEach(mount -> master.journal(List.of(Records.removeMount(mount.getMountId()))));
      try (AppliedView view = master.view()) {
        assertThat(view.formatLevel()).isGreaterThanOrEqualTo(Migration.LEVEL);
        assertThat(TotalsWalk.differences(view)).isEmpty();
        assertThat(inodeIds(view)).containsAllEntriesOf(stored);
        // A read of an invalidated path would need its store.
        stored.keySet().removeIf(path -> view.mounts().resolve(NamespacePath.of(path)).isPresent());
      }
      stored.forEach(
          (path, id) -> assertThat(client.getStatus(path).value().getId()).isEqualTo(id));
      client.readOnly().turnOff();
      client.createDirectory("/new");
    }
    assertThat(JournalVerify.verify(storage()).findings()).isEmpty();
  }

  /** Leaves out incomplete files, which expire as soon as a master leads. */
  private static Map<String, Long> inodeIds(RowReader store) {
    Map<String, Long> ids = new TreeMap<>();
    addInodeIds(store, "", InodeRow.ROOT_ID, ids);
    return ids;
  }

  private static void addInodeIds(RowReader store, String path, long id, Map<String, Long> ids) {
    try (RowCursor rows = store.children(id)) {
      for (; rows.valid(); rows.next()) {
        String child = path + "/" + KeyLayout.nameOf(rows.key());
        if (!InodeRow.body(rows.value()).getIncomplete()) {
          ids.put(child, InodeRow.id(rows.value()));
        }
        if (InodeRow.isDirectory(rows.value())) {
          addInodeIds(store, child, InodeRow.id(rows.value()), ids);
        }
      }
    }
  }
}
