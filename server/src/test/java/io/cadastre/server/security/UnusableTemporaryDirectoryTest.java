package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.Main;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.ServerMain;
import io.cadastre.server.testing.TestMaster;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mounting a directory {@code noexec} needs privileges, so a regular file takes the place of the
 * temporary directory: Netty cannot load a library from that either.
 */
@Timeout(300)
class UnusableTemporaryDirectoryTest {
  @Test
  void aMasterWithTlsServesAndItsStorageCanBeVerified(@TempDir Path directory) throws Exception {
    OpensslFiles files = new OpensslFiles(directory);
    TlsFiles tls = files.tls("P-256.crt", "P-256.key", "ca.crt");
    TestMaster master = files.master(tls);
    Path settings = master.writeConfiguration(directory.resolve("master.properties"));
    new Shell(directory, "", settings).run("journal", "format", "--yes").succeeds();
    Path errors = directory.resolve("errors");
    Path temporary = Files.createFile(directory.resolve("tmp"));
    Process process = java(temporary, errors, ServerMain.class, "--conf", settings.toString());
    try (BufferedReader out = process.inputReader();
        MetadataClient client =
            MetadataClient.builder()
                .masters(master.address())
                .tls(tls)
                .callTimeout(Waits.TIMEOUT)
                .build()) {
      boolean serves = out.lines().anyMatch(line -> line.startsWith("m1 serves"));
      assertThat(serves).as(Files.readString(errors)).isTrue();
      assertThat(client.exists("/").value()).isTrue();
    } finally {
      process.destroy();
      process.waitFor();
    }

    String storage = master.directory().resolve("data").toString();
    Process verify = java(temporary, errors, Main.class, "journal", "verify", "--dir", storage);
    assertThat(verify.waitFor()).as(Files.readString(errors)).isZero();
  }

  private static Process java(Path temporary, Path errors, Class<?> main, String... arguments)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectError(errors.toFile()).start();
  }
}
