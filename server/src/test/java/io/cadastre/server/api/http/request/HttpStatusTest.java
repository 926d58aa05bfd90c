package io.cadastre.server.api.http.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.ErrorCode;
import org.junit.jupiter.api.Test;

class HttpStatusTest {
  /** So that clients that know HTTP only do what those do that know the codes. */
  @Test
  void everyCodeHasTheStatusOfWhoHasToAct() {
    for (ErrorCode code : ErrorCode.values()) {
      int status = HttpStatus.of(code);
      boolean callers = code.fault() == ErrorCode.Fault.CALLER;
      boolean refused = code.fault() == ErrorCode.Fault.STORE && !code.retryable();
      assertThat(status / 100)
          .as(code.name())
          .isEqualTo(callers || refused || code == ErrorCode.BUSY ? 4 : 5);
    }
  }
}
