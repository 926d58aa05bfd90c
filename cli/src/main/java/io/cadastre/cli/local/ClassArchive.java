package io.cadastre.cli.local;

import io.cadastre.core.config.MasterJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/**
 * The JVM's archive of the classes that a master loads: an AOT cache, which also has the profiles
 * for the JIT compilers, or for tests a class data archive. It is beside the libraries, as {@code
 * master-VERSION-CONTENT.jsa} or {@code .aot}. The JVM ignores an archive if a library has another
 * size or time, so the name covers those. It also covers the contents of our own libraries, because
 * two builds may share size and time. Used by one thread.
 *
 * <p>The training run starts three masters twice, because elections, replication and recovery load
 * classes that an empty master does not. The archive of commands builds on the JVM's own: a
 * complete one saves little CPU time, and the first command would wait for a second JVM to build
 * it.
 */
public final class ClassArchive {
  private static final String REHEARSAL_MAIN = "io.cadastre.server.bootstrap.StartRehearsal";
  private static final String REHEARSAL_FAILED = "The temporary cluster failed: ";
  private static final Duration REHEARSAL_TIMEOUT = Duration.ofSeconds(90);

  /** After a timeout the host is too busy, and another rehearsal would delay every start. */
  private static final Duration RETRY_AFTER_TIMEOUT = Duration.ofHours(1);

