package io.cadastre.server.sync.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListingTest {
  private static String lastKey(String after, String keys) {
    return Listing.lastKey(
        after,
        Stream.of(keys.split(" "))
            .map(key -> new UfsFlatListing.Entry(key, UfsStatus.impliedDirectory("d")))
            .toList());
  }

  @Test
  void keysAscendByUnsignedBytes() {
    assertThat(lastKey("a", "a-b a/x a0 \uFFFD \uD83D\uDE00")).isEqualTo("\uD83D\uDE00");
  }

  @ParameterizedTest
  @CsvSource({"'', b a", "'', a a", "c, b", "a, a", "'', \uD83D\uDE00 \uFFFD"})
  void aListingOutOfOrderIsRefused(String after, String keys) {
    assertThatThrownBy(() -> lastKey(after, keys))
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE));
  }
}
