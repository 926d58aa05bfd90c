package io.cadastre.hadoop.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrustTest {
  @Test
  void aByteOrderMarkIndentationUtf16AndDerAreRead(@TempDir Path directory) throws IOException {
    String pem =
        new String(
            Files.readAllBytes(Paths.get("../server/src/test/resources/openssl/ca.crt")), UTF_8);
    for (byte[] form :
        new byte[][] {
          ("\uFEFF" + pem).getBytes(UTF_8),
          pem.replaceAll("(?m)^", "    ").getBytes(UTF_8),
          ("# Z\u00fcrich\n\n" + pem).getBytes(UTF_8),
          pem.getBytes(UTF_16),
          Base64.getMimeDecoder().decode(pem.replaceAll("-----.*-----", ""))
        }) {
      assertThat(Trust.in(Files.write(directory.resolve("ca"), form).toString())).isNotNull();
    }
  }

  @Test
  void aFormThatTheJdkCannotReadGetsTheCommandThatConvertsIt() {
    assertThatThrownBy(() -> Trust.in("../server/src/test/resources/openssl/ca.trusted.crt"))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(Settings.TLS_CA, "CertificateException", "openssl x509 -in");
  }
}
