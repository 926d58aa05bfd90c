package io.cadastre.engines;

import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractFSContract;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/** Hadoop's file system contract tests on {@code s3a://}. Each of {@link S3aContracts} is a job. */
final class S3aEngine implements Engine {
  private static final List<String> FEATURES =
      List.of(
          "is-blobstore",
          "is-case-sensitive",
          "create-visibility-delayed",
          "create-file-under-file-allowed",
          "rename-creates-dest-dirs",
          "rename-remove-dest-if-empty-dir",
          "rejects-seek-past-eof",
          "supports-getfilestatus",
          "supports-seek",
          "supports-seek-on-closed-file",
          "supports-strict-exceptions",
          "supports-unbuffer",
          "vector-io-early-eof-check");

  /** s3a departs from the contract in these tests. They must fail alike through the gateway. */
  private static final Set<String> FAILING_IN_S3A =
      Set.of(
          "testBulkDeleteParentDirectoryWithDirectories",
          "testBulkDeleteParentDirectoryWithFiles",
          "testFsIsEncrypted",
          "testRenameDirIntoExistingDir",
          "testRenameFileUnderFileSubdir",
          "validatePageSize");

  /** Static, because JUnit constructs the tests. */
  private static volatile AbstractFSContract contract;

  static AbstractFSContract contract() {
    return contract;
  }

  @Override
  public List<Job> jobs() {
    return List.of();
  }

  @Override
  public List<Job> gatewayJobs() {
    return Arrays.stream(S3aContracts.class.getClasses())
        .map(tests -> new Job("contract " + tests.getSimpleName(), place -> run(tests, place)))
        .sorted(Comparator.comparing(Job::name))
        .toList();
  }

  private static List<String> run(Class<?> tests, Place place) throws IOException {
    Outcomes outcomes = new Outcomes();
    Configuration settings = settings(place.endpoint());
    try (FileSystem files = FileSystem.newInstance(URI.create(place.storeUrl()), settings)) {
      contract = new Contract(files, new Path(place.storeUrl(), "test"));
      JUnitCore junit = new JUnitCore();
      junit.addListener(outcomes);
      List<Failure> unexpected =
          junit.run(tests).getFailures().stream()
              .filter(failure -> !FAILING_IN_S3A.contains(failure.getDescription().getMethodName()))
              .toList();
      if (!unexpected.isEmpty()) {
        throw new IOException(unexpected.toString().replace('\n', ' '));
      }
    }
    return outcomes.byTest.entrySet().stream().map(Object::toString).toList();
  }

  private static Configuration settings(S3Endpoint endpoint) {
    Configuration settings = new Configuration();
    settings.set("hadoop.tmp.dir", System.getProperty("java.io.tmpdir"));
    settings.set("fs.s3a.impl.disable.cache", "true");
    settings.set("fs.s3a.path.style.access", "true");
    settings.set("fs.s3a.endpoint.region", "us-east-1");
    settings.set("fs.s3a.endpoint", endpoint.url());
    settings.set("fs.s3a.access.key", endpoint.accessKey());
    settings.set("fs.s3a.secret.key", endpoint.secret());
    settings.set("fs.contract.test.random-seek-count", "20");
    FEATURES.forEach(feature -> settings.setBoolean("fs.contract." + feature, true));
    return settings;
  }

  private static final class Contract extends AbstractFSContract {
    private final FileSystem files;
    private final Path directory;

    Contract(FileSystem files, Path directory) {
      super(files.getConf());
      this.files = files;
      this.directory = directory;
    }

    @Override
    public String getScheme() {
      return "s3a";
    }

    @Override
    public FileSystem getTestFileSystem() {
      return files;
    }

    @Override
    public Path getTestPath() {
      return directory;
    }
  }

  private static final class Outcomes extends RunListener {
    final Map<String, String> byTest = new TreeMap<>();

    @Override
    public void testStarted(Description test) {
      byTest.put(test.getMethodName(), "passed");
    }

    @Override
    public void testAssumptionFailure(Failure failure) {
      byTest.put(failure.getDescription().getMethodName(), "skipped");
    }

    @Override
    public void testFailure(Failure failure) {
      failure.getException().printStackTrace();
      byTest.put(
          failure.getDescription().getMethodName(),
          "failed with " + failure.getException().getClass().getSimpleName());
    }
  }
}
