package io.cadastre.hadoop.suites;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContextMainOperationsBaseTest;
import org.apache.hadoop.fs.FileContextTestHelper;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileSystemContractBaseTest;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.contract.AbstractContractBulkDeleteTest;
import org.apache.hadoop.fs.contract.AbstractContractCopyFromLocalTest;
import org.apache.hadoop.fs.contract.AbstractContractEtagTest;
import org.apache.hadoop.fs.contract.AbstractContractRootDirectoryTest;
import org.apache.hadoop.fs.contract.AbstractFSContract;
import org.apache.hadoop.fs.contract.ContractOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Hadoop's suites. No test run selects their static nested classes by itself. */
enum Suite {
  MAIN_OPERATIONS(MainOperations.class),
  FILE_CONTEXT(FileContextOperations.class),
  FILE_SYSTEM_CONTRACT(FileSystemContract.class),
  ROOT(Root.class),
  BULK_DELETE(BulkDelete.class),
  ETAG(Etag.class),
  COPY_FROM_LOCAL(CopyFromLocal.class);

  /** JUnit creates the instances, so they cannot get this as an argument. */
  private static Target target;

  private final Class<?> tests;

  Suite(Class<?> tests) {
    this.tests = tests;
  }

  /** Returns the result of each test by its method's name. Not thread-safe. */
  SortedMap<String, TestExecutionResult> runOn(Target chosen) {
    target = chosen;
    SortedMap<String, TestExecutionResult> results = new TreeMap<>();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(selectClass(tests)).build(),
            new TestExecutionListener() {
              @Override
              public void executionSkipped(TestIdentifier test, String reason) {
                executionFinished(test, TestExecutionResult.aborted(null));
              }

              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                if (test.getSource().orElse(null) instanceof MethodSource method) {
                  results.put(method.getMethodName(), result);
                }
              }
            });
    return results;
  }

  @Override
  public String toString() {
    return tests.getSuperclass().getSimpleName();
  }

  static class MainOperations extends FSMainOperationsBaseTest {
    MainOperations() {
      super(target.directory());
    }

    @Override
    protected FileSystem createFileSystem() {
      return target.resetFiles();
    }

    @Override
    @Test
    @Disabled("It uses only the host's file system, at the path of the tested one")
    public void testCopyToLocalWithUseRawLocalFileSystemOption() {}
  }

  static class FileContextOperations extends FileContextMainOperationsBaseTest {
    @Override
    @BeforeEach
    public void setUp() throws Exception {
      fc = target.resetContext();
      super.setUp();
    }

    @Override
    protected FileContextTestHelper createFileContextHelper() {
      return new FileContextTestHelper(target.directory());
    }

    @Override
    protected boolean listCorruptedBlocksSupported() {
      return false;
    }
  }

  static class FileSystemContract extends FileSystemContractBaseTest {
    @BeforeEach
    void setUp() {
      fs = target.resetFiles();
    }

    @Override
    protected Path getTestBaseDir() {
      return new Path(target.directory());
    }

    @Override
    protected String getDefaultWorkingDirectory() {
      return fs.getHomeDirectory().toUri().getPath();
    }

    @Override
    protected boolean rootDirTestEnabled() {
      return !target.isHostDisk();
    }
  }

  static class Root extends AbstractContractRootDirectoryTest {
    @Override
    protected AbstractFSContract createContract(Configuration configuration) {
      return new Contract(configuration);
    }
  }

  static class BulkDelete extends AbstractContractBulkDeleteTest {
    @Override
    protected AbstractFSContract createContract(Configuration configuration) {
      return new Contract(configuration);
    }

    @Override
    protected int getExpectedPageSize() {
      return target.bulkDeleteSize();
    }
  }

  static class Etag extends AbstractContractEtagTest {
    @Override
    protected AbstractFSContract createContract(Configuration configuration) {
      return new Contract(configuration);
    }
  }

  static class CopyFromLocal extends AbstractContractCopyFromLocalTest {
    @Override
    protected AbstractFSContract createContract(Configuration configuration) {
      return new Contract(configuration);
    }
  }

  private static final class Contract extends AbstractFSContract {
    Contract(Configuration configuration) {
      super(configuration);
      configuration.setBoolean(
          getConfKey(ContractOptions.TEST_ROOT_TESTS_ENABLED), !target.isHostDisk());
    }

    @Override
    public String getScheme() {
      return target.files().getUri().getScheme();
    }

    @Override
    public FileSystem getTestFileSystem() throws IOException {
      return target.resetFiles();
    }

    @Override
    public Path getTestPath() {
      return new Path(target.directory());
    }
  }
}
