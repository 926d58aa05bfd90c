package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ConfigKeysTest {
  /**
   * Every key and its default. A change here is a change for users: say so in the release notes.
   */
  private static final String EXPECTED =
      """
      cadastre.cluster.members = m1=127.0.0.1:19870:19871:19872
      cadastre.master.name = m1
      cadastre.master.bind.address = 127.0.0.1
      cadastre.master.storage.dir = data/master
      cadastre.master.disk.free.min = 16 x the default write buffer, at least 256MB, or a tenth of the inode store if that is more
      cadastre.master.audit.log.max = log disk / 20, at most memory, from 1280MB to 32GB
      cadastre.security.insecure.network = false
      cadastre.security.authentication = simple
      cadastre.security.oidc.issuer =
      cadastre.security.oidc.ca =
      cadastre.security.oidc.audience =
      cadastre.security.oidc.user.claim = sub
      cadastre.security.oidc.groups.claim = groups
      cadastre.tls.certificate =
      cadastre.tls.key =
      cadastre.tls.ca =
      cadastre.security.superuser = the user that runs the master
      cadastre.security.supergroup = supergroup
      cadastre.security.operators = operators
      cadastre.security.impersonators =
      cadastre.security.impersonation.rules =
      cadastre.security.groups.file =
      cadastre.security.groups.host = false
      cadastre.security.groups.host.ttl = 5m
      cadastre.masters = 127.0.0.1:19871
      cadastre.token =
      cadastre.user.call.timeout = 60s
      cadastre.user.retry.pause.max = 1s
      cadastre.user.read.level = linearizable
      cadastre.user.read.from = auto
      cadastre.user.file.metadata.sync.interval = 0
      cadastre.user.file.metadata.load.type = ONCE
      cadastre.user.file.metadata.sync.schedule = -1
      cadastre.master.metadata.sync.invalidated.rate = 50
      cadastre.master.metadata.sync.tasks.running = 2
      cadastre.master.metadata.sync.tasks.kept = 100
      cadastre.master.metadata.sync.concurrency.level = usable cores / 2, from 6 to 24
      cadastre.master.metadata.sync.executor.pool.size = max(4, cores)
      cadastre.master.metadata.sync.access.pool.size = 10 x usable cores, from 160 to 4096
      cadastre.master.metadata.sync.read.ahead = 16
      cadastre.master.metadata.sync.scope.max.age = 10m
      cadastre.master.metadata.sync.ufs.prefetch.pool.size = 10 x usable cores, from 160 to 4096
      cadastre.master.metadata.sync.status.cache.max.entries = 8% of the heap budget / 300 bytes
      cadastre.master.metadata.sync.directories.in.memory = 100000
      cadastre.master.metadata.sync.retry.timeout = 10m
      cadastre.master.metadata.sync.mark.delay = 1s
      cadastre.master.metadata.sync.absent.cache.max.entries = 3% of the heap budget / 250 bytes
      cadastre.master.metadata.sync.deletes.in.memory = 20000
      cadastre.master.metadata.sync.deletes.spill.max = 1GB
      cadastre.master.metadata.sync.batch.records = 2000
      cadastre.master.metadata.sync.rest = 0.25
      cadastre.master.ufs.threads = 8 x usable cores, from 256 to 512
      cadastre.master.ufs.deadline = 30s
      cadastre.master.ufs.breaker.failures = 5
      cadastre.master.ufs.breaker.window = 5m
      cadastre.master.ufs.breaker.pause.min = 1s
      cadastre.master.ufs.breaker.pause.max = 1m
      cadastre.master.ufs.plugins.dir = lib/ufs of the installation
      cadastre.ufs.listing.sort.memory = 3% of the heap budget, at most 64MB
      cadastre.master.ufs.events.gap.pause = 1m
      cadastre.master.ufs.events.compare.interval = 1d
      cadastre.master.ufs.events.max.delay = 2m
      cadastre.master.ufs.events.sample.interval = 1m
      cadastre.master.ufs.events.sample.requests = 10
      cadastre.master.ufs.events.sources.max = 100
      cadastre.master.balance.window = 1h
      cadastre.master.ufs.changes.max = 50000 per GB of disk, from 1 million to 100 million
      cadastre.master.ufs.changes.ttl = 7d
      cadastre.master.cross.cluster.silence = 10s
      cadastre.master.cross.cluster.subscribers.max = 512
      cadastre.master.file.incomplete.ttl = 24h
      cadastre.master.file.incomplete.scan.interval = 10m
      cadastre.master.reclaim.entries.per.second = 100000
      cadastre.master.directory.cache.entries = 12% of the heap budget / 400 bytes
      cadastre.master.list.cache.size = 15% of the heap budget
      cadastre.master.list.page.entries = 2000
      cadastre.master.list.views.max = 64
      cadastre.master.list.view.idle = 60s
      cadastre.master.list.view.ttl = 10m
      cadastre.master.call.timeout = 30s
      cadastre.master.call.slow.threshold = 1s
      cadastre.master.top.enabled = true
      cadastre.master.read.wait.max = 2s
      cadastre.master.calls.max = 10000
      cadastre.master.queue.max = 10000
      cadastre.master.queue.timeout = 5s
      cadastre.master.planner.threads = max(2, cores)
      cadastre.master.lock.timeout = 10s
      cadastre.master.lock.exclusive.grace = 50ms
      cadastre.master.operations.ttl = 10m
      cadastre.master.operations.max = 1000000
      cadastre.master.journal.batch.bytes = 256KB
      cadastre.master.journal.batch.records = 10000
      cadastre.master.journal.entries.in.flight = 4
      cadastre.master.journal.queue.bytes = 11% of the heap budget / 1.5, at most 64MB
      cadastre.master.journal.queue.operations = 20000
      cadastre.master.journal.format.raise = true
      cadastre.master.leader.preference = 0
      cadastre.master.raft.election.timeout.min = 500ms
      cadastre.master.raft.election.timeout.max = 900ms
      cadastre.master.fitness.timeout = 3s
      cadastre.master.fitness.disabled = none
      cadastre.master.raft.segment.size = 16MB
      cadastre.master.raft.log.preservation = 100
      cadastre.master.raft.log.hold = 256MB
      cadastre.master.snapshot.entries = 400000
      cadastre.master.snapshot.bytes = 1GB
      cadastre.master.snapshot.interval = 1h
      cadastre.master.snapshot.transfer.rate = 100MB
      cadastre.master.snapshot.transfer.concurrency = 2
      cadastre.master.snapshot.transfer.ttl = 1h
      cadastre.master.backup.repository =
      cadastre.master.backup.options =
      cadastre.master.backup.interval = 6h
      cadastre.master.backup.keep = 7d
      cadastre.master.backup.rate = 100MB
      cadastre.master.archive.interval = 5s
      cadastre.master.archive.hold = 1GB
      cadastre.master.store.block.cache = memory / 8, at most (memory - heap - 512MB) / 2, at least 16MB
      cadastre.master.store.write.buffer = 4MB x cores, from 16MB to 64MB, at most memory / 64
      cadastre.master.store.max.wal = 8 x the default write buffer
      cadastre.master.store.background.threads = usable cores / 2, from 2 to 16
      cadastre.master.store.open.files = open files / 4, from 64 to 100000
      cadastre.master.http.enabled = true
      cadastre.master.http.hosts =
      cadastre.master.http.threads = 32
      cadastre.master.http.connections.max = 10000
      cadastre.gateway.bind.address = 127.0.0.1
      cadastre.gateway.port = 19890
      cadastre.gateway.domain =
      cadastre.gateway.keys.file =
      cadastre.gateway.tls.certificate =
      cadastre.gateway.tls.key =
      cadastre.gateway.connections.max = 4096
      cadastre.gateway.socket.buffer = 256KB
      cadastre.gateway.idle.timeout = 2m
      cadastre.gateway.s3.endpoint =
      cadastre.gateway.s3.region = us-east-1
      cadastre.gateway.s3.path.style = true
      cadastre.gateway.s3.access.key.id =
      cadastre.gateway.s3.secret.key =
      cadastre.gateway.s3.ca.file =
      cadastre.master.raft.unsafe.no.fsync = false
      cadastre.master.raft.lease = true
      cadastre.test.failpoints =
      """;

  @Test
  void theseAreAllKeysAndTheirDefaults() {
    String actual =
        ConfigKeys.all().stream()
            .map(key -> key.name() + " = " + key.defaultDoc())
            .map(String::stripTrailing)
            .collect(Collectors.joining("\n", "", "\n"));
    assertThat(actual).isEqualTo(EXPECTED);
  }

  /** A cycle between class initializers can deadlock, or leave a constant null. */
  @Test
  void noSectionNeedsConfigKeysToInitialize() throws Exception {
    URL classes = ConfigKeys.class.getProtectionDomain().getCodeSource().getLocation();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            assertThat(name).isNotEqualTo(ConfigKeys.class.getName());
            return super.findClass(name);
          }
        }) {
      for (Class<?> section : ConfigKeys.sections()) {
        assertThat(Class.forName(section.getName(), true, loader)).isNotSameAs(section);
      }
    }
  }

  @Test
  void everyDefaultIsWithinItsOwnRange() {
    for (ConfigKey<?> key : ConfigKeys.all()) {
      assertThat(key.defaultValue()).as(key.name()).isNotNull();
    }
    assertThat(ConfigRules.problems(ConfigScope.MASTER, Configuration.defaults())).isEmpty();
  }

  @Test
  void everyKeyIsDocumented() {
    for (ConfigKey<?> key : ConfigKeys.all()) {
      assertThat(key.name()).matches("cadastre(\\.[a-z][a-z0-9]*)+");
      assertThat(key.doc()).as(key.name()).matches("(?s)[A-Z].{15,}\\.").doesNotContain("|");
      assertThat(key.scopes()).as(key.name()).isNotEmpty();
      assertThat(key.unit()).as(key.name()).isNotEmpty();
    }
  }

  @Test
  void defaultsHaveTheTypesThatCodeUses() {
    Configuration defaults = Configuration.defaults();
    assertThat(defaults.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MIN))
        .isEqualTo(Duration.ofMillis(500));
    assertThat(defaults.get(ConfigKeys.JOURNAL_BATCH_BYTES)).isEqualTo(256L * 1024);
    assertThat(defaults.get(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL)).isZero();
    assertThat(defaults.get(ConfigKeys.USER_FILE_METADATA_LOAD_TYPE))
        .isEqualTo(MetadataLoadType.ONCE);
    assertThat(defaults.get(ConfigKeys.SECURITY_SUPERUSER))
        .isEqualTo(System.getProperty("user.name"));
    assertThat(defaults.get(ConfigKeys.MASTER_STORAGE_DIR))
        .isEqualTo(Path.of("data/master").toAbsolutePath());
    assertThat(defaults.get(ConfigKeys.PLANNER_THREADS))
        .isEqualTo(Math.max(2, Runtime.getRuntime().availableProcessors()));
    assertThat(defaults.get(ConfigKeys.MASTERS)).containsExactly(new HostPort("127.0.0.1", 19871));
    assertThat(defaults.origin(ConfigKeys.MASTERS)).isEqualTo("default");
  }

  @Test
  void whatOutlivesTheProcessIsWrittenAsEveryReleaseReadsIt() {
    ConfigKey<?> interval = ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL;
    assertThat(interval.plain("10 seconds")).isEqualTo("10s");
    assertThat(interval.plain("1m30s")).isEqualTo("90s");
    assertThat(interval.plain("1.5 days")).isEqualTo("36h");
    assertThat(interval.plain(" '60s' ")).isEqualTo("60s");
    assertThat(interval.plain("never")).isEqualTo("-1");
    assertThat(interval.plain("0.0s")).isEqualTo("0");
    assertThat(ConfigKeys.USER_FILE_METADATA_LOAD_TYPE.plain("always")).isEqualTo("ALWAYS");
  }

  @Test
  void anUnknownKeyIsAnsweredWithTheNearestOne() {
    assertThatThrownBy(() -> ConfigKeys.require("cadastre.master.storage.dirs", ConfigScope.MASTER))
        .hasMessage(
            "cadastre.master.storage.dirs: there is no such key; did you mean"
                + " cadastre.master.storage.dir?")
        .extracting(e -> ((MetadataException) e).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThatThrownBy(() -> ConfigKeys.require("cadaster.master.name", ConfigScope.MASTER))
        .hasMessageContaining("did you mean cadastre.master.name?");
    assertThatThrownBy(() -> ConfigKeys.require("x".repeat(100_000), ConfigScope.MASTER))
        .hasMessageContaining("docs/reference/configuration.md lists them all");
  }

  @Test
  void aKeyOfAlluxioLeadsToItsCounterpartAndTheGuide() {
    assertThat(ConfigKeys.unknown("alluxio.worker.ramdisk.size"))
        .endsWith("no such key; " + AlluxioKeys.GUIDE);
    assertThat(ConfigKeys.unknown("alluxio.user.file.metadata.sync.interval"))
        .contains("did you mean cadastre.user.file.metadata.sync.interval?", AlluxioKeys.GUIDE);
    assertThat(ConfigKeys.unknown("cadastre.master.journal.folder"))
        .contains("did you mean cadastre.master.storage.dir?", AlluxioKeys.GUIDE);
    AlluxioKeys.RENAMED.forEach((theirs, ours) ->
        assertThat(ConfigKeys.unknown("alluxio." + theirs)).contains("cadastre." + ours + "?"));
  }

  @Test
  void aKeyOfAnotherScopeIsTold() {
    assertThatThrownBy(() -> ConfigKeys.require("cadastre.masters", ConfigScope.POLICY))
        .hasMessage("cadastre.masters: has no effect here; its scope is CLIENT, not POLICY");
    assertThat(ConfigKeys.require("cadastre.user.file.metadata.sync.interval", ConfigScope.POLICY))
        .isSameAs(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL);
  }
}
