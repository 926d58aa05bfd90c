package io.cadastre.hadoop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The oldest Hadoop has the methods that the client recognizes. Other tests run the newest. */
class RoutineTest {
  private static final List<String> CALLS = new ArrayList<>();
  private static Routine start;

  private final Configuration configuration = new Configuration();
  private java.nio.file.Path directory;

  public static final class Recording extends LocalFileSystem {
    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
      if (start == null && path.getName().equals("out") && Routine.current().startsBatch()) {
        start = Routine.current();
      }
      return super.getFileStatus(path);
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
      Routine routine = Routine.current();
      CALLS.add(
          (routine.deletesSource() ? "source" : routine.promotes() ? "target" : "ordinary")
              + (start != null && routine.continuesBatch(start) ? " in a batch" : ""));
      return super.delete(path, recursive);
    }
  }

  @BeforeEach
  void prepare(@TempDir java.nio.file.Path temporary) throws IOException {
    directory = temporary;
    CALLS.clear();
    start = null;
    configuration.setClass("fs.file.impl", Recording.class, FileSystem.class);
    configuration.setBoolean("fs.file.impl.disable.cache", true);
    Files.createDirectory(directory.resolve("out"));
    for (String name : List.of("a", "b", "c", "out/a")) {
      Files.writeString(directory.resolve(name), name);
    }
  }

  private Path at(String name) {
    return new Path("file://" + directory.resolve(name));
  }

  @Test
  void theDeletesOfAMoveDifferFromOthers() throws IOException {
    FileSystem files = at("").getFileSystem(configuration);
    for (Path[] sources : List.of(new Path[] {at("a"), at("b")}, new Path[] {at("c")})) {
      FileUtil.copy(files, sources, files, at("out"), true, true, configuration);
    }
    files.delete(at("out"), true);

    assertThat(CALLS)
        .containsExactly("source in a batch", "source in a batch", "source", "ordinary");
  }

  @Test
  void theShellDeletesItsTargetBeforeTheRename() throws Exception {
    new FsShell(configuration).run(new String[] {"-put", "-f", "" + at("a"), "" + at("out")});

    assertThat(CALLS).containsExactly("target in a batch");
  }

  @Test
  void onlyAFailedCopyClosesAfterFailure() throws IOException {
    OutputStream out =
        new OutputStream() {
          @Override
          public void write(int value) {}

          @Override
          public void close() {
            CALLS.add(Routine.current().closesAfterFailure() ? "failed" : "finished");
          }
        };
    InputStream closed = InputStream.nullInputStream();
    closed.close();

    IOUtils.copyBytes(InputStream.nullInputStream(), out, configuration);
    IOUtils.closeStream(out);
    assertThatThrownBy(() -> IOUtils.copyBytes(closed, out, configuration))
        .isInstanceOf(IOException.class);

    assertThat(CALLS).containsExactly("finished", "finished", "failed");
  }
}
