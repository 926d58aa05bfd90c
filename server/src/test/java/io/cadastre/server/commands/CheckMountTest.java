package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.json.JsonReader;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * `fs check-mount` and `fs mount --check`, on a disk and on a store that has no checks of its own.
 */
class CheckMountTest {
  private static TestMaster master;
  private static Shell shell;

  private final String name = UUID.randomUUID().toString();
  private final String path = "/" + name;
  private final MemoryStore store = MemoryStore.named(name);

  @BeforeAll
  static void start(@TempDir Path directory) {
    master = TestMaster.in(directory.resolve("master")).withHttp().start();
    master.client().createDirectory("/ready");
    shell = new Shell(directory, master.address());
  }

  @AfterAll
  static void stop() {
    master.close();
  }

  @AfterEach
  void forget() {
    MemoryStore.forget(name);
  }

  private static Said fs(String line) {
    return shell.run(("fs " + line).split(" "));
  }

  /** The output of a check that has failed. */
  private static String failing(String line) {
    return fs(line).refuses(1, "").out().replaceAll(" +", " ");
  }

  private static String passing(String line) {
    return fs(line).succeeds().out().replaceAll(" +", " ");
  }

  private String withWrites() {
    return "check-mount --writable --test-writes " + store.uri();
  }

  @Test
  void aDirectoryIsCheckedAndMountedAndStaysAsItWas(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("f"), "x");
    assertThat(
            passing(
                "mount --check --test-writes --writable --option file.events=true "
                    + path
                    + " "
                    + root.toUri()))
        .contains(
            "OK root",
            "OK listing",
            "OK changes",
            "OK clock",
            "OK cleanup",
            "OK events",
            "OK acl support",
            "SKIPPED root_squash",
            " 0 failed");
    assertThat(root.toFile().list()).containsExactly("f");
    assertThat(passing("check-mount " + path)).contains("SKIPPED changes Needs --test-writes");

