package io.cadastre.server.namespace.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountComparisons;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which comparisons of a mount count as having found an outside change. */
class ComparisonsTest {
  @TempDir Path directory;
  private final String name = "comparisons-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private TestMaster master;
  private MetadataClient client;
  private Shell shell;

  @BeforeEach
  void start() {
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start();
    client = master.client();
    shell = new Shell(directory, master.address());
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  private MountComparisons comparisons() {
    return client.listMountStates().value().getMounts(0).getState().getComparisons();
  }

  private void list(String path, boolean recursive) {
    try (ListStream pages = client.list(path, ListOptions.DEFAULT.withRecursive(recursive))) {
      pages.forEachRemaining(page -> {});
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, 0",
    "false, true, 0",
    "true, false, 0",
    "true, true, 0",
    "false, true, 1ms",
    "true, true, 1ms"
  })
  void eachOutsideChangeCountsOnceAndAFirstLoadDoesNot(
      boolean flat, boolean recursive, String interval) {
    store.setFlat(flat).setDirectories(!flat);
    List.of("t/a", "t/b", "t/old/f", "u/f").forEach(path -> store.write(path, 1));
    shell.run("fs", "mount", "--sync-interval", interval, "/lake", store.uri()).succeeds();
    client.getStatus("/lake/t/a");
    list("/lake/t", recursive);
    list("/lake/u", recursive);
    assertThat(comparisons().getTotal()).isGreaterThanOrEqualTo(2);
    assertThat(comparisons().getChanged()).isZero();

    List<Runnable> changes =
        List.of(
            () -> store.write("t/c", 1),
            () -> store.write("t/a", 2),
            () -> store.remove("t/b"),
            () -> store.write("t/new/f", 1),
            () -> store.remove("t/old"));
    for (int i = 0; i < changes.size(); i++) {
      changes.get(i).run();
      shell.run("fs", "diff", "/lake/t");
      list("/lake/t", recursive);
      list("/lake/t", recursive);
      assertThat(comparisons().getChanged()).as("after change %d", i).isEqualTo(i + 1);
    }
  }

  @Test
  void aChangeThroughCadastreIsNoOutsideChange() throws IOException {
    Path disk = Files.createDirectories(directory.resolve("disk/t")).getParent();
    String local = Files.writeString(directory.resolve("local"), "1").toString();
    client.mount("/lake", disk.toUri().toString(), MountOptions.DEFAULT.withWritable(true));
    list("/lake", true);
    for (List<String> command :
        List.of(
            List.of("fs", "mkdir", "-p", "/lake/t/d/e"),
            List.of("fs", "put", local, "/lake/t/d/f"),
            List.of("fs", "put", "-f", local, "/lake/t/d/f"),
            List.of("fs", "chmod", "700", "/lake/t/d"),
            List.of("fs", "mv", "/lake/t/d", "/lake/moved"),
            List.of("fs", "rm", "-R", "/lake/moved"))) {
      shell.run(command.toArray(String[]::new)).succeeds();
      list("/lake", true);
      assertThat(comparisons().getChanged()).as("after %s", command).isZero();
    }

    Files.createFile(disk.resolve("t/outside"));
    client.getStatus("/lake/t/outside");
    assertThat(comparisons().getChanged()).isEqualTo(1);
  }

  @Test
  void aCacheWouldHaveSavedThePagesOfTheReadsThatFoundNothingNew() {
    store.setFlat(true).setOwnership(false).setDirectories(false).setPageEntries(3);
    List.of("a", "b", "c", "d", "e").forEach(path -> store.write(path, 1));
    client.mount("/lake", store.uri(), MountOptions.DEFAULT);
    list("/lake", false);
    shell.run("fs", "load-metadata", "-R", "-F", "/lake").succeeds();
    store.write("f", 1);
    list("/lake", false);
    assertThat(comparisons().getAvoidableRequests()).isZero();

    list("/lake", false);
    int pages = 2;

    assertThat(comparisons().getAvoidableRequests()).isEqualTo(pages);
    assertThat(shell.run("fs", "mounts", "-l").out())
        .contains(
            "1 of 4 comparisons found an outside change in the last ",
            "would have saved up to "
                + pages
                + " requests for listings and lookups: cadastre fs update-mount --sync-interval 1m /lake");
    assertThat(master.http("/v1/mounts?state=true"))
        .contains("\"exact\":true", "\"total\":4,\"changed\":1,\"avoidableRequests\":" + pages);
  }
}
