package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * The storage directory and the backup of a master that was stopped during an incident: the cluster
 * is read-only, and a subtree restore is half done. Commit cbe72483 wrote them, at format level 5.
 * Never regenerate them; {@code -Dcadastre.golden.regenerate=<folder>} writes a new data set.
 */
@Timeout(300)
class GoldenIncidentTest {
  private static final Path GOLDEN = Path.of("src/test/resources/format-5-incident");
  private static final String STORE = "golden-incident";

  @TempDir Path directory;
  private final MemoryStore store = MemoryStore.named(STORE);
  private TestMaster master;
  private Shell shell;

  @BeforeEach
  void prepare() {
    master = TestMaster.in(directory);
    shell = new Shell(directory, master.address());
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(STORE);
  }

  private Said restore() {
    String from = "--from=" + directory.resolve("backups");
    String work = "--work-dir=" + directory;
    return shell.run("journal", "restore", from, work, "--path=/t", "--into=/t", "--yes");
  }

  @Test
  void theClusterIsStillReadOnlyAndTheRestoreResumes() throws IOException {
    TestFiles.copy(GOLDEN.resolve("storage"), directory.resolve("data"));
    TestFiles.copy(GOLDEN.resolve("backups"), directory.resolve("backups"));
    MetadataClient admin = master.start().client();

    assertThat(shell.run("read-only", "status").succeeds().out())
        .contains("is read-only", "Set by:  admin", "Reason:  INC-7");
    assertThat(shell.run("fs", "tasks").out()).containsPattern("RUNNING +/t +restore --to-index");
    assertThat(admin.exists("/t/c").value()).isFalse();

    store.write("f", 2);
    assertThat(restore().succeeds().out())
        .contains("changed in store: /t/b/m/f", "Restored 9 of 10 entries");

    assertThat(List.of("/t/b/m/f", "/t/b/z", "/t/c/last"))
        .allMatch(path -> admin.exists(path).value());
    assertThat(admin.exists("/t/a/deleted").value()).as("deleted during the restore").isFalse();
  }

  @Test
  @EnabledIfSystemProperty(named = "cadastre.golden.regenerate", matches = ".+")
  void regenerate() throws IOException {
    store.write("f", 1);
    MetadataClient admin = master.start().client();
    for (String file : List.of("/t/a/deleted", "/t/a/kept", "/t/b/z", "/t/c/last")) {
      admin.createFile(file, FileOptions.DEFAULT.withParents(true).withComplete(true));
    }
    admin.mount("/t/b/m", store.uri(), MountOptions.DEFAULT);
    admin.loadMetadata("/t/b/m", LoadOptions.DEFAULT, progress -> {});
    shell.run("journal", "backup", directory.resolve("backups").toString()).succeeds();
    admin.unmount("/t/b/m");
    admin.delete("/t", DeleteOptions.DEFAULT.withRecursive(true));
    store.faults().on(StoreOperation.STATUS).fail(UfsException.Kind.UNAVAILABLE);
    restore().refuses(5, "Cannot check the store");
    admin.delete("/t/a/deleted", DeleteOptions.DEFAULT);
    shell.run("read-only", "on", "--reason", "INC-7").succeeds();
    master.stop();

    try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("OPTIONS-.*|LOG|LOCK|.*\\.(lock|so)")) {
          Files.delete(file);
        }
      }
    }
    Path target = Path.of(System.getProperty("cadastre.golden.regenerate"));
    TestFiles.copy(directory.resolve("data"), target.resolve("storage"));
    TestFiles.copy(directory.resolve("backups"), target.resolve("backups"));
  }
}
