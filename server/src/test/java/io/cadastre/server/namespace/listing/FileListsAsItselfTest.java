package io.cadastre.server.namespace.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What lists a directory shows a file as the only entry, in and outside of mounts. */
class FileListsAsItselfTest {
  private static final List<String> FILES = List.of("/d/file", "/m/file", "/m/link", "/m/sub/file");

  private TestMaster master;
  private MetadataClient client;
  private Shell shell;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().start();
    client = master.client();
    shell = new Shell(directory, master.address());
    Path store = Files.createDirectories(directory.resolve("store/sub"));
    Files.writeString(store.resolve("file"), "four");
    Files.writeString(store.resolveSibling("file"), "four");
    Files.createSymbolicLink(store.resolveSibling("link"), Path.of("four"));
    client.createDirectory("/d");
    // Neighbours in the order of names.
    for (String name : List.of("fil", "file", "file.")) {
      client.createFile("/d/" + name, FileOptions.DEFAULT.withComplete(true));
    }
    client.mount("/m", "file://" + store.getParent(), MountOptions.DEFAULT);
  }

  @AfterEach
  void stop() {
    master.close();
  }

  @Test
  void onTheCommandLine() {
    for (String file : FILES) {
      assertThat(shell.run("fs", "ls", file).succeeds().out())
          .matches("[-l]r.* [04] .* " + file + "( -> four)?\\n");
      assertThat(shell.run("fs", "ls", "-R", file).succeeds().out()).contains(" " + file);
      assertThat(shell.run("fs", "find", file).succeeds().out()).isEqualTo(file + "\n");
      assertThat(shell.run("fs", "du", file).succeeds().out()).matches("[04] +" + file + "\n");
    }
  }

  private List<FileStatus> list(String path, ListOptions options) {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list(path, options)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries;
  }

  @Test
  void forClientsWithPagesOfOneEntryToo() {
    for (String file : FILES) {
      FileStatus itself = client.getStatus(file).value();
      for (ListOptions options :
          List.of(ListOptions.DEFAULT, ListOptions.DEFAULT.withPageEntries(1))) {
        assertThat(list(file, options))
            .singleElement()
            .satisfies(entry -> {
              assertThat(entry.getName()).isEqualTo(itself.getName());
              assertThat(entry.getId()).isEqualTo(itself.getId());
            });
        assertThat(list(file, options.withRecursive(true)))
            .singleElement()
            .satisfies(entry -> assertThat(entry.getPath()).isEqualTo(file));
      }
    }
  }
}
