package io.cadastre.server.testing;

import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.InMemoryGroup;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.bootstrap.MasterInside;
import io.cadastre.server.bootstrap.MasterServer;
import io.cadastre.server.cluster.upgrade.Migration;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.state.admission.BackPressure;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.apache.ratis.server.raftlog.segmented.LogAlarm;

/**
 * A whole master, the only one of its cluster, on free ports and in a directory of the test: real
 * Raft log, real store, real wire. {@link #restart} makes a new leader of it, in a new term. Used
 * by one thread.
 */
public final class TestMaster implements AutoCloseable {
  static {
    LogAlarm.set();
  }

  private final Path directory;
  private final UnderFileSystems stores;
  private final Map<String, String> settings = new HashMap<>();
  private final int rpcPort;
  private final int httpPort;
  private LongSupplier diskSpace = () -> Long.MAX_VALUE;
  private Failpoints failpoints = Failpoints.NONE;
  private TimeSource clusterTime = TimeSource.system();
  private int migrationLevel = Migration.LEVEL;
  private int formatLevel = FormatVersion.LEVEL;
  private Optional<InMemoryGroup> log = Optional.empty();
  private MasterServer server;
  private MetadataClient client;

  private TestMaster(Path directory, UnderFileSystems stores) {
    this.directory = directory;
    this.stores = stores;
    List<Integer> ports = FreePorts.find(3);
    this.rpcPort = ports.get(1);
    settings.put("cadastre.master.name", "m1");
    settings.put("cadastre.master.storage.dir", directory.resolve("data").toString());
    settings.put(
        "cadastre.cluster.members",
        "m1=127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2));
    settings.put("cadastre.master.http.enabled", "false");
    this.httpPort = ports.get(2);
    settings.put("cadastre.master.raft.election.timeout.min", "100ms");
    // Even a lone leader steps down after a pause of its process of three times this.
    settings.put("cadastre.master.raft.election.timeout.max", "2s");
    settings.put("cadastre.master.raft.segment.size", "1MB");
    // Tests count the store requests of reads.
    settings.put("cadastre.master.metadata.sync.invalidated.rate", "0");
    settings.put("cadastre.master.fitness.disabled", "store");
    settings.put("cadastre.security.superuser", "admin");
  }

  /** A master that is not started yet, with the stores of the class path. */
  public static TestMaster in(Path directory) {
    return new TestMaster(directory, new UnderFileSystems());
  }

  /** As above, with these stores. */
  public static TestMaster in(Path directory, UnderFileSystems stores) {
    return new TestMaster(directory, stores);
  }

  /** Sets a key of the configuration, from the next start on. */
  public TestMaster with(String key, String value) {
    settings.put(key, value);
    return this;
  }

  /** Loaded paths never expire, from the next start on. For tests of mounts that cache. */
  public TestMaster caching() {
    return with(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name(), "-1");
  }

  /** Mounts are exact, which is the default, from the next start on. */
  public TestMaster exact() {
    return without(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name());
  }

  /** Leaves a key at its default, from the next start on. */
  public TestMaster without(String key) {
    settings.remove(key);
    return this;
  }

  /** With all of these settings. */
  public TestMaster with(Map<String, String> more) {
    more.forEach(this::with);
    return this;
  }

  /** What happens at failpoints, from the next start on. */
  public TestMaster withFailpoints(Failpoints newFailpoints) {
    failpoints = newFailpoints;
    return this;
  }

  /** What the disk has left, in bytes, from the next start on. */
  public TestMaster withDiskSpace(LongSupplier bytes) {
    diskSpace = bytes;
    return this;
  }

  /** What cluster time follows, from the next start on. */
  public TestMaster withClusterTime(TimeSource time) {
    clusterTime = time;
    return this;
  }

  /**
   * Keeps the Raft log in memory instead of running Ratis; call it before the first start. The log
   * survives {@link #restart}, but no other fixture and no offline tool can open the storage.
   */
  public TestMaster withInMemoryJournal() {
    log = Optional.of(InMemoryGroup.ofOne());
    return this;
  }

  /** Runs Ratis, which is the default; call it before the first start. */
  public TestMaster withRatis() {
    log = Optional.empty();
    return this;
  }

  /**
   * Behaves like a release that knows no higher format level, from the next start on. After a later
   * upgrade it still serves this level, as that of the previous release.
   */
  public TestMaster withFormatLevel(int level) {
    migrationLevel = Math.min(migrationLevel, level);
    formatLevel = level;
    return this;
  }

  /** With its HTTP port, from the next start on. */
  public TestMaster withHttp() {
    return with("cadastre.master.http.enabled", "true");
  }

  /** Where its HTTP port is. */
  public URI httpAddress() {
    return URI.create("http://127.0.0.1:" + httpPort);
  }

  /** What its HTTP port answers. */
  public String http(String path) {
    try (InputStream in = URI.create("http://127.0.0.1:" + httpPort + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Opens its ports; clients find it once it leads. */
  public TestMaster start() {
    format();
    Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, settings);
    server =
        MasterInside.master(
            configuration,
            (reason, cause) -> {
              throw new AssertionError(reason, cause);
            },
            stores,
            failpoints,
            diskSpace,
            clusterTime,
            log,
            migrationLevel,
            formatLevel);
    server.start();
    return this;
  }

  private void format() {
    Path data = directory.resolve("data");
    Path identity = data.resolve("identity.properties");
    if (!Files.exists(identity)) {
      try {
        Files.createDirectories(data);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      write(
          identity,
          Map.of(
              "version", "1",
              "cluster-id", UUID.randomUUID().toString(),
              "node", "m1",
              "incarnation", UUID.randomUUID().toString(),
              "joined", "false"));
    }
  }

  private static void write(Path file, Map<String, String> properties) {
    List<String> lines = new ArrayList<>();
    properties.forEach((key, value) -> lines.add(key + "=" + value));
    try {
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A client of the super-user; the fixture closes it. */
  public MetadataClient client() {
    if (client == null) {
      client =
          MetadataClient.builder()
              .masters("127.0.0.1:" + rpcPort)
              .user("admin")
              .callTimeout(Waits.TIMEOUT)
              .build();
    }
    return client;
  }

  /** Journals records of the test's own, and waits until they are applied. */
  public void journal(List<JournalRecord> records) {
    MasterInside.journal(server, records);
  }

  /** Its newest state; whoever takes it closes it. */
  public AppliedView view() {
    return MasterInside.view(server);
  }

  /** Sync marks that are not journaled yet. */
  public int marksWaiting() {
    return MasterInside.marksWaiting(server);
  }

  /** Its replicated journal. */
  public JournalMember raft() {
    return MasterInside.raft(server);
  }

  public Health health() {
    return MasterInside.health(server);
  }

  /** Null if it does not lead. */
  public Leadership leadership() {
    return MasterInside.leadership(server);
  }

  /** When its reads may be answered. */
  public ReplicaReads reads() {
    return MasterInside.reads(server);
  }

  /** State index of the newest applied entry. */
  public long stateIndex() {
    return MasterInside.stateIndex(server);
  }

  /** Its place, as in the configuration. */
  public String place() {
    return settings.get("cadastre.cluster.members");
  }

  public String address() {
    return "127.0.0.1:" + rpcPort;
  }

  /** Writes what {@link #start} would start with, for a process of its own. */
  public Path writeConfiguration(Path file) {
    write(file, settings);
    return file;
  }

  public Path directory() {
    return directory;
  }

  /** Stops the master without waiting for calls in progress. */
  public void kill() {
    if (server != null) {
      MasterInside.kill(server);
      server = null;
    }
  }

  /**
   * Stops the master as TERM does; calls in progress are cut off after two seconds. Sync marks are
   * journaled first, unless the test has set their delay.
   */
  public void stop() {
    if (server != null) {
      if (!settings.containsKey(ConfigKeys.SYNC_MARK_DELAY.name())) {
        await().until(() -> leadership() == null || MasterInside.marksWaiting(server) == 0);
      }
      server.close();
      server = null;
    }
  }

  /** Stops and starts: a new leader in a new term. */
  public void restart() {
    stop();
    start();
  }

  /**
   * Restarts on its state as if a release of an older format level had written it, and waits for
   * the migration.
   *
   * @param emptied the families whose rows that release would not have written
   */
  public void migrateFrom(int level, Family... emptied) {
    stop();
    try (RocksInodeStore store =
        RocksInodeStore.open(directory.resolve("data/store"), StoreSettings.defaults())) {
      StoreBatch batch = new StoreBatch(store);
      batch.put(Family.STATE, StateKeys.FORMAT_LEVEL, KeyLayout.id(level));
      for (Family family : emptied) {
        try (RowCursor rows = store.scan(family, new byte[0], null)) {
          for (; rows.valid(); rows.next()) {
            batch.delete(family, rows.key());
          }
        }
      }
      batch.commit();
    }
    start();
    await().until(() -> leadership() != null);
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
    kill();
  }

  public BackPressure backPressure() {
    return MasterInside.backPressure(server);
  }
}
