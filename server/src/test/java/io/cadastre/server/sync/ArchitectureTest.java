package io.cadastre.server.sync;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.cache.DirectoryState;
import io.cadastre.server.sync.compare.MergeJoin;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.pool.SyncPool;

/** Each decision of sync has one owner. */
@AnalyzeClasses(
    packages = "io.cadastre.server",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  private static final String MARK_FIELDS = "(children|all)(Index|Millis)|completeIndex";

  /** {@link DirectoryState} only caches the fields. */
  @ArchTest
  static final ArchRule ONLY_MARKS_READS_MARKS =
      noClasses()
          .that(
              DescribedPredicate.not(
                  belongToAnyOf(Marks.class, DirectoryState.class, MarkBuffer.class)))
          .should()
          .callMethodWhere(
              calls(SyncRow.class, MARK_FIELDS)
                  .or(calls(DirectoryState.class, MARK_FIELDS))
                  .or(calls(InodeRow.class, "syncedIndex"))
                  .or(calls(MarkBuffer.class, "find|isCompared")));

  @ArchTest
  static final ArchRule ONLY_THE_LEDGER_WRITES_MARKS =
      noClasses()
          .that(DescribedPredicate.not(belongToAnyOf(Ledger.class, MarkBuffer.class)))
          .should()
          .callMethodWhere(calls(MarkBuffer.class, "self|directory|keys|entry"));

  @ArchTest
  static final ArchRule ONLY_THE_QUEUE_STARTS_RUNS =
      noClasses()
          .that(DescribedPredicate.not(belongToAnyOf(SyncQueue.class)))
          .should()
          .callMethodWhere(calls(SyncPool.class, "run"));

  @ArchTest
  static final ArchRule ONLY_ONE_CLASS_JOINS_LISTINGS =
      noClasses()
          .that()
          .doNotHaveSimpleName("SpanJoin")
          .should()
          .callMethodWhere(calls(MergeJoin.class, "join"));

  private static DescribedPredicate<JavaMethodCall> calls(Class<?> owner, String names) {
    return DescribedPredicate.describe(
        owner.getSimpleName() + "." + names,
        call -> call.getTargetOwner().isEquivalentTo(owner) && call.getName().matches(names));
  }
}
