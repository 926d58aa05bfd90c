package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup, copy and take-over of a cluster that has TLS and tokens. */
class SecureRestoreTest {
  private static final Duration LIFE = Duration.ofDays(365);

  @TempDir private Path directory;

  private Shell shell(TestMaster master, Map<String, String> settings) throws IOException {
    Path file = Files.createTempFile(directory, "client", ".properties");
    Files.write(file, settings.entrySet().stream().map(Object::toString).toList());
    return new Shell(directory, master.address(), file);
  }

  private String[] restore(TestMaster master, String options) {
    String from = " --from " + directory.resolve("backups");
    String target = " --name m1 --dir " + master.directory().resolve("data");
    return ("journal restore --timeout 90s" + from + target + " " + options).split(" ");
  }

  @Test
  void aTokenWorksAfterATakeOverButNotInACopy() throws IOException {
    CertificateDirectory ca = CertificateDirectory.create(directory.resolve("ca"), "ca");
    Map<String, String> master =
        SecureJoinTest.settings(ca.master("m1", List.of("127.0.0.1"), LIFE));
    Path token = directory.resolve("token");
    Map<String, String> holder =
        Map.of("cadastre.tls.ca", master.get("cadastre.tls.ca"), "cadastre.token", "file:" + token);
    try (TestMaster original = TestMaster.in(directory.resolve("original")).with(master).start();
        TestMaster copy = TestMaster.in(directory.resolve("copy")).with(master)) {
      Shell admin = shell(original, SecureJoinTest.settings(ca.user("admin", List.of(), LIFE)));
      admin.run("fs", "mkdir", "/before", "--timeout", "90s").succeeds();
      Files.writeString(
          token, admin.run("security", "token", "create", "--user", "job").succeeds().out());
      Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
      admin.run("journal", "backup", directory.resolve("backups").toString()).succeeds();
      admin.run(restore(copy, "--yes --take-over")).refuses(5, "is still running");

      original.stop();
      admin.run(restore(copy, "--yes")).succeeds();
      admin.run(restore(original, "--yes --take-over")).succeeds();
      shell(copy.start(), holder)
          .run("fs", "ls", "/", "--timeout", "90s")
          .refuses(3, "unknown or was revoked");
      assertThat(
              shell(original.start(), holder)
                  .run("fs", "ls", "/", "--timeout", "90s")
                  .succeeds()
                  .out())
          .contains("/before");
    }
  }
}
