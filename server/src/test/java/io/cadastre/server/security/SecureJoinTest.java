package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with TLS takes in a master on a host that its configuration does not name. */
@Timeout(300)
class SecureJoinTest {
  private static final Duration LIFE = Duration.ofDays(365);

  /** Another host than 127.0.0.1, as far as certificates go. */
  private static final String HOST = "localhost";

  @TempDir private Path directory;

  static Map<String, String> settings(TlsFiles files) {
    return new HashMap<>(
        Map.of(
            "cadastre.tls.ca",
            files.authorities().toString(),
            "cadastre.tls.certificate",
            files.certificate().orElseThrow().toString(),
            "cadastre.tls.key",
            files.key().orElseThrow().toString(),
            "cadastre.security.authentication",
            "certificate, token",
            "cadastre.master.raft.election.timeout.min",
            "2s",
            "cadastre.master.raft.election.timeout.max",
            "4s"));
  }

  private Shell shell(String masters, Map<String, String> settings) throws IOException {
    Path file = Files.createTempFile(directory, "site", ".properties");
    Files.write(file, settings.entrySet().stream().map(Object::toString).toList());
    return new Shell(directory, masters, file);
  }

  @Test
  void nobodyRestartsAndNoHolderOfATokenNotices() throws Exception {
    CertificateDirectory authority = CertificateDirectory.create(directory.resolve("ca"), "ca");
    TlsFiles own = authority.user("admin", List.of(), LIFE);
    List<Integer> ports = FreePorts.find(3);
    String place = "m2=%s:%d:%d:%d".formatted(HOST, ports.get(0), ports.get(1), ports.get(2));
    try (TestMaster first =
        TestMaster.in(directory)
            .with(settings(authority.master("m1", List.of("127.0.0.1"), LIFE)))
            .start()) {
      Shell admin = shell(first.address(), settings(own));
      admin.run("fs", "mkdir", "/before", "--timeout", "90s").succeeds();
      Path token =
          Files.writeString(
              directory.resolve("token"),
              admin.run("security", "token", "create", "--user", "job").succeeds().out());
      Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
      Map<String, String> joining = settings(authority.master("m2", List.of(HOST), LIFE));
      joining.put("cadastre.master.name", "m2");
      joining.put("cadastre.cluster.members", first.place() + "," + place);
      joining.put("cadastre.master.storage.dir", directory.resolve("m2").toString());
      shell(first.address(), joining)
          .run("journal", "format", "--yes", "--join", first.address())
          .succeeds();
      InProcessMaster second =
          InProcessMaster.start(
              joining,
              (reason, cause) -> {
                throw new AssertionError(reason, cause);
              },
              PlantedBug.NONE);
      try {
        readsGoOn(List.of(HOST + ":" + ports.get(1), first.address()), own.authorities(), token);
        assertThat(second.health().state()).as("nobody has asked for it").isEqualTo("fetching 0 %");

        await()
            .untilAsserted(() ->
                assertThat(second.health().warnings())
                    .anyMatch(text -> text.contains("No master serves a checkpoint to m2 (m1: ")));

        admin.run("quorum", "add", place, "--yes", "--timeout", "90s").succeeds();

        admin.run("fs", "mkdir", "/needs-both", "--timeout", "90s").succeeds();
        assertThat(admin.run("journal", "verify").succeeds().out()).contains("m2");
      } finally {
        second.kill();
      }
    }
  }

  /** Reads prefer a master that does not lead; one with an empty disk knows no token. */
  private static void readsGoOn(List<String> masters, Path authority, Path token) {
    for (ReadFrom from : List.of(ReadFrom.ANY, ReadFrom.AUTO)) {
      try (MetadataClient job =
          MetadataClient.builder()
              .masters(masters)
              .tls(new TlsFiles(Optional.empty(), Optional.empty(), authority))
              .token("file:" + token)
              .readFrom(from)
              .build()) {
        for (int i = 0; i < 20; i++) {
          assertThat(job.exists("/before").value()).isTrue();
          try (ListStream pages = job.list("/", ListOptions.DEFAULT)) {
            assertThat(pages.next().entries()).hasSize(1);
          }
        }
      }
    }
  }
}