    Files.move(root.resolve("f"), root.resolve("g"));
    assertThat(passing("ls " + path)).contains("g");
  }

  @Test
  void aFailedCheckMountsNothing(@TempDir Path root) {
    Said said = fs("mount -p --check " + path + "/m " + root.resolve("missing").toUri());
    said.refuses(1, "Nothing was mounted");
    assertThat(said.out()).containsPattern("FAILED +root +There is no directory");
    assertThat(master.client().exists(path).value()).isFalse();
    assertThat(failing("mount --check --option nothing=1 " + path + " " + store.uri()))
        .contains("FAILED options", "nothing");
  }

  @Test
  void nothingIsWrittenWithoutTheOptionOrOnAReadOnlyMount() {
    passing("check-mount --writable " + store.uri());
    passing("mount " + path + " " + store.uri());
    assertThat(passing("check-mount --test-writes " + path))
        .contains("SKIPPED changes The mount is read-only");
    assertThat(
            store.requests(StoreOperation.CREATE_DIRECTORY)
                + store.requests(StoreOperation.CREATE_FILE)
                + store.requests(StoreOperation.DELETE))
        .isZero();
  }

  @Test
  void aReadOnlyClusterWaitsForTestWritesAndThenRefusesThem() {
    Gate gate = store.faults().on(StoreOperation.RENAME).times(1).pause();
    CompletableFuture<?> running =
        CompletableFuture.supplyAsync(() ->
            master
                .client()
                .checkMount(
                    MountCheckRequest.ofStore(store.uri(), MountOptions.DEFAULT.withWritable(true))
                        .withTestWrites(true)));
    gate.awaitArrival();
    try {
      master.client().readOnly().turnOn("test", finishing -> gate.release());
      assertThat(store.entries("")).isEmpty();
      running.join();
      fs(withWrites()).refuses(3, "The cluster is read-only");
      passing("check-mount --writable " + store.uri());
    } finally {
      master.client().readOnly().turnOff();
    }
  }

  @Test
  void aHangingStoreFailsWithinTheTimeoutAndIsCleanedUp() {
    Gate gate = store.faults().on(StoreOperation.RENAME).pause();
    assertThat(failing(withWrites() + " --timeout 5s"))
        .contains(
            "FAILED changes The store did not respond", "WARNING cleanup", "SKIPPED other checks");
    gate.release();
    assertThat(store.entries("")).isEmpty();
  }

  @Test
  void whatCannotBeRemovedIsNamed() {
    store.faults().on(StoreOperation.DELETE).fail(Kind.DENIED);
    String out = failing(withWrites());
    assertThat(out)
        .contains(
            "FAILED changes",
            "FAILED cleanup",
            "Remove " + store.uri() + store.entries("").firstKey());
  }

  @Test
  void anotherProgramsFileInTheScratchDirectoryStays() {
    store
        .faults()
        .on(StoreOperation.CREATE_DIRECTORY)
        .times(1)
        .runAfter(scratch -> store.write(scratch + "/foreign", 1));
    assertThat(failing(withWrites())).contains("OK changes", "FAILED cleanup");
    assertThat(store.entries("").keySet()).hasSize(2).last().asString().endsWith("/foreign");
  }

  @Test
  void closedDirectoriesUnreadableAclsClocksAndEventsAreReported() {
    store.mkdirs("closed");
    store.write("f", 1);
    store.setAcl("f", 0600, Acl.unreadable("no library"));
    store.faults().on(StoreOperation.LIST).at("closed").fail(Kind.DENIED);
    store.clock(() -> System.currentTimeMillis() + 3_600_000);
    store.events().warn("some are lost");
    assertThat(failing(withWrites() + " --option memory.events=true"))
        .contains(
            "WARNING access The master may not list " + store.uri() + "closed",
            "FAILED acls",
            "no library",
            "FAILED clock",
            "ahead of",
            "WARNING events",
            "some are lost");
    assertThat(store.events().taken()).isZero();
  }

  @Test
  void aHugeTreeIsOnlySampled() {
    store.setPageEntries(100);
    for (int i = 0; i < 1_000; i++) {
      store.mkdirs("d" + i + "/below");
    }
    passing("check-mount " + store.uri());
    assertThat(store.requests(StoreOperation.PAGE)).isLessThan(60);
  }

  @Test
  void aReplacedRootFails() {
    passing("mount " + path + " " + store.uri());
    store.setIdentity("another");
    assertThat(failing("check-mount " + path)).contains("FAILED root", "--accept-root");
  }

  @Test
  void aSecretThatTheStoreRepeatsIsHidden(@TempDir Path directory) throws IOException {
    Path secret = Files.writeString(directory.resolve("key"), "open-sesame");
    store.faults().on(StoreOperation.IDENTITY).fail(Kind.DENIED, "Nobody has open-sesame");
    assertThat(failing("check-mount --option secret=file:" + secret + " " + store.uri()))
        .contains("Nobody has ***")
        .doesNotContain("sesame");
    assertThat(
            fs("check-mount --option secret=open-sesame " + store.uri())
                .refuses(2, "env:NAME")
                .err())
        .doesNotContain("sesame");
  }

  @Test
  void httpAndJsonGiveTheSameReport() throws Exception {
    store.faults().on(StoreOperation.LIST).fail(Kind.DENIED);
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(master.httpAddress().resolve("/v1/mounts/check"))
                    .header("Cadastre-User", "admin")
                    .header("Content-Type", "application/json")
                    .POST(
                        HttpRequest.BodyPublishers.ofString(
                            "{\"storeUri\":\"" + store.uri() + "\",\"timeout\":\"1m\"}"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    Object report = JsonReader.read(fs("check-mount --json " + store.uri()).refuses(1, "").out());
    assertThat(JsonReader.read(response.body())).isEqualTo(report);
    assertThat(((Map<?, ?>) report).get("passed")).isEqualTo(false);
  }

  /**
   * Covers {@code fs check-mount} with a path that is not a mount point, with conflicting options,
   * or by a caller who is not a superuser. The error names the path or the option. No request goes
   * to the store. The exit code is 2, 3 or 4.
   */
  @Test
  @Tag("bad-input:mount.check")
  void wrongInputIsRefused() {
    fs("check-mount /ready").refuses(4, "Nothing is mounted at /ready");
    fs("check-mount ready").refuses(2, "neither an absolute path nor a store URI");
    fs("check-mount --writable /ready").refuses(2, "pass its STORE-URI");
    fs("check-mount --policy --test-writes /ready").refuses(2, "--policy runs no checks");
    fs("check-mount --policy " + store.uri()).refuses(2, "has no IAM policy");
    fs("mount --test-writes " + path + " " + store.uri()).refuses(2, "need --check");
    fs("mount --check").refuses(2, "Missing PATH and STORE-URI");
    fs("check-mount --user alice " + store.uri()).refuses(3, "only a superuser may check a mount");
    assertThat(store.requests(StoreOperation.IDENTITY)).isZero();
  }
}
