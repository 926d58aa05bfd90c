package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.token.AccessToken;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.journal.record.proto.PutToken;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenLimitTest {
  @Test
  void aFullTableRefusesNewTokensAndStillRevokes(@TempDir Path directory) {
    try (TestMaster master = TestMaster.in(directory).withInMemoryJournal().start()) {
      MetadataClient client = master.client();
      AccessToken first = client.createToken("alice", List.of(), Duration.ZERO);
      PutToken.Builder other = PutToken.newBuilder().setExpiresMillis(Long.MAX_VALUE / 2);
      master.journal(
          IntStream.range(1, 10_000)
              .mapToObj(i -> TokenRows.put(other.setId("t" + i).build()))
              .toList());

      assertThatThrownBy(() -> client.createToken("bob", List.of(), Duration.ZERO))
          .hasMessageContaining("revoke some first");
      client.revokeToken(first.id());
      AccessToken next = client.createToken("bob", List.of(), Duration.ZERO);

      try (AppliedView view = master.view()) {
        assertThat(view.image(TokenRows.TABLE).all().stream().map(token -> token.id()).toList())
            .hasSize(10_000)
            .contains(next.id())
            .doesNotContain(first.id());
      }
    }
  }
}
