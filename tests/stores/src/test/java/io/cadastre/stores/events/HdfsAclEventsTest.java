package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.hadoop.fs.permission.AclEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An ACL that is edited in HDFS takes effect through an event, without any sync interval. */
class HdfsAclEventsTest {
  private final HdfsStoreFixture store = new HdfsStoreFixture();

  @Test
  void aChangeOfOnlyTheAclClosesAndOpensADirectory(@TempDir Path directory) throws IOException {
    store.mkdirs("payroll/salaries");
    Map<String, String> options = Map.of("hdfs.events", "true", "hdfs.events.interval", "10ms");
    try (TestMaster master = TestMaster.in(directory).start();
        MetadataClient bob =
            MetadataClient.builder().masters(master.address()).user("bob").build()) {
      MetadataClient admin = master.client();
      admin.mount("/m", store.uri(), MountOptions.DEFAULT.withProperties(options));
      // The reader starts with a gap, which invalidates the whole mount.
      await().until(() -> admin.listMounts().value().getMounts(0).getEvents().getGaps() > 0);
      assertThat(mayList(bob)).isTrue();
      assertThat(mayStatChild(bob)).isTrue();

      setfacl("user:bob:---");
      // Only a path below the directory is read, so the directory is compared as an ancestor.
      await().until(() -> !mayStatChild(bob));
      assertThat(mayList(bob)).isFalse();
      setfacl("user:bob:r-x");
      await().until(() -> mayList(bob));
      assertThat(store.attributes("payroll")).endsWith(" 755");
    }
  }

  private void setfacl(String entry) throws IOException {
    var payroll = new org.apache.hadoop.fs.Path(URI.create(store.uri()).getPath(), "payroll");
    store.cluster().files().modifyAclEntries(payroll, AclEntry.parseAclSpec(entry, true));
  }

  private static boolean mayList(MetadataClient client) {
    try (ListStream listing = client.list("/m/payroll", ListOptions.DEFAULT)) {
      return unlessDenied(listing::hasNext);
    }
  }

  private static boolean mayStatChild(MetadataClient client) {
    return unlessDenied(() -> client.exists("/m/payroll/salaries").value());
  }

  private static boolean unlessDenied(BooleanSupplier read) {
    try {
      return read.getAsBoolean();
    } catch (MetadataException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
      return false;
    }
  }
}
