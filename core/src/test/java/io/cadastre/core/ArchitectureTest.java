package io.cadastre.core;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** Who may import what inside this module. A change here says that the architecture moved. */
@AnalyzeClasses(packages = "io.cadastre.core", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  private static ArchRule onlyImports(String owner, String... allowed) {
    String[] all = new String[allowed.length + 2];
    all[0] = "java..";
    all[1] = owner;
    System.arraycopy(allowed, 0, all, 2, allowed.length);
    return classes()
        .that(resideInAPackage(owner).and(not(resideInAPackage("..proto.."))))
        .should()
        .onlyDependOnClassesThat(resideInAnyPackage(all))
        .allowEmptyShould(true);
  }

  @ArchTest static final ArchRule ERROR = onlyImports("io.cadastre.core.error");

  @ArchTest
  static final ArchRule PATH = onlyImports("io.cadastre.core.path", "io.cadastre.core.error");

  @ArchTest
  static final ArchRule BUCKET =
      onlyImports(
          "io.cadastre.core.bucket",
          "io.cadastre.core.path",
          "javax.crypto..",
          "javax.xml.stream",
          "com.fasterxml.aalto..",
          "org.codehaus.stax2",
          "io.cadastre.core.config",
          "io.cadastre.core.error");

  @ArchTest static final ArchRule TIME = onlyImports("io.cadastre.core.time");

  @ArchTest static final ArchRule THREAD = onlyImports("io.cadastre.core.thread", "org.slf4j..");

  @ArchTest
  static final ArchRule CONFIG =
      onlyImports(
          "io.cadastre.core.config",
          "io.cadastre.core.error",
          "io.cadastre.core.memory",
          "com.google.common.net",
          "org.apache.commons..",
          "io.cadastre.core.user",
          "com.sun.management");

  @ArchTest
  static final ArchRule MEMORY = onlyImports("io.cadastre.core.memory", "com.sun.management");

  @ArchTest
  static final ArchRule TLS =
      onlyImports(
          "io.cadastre.core.tls",
          "io.cadastre.core.config",
          "io.cadastre.core.error",
          "io.cadastre.core.file",
          "javax.crypto.spec",
          "javax.naming..",
          "javax.net.ssl..",
          "javax.security.auth.x500..",
          "org.bouncycastle..",
          "org.slf4j..");

  /** The Java client does not have it, and loading its signed jars delays a command. */
  @ArchTest
  static final ArchRule BOUNCY_CASTLE_ONLY_MAKES_CERTIFICATES =
      noClasses()
          .that()
          .doNotHaveSimpleName("CertificateMaker")
          .should()
          .dependOnClassesThat(resideInAPackage("org.bouncycastle.."));

  @ArchTest
  static final ArchRule FILE =
      onlyImports(
          "io.cadastre.core.file",
          "io.cadastre.core.thread",
          "io.cadastre.core.time",
          "com.sun.jna..",
          "org.slf4j..");

  @ArchTest static final ArchRule SECRET = onlyImports("io.cadastre.core.secret");

  @ArchTest
  static final ArchRule SHELL = onlyImports("io.cadastre.core.shell", "io.cadastre.core.json");

  @ArchTest
  static final ArchRule USER =
      onlyImports("io.cadastre.core.user", "io.cadastre.core.file", "io.cadastre.core.thread");

  @ArchTest static final ArchRule VERSION = onlyImports("io.cadastre.core.version");

  @ArchTest
  static final ArchRule TOKEN = onlyImports("io.cadastre.core.token", "io.cadastre.core.config");

  @ArchTest
  static final ArchRule INODE =
      onlyImports(
          "io.cadastre.core.inode",
          "io.cadastre.core.inode.proto",
          "io.cadastre.core.error",
          "io.cadastre.core.path",
          "com.google.protobuf..");

  @ArchTest
  static final ArchRule MOUNT =
      onlyImports(
          "io.cadastre.core.mount",
          "io.cadastre.core.error",
          "io.cadastre.core.path",
          "io.cadastre.core.inode");

  @ArchTest
  static final ArchRule JSON =
      onlyImports(
          "io.cadastre.core.json",
          "io.cadastre.core.error",
          "io.cadastre.core.api.proto",
          "io.cadastre.core.inode",
          "io.cadastre.core.inode.proto",
          "com.google.protobuf..",
          "tools.jackson.core..");

  @ArchTest
  static final ArchRule GRPC_ONLY_IN_API =
      noClasses()
          .that(not(resideInAPackage("io.cadastre.core.api..")))
          .should()
          .dependOnClassesThat(resideInAPackage("io.grpc.."));

  @ArchTest
  static final ArchRule NO_CYCLES =
      slices().matching("io.cadastre.core.(*)..").should().beFreeOfCycles();
}
