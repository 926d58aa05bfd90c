package io.cadastre.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.cadastre.core.api.GuardedChannel;
import io.cadastre.journal.apply.AppliedView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Who may import whom, over all modules (core's inner rules are in its own ArchitectureTest). A
 * change here says that the architecture moved; the shape is described in ARCHITECTURE.md.
 */
@AnalyzeClasses(packages = "io.cadastre", importOptions = ImportOption.DoNotIncludeTests.class)
class ImportRulesTest {
  /** From top to bottom: a package sees what is beside and below it, never what is above. */
  private static final List<List<String>> SERVER_LAYERS =
      List.of(
          List.of("bootstrap"),
          List.of("api"),
          List.of("cluster"),
          List.of("namespace"),
          List.of("sync"),
          List.of("transaction"),
          List.of("state"));

  /** The same within each of those packages. */
  private static final Map<String, List<List<String>>> INNER_LAYERS =
      Map.of(
          "api",
          List.of(
              List.of("rpc", "http", "checkpoint"),
              List.of("diagnostics"),
              List.of("top"),
              List.of("call"),
              List.of("activity")),
          "cluster",
          List.of(List.of("backup", "fitness", "upgrade"), List.of("quorum")),
          "namespace",
          List.of(List.of("crosscluster"), List.of("replica", "balance")),
          "transaction",
          List.of(List.of("effects"), List.of("access"), List.of("lock")),
          "state",
          List.of(List.of("cache", "mount"), List.of("admission")));

  private static final List<List<String>> SYNC_LAYERS =
      List.of(
          List.of("task", "event"),
          List.of("service"),
          List.of("trigger", "keys"),
          List.of("queue"),
          List.of("engine"),
          List.of("plan"),
          List.of("reconcile"),
          List.of("ledger"),
          List.of("write"),
          List.of("compare", "source"),
          List.of("run"),
          List.of("freshness"),
          List.of("pool", "buffer", "table"));

  private static final List<List<String>> HTTP_LAYERS =
      List.of(List.of("routes"), List.of("request"), List.of("transport"));

  private static final List<List<String>> JOURNAL_LAYERS =
      List.of(
          List.of("raft"),
          List.of("snapshot", "backup"),
          List.of("apply"),
          List.of("record", "store"));

  private static DescribedPredicate<JavaClass> in(String... packages) {
    return resideInAnyPackage(packages);
  }

  private static DescribedPredicate<JavaClass> ours() {
    return resideInAPackage("io.cadastre..");
  }

  /** Our classes outside these packages do not import any of `foreign`. */
  private static ArchRule onlyIn(List<String> owners, String... foreign) {
    return noClasses()
        .that(ours().and(DescribedPredicate.not(in(owners.toArray(String[]::new)))))
        .should()
        .dependOnClassesThat(in(foreign))
        .allowEmptyShould(true);
  }

  /** Classes of this package import nothing of ours but these packages. */
  private static ArchRule seesOnly(String owner, String... allowed) {
    List<String> all = new ArrayList<>(List.of(allowed));
    all.add(owner);
    return noClasses()
        .that(resideInAPackage(owner))
        .should()
        .dependOnClassesThat(ours().and(DescribedPredicate.not(in(all.toArray(String[]::new)))))
        .allowEmptyShould(true);
  }

  private static void checkLayers(JavaClasses classes, String parent, List<List<String>> layers) {
    List<String> above = new ArrayList<>();
    for (List<String> layer : layers) {
      for (String name : layer) {
        if (!above.isEmpty()) {
          noClasses()
              .that(resideInAPackage(parent + "." + name + ".."))
              .should()
              .dependOnClassesThat(in(above.toArray(String[]::new)))
              .allowEmptyShould(true)
              .check(classes);
        }
      }
      layer.forEach(name -> above.add(parent + "." + name + ".."));
    }
  }

  /** These subpackages are below all other classes of their package. */
  private static void seesNoParent(JavaClasses classes, String name, String... subpackages) {
    String parent = "io.cadastre.server." + name + ".";
    DescribedPredicate<JavaClass> lower =
        in(Stream.of(subpackages).map(one -> parent + one + "..").toArray(String[]::new));
    noClasses()
        .that(lower)
        .should()
        .dependOnClassesThat(in(parent + ".").and(DescribedPredicate.not(lower)))
        .check(classes);
  }

  // Modules.

  @ArchTest static final ArchRule CORE = seesOnly("io.cadastre.core..");

  @ArchTest static final ArchRule JOURNAL = seesOnly("io.cadastre.journal..", "io.cadastre.core..");

  @ArchTest static final ArchRule UFS = seesOnly("io.cadastre.ufs..", "io.cadastre.core..");

  @ArchTest static final ArchRule DAEMON = seesOnly("io.cadastre.daemon..", "io.cadastre.core..");

  @ArchTest static final ArchRule CLIENT = seesOnly("io.cadastre.client..", "io.cadastre.core..");

  @ArchTest
  static final ArchRule CLI =
      seesOnly(
          "io.cadastre.cli..",
          "io.cadastre.core..",
          "io.cadastre.client..",
          "io.cadastre.journal..",
          "io.cadastre.ufs.spi..",
          "io.cadastre.ufs.decorate..",
          "io.cadastre.ufs.plugin..");

  /** A channel from gRPC's own builder can throw, or never end a call, during its shutdown. */
  @ArchTest
  static final ArchRule CHANNELS =
      noClasses()
          .that(DescribedPredicate.not(JavaClass.Predicates.equivalentTo(GuardedChannel.class)))
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "a channel is built",
                  call ->
                      call.getName().equals("build")
                          && call.getTargetOwner().getSimpleName().endsWith("ChannelBuilder")));

  /** Commands read backups in stores, and ask them for nothing else. */
  @ArchTest
  static final ArchRule CLI_STORES =
      noClasses()
          .that(
              resideInAPackage("io.cadastre.cli..")
                  .and(DescribedPredicate.not(in("io.cadastre.cli.tools.."))))
          .should()
          .dependOnClassesThat(in("io.cadastre.ufs.."));

  @ArchTest
  static final ArchRule SERVER =
      seesOnly(
          "io.cadastre.server..",
          "io.cadastre.core..",
          "io.cadastre.daemon..",
          "io.cadastre.journal..",
          "io.cadastre.ufs.spi..",
          "io.cadastre.ufs.decorate..",
          "io.cadastre.ufs.plugin..");

  /** Only the wiring knows that some stores are loaded from elsewhere. */
  @ArchTest
  static final ArchRule PLUGINS =
      onlyIn(
          List.of(
              "io.cadastre.server.bootstrap..",
              "io.cadastre.cli.tools..",
              "io.cadastre.ufs.plugin.."),
          "io.cadastre.ufs.plugin..");

  @ArchTest
  static final ArchRule UFS_PLUGIN =
      seesOnly(
          "io.cadastre.ufs.plugin..",
          "io.cadastre.ufs.spi..",
          "io.cadastre.ufs.decorate..",
          "io.cadastre.core.error..");

  /** Stores are found by ServiceLoader and know nothing of each other. */
  @ArchTest static final ArchRule UFS_SPI = seesOnly("io.cadastre.ufs.spi..", "io.cadastre.core..");

  @ArchTest
  static void eachStoreSeesOnlyTheSpi(JavaClasses classes) {
    for (String store : List.of("local", "objects", "hdfs", "testing", "decorate")) {
      seesOnly("io.cadastre.ufs." + store + "..", "io.cadastre.ufs.spi..", "io.cadastre.core..")
          .check(classes);
    }
  }

  @ArchTest
  static void eachDialectSeesOnlyTheCoreOfObjectStores(JavaClasses classes) {
    for (String dialect : List.of("s3", "azure")) {
      seesOnly(
              "io.cadastre.ufs." + dialect + "..",
              "io.cadastre.ufs.objects..",
              "io.cadastre.ufs.spi..",
              "io.cadastre.core..")
          .check(classes);
    }
  }

  // Packages within a module.

  @ArchTest
  static void serverPackagesSeeOnlyWhatIsBelow(JavaClasses classes) {
    checkLayers(classes, "io.cadastre.server", SERVER_LAYERS);
    INNER_LAYERS.forEach(
        (name, layers) -> checkLayers(classes, "io.cadastre.server." + name, layers));
    seesNoParent(classes, "namespace", "replica", "balance");
    seesNoParent(classes, "transaction", "effects", "access", "lock");
  }

  @ArchTest
  static void httpPackagesSeeOnlyWhatIsBelow(JavaClasses classes) {
    checkLayers(classes, "io.cadastre.server.api.http", HTTP_LAYERS);
    noClasses()
        .that(resideInAPackage("io.cadastre.server.api.http.*"))
        .should()
        .dependOnClassesThat(resideInAPackage("io.cadastre.server.api.http"))
        .check(classes);
  }

  @ArchTest
  static final ArchRule NETTY =
      onlyIn(
          List.of("io.cadastre.server.api.http.transport..", "io.cadastre.daemon.net.."),
          "io.netty..");

  @ArchTest
  static final ArchRule HTTP_TRANSPORT =
      seesOnly(
          "io.cadastre.server.api.http.transport..", "io.cadastre.core..", "io.cadastre.daemon..");

  /** The protocols are independent of each other; what they share is in a lower layer. */
  @ArchTest
  static void onlyTheWiringImportsAProtocol(JavaClasses classes) {
    for (String name : List.of("rpc", "http", "checkpoint")) {
      String protocol = "io.cadastre.server.api." + name + "..";
      onlyIn(List.of(protocol, "io.cadastre.server.bootstrap.."), protocol).check(classes);
    }
  }

  @ArchTest
  static void syncStagesSeeOnlyWhatIsBelow(JavaClasses classes) {
    checkLayers(classes, "io.cadastre.server.sync", SYNC_LAYERS);
  }

  /** Many methods of these stages are public only because the stages call each other. */
  @ArchTest
  static final ArchRule INNER_SYNC_STAGES =
      onlyIn(
          List.of("io.cadastre.server.sync.."),
          "..sync.engine",
          "..sync.plan",
          "..sync.reconcile",
          "..sync.ledger",
          "..sync.source",
          "..sync.write",
          "..sync.compare");

  @ArchTest
  static void journalPackagesSeeOnlyWhatIsBelow(JavaClasses classes) {
    checkLayers(classes, "io.cadastre.journal", JOURNAL_LAYERS);
  }

  /** A storage is looked at before there is any Raft. */
  @ArchTest
  static final ArchRule STORAGE_BEFORE_RAFT =
      noClasses()
          .that(resideInAPackage("io.cadastre.journal.raft.storage"))
          .should()
          .dependOnClassesThat(resideInAPackage("io.cadastre.journal.raft"));

  @ArchTest
  static final ArchRule NOBODY_IMPORTS_BOOTSTRAP =
      onlyIn(List.of("io.cadastre.server.bootstrap.."), "io.cadastre.server.bootstrap..");

  @ArchTest
  static final ArchRule NO_CYCLES =
      slices().matching("io.cadastre.(*).(*)..").should().beFreeOfCycles();

  @ArchTest
  static void theGroupsOfTheServerHaveNoCycles(JavaClasses classes) {
    for (String name : List.of("api", "cluster", "state")) {
      slices()
          .matching("io.cadastre.server." + name + ".(*)..")
          .should()
          .beFreeOfCycles()
          .check(classes);
    }
  }

  // Libraries.

  @ArchTest
  static final ArchRule AWS = onlyIn(List.of("io.cadastre.ufs.s3.."), "software.amazon..");

  @ArchTest
  static final ArchRule RATIS = onlyIn(List.of("io.cadastre.journal.raft.."), "org.apache.ratis..");

  @ArchTest
  static final ArchRule ROCKSDB = onlyIn(List.of("io.cadastre.journal.store.."), "org.rocksdb..");

  @ArchTest
  static final ArchRule GRPC =
      onlyIn(
          List.of(
              "io.cadastre.core.api..",
              "io.cadastre.client..",
              "io.cadastre.server.api.rpc..",
              "io.cadastre.server.api.checkpoint..",
              "io.cadastre.server.cluster.backup..",
              "io.cadastre.server.cluster.quorum.."),
          "io.grpc..");

  /** All other code sees only migrated states. */
  @ArchTest
  static final ArchRule ONLY_THE_MIGRATION_ASKS_FOR_TOTALS =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.cadastre.journal.apply..", "io.cadastre.server.cluster.upgrade..", "..testing..")
          .should()
          .callMethod(AppliedView.class, "hasTotals");

  @ArchTest
  static final ArchRule JNA =
      onlyIn(List.of("io.cadastre.core.file..", "io.cadastre.ufs.testing.."), "com.sun.jna..");

  @ArchTest
  static final ArchRule AZURE =
      onlyIn(List.of("io.cadastre.ufs.azure.."), "com.azure..", "reactor..");

  @ArchTest
  static final ArchRule HDFS = onlyIn(List.of("io.cadastre.ufs.hdfs.."), "org.apache.hadoop..");

  /** The rules say nothing if there is nothing to look at. */
  @ArchTest
  static void allModulesAreLookedAt(JavaClasses classes) {
    for (String module : List.of("core", "daemon", "journal", "ufs", "client", "server")) {
      assertThat(classes.stream().filter(resideInAPackage("io.cadastre." + module + "..")))
          .as(module)
          .isNotEmpty();
    }
  }
}
