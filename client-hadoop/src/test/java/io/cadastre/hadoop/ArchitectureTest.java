package io.cadastre.hadoop;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.List;
import java.util.stream.Stream;

/** The import rules of this module. Its {@code package-info.java} describes the layers. */
@AnalyzeClasses(
    packages = "io.cadastre.hadoop",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  /** From the API down. */
  private static final List<String> LAYERS =
      Stream.of(
              "",
              ".commit",
              ".write",
              ".read",
              ".namespace",
              ".stack",
              ".store",
              ".http",
              ".config")
          .map(name -> "io.cadastre.hadoop" + name)
          .toList();

  @ArchTest
  static void noPackageImportsAHigherOne(JavaClasses classes) {
    for (int layer = 1; layer < LAYERS.size(); layer++) {
      noClasses()
          .that()
          .resideInAPackage(LAYERS.get(layer))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(LAYERS.subList(0, layer).toArray(String[]::new))
          .check(classes);
    }
  }
}
