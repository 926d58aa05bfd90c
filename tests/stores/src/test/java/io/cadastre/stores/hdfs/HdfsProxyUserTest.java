package io.cadastre.stores.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.server.namespace.through.Stops;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.stores.HdfsStoreFixture;
import io.cadastre.ufs.hdfs.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount with {@code hdfs.proxy.user}, whose own user may read the store but not change it. */
class HdfsProxyUserTest {
  private static final DeleteOptions RECURSIVE = DeleteOptions.DEFAULT.withRecursive(true);

  private final HdfsStoreFixture store = new HdfsStoreFixture();
  private TestMaster master;
  private Path secret;

  @BeforeEach
  void prepare(@TempDir Path directory) throws IOException {
    secret = Files.writeString(directory.resolve("secret"), "s");
    store.chown("", "alice", "staff");
    TestCluster.allowImpersonation("gateway", "alice,admin");
    master = TestMaster.in(directory.resolve("master"));
  }

  @AfterEach
  void stop() {
    master.close();
  }

  @Test
  void theNameNodeSeesTheCallerAlsoAfterAFailover() throws Exception {
    mount();
    try (MetadataClient alice = client("alice")) {
      alice.createDirectory("/m/tree/below", DirectoryOptions.DEFAULT.withParents(true));
      alice.createDirectory("/m/new");
      alice.rename("/m/new", "/m/shared", false);
      assertThat(store.attributes("tree/below")).isEqualTo("alice:staff 755");

      // Cadastre's superuser is an ordinary user of HDFS.
      MetadataClient admin = master.client();
      assertDenied(() -> admin.createDirectory("/m/other"));
      assertDenied(() -> admin.rename("/m/tree", "/m/other", false));
      assertDenied(() -> admin.delete("/m/shared", DeleteOptions.DEFAULT));
      assertDenied(() -> admin.delete("/m/tree", RECURSIVE));
      assertDenied(() -> admin.setAttributes("/m/tree", AttributeChanges.NONE.mode(0777)));
      assertThat(store.entries("")).containsExactly("shared d", "tree d", "tree/below d");

      Stops stops = new Stops();
      master.withFailpoints(stops.at(Failpoints.Point.INTENT_OPENED)).restart();
      CompletableFuture<Answer<Done>> resumed =
          alice.submit(Operation.delete("/m/tree", RECURSIVE.withUnchecked(true)));
      CompletableFuture<Answer<Done>> settled =
          alice.submit(Operation.setAttributes("/m/shared", AttributeChanges.NONE.mode(0775)));
      stops.await(2);
      master.kill();
      master.withFailpoints(Failpoints.NONE).with("cadastre.master.ufs.deadline", "2s").start();
      stops.release();

      assertThat(resumed.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS).value().getRepeated())
          .isTrue();
      assertThat(settled.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS).value().getRepeated())
          .isTrue();
      assertThat(store.entries("")).containsExactly("shared d");
      assertThat(store.attributes("shared")).isEqualTo("alice:staff 775");
    }
  }

  @Test
  void aMountIsWritableOnlyOnceItSaysAsWhomItWrites() {
    MetadataClient admin = master.start().client();
    MountChanges writable = MountChanges.NONE.withWritable(true);
    String remedy = "needs the option hdfs.proxy.user";
    assertThatThrownBy(
            () -> admin.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true)))
        .hasMessageContaining(remedy);
    admin.mount("/m", store.uri(), MountOptions.DEFAULT);
    assertThatThrownBy(() -> admin.updateMount("/m", writable)).hasMessageContaining(remedy);

    admin.updateMount("/m", writable.withSet(HdfsStoreFixture.AS_MOUNTS_USER));

    assertThatThrownBy(
            () -> admin.updateMount("/m", MountChanges.NONE.withRemove(List.of("hdfs.proxy.user"))))
        .hasMessageContaining(remedy);
  }

  @Test
  void aMountThatWouldShowNamesDespiteAPolicyNeedsTheChoiceToo() {
    MetadataClient admin = master.start().client();
    Map<String, String> options = new HashMap<>();
    options.put("dfs.namenode.inode.attributes.provider.class", "com.example.Authorizer");
    assertThatThrownBy(
            () -> admin.mount("/m", store.uri(), MountOptions.DEFAULT.withProperties(options)))
        .hasMessageContainingAll("com.example.Authorizer", "hdfs.proxy.user");

    options.putAll(HdfsStoreFixture.AS_MOUNTS_USER);
    admin.mount("/m", store.uri(), MountOptions.DEFAULT.withProperties(options));
  }

  @Test
  void aWritableMountOfAnEarlierReleaseStillWrites() {
    MetadataClient admin = master.start().client();
    admin.mount("/m", store.uri(), MountOptions.DEFAULT);
    try (AppliedView view = master.view()) {
      PutMount row = view.storedMount(view.mounts().all().iterator().next().mountId());
      master.journal(List.of(Records.of(row.toBuilder().setWritable(true).build())));
    }
    master.restart();

    admin.createDirectory("/m/d");

    assertThat(store.entries("")).containsExactly("d d");
  }

  @Test
  void withoutImpersonationADirectoryThatItsCreatorCouldNotUseIsRefused() {
    store.chmod("", 0777);
    MetadataClient admin = master.start().client();
    MountOptions writable =
        MountOptions.DEFAULT.withWritable(true).withProperties(HdfsStoreFixture.AS_MOUNTS_USER);
    String remedy = "hdfs.proxy.user=true";
    assertThat(admin.mount("/m", store.uri(), writable).value().getNotice()).isEmpty();
    admin.unmount("/m");
    MountOptions ordinary =
        writable.withProperties(Map.of("hdfs.user", "gateway", "hdfs.proxy.user", "false"));
    assertThat(admin.mount("/m", store.uri(), ordinary).value().getNotice()).contains(remedy);
    admin.updateMount("/m", MountChanges.NONE.withWritable(false));
    assertThat(admin.updateMount("/m", MountChanges.NONE.withWritable(true)).value().getNotice())
        .contains(remedy);

    try (MetadataClient alice = client("alice")) {
      admin.createDirectory("/m/of-superuser");
      assertThat(catchThrowableOfType(MetadataException.class, () -> alice.createDirectory("/m/d")))
          .hasMessageContaining(remedy);
      assertThat(store.entries("")).containsExactly("of-superuser d");

      admin.updateMount("/m", MountChanges.NONE.withSet(Map.of("hdfs.proxy.user", "true")));
      alice.createDirectory("/m/d");
      assertThat(store.attributes("d")).isEqualTo("alice:staff 755");
    }
  }

  @Test
  void aCheckFindsWhatTheNameNodeWillRefuse() {
    mount();
    MountCheckRequest mount = MountCheckRequest.ofMount("/m");
    assertThat(check(mount.withTestUser("alice").withTestWrites(true)))
        .contains(
            "OK proxy user", "OK changes", "OK owners", "OK clock", "OK acl support", "OK cleanup")
        .noneMatch(line -> line.startsWith("FAILED"));
    assertThat(check(mount.withTestUser("bob"))).contains("FAILED proxy user");
    assertThat(check(mount.withTestUser("gateway"))).contains("SKIPPED proxy user");
    assertThat(check(mount.withTestWrites(true))).contains("OK proxy user", "FAILED changes");
    assertThat(store.entries("")).isEmpty();

    store.chmod("", 0777);
    master.client().createDirectory("/m/private", DirectoryOptions.DEFAULT.withMode(0700));
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    Map<String, String> ordinary =
        Map.of("hdfs.user", "gateway", "hdfs.events", "true", "hdfs.proxy.user", "false");
    assertThat(
            check(
                MountCheckRequest.ofStore(store.uri(), writable.withProperties(ordinary))
                    .withTestWrites(true)))
        .contains("WARNING access", "OK changes", "WARNING owners", "FAILED events", "OK cleanup");
    assertThat(
            check(
                MountCheckRequest.ofStore(
                        store.uri(),
                        writable.withProperties(
                            Map.of("hdfs.events", "true", "hdfs.proxy.user", "false")))
                    .withTestWrites(true)))
        .allMatch(line -> line.startsWith("OK"));
    assertThat(store.entries("")).containsExactly("private d");
  }

  private List<String> check(MountCheckRequest request) {
    return master.client().checkMount(request).value().getChecksList().stream()
        .map(check -> check.getStatus() + " " + check.getName())
        .toList();
  }

  private void mount() {
    // A secret in a file adds one more wrapper, which must pass the caller on.
    Map<String, String> options =
        Map.of(
            "hadoop.test.secret",
            "file:" + secret,
            "hdfs.user",
            "gateway",
            "hdfs.proxy.user",
            "true");
    master
        .start()
        .client()
        .mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true).withProperties(options));
  }

  private MetadataClient client(String user) {
    return MetadataClient.builder()
        .masters(master.address())
        .user(user)
        .callTimeout(Waits.TIMEOUT)
        .build();
  }

  private static void assertDenied(ThrowingCallable change) {
    MetadataException refusal = catchThrowableOfType(MetadataException.class, change);
    assertThat(refusal).hasMessageContaining("user=admin");
    assertThat(refusal.code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(refusal.advice().outcome()).isEqualTo(RetryAdvice.Outcome.FAILED);
  }
}
