package io.cadastre.hadoop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.io.retry.RetryPolicies;
import org.apache.hadoop.mapreduce.MapContext;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.mapreduce.lib.map.WrappedMapper;
import org.apache.hadoop.mapreduce.task.MapContextImpl;
import org.apache.hadoop.mapreduce.task.TaskAttemptContextImpl;
import org.apache.hadoop.tools.CopyListingFileStatus;
import org.apache.hadoop.tools.DistCpConstants;
import org.apache.hadoop.tools.DistCpOptions;
import org.apache.hadoop.tools.mapred.CopyMapper;
import org.apache.hadoop.tools.mapred.RetriableFileCopyCommand;
import org.apache.hadoop.util.Progressable;
import org.apache.hadoop.util.VersionInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The oldest Hadoop calls the methods that the client recognizes. A subclass runs the newest. */
@DisabledIf("isHadoopTooOldForThisJava")
class RoutineTest {
  static boolean isHadoopTooOldForThisJava() {
    return Runtime.version().feature() > 17 && VersionInfo.getVersion().startsWith("3.3.");
  }

  private static final String UNREADABLE = "unreadable";
  private static final List<String> CALLS = new ArrayList<>();
  private static final List<Routine> OPENS = new ArrayList<>();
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

    /** Keeps the shell away from the trash of the user who runs the test. */
    @Override
    public Collection<FileStatus> getTrashRoots(boolean allUsers) {
      return List.of();
    }

    @Override
    public FileSystem[] getChildFileSystems() {
      CALLS.add(Routine.current().expunges() ? "expunge" : "ordinary");
      return null;
    }

    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
      OPENS.add(Routine.current());
      FSDataInputStream in = super.open(path, bufferSize);
      if (path.getName().equals(UNREADABLE)) {
        in.close();
      }
      return in;
    }

    @Override
    public FSDataOutputStream create(
        Path path,
        FsPermission mode,
        EnumSet<CreateFlag> flags,
        int bufferSize,
        short replication,
        long blockSize,
        Progressable progress,
        Options.ChecksumOpt checksum)
        throws IOException {
      return new FSDataOutputStream(create(path), null) {
        @Override
        public void close() throws IOException {
          recordClose();
          super.close();
        }
      };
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
    OPENS.clear();
    start = null;
    configuration.setClass("fs.file.impl", Recording.class, FileSystem.class);
    configuration.setBoolean("fs.file.impl.disable.cache", true);
    Files.createDirectory(directory.resolve("out"));
    for (String name : List.of("a", "b", "c", "out/a")) {
      Files.writeString(directory.resolve(name), name);
    }
  }

  private static void recordClose() {
    CALLS.add(Routine.current().closesAfterFailure() ? "failed" : "finished");
  }

  private Path at(String name) {
    return new Path("file://" + directory.resolve(name));
  }

  @Test
  void everyMethodExists() throws ClassNotFoundException {
    for (Routine.Method method : Routine.Method.values()) {
      assertThat(Class.forName(method.type).getDeclaredMethods())
          .extracting(Method::getName)
          .contains(method.method);
    }
    assertThat(unrecognized(getClass().getClassLoader())).isEmpty();
  }

  @Test
  void aMissingClassCountsOnlyIfItsProgramIsThere() {
    assertThat(unrecognized(without("org.apache.hadoop.tools."))).isEmpty();
    assertThat(unrecognized(without("org.apache.hadoop.tools.mapred.")))
        .containsExactly("org.apache.hadoop.tools.mapred");
  }

  /** A list, because the AssertJ of Hadoop's own tests has no assertion for a collection. */
  private static List<String> unrecognized(ClassLoader hadoop) {
    return List.copyOf(RoutineCheck.findUnrecognized(hadoop));
  }

  private ClassLoader without(String prefix) {
    return new ClassLoader(getClass().getClassLoader()) {
      @Override
      protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith(prefix)) {
          throw new ClassNotFoundException(name);
        }
        return super.loadClass(name, resolve);
      }
    };
  }

  @Test
  void theShellCopiesAFileBelowItsDirectory() throws Exception {
    new FsShell(configuration).run(new String[] {"-cp", "" + at("b"), "" + at("copy")});
    new FsShell(configuration).run(new String[] {"-cp", "" + at("out"), "" + at("tree")});

    assertThat(OPENS).hasSize(2).allMatch(Routine::copiesInShell);
    assertThat(OPENS.get(1).depth).isEqualTo(OPENS.get(0).depth + 1);
  }

  @Test
  void theShellExpunges() throws Exception {
    new FsShell(configuration).run(new String[] {"-expunge"});

    assertThat(CALLS).containsExactly("expunge");
  }

  /** Runs the part of a map task that copies one file. */
  private void distcp(String source, String target) throws Exception {
    configuration.set(DistCpConstants.CONF_LABEL_TARGET_WORK_PATH, at("").toString());
    configuration.set(DistCpConstants.CONF_LABEL_PRESERVE_STATUS, "");
    FileStatus status = at(source).getFileSystem(configuration).getFileStatus(at(source));
    TaskAttemptContextImpl.DummyReporter reporter = new TaskAttemptContextImpl.DummyReporter();
    MapContext<Object, Object, Object, Object> task =
        new MapContextImpl<>(configuration, new TaskAttemptID(), null, null, null, reporter, null);
    List<Object> arguments = new ArrayList<>();
    Collections.addAll(
        arguments,
        new CopyListingFileStatus(status),
        at(target),
        new WrappedMapper<>().getMapContext(task),
        EnumSet.noneOf(DistCpOptions.FileAttribute.class));
    if (!VersionInfo.getVersion().startsWith("3.3.")) {
      arguments.add(status);
    }
    // The constructor is public, but the type of its last parameter is not.
    Class<?> action = Class.forName(CopyMapper.class.getName() + "$FileAction");
    Object overwrite =
        Arrays.stream(action.getEnumConstants())
            .filter(constant -> constant.toString().equals("OVERWRITE"))
            .findFirst()
            .orElseThrow();
    RetriableFileCopyCommand.class
        .getConstructor(boolean.class, String.class, action)
        .newInstance(true, "test", overwrite)
        .setRetryPolicy(RetryPolicies.TRY_ONCE_THEN_FAIL)
        .execute(arguments.toArray());
  }

  @Test
  void distcpDeletesItsTargetBeforeTheRename() throws Exception {
    distcp("b", "c");

    assertThat(CALLS).containsExactly("finished", "target", "ordinary");
    assertThat(directory.resolve("c")).hasContent("b");
  }

  @Test
  void distcpClosesAfterAFailedRead() throws IOException {
    Files.writeString(directory.resolve(UNREADABLE), "a");

    assertThatThrownBy(() -> distcp(UNREADABLE, "c")).isInstanceOf(IOException.class);
    assertThat(CALLS).containsExactly("failed", "ordinary");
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
            recordClose();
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
