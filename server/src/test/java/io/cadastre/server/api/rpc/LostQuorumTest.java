package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two of three disks are lost: the third one's namespace goes on. */
@Timeout(300)
class LostQuorumTest {
  private static final int LEFT = 0;

  @Test
  void theLastStorageBecomesAClusterThatTheOthersJoin(@TempDir Path directory) {
    try (MasterCluster cluster = new MasterCluster(directory)) {
      try (MetadataClient client = cluster.client()) {
        IntStream.range(0, 200).forEach(i -> client.createDirectory("/d" + i));
        // The two others alone may have been the majority.
        await()
            .until(() ->
                cluster.master(LEFT).look(AppliedView::stateIndex).orElseThrow()
                    >= client.lastSeenIndex());
      }
      cluster.killAll();
      String dir = cluster.storage(LEFT).toString();
      Shell shell = new Shell(directory, cluster.address(LEFT));
      assertThat(shell.run("quorum", "recover", "--dir", dir, "--dry-run").succeeds().out())
          .contains("m1, m2, m3", "is lost");
      shell.run("quorum", "recover", "--dir", dir, "--yes").succeeds();
      UUID made = NodeIdentity.read(cluster.storage(LEFT)).groupId();
      IntStream.range(1, MasterCluster.SIZE).forEach(lost -> cluster.replaceDisk(lost, made));
      cluster.startAll();
      try (MetadataClient client = cluster.client()) {
        // Its configuration file still names three.
        client.createDirectory("/alone");
        assertThat(client.count("/").value().getDirectories()).isGreaterThan(200);
        MemberChangesTest.change(
            client, ChangeMembersRequest.newBuilder().setAdd(cluster.place(1)));
        MemberChangesTest.change(
            client, ChangeMembersRequest.newBuilder().setAdd(cluster.place(2)));
        client.createDirectory("/together");
        assertThat(client.admin().checkState().getVerdict()).isEqualTo("EQUAL");
        assertThat(client.admin().quorum().getMembersList()).hasSize(MasterCluster.SIZE);
      }
      assertThat(cluster.halted()).isEmpty();
    }
  }
}
