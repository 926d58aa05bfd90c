package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repository that fails at any of the requests of a backup. */
class FailingRepositoryTest {
  private static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";
  private static final Manifest.Source SOURCE =
      new Manifest.Source("test", "m1", CLUSTER, CLUSTER, 1, 4, 1, 202, 202, 5);

  @TempDir Path directory;
  private RocksInodeStore store;

  /** Fails at one request, counted from 0, and works again after that. */
  private static final class Failing implements RepositoryFiles {
    private final RepositoryFiles files;
    private int left;

    Failing(RepositoryFiles files, int left) {
      this.files = files;
      this.left = left;
    }

    private synchronized void request() throws IOException {
      if (left-- == 0) {
        throw new IOException("No space left on device");
      }
    }

    boolean hasFailed() {
      return left < 0;
    }

    @Override
    public List<Entry> list(String name) throws IOException {
      request();
      return files.list(name);
    }

    @Override
    public byte[] read(String file) throws IOException {
      request();
      return files.read(file);
    }

    @Override
    public boolean create(String file, byte[] content) throws IOException {
      request();
      return files.create(file, content);
    }

    @Override
    public void delete(String file) throws IOException {
      request();
      files.delete(file);
    }

    @Override
    public String place(String file) {
      return files.place(file);
    }
  }

  @BeforeEach
  void open() throws IOException {
    TestFiles.copy(Path.of("src/test/resources/format-4/storage/store"), directory.resolve("s"));
    store =
        RocksInodeStore.openReadOnly(
            directory.resolve("s"), new StoreSettings(8 << 20, 4 << 20, 16 << 20));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private BackupWriter.Result write(RepositoryFiles files) throws InterruptedException {
    return new BackupWriter(files, SOURCE, Progress.NONE, hash -> List.of()).write(store, 0, 1_000);
  }

  @Test
  void noHalfBackupIsListedAndTheNextOneUsesWhatIsThere() throws Exception {
    boolean ended = false;
    for (int request = 0; !ended; request++) {
      Path root = Files.createDirectory(directory.resolve("r" + request));
      RepositoryFiles files = new DirectoryFiles(root);
      Failing failing = new Failing(files, request);
      if (failsToWrite(failing)) {
        assertThat(new Repository(files).backups()).isEmpty();
        int there = files.list(SOURCE.clusterId() + "/chunks").size();
        BackupWriter.Result next = write(files);
        assertThat(next.newChunks()).isEqualTo(next.manifest().chunks().size() - there);
      } else {
        assertThat(failing.hasFailed()).isFalse();
        ended = true;
      }
      assertThat(new Repository(files).backups()).allMatch(Backup::isWhole).hasSize(1);
    }
  }

  private boolean failsToWrite(Failing failing) throws InterruptedException {
    try {
      write(failing);
      return false;
    } catch (MetadataException e) {
      assertThat(e).hasMessageContaining("No space left on device");
      return true;
    }
  }

  /** As rules of age in a bucket do, or a disk. */
  @Test
  void whatIsLostOrDamagedIsWrittenAgain() throws Exception {
    RepositoryFiles files = new DirectoryFiles(directory.resolve("r"));
    Manifest first = write(files).manifest();
    files.delete(SOURCE.clusterId() + "/chunks/" + first.chunks().get(0).id());
    assertThat(new Repository(files).backups()).noneMatch(Backup::isWhole);
    assertThatThrownBy(() -> new Repository(files).find(first.id()))
        .hasMessageContaining(first.chunks().get(0).id());
    assertThat(write(files).newChunks()).isEqualTo(1);
    assertThat(new Repository(files).backups()).allMatch(Backup::isWhole).hasSize(2);
  }
}
