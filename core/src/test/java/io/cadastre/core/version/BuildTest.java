package io.cadastre.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildTest {
  @Test
  void theVersionIsThatOfTheRootPom() {
    assertThat(Path.of("..", "pom.xml"))
        .content()
        .contains("\n  <version>" + Build.VERSION + "</version>\n");
  }

  @Test
  void theCommitIsReadFromTheDirectoryOfTheJar(@TempDir Path directory) throws IOException {
    Path lib = Files.createDirectories(directory.resolve("with space/lib"));
    URL jar = lib.resolve("cadastre-core.jar").toUri().toURL();
    assertThat(Build.commitBeside(jar)).isEqualTo("unknown");

    Files.writeString(lib.resolve("commit.txt"), "0123abcd-dirty\n");
    assertThat(Build.commitBeside(jar)).isEqualTo("0123abcd-dirty");
  }

  @Test
  void aNestedJarHasNoCommit() throws IOException {
    assertThat(Build.commitBeside(URI.create("jar:file:/app.jar!/lib/core.jar").toURL()))
        .isEqualTo("unknown");
  }
}
