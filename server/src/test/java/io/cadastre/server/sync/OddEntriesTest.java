package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An entry that is not mirrored says nothing of the others in its directory. */
class OddEntriesTest {
  private static final ReadOptions KNOWN = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);

  @TempDir Path directory;
  private Path local;
  private SyncFixture sync;
  private Shell shell;

  @BeforeEach
  void start() throws IOException {
    sync = new SyncFixture(directory.resolve("master"));
    local = Files.createDirectories(directory.resolve("store"));
    shell = new Shell(directory, sync.master.address());
  }

  @AfterEach
  void stop() {
    sync.close();
  }

  private void mountLocal() {
    sync.start();
    sync.client.mount("/o", "file://" + local, MountOptions.DEFAULT);
  }

  private void sh(String command) throws Exception {
    Process made = new ProcessBuilder("bash", "-c", command).directory(local.toFile()).start();
    assertThat(made.waitFor()).isZero();
  }

  @Test
  void aSocketBesideThemDoesNotKeepFilesThatAreGone() throws Exception {
    sh("touch a b; mkdir d; touch d/c; mkfifo pipe d/pipe");
    mountLocal();
    shell.run("fs", "ls", "-R", "/o").succeeds();
    sh("rm a d/c");
    assertThat(shell.run("fs", "diff", "-R", "/o").out()).contains("- file /o/a", "- file /o/d/c");
    Said said = shell.run("fs", "load-metadata", "-R", "-F", "/o");
    said.refuses(7, "/o/pipe: special file", "/o/d/pipe: special file");
    assertThat(said.out()).contains("deleted 2");
    assertThat(sync.names("/o", KNOWN)).containsExactly("b", "d");
  }

  @Test
  void aDirectoryWithASocketIsNotListedAgainAtEachReadAtTheDefaultInterval() throws Exception {
    sh("mkdir d; touch d/a; mkfifo d/pipe");
    mountLocal();
    sync.load("/o", ALL);
    sh("touch d/late");
    assertThat(sync.names("/o/d")).containsExactly("a");
    assertThat(sync.client.count("/o").value().getFiles()).isEqualTo(1);
    assertThat(sync.client.count("/o").served().staleReason()).isEmpty();
  }

  @Test
  void ofWhatANameThatIsNotUtf8MayMeanNothingIsDeletedButTheRestIs() throws Exception {
    sh("touch Müller Miller other '\\xFCb'");
    mountLocal();
    sync.load("/o", ALL);
    sh("rm Müller Miller other; touch $'M\\xfcller'");
    LoadMetadataProgress progress = sync.load("/o", ALL_AGAIN);
    assertThat(progress.getDeleted()).isEqualTo(2);
    assertThat(progress.getFailures(0).getPath()).isEqualTo("/o/M\\xFCller");
    assertThat(sync.names("/o", KNOWN)).containsExactly("Müller", "\\xFCb");
    sh("rm $'M\\xfcller'");
    assertThat(sync.load("/o", ALL_AGAIN).getDeleted()).isEqualTo(1);
  }

  private static String name(String in, int number) {
    return in + "/f" + (100 + number);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatCannotBeReadKeepsWhatIsKnownUnderItsNameAndNothingElse(boolean flat) {
    sync.store.setFlat(flat).setPageEntries(7);
    for (int i = 0; i < 60; i++) {
      sync.store.write(name("a", i), 1);
      sync.store.write(name("b", i), 1);
    }
    sync.store.write("a/turned/inside", 1);
    sync.store.write("a/turned-", 1);
    sync.start();
    sync.load("/m", ALL);
    for (int i = 0; i < 60; i += 2) {
      sync.store.remove(name("a", i));
    }
    sync.store.remove("a/turned");
    sync.store.remove("a/turned-");
    sync.store.write("a/turned", 1);
    sync.store.setUnreadable("a/turned", "no permission");
    sync.store.setUnreadable(name("a", 1), "no permission");
    sync.load("/m", ALL_AGAIN.withDryRun(true));
    assertThat(sync.differences).filteredOn(text -> text.startsWith("delete")).hasSize(31);
    LoadMetadataProgress progress = sync.load("/m", ALL_AGAIN);

    assertThat(progress.getFailed()).isEqualTo(2);
    assertThat(progress.getDeleted()).isEqualTo(31);
    assertThat(sync.names("/m/a", KNOWN)).hasSize(31).contains("f101", "turned");
    assertThat(sync.names("/m/a/turned", KNOWN)).containsExactly("inside");
    // It may be readable another time, so it is looked for again.
    sync.store.setUnreadable("a/turned", null);
    sync.store.setUnreadable(name("a", 1), null);
    sync.store.write("a/turned", 2);
    assertThat(sync.load("/m", ALL_AGAIN).getFailed()).isZero();
    assertThat(sync.stat("/m/a/turned").getSize()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aListingThatBreaksOffStillDeletesNothing(boolean flat) {
    sync.store.setFlat(flat).setPageEntries(7);
    for (int i = 0; i < 60; i++) {
      sync.store.write(name("a", i), 1);
    }
    sync.start();
    sync.load("/m", ALL);
    sync.store.remove(name("a", 1));
    sync.store.setUnreadable(name("a", 2), "no permission");
    sync.store
        .faults()
        .on(flat ? StoreOperation.FLAT_PAGE : StoreOperation.PAGE)
        .page(flat ? 0 : 2)
        .times(1)
        // A flat listing would retry a temporary error.
        .fail(flat ? Kind.REFUSED : Kind.UNKNOWN);
    assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isZero();
    sync.store.faults().clear();
    assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isEqualTo(1);
  }

  @Test
  void whyAMountCouldNotBeReadIsSaidThoughOddEntriesCameFirst() {
    sync.store.write("a/odd", 1);
    sync.store.write("b/f", 1);
    sync.start();
    sync.store.setUnreadable("a/odd", "odd");
    sync.store.faults().on(StoreOperation.LIST).at("b").fail(Kind.DENIED);
    Said count = shell.run("fs", "count", "/m");
    assertThat(count.exit()).isNotZero();
    assertThat(count.err()).contains("/m/b").doesNotContain("odd");
  }
}
