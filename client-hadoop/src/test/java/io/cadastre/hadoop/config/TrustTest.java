package io.cadastre.hadoop.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class TrustTest {
  @Test
  void aFormThatTheJdkCannotReadGetsTheCommandThatConvertsIt() {
    assertThatThrownBy(() -> Trust.in("../server/src/test/resources/openssl/ca.trusted.crt"))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(Settings.TLS_CA, "CertificateException", "openssl x509 -in");
  }
}
