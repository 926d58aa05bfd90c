package io.cadastre.stores.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.sync.StoreFixture;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a store, by the commands that write and read them there. */
class StoreBackupTest {
  private static final Path STORAGE = Path.of("../../journal/src/test/resources/format-4/storage");

  @TempDir Path directory;

  private Said run(List<String> options, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(options);
    return new Shell(directory, "").run(all.toArray(String[]::new));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /**
   * Covers {@code --option s3.secret.key=SECRET} for a repository. The error asks for {@code
   * env:NAME} or {@code file:/path}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.secret")
  void inABucket() throws Exception {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("secrets"))) {
      String uri = madeListedCheckedRestoredAndPruned(store);
      Said plain = run(List.of("--option", "s3.secret.key=hush"), "journal", "backups", uri);
      assertThat(plain.err()).contains("s3.secret.key", "env:NAME").doesNotContain("hush");
      assertThat(plain.exit()).isEqualTo(2);
    }
  }

  @Test
  void aDrillNeedsItsOwnKeysOrAProfileForTheLeadersRepository() throws Exception {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = withRepository(store, store.uri() + "/scheduled").start()) {
      Shell shell = new Shell(directory, master.address());
      shell.run("drill", "restore").refuses(2, "needs credentials", "s3.secret.key=env:VARIABLE");
      assertThat(shell.run("drill", "restore", "--option=s3.profile=no-such-profile").err())
          .contains("no-such-profile")
          .doesNotContain("needs credentials");
    }
  }

  @Test
  void inHdfs() throws Exception {
    try (HdfsStoreFixture store = new HdfsStoreFixture()) {
      store.mkdirs("backups");
      madeListedCheckedRestoredAndPruned(store);
      store.mkdirs("scheduled");
      archivedAndRestored(store);
    }
  }

  @Test
  void aBusyBucketIsNotTakenForADamagedOne() throws Exception {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("secrets"));
        HttpFaultProxy proxy = new HttpFaultProxy(store.server().address())) {
      archivedAndRestored(store);
      String uri = store.uri() + "/scheduled";
      List<String> options = words(store.options(proxy.endpoint()));
      options.addAll(List.of("--option", "s3.retries.max=1"));

      proxy.on(request -> request.target().endsWith(".json")).busy();
      run(options, "journal", "prune", uri, "--yes").refuses(5, "cannot be read");
      Said listed = run(options, "journal", "backups", uri);
      assertThat(listed.out()).contains("UNREADABLE").doesNotContain("BROKEN");
      assertThat(listed.exit()).isEqualTo(5);
      for (String part : List.of("/chunks2/", "/log/")) {
        proxy.clear();
        proxy.on(request -> request.target().replaceFirst("\\?.*", "").contains(part)).busy();
        run(options, "journal", "restore", "--from", uri, "--to-end", "--verify-only")
            .refuses(5, "cannot be read");
      }
    }
  }

  private static List<String> words(Map<String, String> options) {
    List<String> words = new ArrayList<>();
    options.forEach((name, value) -> words.addAll(List.of("--option", name + "=" + value)));
    return words;
  }

  private TestMaster withRepository(StoreFixture store, String uri) {
    String options =
        store.options().entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    return TestMaster.in(directory.resolve("master"))
        .with("cadastre.master.backup.repository", uri)
        .with("cadastre.master.backup.options", options);
  }

  /** A master writes backup and log to the store, and a copy is restored from its folder. */
  private void archivedAndRestored(StoreFixture store) {
    String uri = store.uri() + "/scheduled";
    Path conf = directory.resolve("master.properties");
    try (TestMaster master =
        withRepository(store, uri + "/")
            .with("cadastre.master.archive.interval", "200ms")
            .start()) {
      List<String> configured = List.of("--conf", master.writeConfiguration(conf).toString());
      await().until(() -> run(configured, "journal", "backups", uri).out().contains(" CONFIRMED"));
      long index = master.client().createDirectory("/archived").served().stateIndex();
      String folder = uri + "/" + NodeIdentity.read(directory.resolve("master/data")).groupId();
      String[] restore = {
        "journal",
        "restore",
        "--from=" + folder,
        "--to-index=" + index,
        "--dir=" + directory.resolve("copy/data"),
        "--yes"
      };
      await().until(() -> run(configured, restore).exit() == 0);
    }
    try (TestMaster copy = TestMaster.in(directory.resolve("copy")).start()) {
      assertThat(copy.client().exists("/archived").value()).isTrue();
    }
  }

  private String madeListedCheckedRestoredAndPruned(StoreFixture store) throws IOException {
    Path storage = directory.resolve("storage");
    copy(STORAGE, storage);
    List<String> options = words(store.options());
    String uri = store.uri() + "/backups";
    for (int i = 0; i < 4; i++) {
      run(options, "journal", "backup", uri, "--dir", storage.toString()).succeeds();
    }
    assertThat(run(options, "journal", "backups", uri).succeeds().out().lines()).hasSize(5);
    assertThat(run(options, "journal", "restore", "--from", uri, "--verify-only").succeeds().out())
        .contains("The whole backup was read");
    String out =
        run(
                options,
                "journal",
                "restore",
                "--from",
                uri,
                "--dir",
                directory + "/m1",
                "--name",
                "m1",
                "--yes")
            .succeeds()
            .out();
    Matcher line = Pattern.compile("  cadastre (journal restore .*)").matcher(out);
    assertThat(line.find()).isTrue();
    String other = line.group(1).replace("NAME", "m2").replace("/m1", "/m2") + " --yes";
    run(List.of(), other.split(" ")).succeeds();
    run(options, "journal", "prune", uri, "--keep", "0s", "--yes").succeeds();
    assertThat(run(options, "journal", "backups", uri).succeeds().out().lines()).hasSize(4);
    return uri;
  }
}
