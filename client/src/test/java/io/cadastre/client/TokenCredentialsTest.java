package io.cadastre.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where a token may go, and what its file may hold. */
class TokenCredentialsTest {
  private static void check(String master, boolean encrypted) {
    TokenCredentials.checkAddress(MasterAddress.parse(master), encrypted);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:1", "127.3.2.1:1", "localhost:1", "LocalHost:1", "[::1]:1"})
  void onTheOwnMachineItMayGoInClear(String master) {
    assertThatCode(() -> check(master, false)).doesNotThrowAnyException();
  }

  /**
   * Covers a token for masters on other machines, without TLS. The client does not send the token.
   * The error says to set {@code cadastre.tls.ca}. The exit code is 2.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"10.0.0.1:1", "127.0.0.1.example:1", "localhost.example:1", "[::2]:1", "[::]:1"})
  @Tag("bad-input:token.clear")
  void elsewhereItNeedsTls(String master) {
    assertThatThrownBy(() -> check(master, false))
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageContaining("not sent unencrypted to another host; set cadastre.tls.ca");
    assertThatCode(() -> check(master, true)).doesNotThrowAnyException();
  }

  @Test
  void aTokenFileWithACommentIsRefusedAsByTheOtherClients(@TempDir Path directory)
      throws Exception {
    Path file = Files.writeString(directory.resolve("token"), "# For etl\ncad_secret\n");
    try (FakeMaster master = FakeMaster.leader("m1", 1);
        MetadataClient client = Clients.of(master).token("file:" + file).build()) {
      assertThatThrownBy(() -> client.getStatus("/"))
          .hasMessageContaining("expected a token and nothing else")
          .hasMessageNotContaining("cad_secret");
    }
  }

  @Test
  void aTokenIsNoReference() {
    String token = "cad_00000000_" + "x".repeat(43);
    assertThatThrownBy(() -> MetadataClient.builder().token(token))
        .hasMessageContaining("file:PATH or env:NAME, never the secret itself")
        .hasMessageNotContaining(token);
  }
}
