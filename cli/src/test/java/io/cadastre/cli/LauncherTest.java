package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.MasterJvm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script `bin/cadastre`, with a java that only says how it was called. */
class LauncherTest {
  private static final Path SCRIPT = Path.of("..", "dist", "src", "dist", "bin", "cadastre");

  @TempDir Path directory;
  private String javaVersion = "25.0.3";

  private String run(List<String> words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("/bin/sh", SCRIPT.toString()));
    command.addAll(words);
    return run(0, command);
  }

  private String run(int exit, List<String> command) throws IOException, InterruptedException {
    return run(exit, "#!/bin/sh\necho \"$@\"\n", command);
  }

  private String run(int exit, String program, List<String> command)
      throws IOException, InterruptedException {
    Path java = directory.resolve("bin").resolve("java");
    Files.createDirectories(java.getParent());
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"" + javaVersion + "\"\n");
    Files.writeString(java, program);
    Files.setLastModifiedTime(java, FileTime.fromMillis(0));
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", directory.toString());
    builder.environment().put("CADASTRE_MASTER_OPTS", "-as-master");
    builder.environment().put("CADASTRE_CLI_OPTS", "-as-command");
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(exit);
    return said;
  }

  @ParameterizedTest
  @CsvSource({
    "master start, true",
    "master start --conf file, true",
    "--conf file master start, true",
    "--conf=file --json master start, true",
    "-D a=b -Dc=d --conf file --user me master start, true",
    "master --timeout 5s start, true",
    "-o json master start, true",
    "fs ls /, false",
    "fs mv master start, false",
    "--conf master fs ls start, false",
    "--user master version start, false",
    "local start, false"
  })
  void onlyAMasterGetsTheFlagsAndTheLogsOfOne(String line, boolean master)
      throws IOException, InterruptedException {
    String said = run(List.of(line.split(" ")));
    assertThat(said.contains("-as-master")).isEqualTo(master);
    assertThat(said.contains("-as-command")).isNotEqualTo(master);
    assertThat(said.contains("conf/log4j2.xml")).isEqualTo(master);
    assertThat(said).contains("-Dcadastre.cli.stdout.terminal=false");
    assertThat(said).endsWith("io.cadastre.cli.Main " + line + "\n");
  }

  @ParameterizedTest
  @CsvSource({
    "journal restore, true",
    "--json journal verify, true",
    "quorum recover, true",
    "quorum info, false",
    "fs ls journal, false"
  })
  void commandsThatHashANamespaceGetTheOptimizingCompiler(String line, boolean optimizing)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("env", "CADASTRE_CLI_OPTS=", "/bin/sh", SCRIPT.toString()));
    command.addAll(List.of(line.split(" ")));
    assertThat(run(0, command).contains("-XX:TieredStopAtLevel=1")).isNotEqualTo(optimizing);
  }

  @ParameterizedTest
  @CsvSource({
    "fs ls /, -as-command, true",
    "--json health, -as-command, true",
    "fs ls /, -Dcadastre.logs.level=DEBUG, false",
    "journal verify, -as-command, false",
    "master start, -as-command, false"
  })
  void shortCommandsDoWithoutAConfigurationOfLogs(String line, String options, boolean light)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env", "CADASTRE_CLI_OPTS=" + options));
    command.addAll(List.of("/bin/sh", SCRIPT.toString()));
    command.addAll(List.of(line.split(" ")));
    assertThat(run(0, command).contains("log4j.simple.SimpleLoggerContextFactory"))
        .isEqualTo(light);
  }

  @ParameterizedTest
  @CsvSource({"a, b, a", "'', b, b", "'', '', unset"})
  void theAwsProfileIsChosenAsByTheAwsCommandLine(String profile, String fallback, String chosen)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "AWS_PROFILE=" + profile, "AWS_DEFAULT_PROFILE=" + fallback));
    command.addAll(List.of("/bin/sh", SCRIPT.toString(), "journal", "copy"));
    assertThat(run(0, "#!/bin/sh\necho \"${AWS_PROFILE-unset}\"\n", command))
        .isEqualTo(chosen + "\n");
  }

  /** Starts a master with a java that sizes it with the real class, and otherwise echoes. */
  private String sized(int exit, String memory) throws IOException, InterruptedException {
    String java =
        """
        #!/bin/sh
        for word; do case $word in -Dcadastre.memory=*) memory=$word ;; esac; done
        [ "$word" != %1$s ] || exec '%2$s/bin/java' "$memory" -cp '%3$s' %1$s
        echo "$@"
        """
            .formatted(
                MasterJvm.class.getName(),
                System.getProperty("java.home"),
                System.getProperty("java.class.path"));
    List<String> command =
        new ArrayList<>(
            List.of("env", "CADASTRE_MASTER_OPTS=", "CADASTRE_MASTER_MEMORY=" + memory));
    command.addAll(List.of("/bin/sh", SCRIPT.toString(), "master", "start"));
    return run(exit, java, command);
  }

  @Test
  void aMasterIsSizedForTheMemoryThatItIsGiven() throws IOException, InterruptedException {
    assertThat(sized(0, "1 GB")).contains(" -Xms384m -Xmx384m ").contains("cadastre.memory=1 GB");
    assertThat(sized(2, "4"))
        .contains("CADASTRE_MASTER_MEMORY", "'4'", "512MB")
        .doesNotContain("io.cadastre.cli.Main");
  }

  @ParameterizedTest
  @CsvSource({"'', 2", "8, 8"})
  void aMasterGetsTwoMallocArenasUnlessTheEnvironmentSetsTheNumber(String given, String used)
      throws IOException, InterruptedException {
    List<String> command =
        List.of(
            "env", "MALLOC_ARENA_MAX=" + given, "/bin/sh", SCRIPT.toString(), "master", "start");
    assertThat(run(0, "#!/bin/sh\necho \"$MALLOC_ARENA_MAX\"\n", command)).isEqualTo(used + "\n");
  }

  /** With a java that makes the archive it is asked for, unless it fails. */
  @Test
  void theFirstCommandThatWorksLeavesAnArchiveOfClassesForTheNext() throws Exception {
    Path script = install();
    Path lib = directory.resolve("installation/lib");
    Files.writeString(lib.resolve("cadastre-cli.jar"), "a");
    String java =
        """
        #!/bin/sh
        echo "$@"
        for word in "$@"; do
          case $word in
            -XX:ArchiveClassesAtExit=*) : > "${word#*=}" ;;
            fails) exit 5 ;;
          esac
        done
        """;
    assertThat(run(5, java, script, "fs", "fails")).contains("-XX:ArchiveClassesAtExit=" + lib);
    assertThat(archives(lib)).isEmpty();
    assertThat(run(0, java, script, "fs", "ls", "/")).contains("-XX:ArchiveClassesAtExit=" + lib);
    List<Path> first = archives(lib);
    assertThat(first).hasSize(1);
    assertThat(run(0, java, script, "quorum", "info"))
        .contains("-XX:SharedArchiveFile=" + first.get(0));
    assertThat(run(0, java, script, "master", "start")).doesNotContain("Archive");

    Files.writeString(lib.resolve("cadastre-cli.jar"), "another build");
    assertThat(run(0, java, script, "fs", "ls", "/")).contains("-XX:ArchiveClassesAtExit=" + lib);
    assertThat(archives(lib)).hasSize(1).doesNotContainAnyElementsOf(first);
  }

  /** An archive is valid for one order of the libraries, and a file system lists them in any. */
  @Test
  void theClassPathIsSorted() throws Exception {
    Path script = install();
    Path lib = script.getParent().resolveSibling("lib").toRealPath();
    for (String name : List.of("c.jar", "a.jar", "commit.txt", "b.jar")) {
      Files.createFile(lib.resolve(name));
    }
    assertThat(run(0, "#!/bin/sh\necho \"$@\"\n", script, "master", "start"))
        .contains(" -cp %1$s/a.jar:%1$s/b.jar:%1$s/c.jar io.cadastre.cli.Main".formatted(lib));
  }

  /** The archive of an image must also be found by another user, in another time zone. */
  @Test
  void theNameOfTheArchiveDependsOnlyOnWhatJavaChecks() throws Exception {
    Path script = install();
    Path jar = Files.createFile(script.getParent().resolveSibling("lib/cadastre-cli.jar"));
    String first = archiveName(script, "TZ=UTC0");
    assertThat(first).contains("/lib/cli-");
    Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("r--r--r--"));
    assertThat(archiveName(script, "TZ=JST-9")).isEqualTo(first);
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000));
    assertThat(archiveName(script, "TZ=UTC0")).isNotEqualTo(first);
  }

  private String archiveName(Path script, String variable) throws Exception {
    String java =
        """
        #!/bin/sh
        for word; do
          case $word in -XX:ArchiveClassesAtExit=*) : > "${word#*=}" ;; esac
          case $word in *.jsa*) name=${word#*=} && echo "${name%.jsa*}" ;; esac
        done
        """;
    return run(0, java, List.of("env", variable, "/bin/sh", script.toString(), "fs", "ls"));
  }

  /** Copies the script into an installation without libraries. */
  private Path install() throws IOException {
    Files.createDirectories(directory.resolve("installation/lib"));
    Path bin = Files.createDirectories(directory.resolve("installation/bin"));
    return Files.copy(SCRIPT, bin.resolve("cadastre"));
  }

  /** With the real Java, which has started once it searches the empty jar for the main class. */
  @ParameterizedTest
  @CsvSource({
    "CADASTRE_CLI_OPTS=-Xshare:off",
    "_JAVA_OPTIONS=-Xshare:off",
    "CADASTRE_CLI_OPTS=-XX:SharedArchiveFile=/no/classes.jsa"
  })
  void commandsStartOnAJavaWithoutItsOwnArchive(String variable) throws Exception {
    Path script = install();
    Path lib = directory.resolve("installation/lib");
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    new JarOutputStream(Files.newOutputStream(lib.resolve("cadastre-cli.jar")), manifest).close();
    List<String> command =
        List.of(
            "env",
            "JAVA_HOME=" + System.getProperty("java.home"),
            "CADASTRE_CLI_OPTS=",
            variable,
            "/bin/sh",
            script.toString(),
            "fs",
            "ls",
            "/");
    assertThat(run(1, command)).contains("Could not find or load main class io.cadastre.cli.Main");
    assertThat(archives(lib)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"25, fs ls /", "26.0.1, master start"})
  void javaDoesNotWarnAboutNativeAccess(String version, String line) throws Exception {
    javaVersion = version;
    assertThat(run(List.of(line.split(" "))))
        .contains("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");
  }

  @Test
  void anOlderJavaIsRefused() throws Exception {
    javaVersion = "21.0.4";
    assertThat(run(8, "#!/bin/sh\n", List.of("/bin/sh", SCRIPT.toString(), "health")))
        .contains("is Java 21; Java 25 or newer is needed");
  }

  private String run(int exit, String java, Path script, String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of("/bin/sh", script.toString()));
    command.addAll(List.of(words));
    return run(exit, java, command);
  }

  private static List<Path> archives(Path lib) throws IOException {
    try (Stream<Path> files = Files.list(lib)) {
      return files.filter(file -> file.toString().contains(".jsa")).toList();
    }
  }

  /**
   * Covers an argument that is not UTF-8: {@code fs mkdir $'/a\377'}. The launcher rejects the
   * argument and does not run the command. The exit code is 2. Java would replace the byte with
   * U+FFFD, and create a directory of another name.
   */
  @Test
  @Tag("bad-input:path.argument")
  void anArgumentThatIsNotUtf8() throws IOException, InterruptedException {
    // A process cannot be given such bytes from Java.
    String shell = "exec /bin/sh \"$0\" fs mkdir \"$(printf '/a\\377b')\"";
    String said = run(2, List.of("/bin/sh", "-c", shell, SCRIPT.toString()));
    assertThat(said)
        .isEqualTo(
            "cadastre: An argument is not UTF-8, which Cadastre requires for all names. Nothing was done.\n");
    assertThat(run(List.of("fs", "mkdir", "/a\u00e9\u6728\ud83d\ude00\ufffd")))
        .contains("/a\u00e9\u6728");
  }
}
