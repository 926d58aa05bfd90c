package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the settings in `examples/` and in the installation guide. */
class ExamplesTest {
  private static final Path ROOT = Path.of("..");

  /** Of the JVM, for the configuration of the logs. */
  private static final List<String> PROPERTIES = List.of("cadastre.logs.console");

  @Test
  void eachMasterOfKubernetesStartsWithItsSettings() {
    Path file = ROOT.resolve("examples/kubernetes/cadastre-site.properties");
    for (int i = 0; i < 3; i++) {
      Configuration configuration =
          ConfigurationLoader.load(
              ConfigScope.MASTER, file, Map.of("cadastre.master.name", "cadastre-" + i));
      assertThat(configuration.get(ConfigKeys.CLUSTER_MEMBERS).size()).isEqualTo(3);
    }
  }

  private static String read(String file) throws IOException {
    return Files.readString(ROOT.resolve(file));
  }

  @Test
  void theMastersCertificateAlsoNamesThemForOtherNamespaces() throws IOException {
    Path file = ROOT.resolve("examples/kubernetes/cadastre-site.properties");
    for (HostPort master :
        ConfigurationLoader.load(ConfigScope.CLIENT, file, Map.of()).get(ConfigKeys.MASTERS)) {
      assertThat(read("examples/kubernetes/certificates.yaml"))
          .contains("- " + master.host() + "\n", "- " + master.host() + ".default.svc\n");
    }
  }

  @Test
  void theCaKeepsItsKeyWhenItIsRenewed() throws IOException {
    assertThat(read("examples/kubernetes/certificates.yaml").split("\n---\n"))
        .filteredOn(manifest -> manifest.contains("isCA: true"))
        .singleElement()
        .asString()
        .contains("rotationPolicy: Never");
  }

  @Test
  void theAuditLogIsOnThePersistentVolume() throws IOException {
    assertThat(read("examples/kubernetes/masters.yaml"))
        .containsPattern("name: data\\s+mountPath: /var/lib/cadastre\n")
        .containsPattern("name: CADASTRE_LOGS_DIR\\s+value: /var/lib/cadastre/logs\n");
  }

  @Test
  void theBootstrapConfigMapIsDeletedOnlyAfterAStepThatSucceeded() throws IOException {
    assertThat(
            read("docs/operating/kubernetes.md")
                .lines()
                .filter(line -> line.contains("delete configmap")))
        .isNotEmpty()
        .allMatch(line -> line.endsWith(" && kubectl delete configmap cadastre-bootstrap"));
  }

  @Test
  void theUserOfTheImageHasAName() throws IOException {
    assertThat(read("examples/container/Dockerfile"))
        .containsPattern("(?s)useradd --uid (\\d+) .*\nUSER \\1:");
  }

  @Test
  void everyKeyExists() throws IOException {
    Pattern key = Pattern.compile("\\bcadastre(\\.[a-z]+){2,}(?= *=)");
    List<Path> files;
    try (Stream<Path> found = Files.walk(ROOT.resolve("examples"))) {
      files =
          Stream.concat(
                  found.filter(Files::isRegularFile),
                  Stream.of(ROOT.resolve("docs/operating/install.md")))
              .toList();
    }
    List<String> named = new ArrayList<>();
    for (Path file : files) {
      key.matcher(Files.readString(file)).results().forEach(match -> named.add(match.group()));
    }
    named.removeAll(PROPERTIES);
    assertThat(named).hasSizeGreaterThan(10).allMatch(name -> ConfigKeys.byName(name).isPresent());
  }
}
