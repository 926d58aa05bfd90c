package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.functional.RemoteIterators;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Behavior of Hadoop's own file systems that its contract tests do not check. */
@ExtendWith(HadoopMaster.class)
class HadoopConventionsTest {
  private FileSystem files;

  @BeforeEach
  void open() throws IOException {
    Configuration configuration = HadoopMaster.configuration();
    FsPermission.setUMask(configuration, new FsPermission("027"));
    files = FileSystem.newInstance(URI.create("cadastre:///"), configuration);
  }

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  @Test
  void aClosedStreamIgnoresFlushAndCloseAndRefusesTheRest() throws IOException {
    FSDataOutputStream out = files.create(new Path("/data/closed"));
    out.write('a');
    out.hsync();
    out.close();

    out.flush();
    out.close();

    assertThatThrownBy(() -> out.write('b')).hasMessage("/data/closed is closed");
    assertThatThrownBy(out::hflush).hasMessage("/data/closed is closed");
    assertThatThrownBy(out::hsync).hasMessage("/data/closed is closed");
    assertThat(out.hasCapability("hsync")).isFalse();
    assertThat(HadoopMaster.store().resolve("closed")).hasContent("a");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void flushedBytesAreAtTheNameOfTheFileThatTheyReplace(boolean toDisk) throws IOException {
    Path log = new Path("/data/log-" + toDisk);
    java.nio.file.Path stored = HadoopMaster.store().resolve(log.getName());
    Files.writeString(stored, "old");
    files.setPermission(log, new FsPermission("600"));

    try (FSDataOutputStream out = files.create(log, true)) {
      for (String contents : List.of("a", "aa")) {
        out.write('a');
        if (toDisk) {
          out.hsync();
        } else {
          out.hflush();
        }
        assertThat(stored).hasContent(contents);
        assertThatThrownBy(() -> files.open(log)).hasMessageContaining("not complete");
      }
      out.write('b');
    }

    assertThat(stored).hasContent("aab");
    assertThat(files.getFileStatus(log).getLen()).isEqualTo(3);
    assertThat(files.getFileStatus(log).getPermission()).isEqualTo(new FsPermission("600"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriterThatFailsKeepsItsSyncedBytes(boolean replaces) throws IOException {
    Path log = new Path("/data/failed-" + replaces);
    if (replaces) {
      files.create(log).close();
    }
    FSDataOutputStream out = files.create(log, true);
    out.write('a');
    out.hsync();
    assertThatThrownBy(() -> out.write(new byte[1], 0, 2))
        .isInstanceOf(IndexOutOfBoundsException.class);

    assertThatThrownBy(out::hsync).hasMessageContaining("writing failed");
    assertThatThrownBy(out::close).hasMessageContaining("writing failed");
    assertThat(HadoopMaster.store().resolve(log.getName())).hasContent("a");
  }

  @Test
  void aChangeThatCannotBeMadeReportsNoSuccess() throws IOException {
    Path file = new Path("/data/attributes/file");
    files.create(file).close();

    assertThat(files.setReplication(file, (short) 2)).isTrue();
    assertThat(files.setReplication(file.getParent(), (short) 2)).isFalse();
    assertThat(files.setReplication(file.suffix("-missing"), (short) 2)).isFalse();
    files.setTimes(file, -1, 1_000);
    assertThat(
            Files.getAttribute(HadoopMaster.store().resolve("attributes/file"), "lastAccessTime"))
        .isEqualTo(FileTime.fromMillis(1_000));
    assertThatThrownBy(() -> files.setTimes(new Path("/"), -1, 1_000))
        .isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void aReadThatWouldOmitASkippedNameFails() throws Exception {
    Path top = new Path("/data/odd");
    files.create(new Path(top, "d/plain")).close();
    inStore("touch odd/d/$'m\\xfcller'");
    Path copy = new Path(HadoopMaster.directory().toString(), "odd-copy");
    Configuration allowing = HadoopMaster.configuration();
    allowing.set("fs.cadastre.allow.skipped", "true");

    try (FileSystem lenient = FileSystem.newInstance(URI.create("cadastre:///"), allowing)) {
      for (ThrowingCallable read :
          List.<ThrowingCallable>of(
              () -> files.copyToLocalFile(top, copy),
              () -> RemoteIterators.toList(files.listFiles(top, true)),
              () -> files.globStatus(new Path(top, "*/m*")),
              () -> files.getContentSummary(top))) {
        assertThatThrownBy(read)
            .hasMessageContaining("not UTF-8")
            .hasMessageContaining("allow.skipped=true");
      }
      assertThat(files.listStatus(top)).hasSize(1);
      assertThat(RemoteIterators.toList(lenient.listFiles(top, true))).hasSize(1);
    } finally {
      inStore("rm -r odd");
      assertThat(files.exists(top)).isFalse();
    }
  }

  /** Java cannot name a file in another encoding. */
  private static void inStore(String command) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", command);
    assertThat(shell.directory(HadoopMaster.store().toFile()).start().waitFor()).isZero();
  }

  @Test
  void aNullPermissionMeansTheDefault() throws IOException {
    Path directory = new Path("/data/defaults");
    files.mkdirs(directory, null);
    files.create(new Path(directory, "a"), null, false, 512, (short) 1, 512, null).close();
    files
        .createNonRecursive(new Path(directory, "b"), null, false, 512, (short) 1, 512, null)
        .close();

    assertThat(files.getFileStatus(directory).getPermission()).hasToString("rwxr-x---");
    assertThat(files.listStatus(directory))
        .extracting(file -> file.getPermission().toString())
        .containsExactly("rw-r-----", "rw-r-----");
  }

  /** Trino wraps every file system like this. */
  static final class WrappedLocal extends FilterFileSystem {
    WrappedLocal() {
      super(new LocalFileSystem());
    }
  }

  @Test
  void aWrappedLocalFileSystemLeavesNoChecksumFiles() throws IOException {
    Configuration configuration = HadoopMaster.configuration();
    configuration.setClass("fs.file.impl", WrappedLocal.class, FileSystem.class);
    configuration.setBoolean("fs.file.impl.disable.cache", true);
    try (FileSystem trino = FileSystem.newInstance(files.getUri(), configuration)) {
      trino.create(new Path("/data/wrapped/f")).close();
    }

    assertThat(HadoopMaster.store().resolve("wrapped").toFile().list()).containsExactly("f");
  }

  @Test
  void aFileMovesIntoAMountPoint() throws IOException {
    files.create(new Path("/data/lower/lifted")).close();

    assertThat(files.rename(new Path("/data/lower/lifted"), new Path("/data"))).isTrue();
    assertThat(files.rename(new Path("/data/lifted"), new Path("/data"))).isTrue();

    assertThat(HadoopMaster.store().resolve("lifted")).exists();
    assertThatThrownBy(() -> files.rename(new Path("/data"), new Path("/renamed")))
        .hasMessageContaining("mount point");
  }

  @Test
  void aRenameIntoTheSourceReturnsFalse() throws IOException {
    files.mkdirs(new Path("/data/outer"));

    assertThat(files.rename(new Path("/data/outer"), new Path("/data/outer/inner"))).isFalse();
  }

  @Test
  void aDirectoryThatWasNeverListedCanBeDeleted() throws IOException {
    java.nio.file.Path table = HadoopMaster.mountAtItsOwnPath("unlisted").resolve("table");
    Files.writeString(Files.createDirectories(table.resolve("day=1")).resolve("f"), "rows");

    assertThat(files.delete(new Path(table.toString()), true)).isTrue();

    assertThat(table).doesNotExist();
  }
}
