package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mounts that an earlier release took for AWS. Here the masters' host names the endpoint, as in
 * version 0.1.0, so that no name below amazonaws.com must be resolved. The store's own tests cover
 * those names.
 */
class MountMigrationTest {
  private static final String ENDPOINT_PROPERTY = "aws.endpointUrlS3";
  private static final String MISTAKEN = "s3:aws:bucket/";
  private static final Map<String, String> OPTIONS =
      Map.of("s3.anonymous", "true", "s3.path.style", "true", "s3.region", "us-east-1");

  private final MemoryS3 s3 = new MemoryS3(new MemoryBucket());
  private final String corrected = "s3:" + s3.endpoint().getAuthority() + ":bucket/";

  @TempDir Path directory;

  @BeforeEach
  void nameEndpoint() {
    System.setProperty(ENDPOINT_PROPERTY, s3.endpoint().toString());
  }

  /** Each test has closed its masters. */
  @AfterEach
  void stop() {
    System.clearProperty(ENDPOINT_PROPERTY);
    s3.close();
  }

  /** Leaves a mount that counts as completely loaded, but lacks one of the bucket's two keys. */
  private void loadIncompletely(MetadataClient client) {
    s3.bucket.write("logs/loaded", "");
    client.mount("/m", "s3://bucket/", MountOptions.DEFAULT.withProperties(OPTIONS));
    client.loadMetadata("/m", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
    s3.bucket.write("logs/missed", "");
    assertThat(files(client)).isOne();
  }

  private static long files(MetadataClient client) {
    return client.count("/m").value().getFiles();
  }

  private static MountEntry mount(MetadataClient client) {
    return client.listMounts().value().getMounts(0);
  }

  private static PutMount.Builder mistaken(AppliedView view) {
    return view.storedMount(view.mounts().all().iterator().next().mountId()).toBuilder()
        .setRootIdentity(MISTAKEN)
        .setPlaceRealm("s3:aws:bucket");
  }

  private static void mistake(TestMaster master, boolean inactive) {
    PutMount row;
    try (AppliedView view = master.view()) {
      row = mistaken(view).setInactive(inactive).build();
    }
    master.journal(List.of(Records.of(row)));
  }

  private void awaitCorrected(MetadataClient client) {
    await().until(() -> mount(client).getRootIdentity().equals(corrected));
    assertThat(mount(client).getStorePlace()).isEqualTo(corrected);
  }

  @Test
  void theMountIsLoadedAgainWithoutAnyRead() {
    try (TestMaster master =
        TestMaster.in(directory)
            .caching()
            .withInMemoryJournal()
            .with("cadastre.master.metadata.sync.invalidated.rate", "50")
            .start()) {
      loadIncompletely(master.client());
      await().until(() -> master.marksWaiting() == 0);
      mistake(master, false);

      master.restart();

      awaitCorrected(master.client());
      await()
          .until(() -> {
            try (AppliedView view = master.view()) {
              return view.totals(InodeRow.ROOT_ID).files() == 2;
            }
          });
    }
  }

  @Test
  void aRestoredMountIsActivatedAndThenMigrated() {
    try (TestMaster master = TestMaster.in(directory).caching().withInMemoryJournal().start()) {
      loadIncompletely(master.client());
      mistake(master, true);

      master.client().updateMount("/m", MountChanges.NONE.withActivate(true));

      assertThat(files(master.client())).isEqualTo(2);
      master.restart();
      awaitCorrected(master.client());
    }
  }

  @Test
  void anUpdateDoesNotPassANewEndpointOffAsAMistakenOne() {
    try (TestMaster master = TestMaster.in(directory).withInMemoryJournal().start()) {
      Map<String, String> options =
          Map.of("s3.anonymous", "true", "s3.endpoint", s3.endpoint().toString());
      master.client().mount("/m", "s3://bucket/", MountOptions.DEFAULT.withProperties(options));
      mistake(master, false);
      MountChanges moved = MountChanges.NONE.withSet(OPTIONS).withRemove(List.of("s3.endpoint"));

      assertThatThrownBy(() -> master.client().updateMount("/m", moved))
          .hasMessageContaining("add --accept-root");
    }
  }

  /** A member that does not respond may run the earlier release, which needs the old identity. */
  @Test
  void theIdentityStaysUntilAllMembersRunThisVersion() {
    try (MasterCluster cluster =
            new MasterCluster(
                directory,
                PlantedBug.NONE,
                Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
        MetadataClient client = cluster.client()) {
      loadIncompletely(client);
      int leader = cluster.leader();
      int absent = (leader + 1) % MasterCluster.SIZE;
      cluster.stop(absent);
      PutMount row = cluster.master(leader).look(view -> mistaken(view).build()).orElseThrow();
      cluster.master(leader).journal(List.of(Records.of(row)));

      cluster.makeLeader((leader + 2) % MasterCluster.SIZE);
      await().until(() -> files(client) == 2);

      // An older leader may have missed keys again.
      s3.bucket.write("logs/missed-too", "");
      cluster.makeLeader(leader);
      await().until(() -> files(client) == 3);
      assertThat(mount(client).getRootIdentity()).isEqualTo(MISTAKEN);

      cluster.start(absent);
      awaitCorrected(client);
    }
  }
}
