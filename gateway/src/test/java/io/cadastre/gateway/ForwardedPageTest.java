package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.bucket.ListQuery;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardedPageTest {
  @ParameterizedTest
  @CsvSource({
    "<Contents><Size>1</Size></Contents>, has no Key",
    "<Contents><Key>d/f</Key></Contents>, has no Size",
    "<CommonPrefixes/>, has no Prefix",
    "<KeyCount>2</KeyCount><Contents><Key>d/f</Key><Size>1</Size></Contents>, but declares 2"
  })
  void anIncompletePageIsRefused(String inside, String reason) {
    String page =
        "<ListBucketResult><IsTruncated>false</IsTruncated>" + inside + "</ListBucketResult>";

    assertThatThrownBy(
            () -> ForwardedPage.parse(page.getBytes(UTF_8), new ListQuery("d/", "/", "", "", 10)))
        .isInstanceOf(S3Error.class)
        .hasMessageContainingAll("invalid listing", reason);
  }
}
