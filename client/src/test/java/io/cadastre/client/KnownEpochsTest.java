package io.cadastre.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.ClusterEpoch;
import org.junit.jupiter.api.Test;

class KnownEpochsTest {
  @Test
  void aFullTableKeepsTheEpochOfTheClientsOwnCluster() {
    KnownEpochs epochs = new KnownEpochs(SessionToken.NONE);
    epochs.chose(new ClusterEpoch("own", "recovered", 2, 1));

    for (int other = 0; other < 3 * Masters.MAX_MASTERS; other++) {
      epochs.heard(new ClusterEpoch("other-" + other, "group", 1, 1));
    }

    assertThat(epochs.excludes(new ClusterEpoch("own", "replaced", 1, 1))).isTrue();
  }
}
