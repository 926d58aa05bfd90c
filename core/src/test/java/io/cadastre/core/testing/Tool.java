package io.cadastre.core.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The programs that tests use beyond a JDK. A test declares each with {@link Needs}, and gets it
 * from {@link #path}. scripts/lib/test-tools.sh searches the same places.
 */
public enum Tool {
  AXE_CORE("axe-core; .ci/run installs it"),
  AZURITE("azurite-blob; scripts/test --stores --store azurite installs it"),
  CEPH("radosgw; scripts/test --stores --store ceph installs it"),
  CHROMIUM("chromium"),
  DEBIAN_FSSPEC("Debian's python3-fsspec and python3-pytest"),
  FSSPEC("a Python with fsspec and pytest"),
  GARAGE("garage; scripts/test --stores --store garage installs it"),
  GNU_COREUTILS("GNU coreutils"),
  JAVA_17("Java 17 as the tests' own JVM, for Hadoop 3.3; scripts/test chooses it"),
  JDK_25("JDK 25; the simulation runs on no other"),
  JQ("jq"),
  LZ4("lz4"),
  MINIO("minio; scripts/test --stores --store minio installs it"),
  PYTHON("python3"),
  PYTHON_AZURE("a Python with adlfs and pytest; scripts/test --stores --store azurite installs it"),
  PYTHON_NEWEST("the newest Python with fsspec and pytest; .ci/run installs it"),
  PYTHON_OLDEST("the oldest supported Python with fsspec and pytest; .ci/run installs it"),
  PYTHON_ENV("the Python of python/tests/environment.yml, in CADASTRE_TEST_PYTHON"),
  SEAWEEDFS("weed; scripts/test --stores --store seaweedfs installs it"),
  SETPRIV("setpriv, to run as another user"),
  SWIFT("swift-proxy-server; scripts/test --stores --store swift installs it");

  /** Whether this run acts as if no tool were installed; see {@link ToolCondition}. */
  static final boolean HIDDEN = Boolean.getBoolean("cadastre.test.hide.tools");

  private static final Path DEBIAN_PYTHON = Path.of("/usr/bin/python3");
  private static final Map<Tool, Optional<Path>> FOUND = new ConcurrentHashMap<>();

  private final String description;

  Tool(String description) {
    this.description = description;
  }

  /** For a test that checks less without the tool. Any other test uses {@link Needs}. */
  public boolean isInstalled() {
    return find().isPresent();
  }

  /**
   * @throws IllegalStateException if the tool is missing, or the running test has not declared it
   */
  public Path path() {
    ToolCondition.checkDeclared(this);
    return find().orElseThrow(() -> new IllegalStateException(missingMessage()));
  }

  /** {@code scripts/test --strict} searches the reports for the first two words. */
  String missingMessage() {
    return "Missing tool: " + description;
  }

  private Optional<Path> find() {
    return HIDDEN ? Optional.empty() : FOUND.computeIfAbsent(this, Tool::search);
  }

  private Optional<Path> search() {
    Stream<Path> candidates =
        switch (this) {
          case AXE_CORE ->
              Stream.of(installed("node_modules/axe-core/axe.min.js")).filter(Files::exists);
          case AZURITE -> server("bin/azurite-blob");
          case CEPH -> server("usr/bin/radosgw");
          case CHROMIUM -> inPath("chromium", "chromium-browser");
          case DEBIAN_FSSPEC -> Stream.of(DEBIAN_PYTHON).filter(hasModules("fsspec pytest"));
          case FSSPEC ->
              Stream.concat(python(), Stream.of(DEBIAN_PYTHON)).filter(hasModules("fsspec pytest"));
          case GARAGE -> server("bin/garage");
          case GNU_COREUTILS ->
              inPath("cp").limit(1).filter(cp -> prints("GNU coreutils", cp, "--version"));
          case JAVA_17 -> ownJava(17);
          case JDK_25 -> ownJava(25);
          case JQ -> inPath("jq");
          case LZ4 -> inPath("lz4");
          case MINIO -> server("bin/minio");
          case PYTHON -> python().filter(hasModules("pwd"));
          case PYTHON_ENV ->
              python()
                  .filter(
                      hasModules(
                          "duckdb fsspec.tests.abstract pip pyarrow pytest s3fs setuptools"));
          case PYTHON_AZURE -> ownPython().filter(hasModules("adlfs pytest"));
          case PYTHON_NEWEST, PYTHON_OLDEST -> ownPython().filter(hasModules("fsspec pytest"));
          case SEAWEEDFS -> server("bin/weed");
          case SETPRIV -> inPath("setpriv");
          case SWIFT -> server("usr/bin/swift-proxy-server");
        };
    return candidates.findFirst().map(Path::toAbsolutePath);
  }

  /** The first of {@code CADASTRE_TEST_NAME}, the program in PATH, and the installed one. */
  private Stream<Path> server(String file) {
    String named = System.getenv(variable());
    Path program = installed(file);
    return named != null
        ? inPath(named)
        : inPath(program.getFileName().toString(), program.toString());
  }

  private static Stream<Path> ownJava(int version) {
    return Stream.of(Path.of(System.getProperty("java.home"), "bin", "java"))
        .filter(java -> Runtime.version().feature() == version);
  }

  private Stream<Path> ownPython() {
    return inPath(System.getenv().getOrDefault(variable(), installed("bin/python").toString()));
  }

  private String variable() {
    return "CADASTRE_TEST_" + name();
  }

  /** Where .ci/run and scripts/test --stores install this tool's file. */
  private Path installed(String file) {
    String cache =
        System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache");
    return Path.of(cache, "cadastre", name().toLowerCase(Locale.ROOT).replace('_', '-'), file);
  }

  private static Stream<Path> python() {
    return inPath(System.getenv().getOrDefault("CADASTRE_TEST_PYTHON", "python3")).limit(1);
  }

  /** As in a shell, a name that contains a slash is a path. */
  private static Stream<Path> inPath(String... names) {
    List<String> directories = List.of(System.getenv("PATH").split(File.pathSeparator));
    return Stream.of(names)
        .flatMap(name ->
            name.contains("/")
                ? Stream.of(Path.of(name))
                : directories.stream().map(directory -> Path.of(directory, name)))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file));
  }

  private static Predicate<Path> hasModules(String modules) {
    String program =
        "import importlib.util, sys; print(all(map(importlib.util.find_spec, sys.argv[1].split())))";
    return python -> prints("True", python, "-c", program, modules);
  }

  private static boolean prints(String text, Path program, String... arguments) {
    ProcessBuilder builder =
        new ProcessBuilder(program.toString()).redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.command().addAll(List.of(arguments));
    try (var output = builder.start().inputReader()) {
      return output.lines().anyMatch(line -> line.contains(text));
    } catch (IOException cannotStart) {
      return false;
    }
  }
}
