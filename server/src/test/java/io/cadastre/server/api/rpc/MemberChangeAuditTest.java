package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.ChangeMembersRequest;
import org.junit.jupiter.api.Test;

class MemberChangeAuditTest {
  private long millis;
  private final MemberChangeAudit audit = new MemberChangeAudit(() -> millis * 1_000_000);

  private boolean isWritten(String user, String result) {
    millis += 500;
    return audit.isWritten(user, "127.0.0.1:4", "add:d=h:1:2:3", result);
  }

  @Test
  void theSubjectNeedsNoEscapes() {
    ChangeMembersRequest request =
        ChangeMembersRequest.newBuilder()
            .setAdd("d=h:1:2:3")
            .setReader(true)
            .setTimeoutMillis(60_000)
            .build();
    assertThat(MemberChangeAudit.subject(request)).isEqualTo("add:d=h:1:2:3,reader");
  }

  @Test
  void aWaitingCommandGetsOneLineAMinuteAndEveryOtherRequestItsOwn() {
    int lines = 0;
    for (int i = 0; i < 3 * 120; i++) {
      lines += isWritten("admin", MemberChangeAudit.WAITING) ? 1 : 0;
    }
    assertThat(lines).isEqualTo(3);
    assertThat(isWritten("other", MemberChangeAudit.WAITING)).isTrue();
    assertThat(isWritten("admin", "OK")).isTrue();
    assertThat(isWritten("admin", "OK")).isTrue();
  }
}
