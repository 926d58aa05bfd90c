package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.StorePlace;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LookalikesTest {
  @ParameterizedTest
  @CsvSource({
    "s3:aws:lake, a, s3:minio:9000:lake, b, true",
    "s3:aws:lake, a, s3:aws:lake, a, false",
    "s3:aws:lake, a, s3:aws:pond, a, false",
    "host:1, srv/lake, host:2, srv/lake, true",
    "host:1, srv/lake, host:2, srv/pond, false",
    "name:lake, srv/lake, host:2, srv/lake, true",
    "hdfs:one, srv, host:2, srv, false"
  })
  void oneStoreByTwoNamesLooksAlike(
      String realm, String path, String otherRealm, String otherPath, boolean alike) {
    StorePlace one = new StorePlace(realm, path);
    StorePlace other = new StorePlace(otherRealm, otherPath);
    assertThat(Lookalikes.looksAlike(one, other)).isEqualTo(alike);
    assertThat(Lookalikes.looksAlike(other, one)).isEqualTo(alike);
  }
}
