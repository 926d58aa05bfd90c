package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Older backups share the chunks that a new backup checks and repairs. */
class ChunkUploaderTest {
  private static final byte[] CONTENT = {1, 2, 3};
  private static final byte[] DAMAGED = {1, 2, 4};
  private static final String ID = Sha256.of(CONTENT);
  private static final String FILE = ChunkFiles.path("", 2, ID);

  @TempDir Path root;

  @Test
  void oneWrongReadDoesNotReplaceAChunk() throws IOException {
    DirectoryFiles files = new DirectoryFiles(root);
    files.create(FILE, CONTENT);
    AtomicInteger reads = new AtomicInteger();
    InterceptedFiles flaky =
        new InterceptedFiles(
            files,
            (isRead, path) -> {
              if (isRead) {
                Files.write(root.resolve(FILE), reads.getAndIncrement() == 0 ? DAMAGED : CONTENT);
              }
            });

    assertThat(new ChunkUploader(flaky, "", 2, 0).putChecked(ID, CONTENT))
        .isEqualTo(ChunkUploader.Outcome.REUSED);
  }

  @Test
  void anArchivedChunkIsWrittenAgainWhetherOrNotItIsSampled() throws IOException {
    InMemoryFiles files = new InMemoryFiles(10);
    files.create(FILE, CONTENT);
    for (long seed : new long[] {0, 1_000}) {
      files.archived.add(FILE);
      assertThat(new ChunkUploader(files, "", 2, seed).put(ID, CONTENT))
          .isEqualTo(ChunkUploader.Outcome.REPAIRED);
      assertThat(files.read(FILE)).isEqualTo(CONTENT);
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @Timeout(60)
  void aRepairInADirectoryNeverRemovesTheName() throws Exception {
    DirectoryFiles files = new DirectoryFiles(root);
    files.create(FILE, DAMAGED);
    Path chunk = root.resolve(FILE);
    List<String> deleted = new ArrayList<>();
    try (WatchService watch = root.getFileSystem().newWatchService()) {
      chunk.getParent().register(watch, StandardWatchEventKinds.ENTRY_DELETE);

      new ChunkUploader(files, "", 2, 0).putChecked(ID, CONTENT);

      Files.delete(Files.createFile(chunk.resolveSibling("end")));
      while (!deleted.contains("end")) {
        WatchKey key = watch.take();
        key.pollEvents().forEach(event -> deleted.add(event.context().toString()));
        key.reset();
      }
    }
    assertThat(deleted).doesNotContain(ID);
    assertThat(chunk).hasBinaryContent(CONTENT);
  }
}
