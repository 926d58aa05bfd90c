package io.cadastre.bench.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpResponseTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 404 Not Found\r\nContent-length: 12\r\n\r\nab0\r\n\r\ncdefg",
        "HTTP/1.1 404 \r\ntransfer-encoding: chunked\r\n\r\n2\r\nab\r\na\r\n0\r\n\r\ncdefg\r\n0\r\n\r\n"
      })
  void aResponseIsCompleteOnlyWithItsLastByte(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    for (int length = 0; length < bytes.length; length++) {
      assertThat(HttpResponse.parse(bytes, length)).isEmpty();
    }
    assertThat(HttpResponse.parse(bytes, bytes.length))
        .contains(new HttpResponse(404, "ab0\r\n\r\ncdefg", false));
  }
}
