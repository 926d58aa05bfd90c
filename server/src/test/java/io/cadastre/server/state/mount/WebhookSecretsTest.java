package io.cadastre.server.state.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.mount.MountOption;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookSecretsTest {
  private static final String OLD = "old-secret-0123456789";
  private static final String NEW = "new+secret/0123456789=";

  private static WebhookSecrets parse(String text) {
    return WebhookSecrets.parse(
        MountOption.WEBHOOK_SECRET, text.replace("OLD", OLD).replace("NEW", NEW));
  }

  @ParameterizedTest
  @ValueSource(strings = {"OLD\nNEW", "OLD\rNEW", " OLD \r\n\r\n\"NEW\"", "OLD NEW"})
  void severalSecretsAreValid(String text) {
    assertThat(parse(text).values()).containsExactly(OLD, NEW);
    assertThat(parse(text).problem()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"# OLD\nNEW", "#OLD\nNEW", "NEW\n; OLD", "NEW # replaces OLD"})
  void aCommentHasNoSecret(String text) {
    assertThat(parse(text).values()).containsExactly(NEW);
    assertThat(parse(text).problem()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"// OLD\nNEW", "NEW\nrevoked: OLD", "hunter2\nNEW", "--------------------\nNEW"})
  void anInvalidLineHasNoSecretAndIsReportedWithoutItsText(String text) {
    assertThat(parse(text).values()).containsExactly(NEW);
    assertThat(parse(text).problem().orElseThrow())
        .hasMessageContaining("line " + (text.startsWith("NEW") ? 2 : 1) + " is invalid")
        .message()
        .doesNotContain(OLD, "hunter2");
  }
}
