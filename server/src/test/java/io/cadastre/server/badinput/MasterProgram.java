package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.Main;
import io.cadastre.core.config.MasterJvm;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.Trees;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code cadastre master start} as a process of its own, as a service manager would run it. */
public final class MasterProgram {
  private static final String NOBODY = "65534";

  private final Path work;
  private final List<String> prefix;
  private final String classPath;
  private int runs;

  private MasterProgram(Path work, List<String> prefix, String classPath) {
    this.work = work;
    this.prefix = prefix;
    this.classPath = classPath;
  }

  /**
   * As the user who runs the tests.
   *
   * @param work where it keeps what it says
   */
  public static MasterProgram in(Path work) throws IOException {
    Files.copy(Path.of("../conf/log4j2.xml"), work.resolve("log4j2.xml"));
    return new MasterProgram(work, List.of(), ownClassPath());
  }

  /**
   * As a user whom permissions bind; the test is skipped, with the reason, if there is none. The
   * classes are copied: that user may not be able to read where the build lies.
   */
  static MasterProgram asNobody(Path work) throws IOException {
    if (!System.getProperty("user.name").equals("root")) {
      return in(work);
    }
    Trees.mode(work, "rwxrwxrwx");
    Path logs = Files.copy(Path.of("../conf/log4j2.xml"), work.resolve("log4j2.xml"));
    Trees.mode(logs, "rw-r--r--");
    List<String> copies = new ArrayList<>();
    Path classes = Files.createDirectory(work.resolve("classes"));
    for (String part : ownClassPath().split(File.pathSeparator)) {
      if (Files.exists(Path.of(part))) {
        copies.add(Trees.copy(Path.of(part), classes.resolve(copies.size() + ".jar")).toString());
      }
    }
    Trees.modes(classes, "rwxr-xr-x");
    return new MasterProgram(
        work,
        List.of(
            Tool.SETPRIV.path().toString(),
            "--reuid=" + NOBODY,
            "--regid=" + NOBODY,
            "--clear-groups"),
        String.join(File.pathSeparator, copies));
  }

  /** Whole paths: the program runs in a directory of its own. */
  public static String ownClassPath() {
    String own = System.getProperty("java.class.path");
    String[] parts = System.getProperty("surefire.test.class.path", own).split(File.pathSeparator);
    return Stream.of(parts)
        .map(part -> Path.of(part).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Runs it to its end; fails the test if that does not come. */
  Said run(String... arguments) throws IOException, InterruptedException {
    Running master = start(arguments);
    return master.end();
  }

  /** Starts it; close what you get. */
  public Running start(String... arguments) throws IOException {
    return start(Main.class, arguments);
  }

  /** Starts it through a class that passes its arguments on to {@link Main}. */
  Running start(Class<?> main, String... arguments) throws IOException {
    List<String> command = java();
    command.addAll(List.of(main.getName(), "master", "start"));
    command.addAll(List.of(arguments));
    return new Running(command, work.resolve("run-" + runs++));
  }

  /** What a file test says for that user: `-r` or `-x` of test(1). */
  boolean may(String test, Path path) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("test", test, path.toString()));
    return new ProcessBuilder(command).start().waitFor() == 0;
  }

  private List<String> java() {
    List<String> command = new ArrayList<>(prefix);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(MasterJvm.ACCESS_OPTIONS);
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-Xmx256m",
            "-XX:+ExitOnOutOfMemoryError",
            "-Dfile.encoding=UTF-8",
            "-Duser.home=" + work,
            "-Dcadastre.logs.dir=" + work.resolve("logs"),
            "-Dlog4j2.configurationFile=" + work.resolve("log4j2.xml"),
            "-cp",
            classPath));
    return command;
  }

  /** A master that may still be starting, may run, or may have ended. */
  public static final class Running implements AutoCloseable {
    private final Process process;
    private final Path out;
    private final Path err;

    private Running(List<String> command, Path output) throws IOException {
      out = output.resolveSibling(output.getFileName() + ".out");
      err = output.resolveSibling(output.getFileName() + ".err");
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
      builder.directory(output.getParent().toFile());
      builder.environment().put("LC_ALL", "C.UTF-8");
      process = builder.start();
    }

    /** Waits until it ends by itself. */
    public Said end() throws InterruptedException {
      try {
        assertThat(process.waitFor(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS))
            .as("the master ended by itself; it said: %s", read(err))
            .isTrue();
        return new Said(process.exitValue(), read(out), read(err));
      } finally {
        process.destroyForcibly();
      }
    }

    /** The CPU time of the process so far. */
    Duration cpuTime() {
      return process.info().totalCpuDuration().orElseThrow(() -> new AssertionError(said()));
    }

    boolean ended() {
      return !process.isAlive();
    }

    /** Stops it in the middle of whatever it does; its ports still take connections. */
    void pause() throws IOException, InterruptedException {
      signal("STOP");
    }

    void resume() throws IOException, InterruptedException {
      signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start();
      assertThat(kill.waitFor()).isZero();
    }

    /** What it has said so far on both streams. */
    String said() {
      return read(out) + read(err);
    }

    /** Asks it to stop, as an operator or a service manager does, and waits until it has. */
    Said stop() throws InterruptedException {
      process.destroy();
      return end();
    }

    private static String read(Path file) {
      try {
        return Files.readString(file);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      process.destroyForcibly();
      try {
        process.waitFor();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
