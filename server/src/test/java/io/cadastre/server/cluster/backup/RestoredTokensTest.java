package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.token.KnownToken;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.record.proto.PutToken;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A take-over at an earlier point revives no token that was revoked after it. */
class RestoredTokensTest {
  @TempDir Path directory;
  private TestMaster master;
  private Path root;
  private long point;

  @BeforeEach
  void start() throws IOException {
    root = Files.createDirectory(directory.resolve("backups"));
    master =
        TestMaster.in(directory.resolve("master"))
            .with("cadastre.master.backup.repository", root.toString())
            .with("cadastre.master.archive.interval", "100ms")
            .start();
    archive();
    for (String id : List.of("kept", "revoked")) {
      PutToken.Builder token = PutToken.newBuilder().setId(id).setUser(id).setDigest(id);
      master.journal(List.of(TokenRows.put(token.setExpiresMillis(Long.MAX_VALUE).build())));
    }
    point = archive();
  }

  @AfterEach
  void stop() {
    master.close();
  }

  /** Returns the present state index once it can be restored. */
  private long archive() {
    long index = master.stateIndex();
    Repository repository = new Repository(new DirectoryFiles(root));
    await()
        .until(() -> RecoveryWindow.of(repository).stream().anyMatch(it -> it.toIndex() >= index));
    return index;
  }

  private void revoke() {
    master.journal(List.of(TokenRows.remove("revoked")));
    archive();
  }

  private Shell shell() {
    return new Shell(directory, master.address());
  }

  private String restore(String options) {
    String target = " --name m1 --dir " + master.directory().resolve("data");
    return "journal restore --yes --take-over --from "
        + root
        + " --to-index "
        + point
        + target
        + options;
  }

  private List<String> tokensAfterATakeOver(String options) {
    master.stop();
    shell().run(restore(options).split(" ")).succeeds();
    master.start().client().createDirectory("/serves");
    try (AppliedView view = master.view()) {
      return view.image(TokenRows.TABLE).all().stream().map(KnownToken::id).toList();
    }
  }

  private List<Path> logFiles() throws IOException {
    return TestFiles.finished(root).stream()
        .filter(file -> file.toString().contains("/log/"))
        .toList();
  }

  @Test
  void theArchivedLogHasTheRevocation() {
    revoke();
    assertThat(tokensAfterATakeOver("")).containsExactly("kept");
  }

  @Test
  void aLaterEpochHasTheRevocation() {
    assertThat(tokensAfterATakeOver("")).containsExactlyInAnyOrder("kept", "revoked");
    revoke();
    assertThat(tokensAfterATakeOver("")).containsExactly("kept");
  }

  @Test
  void aDamagedBackupBeforeThePointHidesNoRevocation() throws IOException {
    await().until(() -> shell().run("journal", "backup", root.toString()).exit() == 0);
    point = archive();
    master.stop();
    Backup newest = new Repository(new DirectoryFiles(root)).find("");
    try (Stream<Path> manifest =
        Files.list(root.resolve(newest.folder() + "backups/" + newest.id()))) {
      Files.writeString(manifest.findFirst().orElseThrow(), "damaged");
    }
    assertThat(tokensAfterATakeOver("")).containsExactlyInAnyOrder("kept", "revoked");
  }

  @Test
  void aViewAsOfAnEarlierTimeKeepsNoToken() {
    assertThat(tokensAfterATakeOver(" --as-of 0s")).isEmpty();
  }

  @Test
  void aGapThatMayHideARevocationKeepsNoToken() throws IOException {
    assertThat(tokensAfterLosingTheRevocation(false)).isEmpty();
  }

  @Test
  void aLaterBackupShowsARevocationThatTheLogHasLost() throws IOException {
    assertThat(tokensAfterLosingTheRevocation(true)).containsExactly("kept");
  }

  private List<String> tokensAfterLosingTheRevocation(boolean backsUp) throws IOException {
    master.client().createDirectory("/before");
    archive();
    List<Path> earlier = logFiles();
    revoke();
    List<Path> lost = logFiles().stream().filter(file -> !earlier.contains(file)).toList();
    master.client().createDirectory("/after");
    archive();
    if (backsUp) {
      await().until(() -> shell().run("journal", "backup", root.toString()).exit() == 0);
    }
    master.stop();
    for (Path file : lost) {
      Files.delete(file);
    }
    return tokensAfterATakeOver("");
  }
}
