package io.cadastre.server.cluster.quorum.epoch;

import static org.awaitility.Awaitility.await;

import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.tools.QuorumRecovery;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** One master in this process, whose storage a test formats, copies and recovers. */
final class TestNode implements AutoCloseable {
  /** Why it would have ended its process. */
  final List<String> halted = new CopyOnWriteArrayList<>();

  final Path storage;

  private final String name;
  private final String host;
  private final List<Integer> ports = FreePorts.find(3);
  private final Map<String, String> settings = new HashMap<>();
  private InProcessMaster master;

  TestNode(Path storage, String name, String host) {
    this.storage = storage;
    this.name = name;
    this.host = host;
    settings.put("cadastre.master.name", name);
    settings.put("cadastre.master.storage.dir", storage.toString());
    settings.put("cadastre.cluster.members", place());
    settings.put("cadastre.master.raft.election.timeout.min", "300ms");
    settings.put("cadastre.master.raft.election.timeout.max", "2s");
    settings.put("cadastre.master.raft.segment.size", "1MB");
    settings.put("cadastre.security.superuser", "admin");
  }

  String place() {
    return "%s=%s:%d:%d:%d".formatted(name, host, ports.get(0), ports.get(1), ports.get(2));
  }

  String address() {
    return host + ":" + ports.get(1);
  }

  String httpAddress() {
    return "http://" + host + ":" + ports.get(2);
  }

  TestNode with(String key, String value) {
    settings.put(key, value);
    return this;
  }

  TestNode with(TlsFiles files) {
    return with("cadastre.tls.ca", files.authorities().toString())
        .with("cadastre.tls.certificate", files.certificate().orElseThrow().toString())
        .with("cadastre.tls.key", files.key().orElseThrow().toString())
        .with("cadastre.security.authentication", "certificate");
  }

  /** As the only member of a new cluster. */
  TestNode format() {
    NodeIdentity.format(storage, name, UUID.randomUUID(), true);
    return this;
  }

  /** To join the other master's Raft group; what the storage had is deleted. */
  TestNode formatToJoin(TestNode other) {
    NodeIdentity identity = NodeIdentity.read(other.storage);
    NodeIdentity.format(storage, name, identity.clusterId(), identity.groupId(), true, true);
    return with("cadastre.cluster.members", other.place() + "," + place());
  }

  TestNode copyOf(TestNode stopped) throws IOException {
    try (Stream<Path> files = Files.walk(stopped.storage)) {
      for (Path file : files.toList()) {
        Files.copy(file, storage.resolve(stopped.storage.relativize(file)));
      }
    }
    return this;
  }

  TestNode recover() throws InterruptedException {
    QuorumRecovery recovery = new QuorumRecovery(storage);
    recovery.recover(recovery.preview());
    return this;
  }

  TestNode start() {
    master =
        InProcessMaster.start(settings, (reason, cause) -> halted.add(reason), PlantedBug.NONE);
    return this;
  }

  TestNode lead() {
    start();
    await().atMost(Waits.TIMEOUT).until(() -> health().leader());
    return this;
  }

  Health health() {
    return master.health();
  }

  @Override
  public void close() {
    if (master != null) {
      master.kill();
      master = null;
    }
  }
}
