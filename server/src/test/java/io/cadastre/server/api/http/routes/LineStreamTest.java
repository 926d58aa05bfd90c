package io.cadastre.server.api.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineStreamTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gzip | true",
        "deflate, GZIP;q=0.5, br | true",
        "* | true",
        "*;q=0, gzip | true",
        "gzip;q=0 | false",
        "*, gzip; q=0.000 | false",
        "identity | false",
        "gzipped | false",
        " | false"
      })
  void gzipIsSentOnlyToAClientThatAcceptsIt(String header, boolean accepted) {
    assertThat(LineStream.acceptsGzip(header)).isEqualTo(accepted);
  }
}
