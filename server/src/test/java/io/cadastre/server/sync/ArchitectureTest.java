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
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.state.mount.Exclusions;
import io.cadastre.server.state.mount.KeptDirectories;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.sync.compare.MergeJoin;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.pool.SyncPool;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.transaction.Concluded;
import io.cadastre.server.transaction.StepRunner;
import io.cadastre.server.transaction.effects.ChangedPlaces;
import io.cadastre.server.transaction.effects.Effects;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.ufs.spi.UnderFileSystem;

/** Each decision of sync, and of the end of a change, has one owner. */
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

  @ArchTest
  static final ArchRule ONLY_OVERRIDES_INTERPRETS_INVALIDATIONS =
      noClasses()
          .that(DescribedPredicate.not(belongToAnyOf(Overrides.class, DirectoryState.class)))
          .should()
          .callMethodWhere(
              calls(SyncRow.class, "invalidatedIndex|entriesIndex")
                  .or(calls(DirectoryState.class, "invalidatedIndex|entriesIndex|outdated.*")));

  @ArchTest
  static final ArchRule ONLY_NAME_STATES_DECIDES_A_STATE =
      noClasses()
          .that(
              DescribedPredicate.not(
                  belongToAnyOf(NameStates.class, Exclusions.class, KeptDirectories.class)))
          .should()
          .callMethodWhere(
              calls(Exclusions.class, "excludes.*").or(calls(KeptDirectories.class, "holdsOne")));

  @ArchTest
  static final ArchRule ONLY_NAME_STATES_KNOWS_INCOMPLETE_FILES =
      noClasses()
          .that()
          .resideInAPackage("..server.sync..")
          .should()
          .callMethodWhere(
              calls(InodeBody.class, "getIncomplete")
                  .or(calls(InodeBody.Builder.class, "getIncomplete")));

  @ArchTest
  static final ArchRule ONLY_THE_RUNNERS_CONCLUDE =
      noClasses()
          .that(
              DescribedPredicate.not(
                  belongToAnyOf(Concluded.class, StepRunner.class, Effects.class)))
          .should()
          .callMethodWhere(calls(Effects.class, "concluded|objects|discovered"));

  @ArchTest
  static final ArchRule THE_SIDE_OF_A_STORE_REPORTS_ONLY_FACTS =
      noClasses()
          .that()
          .resideInAPackage("..namespace.through")
          .should()
          .dependOnClassesThat(
              belongToAnyOf(
                  Effects.class,
                  Invalidations.class,
                  EvidenceRule.class,
                  ChangedPlaces.class,
                  WriteLeases.class));

  @ArchTest
  static final ArchRule ONLY_STORE_KINDS_ASKS_A_STORE_FOR_ITS_KIND =
      noClasses()
          .that(DescribedPredicate.not(belongToAnyOf(StoreKinds.class)))
          .should()
          .callMethodWhere(calls(UnderFileSystem.class, "supportsDirectories"));

  private static DescribedPredicate<JavaMethodCall> calls(Class<?> owner, String names) {
    return DescribedPredicate.describe(
        owner.getSimpleName() + "." + names,
        call -> call.getTargetOwner().isEquivalentTo(owner) && call.getName().matches(names));
  }
}
