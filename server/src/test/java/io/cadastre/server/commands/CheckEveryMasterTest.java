package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.CheckMount;
import io.cadastre.core.api.proto.FollowerCheck;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * `fs check-mount` on three masters. They share one host, so a test changes the store between the
 * leader's checks and those of the followers.
 */
class CheckEveryMasterTest {
  private static MasterCluster cluster;
  private static Shell shell;

  private final String name = UUID.randomUUID().toString();
  private final MemoryStore store = MemoryStore.named(name);

  @BeforeAll
  static void start(@TempDir Path directory) {
    cluster = new MasterCluster(directory.resolve("masters"));
    shell = new Shell(directory, String.join(",", cluster.addresses()));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void heal() {
    cluster.startAll();
    shell.run("quorum", "wait").succeeds();
    cluster.makeLeader(0);
    shell.run("quorum", "wait").succeeds();
  }

  @AfterEach
  void forget() {
    MemoryStore.forget(name);
  }

  private static String check(int exit, String arguments) {
    var said = shell.run(("fs check-mount " + arguments).split(" "));
    assertThat(said.exit()).as(said.toString()).isEqualTo(exit);
    return said.out().replaceAll(" +", " ");
  }

  /** The leader lists the store after it has read the secrets and the root. */
  private void afterTheLeader(Runnable change) {
    store.faults().on(StoreOperation.LIST).times(1).run(change);
  }

  @Test
  void mastersThatAgreeAddOneLineAndOnlyTheLeaderWrites() {
    Set<String> scratches = ConcurrentHashMap.newKeySet();
    store
        .faults()
        .on(StoreOperation.CREATE_DIRECTORY)
        .runAfter(path -> scratches.add(path.replaceFirst("/.*", "")));
    assertThat(check(0, "--writable --test-writes " + store.uri()))
        .contains("OK changes", "Masters: m1 (leader) passed, m2 passed, m3 passed")
        .doesNotContain(" on m");
    assertThat(scratches).hasSize(1);

    store.faults().on(StoreOperation.LIST).fail(Kind.DENIED);
    assertThat(check(1, store.uri()))
        .contains("Masters: m1 (leader) failed, m2 failed, m3 failed")
        .doesNotContain(" on m");
  }

  @Test
  void aFollowerWithoutTheSecretFails(@TempDir Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("key"), "open-sesame");
    afterTheLeader(() -> secret.toFile().delete());
    assertThat(check(1, "--option secret=file:" + secret + " " + store.uri()))
        .contains(
            "OK options",
            "FAILED options on m2",
            "Remedy: Give m3 the same secrets",
            "(leader) passed, m2 failed");
  }

  @Test
  void aFollowerWithAnotherRootFailsBeforeTheStoreIsMounted() {
    afterTheLeader(() -> store.setIdentity("another"));
    assertThat(check(1, "--json " + store.uri()))
        .contains(
            "\"passed\":false",
            "\"name\":\"root on m2\",\"status\":\"FAILED\"",
            "{\"name\":\"m1\",\"status\":\"OK\"},{\"name\":\"m2\",\"status\":\"FAILED\"}");
  }

  @Test
  void aFollowerWithAnotherRootThanTheMountedOneIsNotToldToAcceptIt() {
    shell.run("fs", "mount", "/" + name, store.uri()).succeeds();
    afterTheLeader(() -> store.setIdentity("another"));
    assertThat(check(1, "/" + name))
        .contains("OK root", "FAILED root on m3", "but the leader sees")
        .doesNotContain("--accept-root");
  }

  @Test
  void aMasterThatIsDownIsNotChecked() {
    cluster.kill(2);
    assertThat(check(0, store.uri()))
        .contains("SKIPPED checks on m3 m3 was not checked", "m2 passed, m3 not checked");
  }

  @Test
  void aFollowerRefusesWhatTheLeaderRefusesAndNeverWrites() {
    CheckMount check =
        CheckMount.newBuilder()
            .setStoreUri(store.uri())
            .setFollower(FollowerCheck.getDefaultInstance())
            .build();
    assertThat(errorOfFollower("alice", check.toBuilder())).isEqualTo("PERMISSION_DENIED");
    assertThat(errorOfFollower("admin", check.toBuilder().setWritable(true).setTestWrites(true)))
        .isEqualTo("INVALID_ARGUMENT");
    assertThat(
            errorOfFollower(
                "admin",
                check.toBuilder()
                    .addOptions(MountOption.newBuilder().setName("secret").setValue("literal"))))
        .isEqualTo("INVALID_ARGUMENT");
    assertThat(store.requests(StoreOperation.IDENTITY)).isZero();
    assertThat(errorOfFollower("admin", check.toBuilder())).isEmpty();
  }

  private static String errorOfFollower(String user, CheckMount.Builder check) {
    ManagedChannel channel =
        Grpc.newChannelBuilder(cluster.address(1), InsecureChannelCredentials.create()).build();
    try {
      return MetadataServiceGrpc.newBlockingStub(channel)
          .call(
              CallRequest.newBuilder()
                  .setCaller(Caller.newBuilder().setUser(user))
                  .setAnyMaster(true)
                  .setCheckMount(check)
                  .build())
          .getError()
          .getCode();
    } finally {
      channel.shutdownNow();
    }
  }
}
