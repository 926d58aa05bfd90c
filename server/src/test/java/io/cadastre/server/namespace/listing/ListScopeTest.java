package io.cadastre.server.namespace.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.path.NamespacePath;
import org.junit.jupiter.api.Test;

class ListScopeTest {
  @Test
  void aWindowDoesNotCoverTheSameLimitOfALongerPrefix() {
    ListToken token =
        ListToken.newBuilder()
            .setPath("/d")
            .setNamePrefix("f")
            .setAfter("f04")
            .setSent(5)
            .setSyncedEntries(10)
            .build();
    ListRequest.Builder resumed =
        ListRequest.newBuilder().setLimit(10).setResumeToken(token.toByteString());
    NamespacePath path = NamespacePath.of("/d");

    assertThat(ListScope.of(resumed.setNamePrefix("f").build(), path).isSynced()).isTrue();
    assertThat(ListScope.of(resumed.setNamePrefix("f9").build(), path).isSynced()).isFalse();
  }
}