  /**
   * Java 25 runs the machine code of an AOT cache on any CPU, and crashes if that lacks an
   * instruction (JDK-8388703). A later Java may drop the diagnostic option.
   */
  private static final List<String> WITHOUT_MACHINE_CODE =
      List.of(
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTAdapterCaching");

  private final List<Path> jars = new ArrayList<>();
  private final String classPath;
  private final Optional<Path> file;
  private final boolean canBeMade;
  private final boolean aot;

  /**
   * @param classPath as masters are started with it
   */
  public ClassArchive(String classPath) {
    this(classPath, System.getProperty("java.vm.info", ""));
  }

  /**
   * @param vmInfo has the word "sharing" if the JVM uses its own archive, on which ours builds
   */
  ClassArchive(String classPath, String vmInfo) {
    this(classPath, vmInfo, false);
  }

  /** The archive that {@code master prepare} builds. */
  static ClassArchive best(String classPath) {
    return new ClassArchive(classPath, System.getProperty("java.vm.info", ""), true);
  }

  /** Prints the JVM option for the archive, if it exists; {@code bin/cadastre} runs this. */
  public static void main(String[] arguments) {
    best(System.getProperty("java.class.path")).options().stream()
        .limit(1)
        .forEach(System.out::println);
  }

  ClassArchive(String classPath, String vmInfo, boolean aot) {
    this.aot = aot;
    this.classPath = classPath;
    this.canBeMade = vmInfo.contains("sharing");
    boolean onlyJars = true;
    for (String part : classPath.split(File.pathSeparator)) {
      onlyJars &= part.endsWith(".jar");
      jars.add(Path.of(part));
    }
    this.file = onlyJars ? name() : Optional.empty();
  }

  /** Nothing if a library cannot be read. */
  private Optional<Path> name() {
    CRC32 content = new CRC32();
    try {
      for (Path jar : jars) {
        content.update(jar.toString().getBytes(StandardCharsets.UTF_8));
        content.update(Long.toString(Files.size(jar)).getBytes(StandardCharsets.UTF_8));
        // The JVM compares whole seconds, and the layers of an image keep no more.
        long seconds = Files.getLastModifiedTime(jar).to(TimeUnit.SECONDS);
        content.update(Long.toString(seconds).getBytes(StandardCharsets.UTF_8));
        // Ours are built anew under the same name and, so that builds are alike, with the same
        // time.
        if (jar.getFileName().toString().startsWith("cadastre-")) {
          content.update(Files.readAllBytes(jar));
        }
      }
    } catch (IOException e) {
      return Optional.empty();
    }
    String version = System.getProperty("java.vm.version").replaceAll("[^A-Za-z0-9.]", "-");
    String name = "master-" + version + "-" + Long.toHexString(content.getValue()) + extension();
    return Optional.of(jars.get(0).toAbsolutePath().resolveSibling(name));
  }

  private String extension() {
    return aot ? ".aot" : ".jsa";
  }

  /** Where the archive of these libraries lies, if they can have one. */
  Optional<Path> file() {
    return file;
  }

  /** Options of a master's JVM; none if there is no archive. */
  public List<String> options() {
    return file.filter(Files::isReadable)
        .map(found ->
            List.of((aot ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + found, "-Xlog:cds*=off"))
        .orElse(List.of());
  }

  /** Whether {@link #prepare} would do anything: there is no archive of these very libraries. */
  public boolean isMissing() {
    return canBeMade
        && file.isPresent()
        && Files.isWritable(file.get().getParent())
        && !Files.exists(file.get())
        && !timedOutRecently(file.get());
  }

  private static Path timeoutMarker(Path archive) {
    return archive.resolveSibling(archive.getFileName() + ".timeout");
  }

  private static boolean timedOutRecently(Path archive) {
    long millis = timeoutMarker(archive).toFile().lastModified();
    return millis > System.currentTimeMillis() - RETRY_AFTER_TIMEOUT.toMillis();
  }

  /**
   * Makes the archive if it is missing: starts three masters in a directory for temporary files,
   * twice, and stops them again; a quarter of a minute. What goes wrong is not worth a failure:
   * masters start without it.
   *
   * @param options of a master's JVM that decide which classes it loads, such as its logging
   */
  public void prepare(List<String> options) throws InterruptedException {
    prepare(options, REHEARSAL_TIMEOUT);
  }

  /** Returns why the rehearsal failed, if it ran and the cause is known. */
  Optional<String> prepare(List<String> options, Duration timeout) throws InterruptedException {
    if (!isMissing()) {
      return Optional.empty();
    }
    Path target = file.orElseThrow();
    Path work = null;
    try {
      deleteOlder(target);
      work = Files.createTempDirectory(target.getParent(), ".master-");
      Path made = work.resolve("made" + extension());
      Process rehearsal =
          new ProcessBuilder(rehearsal(options, made))
              .redirectErrorStream(true)
              .redirectOutput(work.resolve("out.log").toFile())
              .start();
      if (!rehearsal.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        rehearsal.destroyForcibly().waitFor();
        Files.write(timeoutMarker(target), new byte[0]);
        return Optional.of(REHEARSAL_FAILED + "it took more than " + timeout.toSeconds() + " s");
      }
      if (rehearsal.exitValue() == 0 && Files.exists(made)) {
        Files.move(made, target, StandardCopyOption.ATOMIC_MOVE);
      }
      return new String(Files.readAllBytes(work.resolve("out.log")), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(REHEARSAL_FAILED))
          .findFirst();
    } catch (IOException e) {
      return Optional.of(e.toString());
    } finally {
      delete(work);
    }
  }

  /** The command that makes an archive. It keeps its other files in the same directory. */
  List<String> rehearsal(List<String> options, Path made) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:+UseParallelGC"));
    command.addAll(MasterJvm.ACCESS_OPTIONS);
    command.add((aot ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=") + made);
    // A class data archive has no profiles, so the optimizing compiler would only take time.
    command.addAll(aot ? WITHOUT_MACHINE_CODE : List.of("-XX:TieredStopAtLevel=1"));
    command.add("-Djava.io.tmpdir=" + made.getParent());
    command.add("-Dcadastre.logs.dir=" + made.getParent());
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, REHEARSAL_MAIN));
    command.addAll(aot ? List.of("--listings") : List.of());
    return command;
  }

  /** Archives of other JVMs and of earlier libraries, and markers of timeouts. */
  private void deleteOlder(Path target) throws IOException {
    try (DirectoryStream<Path> others =
        Files.newDirectoryStream(target.getParent(), "master-*" + extension() + "{,.timeout}")) {
      for (Path other : others) {
        Files.delete(other);
      }
    }
  }

  private static void delete(Path work) {
    if (work == null) {
      return;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(work)) {
      for (Path left : files) {
        if (Files.isRegularFile(left)) {
          Files.delete(left);
        }
      }
      Files.delete(work);
    } catch (IOException e) {
      // Leftovers of a rehearsal that was killed; harmless.
    }
  }
}
