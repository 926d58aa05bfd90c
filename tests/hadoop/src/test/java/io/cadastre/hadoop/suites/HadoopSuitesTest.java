package io.cadastre.hadoop.suites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.TestExecutionResult.Status.ABORTED;
import static org.junit.platform.engine.TestExecutionResult.Status.FAILED;
import static org.junit.platform.engine.TestExecutionResult.Status.SUCCESSFUL;

import io.cadastre.core.testing.Slow;
import io.cadastre.hadoop.suites.Testbed.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestExecutionResult;

/**
 * Each test of Hadoop that passes with the store's client also passes through Cadastre.
 *
 * <p>Only a documented difference excuses a test. With Hadoop 3.5.0 and as root, these many tests
 * pass on a bare disk, a mounted disk, a bare {@code MemoryBucket} and a mounted one:
 * FSMainOperationsBaseTest 48, 50, 48 and 50 of 50; FileContextMainOperationsBaseTest 73, 69, 69
 * and 68 of 73; FileSystemContractBaseTest 31, 40, 36 and 40 of 43; the root 0 (skipped), 7, 8 and
 * 7 of 9; bulk deletes 16, 16, 17 and 16 of 19; ETags 0, 0, 3 and 0 of 4; copyFromLocal all 15.
 */
@Slow("runs about 900 tests")
class HadoopSuitesTest {
  private static final List<String> APPEND =
      List.of(
          "testBuilderCreateAppendExistingFile",
          "testCreateFlagAppendExistingFile",
          "testCreateFlagCreateAppendExistingFile");
  private static final List<String> UNKNOWN_OPTION = List.of("testOpenFileUnknownOption");
  private static final List<String> RENAME_TO_ITSELF = List.of("testRenameDirToSelf");
  private static final List<String> LIST_FILE_IN_ROOT =
      List.of("testLSRootDir", "testListStatusRootDir");
  private static final List<String> DELETE_FILE_IN_ROOT = List.of("testRmRootRecursive");
  private static final List<String> SEVERAL_PATHS_IN_ONE_DELETE =
      List.of("testChildPaths", "testDeletePathsDirectory", "testDeleteSamePathsMoreThanOnce");
  private static final List<String> ETAGS =
      List.of(
          "testEtagConsistencyAcrossListAndHead",
          "testEtagsOfDifferentDataDifferent",
          "testLocatedStatusAlsoHasEtag");

  /** The tests that pass only with the store's client; see docs/clients/differences.md. */
  private static List<String> differences(Suite suite, Store store) {
    boolean bucket = store == Store.BUCKET;
    return switch (suite) {
      case MAIN_OPERATIONS, COPY_FROM_LOCAL -> List.of();
      case FILE_CONTEXT -> join(UNKNOWN_OPTION, bucket ? List.of() : APPEND);
      case FILE_SYSTEM_CONTRACT -> bucket ? join(RENAME_TO_ITSELF, LIST_FILE_IN_ROOT) : List.of();
      case ROOT -> bucket ? DELETE_FILE_IN_ROOT : List.of();
      case BULK_DELETE -> bucket ? SEVERAL_PATHS_IN_ONE_DELETE : List.of();
      case ETAG -> bucket ? ETAGS : List.of();
    };
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  static Stream<Arguments> runs() {
    return Stream.of(Suite.values())
        .flatMap(suite -> Stream.of(Store.values()).map(store -> Arguments.of(suite, store)));
  }

  @ParameterizedTest
  @MethodSource("runs")
  void onlyDocumentedDifferencesFail(Suite suite, Store store, @TempDir Path directory)
      throws Exception {
    try (Testbed testbed = new Testbed(directory)) {
      Map<String, TestExecutionResult> bare = suite.runOn(testbed.bare(store));
      Map<String, TestExecutionResult> ours =
          suite.runOn(suite == Suite.ROOT ? testbed.withoutMounts() : testbed.mounted(store));

      System.out.printf(
          "FIGURE %s on a %s (passed, failed, skipped): bare %s; Cadastre %s%n",
          suite, store, counts(bare), counts(ours));
      printFailures("bare", bare);
      printFailures("Cadastre", ours);
      assertThat(bare.values())
          .as("tests that fail because of this module's class path")
          .noneMatch(result -> result.getThrowable().orElse(null) instanceof LinkageError);
      assertThat(ours).isNotEmpty().containsOnlyKeys(bare.keySet());
      assertThat(named(bare, SUCCESSFUL))
          .filteredOn(test -> ours.get(test).getStatus() != SUCCESSFUL)
          .containsExactlyInAnyOrderElementsOf(differences(suite, store));
    }
  }

  private static List<String> named(
      Map<String, TestExecutionResult> results, TestExecutionResult.Status status) {
    return results.keySet().stream()
        .filter(test -> results.get(test).getStatus() == status)
        .toList();
  }

  private static List<Integer> counts(Map<String, TestExecutionResult> results) {
    return Stream.of(SUCCESSFUL, FAILED, ABORTED)
        .map(status -> named(results, status).size())
        .toList();
  }

  private static void printFailures(String side, Map<String, TestExecutionResult> results) {
    for (String test : named(results, FAILED)) {
      System.out.printf("  %s fails %s: %s%n", side, test, results.get(test).getThrowable().get());
    }
  }
}
