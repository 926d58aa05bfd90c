package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What others say of a cluster that has lost the end of its log. */
class OwnEntryTest {
  @Test
  void aVersionThatWasGivenTwiceIsOutdone() {
    PutPeer own = PutPeer.newBuilder().setClusterId("c").setVersion(7).addAddresses("a:1").build();
    ClusterRegistry registry =
        new ClusterRegistry("c", List.of(Peer.newBuilder().setEntry(own).build()));
    assertThat(registry.merge(registry.toProto())).isEmpty();
    assertThat(
            registry.merge(
                List.of(ClusterRegistry.toProto(own.toBuilder().addAddresses("b:1").build()))))
        .extracting(record -> record.getPutPeer())
        .containsExactly(own.toBuilder().setVersion(8).build());
  }

  @Test
  void anOldEpochDoesNotTakeItsEntryBackFromTheRecoveredCluster() {
    PutPeer own = PutPeer.newBuilder().setClusterId("c").setVersion(1_800_000_000_000L).build();
    ClusterRegistry registry =
        new ClusterRegistry("c", List.of(Peer.newBuilder().setEntry(own).build()));
    PutPeer recovered = own.toBuilder().setVersion(ClusterRegistry.firstVersion(2)).build();
    assertThat(recovered.getVersion()).isGreaterThan(own.getVersion());
    assertThat(registry.merge(List.of(ClusterRegistry.toProto(recovered)))).isEmpty();
  }
}
