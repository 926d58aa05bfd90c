package io.cadastre.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.testing.TestBlocks;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When the client lists with one call, and when with a stream. */
@Timeout(300)
final class ShortListingsTest {
  private final FakeMaster master = FakeMaster.leader("m1", 1);
  private final MetadataClient client = Clients.of(master).build();

  @BeforeEach
  void serve() {
    master.servesShortListings = true;
    serveCalls();
    master.lister =
        (request, out) -> {
          out.onNext(page("stream"));
          out.onCompleted();
        };
  }

  @AfterEach
  void stop() {
    client.close();
    master.close();
  }

  @Test
  void onlyAPlainListingUsesOneCall() {
    ListOptions plain = ListOptions.DEFAULT;
    assertThat(source(plain)).isEqualTo("call");
    assertThat(source(plain.withAllowNewerView(true))).isEqualTo("call");
    assertThat(source(plain.withRead(ReadOptions.DEFAULT.withAllowStale(true)))).isEqualTo("call");

    assertThat(source(plain.withRecursive(true))).isEqualTo("stream");
    assertThat(source(plain.withLimit(5))).isEqualTo("stream");
    assertThat(source(plain.withTotals(true))).isEqualTo("stream");
    assertThat(source(plain.withStartAfter("a"))).isEqualTo("stream");
  }

  @Test
  void anErrorIsNotRepeatedWithAStream() {
    master.handler = call -> master.error(call, ErrorCode.NOT_FOUND);

    assertThat(Clients.failureOf(() -> source(ListOptions.DEFAULT)).code())
        .isEqualTo(ErrorCode.NOT_FOUND);
  }

  private void serveCalls() {
    master.handler =
        call -> master.ok(call).toBuilder().setPage(page("call").toByteString()).build();
  }

  private static ListPage page(String name) {
    return TestBlocks.page(FileStatus.newBuilder().setName(name)).setLast(true).build();
  }

  /** The name of the only entry, which says how it was served. */
  private String source(ListOptions options) {
    try (ListStream pages = client.list("/d", options)) {
      String name = pages.next().entries().get(0).getName();
      assertThat(pages.hasNext()).isFalse();
      return name;
    }
  }
}
