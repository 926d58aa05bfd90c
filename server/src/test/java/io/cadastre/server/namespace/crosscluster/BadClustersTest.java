package io.cadastre.server.namespace.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.net.FreePorts;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Wrong input about other clusters. London takes part, and knows Berlin, which is gone; Paris does
 * not.
 */
class BadClustersTest {
  static {
  }

  private static TestMaster london;
  private static TestMaster paris;

  @BeforeAll
  static void start(@TempDir Path directory) {
    london = TestMaster.in(directory.resolve("london")).start();
    paris = TestMaster.in(directory.resolve("paris")).start();
    london.client().admin().clusters(join("london"));
    london.journal(
        List.of(
            Records.of(
                PutPeer.newBuilder()
                    .setClusterId("b")
                    .setName("berlin")
                    .addAddresses("127.0.0.1:" + FreePorts.find(1).get(0))
                    .setVersion(1)
                    .build())));
  }

  @AfterAll
  static void stop() {
    london.close();
    paris.close();
  }

  private static ManageRequest join(String name, String... addresses) {
    return ManageRequest.newBuilder()
        .setJoin(JoinClusters.newBuilder().setName(name).addAllAddresses(List.of(addresses)))
        .build();
  }

  private static MetadataException refused(TestMaster master, ManageRequest request) {
    MetadataException refused =
        catchThrowableOfType(
            MetadataException.class, () -> master.client().admin().clusters(request));
    assertThat(paris.client().admin().clusters(ManageRequest.getDefaultInstance()).getName())
        .isEmpty();
    return refused;
  }

  /**
   * Covers {@code cross-cluster join} with an address that does not respond. The error says "No
   * master of another cluster responds", with each address and its failure. The exit code is 5.
   */
  @Test
  @Tag("bad-input:cluster.silent")
  void anAddressWhereNobodyAnswers() {
    String address = "127.0.0.1:" + FreePorts.find(1).get(0);
    MetadataException refused = refused(paris, join("paris", address));
    assertThat(refused.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(refused)
        .hasMessageContaining(
            "No master of another cluster responds: " + address + ": it refuses the connection");
  }

  /**
   * Covers {@code cross-cluster join} with the address of another service. The error says "No
   * master of another cluster responds". If the address is an HTTP port, the error says so. The
   * exit code is 5.
   */
  @Test
  @Tag("bad-input:cluster.stranger")
  void anAddressOfSomethingElse() throws IOException {
    HttpServer stranger = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    stranger.start();
    try {
      String address = "127.0.0.1:" + stranger.getAddress().getPort();
      MetadataException refused = refused(paris, join("paris", address));
      assertThat(refused.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(refused)
          .hasMessageContaining("No master of another cluster responds")
          .hasMessageContaining(address + ": it is an HTTP port");
    } finally {
      stranger.stop(0);
    }
  }

  /**
   * Covers {@code cross-cluster join} with an address of the same cluster. The error says "is a
   * master of this cluster; specify a master of another cluster". The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.own")
  void anAddressOfOnesOwnCluster() {
    assertThat(refused(paris, join("paris", paris.address())))
        .hasMessageContaining("is a master of this cluster");
  }

  /**
   * Covers {@code cross-cluster join} with a cluster that has not joined. The error says "belongs
   * to a cluster that has no name yet", with the command to run there first. The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.unnamed")
  void anAddressOfAClusterThatTakesNoPart() {
    assertThat(refused(london, join("london", paris.address())))
        .hasMessageContaining("has no name yet; run `cadastre cross-cluster join --as NAME` there");
  }

  /**
   * Covers {@code --as} with the name of another cluster. The error gives that cluster's id, and
   * the command to forget it if it no longer exists. The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.taken")
  void aNameThatIsTaken() {
    assertThat(refused(paris, join("london", london.address())))
        .hasMessageContaining("the name 'london' is taken by the cluster with the id ");
  }

  /**
   * Covers {@code --as "pa ris"}. The error says "expected up to 64 letters, digits, dots, dashes
   * and underscores". The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.name")
  void aNameThatIsNone() {
    assertThat(refused(paris, join("pa ris", london.address())))
        .hasMessageContaining("expected up to 64 letters, digits, dots, dashes and underscores");
  }

  /**
   * Covers {@code cross-cluster forget berln}. The name "is not a known cluster". The error
   * suggests a similar name. The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.unknown")
  void aNameThatNobodyHas() {
    assertThat(refused(london, ManageRequest.newBuilder().setForget("berln").build()))
        .hasMessageContaining("'berln' is not a known cluster; did you mean berlin?");
  }

  /**
   * Covers {@code cross-cluster forget} of the cluster itself. The error says "is this cluster;
   * specify another cluster". The exit code is 2.
   */
  @Test
  @Tag("bad-input:cluster.itself")
  void theNameOfOnesOwnCluster() {
    assertThat(refused(london, ManageRequest.newBuilder().setForget("london").build()))
        .hasMessageContaining("london is this cluster; specify another cluster");
  }
}
