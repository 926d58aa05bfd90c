package io.cadastre.stores.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.PythonProcess;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs python/tests against one master with a local mount and two buckets.
 *
 * <p>It repeats the tests of writes with the interpreters in CADASTRE_TEST_PYTHON_OLDEST and
 * CADASTRE_TEST_PYTHON_NEWEST, which need fsspec and pytest. The property {@code
 * cadastre.python.engines=true} adds long races, and the tests that need pandas and PyArrow.
 */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
class PythonTest {
  @TempDir static Path directory;
  private static S3StoreFixture bucket;
  private static MemoryS3 memory;
  private static TestMaster master;

  @BeforeAll
  static void start() throws IOException {
    bucket = new S3StoreFixture(directory.resolve("secrets"));
    bucket.mkdirs("start");
    master =
        TestMaster.in(directory.resolve("master"))
            .with("cadastre.master.http.hosts", hostsOfClientCases())
            .withHttp()
            .start();
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    Path store = Files.createDirectory(directory.resolve("store"));
    master.client().mount("/local", "file://" + store, writable);
    master
        .client()
        .mount("/bucket", bucket.uri(), writable.withMode(0755).withProperties(bucket.options()));
    memory = new MemoryS3(new MemoryBucket());
    memory.bucket.write("root/start", new byte[0]);
    MountOptions inMemory =
        writable.withMode(0755).withShared(true).withProperties(bucket.options(memory.endpoint()));
    master.client().mount("/memory", "s3://memory/root", inMemory);
    master.client().mount("/memory-again", "s3a://memory/root", inMemory);
    master.client().mount("/memory-alias", "s3://alias/root", inMemory);
  }

  private static String hostsOfClientCases() throws IOException {
    String cases = Files.readString(Path.of("../../server/src/test/resources/client-cases.json"));
    return Pattern.compile("\"host\": \"([^\"]+)\"")
        .matcher(cases)
        .results()
        .map(host -> host.group(1))
        .collect(Collectors.joining(","));
  }

  @AfterAll
  static void stop() {
    master.close();
    bucket.close();
    memory.close();
  }

  @Test
  @Needs(Tool.PYTHON_ENV)
  void allTestsPassWithACurrentFsspec() throws Exception {
    String output = pytest(Tool.PYTHON_ENV.path(), "-rp");
    assertThat(output.lines().filter(line -> line.startsWith("PASSED tests/test_abstract_suite")))
        .hasSizeGreaterThanOrEqualTo(137);
  }

  /** Debian 12 has the oldest fsspec that pyproject.toml allows, and no s3fs. */
  @Test
  @Needs(Tool.DEBIAN_FSSPEC)
  void localFilesWorkWithTheFsspecOfDebian() throws Exception {
    pytest(
        Tool.DEBIAN_FSSPEC.path(),
        "-m",
        "not s3 and not engines",
        "tests/test_acls.py",
        "tests/test_interruptions.py",
        "tests/test_client_cases.py",
        "tests/test_links.py",
        "tests/test_mounts.py",
        "tests/test_names.py",
        "tests/test_reading.py",
        "tests/test_transfers.py",
        "tests/test_writing.py");
  }

  /** How Python finalizes files and ends a program varies by version. */
  @Test
  @Needs(Tool.PYTHON_OLDEST)
  void writesEndRightInTheOldestPython() throws Exception {
    testWrites(Tool.PYTHON_OLDEST.path());
  }

  @Test
  @Needs(Tool.PYTHON_NEWEST)
  void writesEndRightInTheNewestPython() throws Exception {
    testWrites(Tool.PYTHON_NEWEST.path());
  }

  private static void testWrites(Path python) throws Exception {
    pytest(
        python,
        "-m",
        "not s3 and not engines",
        "tests/test_interruptions.py",
        "tests/test_writing.py");
  }

  @Test
  @EnabledIfSystemProperty(
      named = "cadastre.python.engines",
      matches = "true",
      disabledReason = "Needs pandas and PyArrow; -Dcadastre.python.engines=true runs it")
  @Needs(Tool.PYTHON_ENV)
  void pandasAndTheLongRacesPass() throws Exception {
    System.out.println(pytest(Tool.PYTHON_ENV.path(), "-m", "engines", "-rP"));
  }

  @Test
  @EnabledIfSystemProperty(
      named = "cadastre.python.spark",
      matches = ".+",
      disabledReason = "Needs PySpark; scripts/check spark-stream runs it")
  void theStreamingSourceWorksInSpark() throws Exception {
    pytest(
        Path.of(System.getProperty("cadastre.python.spark")), "-m", "spark", "tests/test_spark.py");
  }

  @Test
  @EnabledIfSystemProperty(
      named = "cadastre.python.suites",
      matches = ".+",
      disabledReason = "scripts/check python-libraries runs it")
  void theSuitesOfACheckPass() throws Exception {
    String python = System.getProperty("cadastre.python");
    for (String suite : System.getProperty("cadastre.python.suites").split(",", -1)) {
      System.out.println(run(List.of("bash", "tests/suites/run", python, suite)));
    }
  }

  private static String pytest(Path python, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(python.toString(), "-m", "pytest", "-q", "--tb=short"));
    command.add("--basetemp=" + directory.resolve("pytest"));
    command.addAll(List.of(arguments));
    return run(command);
  }

  private static String run(List<String> command) throws Exception {
    Map<String, String> endpoints =
        Map.of(
            "FSSPEC_S3_ENDPOINT_URL",
            bucket.server().endpoint().toString(),
            "MEMORY_S3_ENDPOINT",
            memory.endpoint().toString());
    return PythonProcess.run(command, master, endpoints, directory.resolve("pytest.log"));
  }
}
