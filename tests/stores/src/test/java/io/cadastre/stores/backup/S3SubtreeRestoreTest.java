package io.cadastre.stores.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.S3StoreFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore checks a bucket by listings, whose key order differs from the order of names. */
class S3SubtreeRestoreTest {
  @Test
  void anUnmountIsUndoneWithTheObjectsThatRemain(@TempDir Path directory) {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = TestMaster.in(directory.resolve("m")).withInMemoryJournal().start()) {
      for (String key : List.of("t/.a", "t/a/x", "t/a/y", "t/a.b", "t/a0", "t/gone/z", "t/z")) {
        store.write(key, 1);
      }
      store.mkdirs("t/empty");
      MetadataClient client = master.client();
      client.mount("/m", store.uri(), MountOptions.DEFAULT.withProperties(store.options()));
      Shell shell = new Shell(directory, master.address());
      shell.run("fs", "load-metadata", "-R", "/m").succeeds();
      String backups = directory.resolve("backups").toString();
      shell.run("journal", "backup", backups).succeeds();
      client.unmount("/m");
      store.remove("t/a/x");
      store.remove("t/gone");
      store.write("t/z", 2);

      Said said =
          shell.run(
              "journal",
              "restore",
              "--from=" + backups,
              "--path=/m",
              "--into=/m",
              "--work-dir=" + directory,
              "--yes");

      assertThat(said.refuses(7, "Restoring as task").out())
          .startsWith(
              """
              missing in store: /m/t/a/x
              missing in store: /m/t/gone
              missing in store: /m/t/gone/z
              changed in store: /m/t/z
              Restored 8 of 12 entries\
              """);
      shell.run("fs", "update-mount", "--activate", "/m").succeeds();
      shell.run("fs", "diff", "-R", "/m").succeeds();
    }
  }

  @Test
  void recoveredObjectsThatWereListedGetTheirOwnersAndModesBack(@TempDir Path directory) {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = TestMaster.in(directory.resolve("m")).withInMemoryJournal().start()) {
      store.write("keep", 1);
      store.mkdirs("d/marked");
      store.write("d/f", 1);
      master
          .client()
          .mount(
              "/m",
              store.uri(),
              MountOptions.DEFAULT.withProperties(store.options()).withWritable(true));
      Shell shell = new Shell(directory, master.address());
      shell.run("fs", "chown", "alice", "/m/d", "/m/d/f", "/m/d/marked").succeeds();
      shell.run("fs", "chmod", "700", "/m/d", "/m/d/f", "/m/d/marked").succeeds();
      String backups = directory.resolve("backups").toString();
      shell.run("journal", "backup", backups).succeeds();
      shell.run("fs", "rm", "-R", "/m/d").succeeds();
      store.mkdirs("d/marked");
      store.write("d/f", 1);
      shell.run("fs", "load-metadata", "-R", "-F", "/m").succeeds();
      // Work in a loaded directory, and beside a loaded file, changes neither of them.
      shell.run("fs", "mkdir", "/m/d/new").succeeds();

      shell
          .run(
              "journal",
              "restore",
              "--from=" + backups,
              "--path=/m/d",
              "--into=/m/d",
              "--work-dir=" + directory,
              "--yes")
          .succeeds();

      assertThat(shell.run("fs", "ls", "-d", "/m/d", "/m/d/f", "/m/d/marked").out().lines())
          .hasSize(3)
          .allMatch(line -> line.matches(".rwx------ +\\S+ alice .*"));
      shell.run("fs", "diff", "-R", "/m").succeeds();
    }
  }
}
