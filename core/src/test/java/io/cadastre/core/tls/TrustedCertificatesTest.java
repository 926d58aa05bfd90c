package io.cadastre.core.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustedCertificatesTest {
  @TempDir Path directory;

  private Path newAuthority(String name) throws IOException {
    return CertificateDirectory.create(Files.createDirectory(directory.resolve(name)), name)
        .user("alice", List.of(), Duration.ofDays(1))
        .authorities();
  }

  private static X509Certificate trusted(Path file) {
    return TrustedCertificates.of("s3.ca.file", file).getAcceptedIssuers()[0];
  }

  @Test
  void clientsShareTheCertificatesOfAFileUntilItChanges() throws IOException {
    Path file = newAuthority("old");
    X509Certificate first = trusted(file);
    assertThat(trusted(file)).isSameAs(first);

    Files.copy(newAuthority("new"), file, StandardCopyOption.REPLACE_EXISTING);

    assertThat(trusted(file).getSubjectX500Principal().getName()).contains("new");
  }
}
