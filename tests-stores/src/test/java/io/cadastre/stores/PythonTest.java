package io.cadastre.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs python/tests against one master with a local mount and a bucket. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class PythonTest {
  private static final Path PROJECT = Path.of("../python").toAbsolutePath().normalize();
  private static final String DEBIAN_PYTHON = "/usr/bin/python3";
  private static final String ALL_MODULES = "fsspec.tests.abstract pip pytest s3fs setuptools";

  @TempDir static Path directory;
  private static S3StoreFixture bucket;
  private static TestMaster master;

  @BeforeAll
  static void start() throws IOException {
    bucket = new S3StoreFixture(directory.resolve("secrets"));
    bucket.mkdirs("start");
    master = TestMaster.in(directory.resolve("master")).withHttp().start();
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    Path store = Files.createDirectory(directory.resolve("store"));
    master.client().mount("/local", "file://" + store, writable);
    master.client().mount("/bucket", bucket.uri(), writable.withProperties(bucket.options()));
  }

  @AfterAll
  static void stop() {
    master.close();
    bucket.close();
  }

  @Test
  void allTestsPassWithACurrentFsspec() throws Exception {
    String output = pytest(currentPython(), "-rp");
    assertThat(output.lines().filter(line -> line.startsWith("PASSED tests/test_abstract_suite")))
        .hasSizeGreaterThanOrEqualTo(137);
  }

  /** Debian 12 has the oldest fsspec that pyproject.toml allows, and no s3fs. */
  @Test
  void localFilesWorkWithTheFsspecOfDebian() throws Exception {
    assumeTrue(
        has(DEBIAN_PYTHON, "fsspec pytest"),
        "Missing tool: Debian's python3-fsspec or python3-pytest");
    pytest(
        DEBIAN_PYTHON,
        "-m",
        "not s3 and not engines",
        "tests/test_names.py",
        "tests/test_reading.py",
        "tests/test_writing.py");
  }

  @Test
  @EnabledIfSystemProperty(
      named = "cadastre.python.engines",
      matches = "true",
      disabledReason = "Needs pandas and PyArrow; -Dcadastre.python.engines=true runs it")
  void pandasAndTheLongRacesPass() throws Exception {
    System.out.println(pytest(currentPython(), "-m", "engines", "-rP"));
  }

  /** scripts/test-tools.sh looks for the same interpreter. */
  private static String currentPython() throws InterruptedException {
    String python = Optional.ofNullable(System.getenv("CADASTRE_TEST_PYTHON")).orElse("python3");
    assumeTrue(
        has(python, ALL_MODULES),
        "Missing tool: set CADASTRE_TEST_PYTHON to a Python that has these modules: "
            + ALL_MODULES);
    return python;
  }

  private static boolean has(String python, String modules) throws InterruptedException {
    String check =
        "import importlib.util, sys; sys.exit(not all(map(importlib.util.find_spec, sys.argv[1].split())))";
    try {
      return new ProcessBuilder(python, "-c", check, modules)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    }
  }

  private static String pytest(String python, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(python, "-m", "pytest", "-q", "--tb=short"));
    command.add("--basetemp=" + directory.resolve("pytest"));
    command.addAll(List.of(arguments));
    Path log = directory.resolve("pytest.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(PROJECT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("FSSPEC_"));
    environment.put("CADASTRE_HTTP_MASTERS", "127.0.0.1:" + master.httpAddress().getPort());
    environment.put("FSSPEC_S3_ENDPOINT_URL", bucket.server().endpoint().toString());
    environment.put("AWS_ACCESS_KEY_ID", S3Server.KEY_ID);
    environment.put("AWS_SECRET_ACCESS_KEY", S3Server.SECRET);
    environment.put("AWS_DEFAULT_REGION", "us-east-1");
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    environment.put("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1");
    Process process = builder.start();
    try {
      int code = process.waitFor();
      String output = Files.readString(log, StandardCharsets.UTF_8);
      assertThat(code).as(output).isZero();
      return output;
    } finally {
      process.destroyForcibly();
    }
  }
}
