package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.testing.Waits;
import io.cadastre.ufs.spi.UfsStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store's directory payroll belongs to alice and to the group staff, which includes bob. */
class MirroredAclsTest {
  private static final Acl CAROL = Acl.parse("user:carol:rwx,group::---");
  private static final Acl DEFAULTS =
      Acl.parse(
          "default:user::rwx,default:user:carol:rwx,default:group::---,default:mask::rwx,"
              + "default:other::---");

  @TempDir Path directory;
  private final List<MetadataClient> clients = new ArrayList<>();
  private SyncFixture sync;

  @BeforeEach
  void fillStore() {
    sync = new SyncFixture(directory);
    sync.store.write("payroll/salaries", 1);
    sync.store.attributes("payroll", "alice", "staff", 0770);
  }

  @AfterEach
  void stop() {
    clients.forEach(MetadataClient::close);
    sync.close();
  }

  private void start() {
    sync.start(MountOptions.DEFAULT.withWritable(true));
  }

  private MetadataClient as(String user, String group) {
    MetadataClient client =
        MetadataClient.builder()
            .masters(sync.master.address())
            .user(user)
            .groups(() -> List.of(group))
            .callTimeout(Waits.TIMEOUT)
            .build();
    clients.add(client);
    return client;
  }

  private static void list(MetadataClient client, String path) {
    try (ListStream pages = client.list(path, ListOptions.DEFAULT)) {
      pages.forEachRemaining(page -> {});
    }
  }

  private static AbstractThrowableAssert<?, ?> assertDenied(ThrowingCallable call) {
    return assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
  }

  private void assertAsInStore(String path, int mode) {
    FileStatus status = sync.stat("/m/" + path);
    UfsStatus stored = sync.store.peek(path);
    assertThat(status.getMode()).isEqualTo(stored.mode()).isEqualTo(mode);
    assertThat(InodeAcls.of(status.getAcl())).isEqualTo(stored.acl()).isNotEqualTo(Acl.NONE);
  }

  @Test
  void aSyncAddsAndRemovesAnAclThatNothingElseShows() {
    start();
    MetadataClient bob = as("bob", "staff");
    MetadataClient carol = as("carol", "audit");
    list(bob, "/m/payroll");
    bob.getStatus("/m/payroll/salaries");

    sync.store.setAcl("payroll", 0770, CAROL);
    sync.load("/m", SyncFixture.ALL_AGAIN);
    assertDenied(() -> list(bob, "/m/payroll")).hasMessageContaining("getfacl");
    assertDenied(() -> bob.getStatus("/m/payroll/salaries"));
    assertDenied(() -> bob.delete("/m/payroll/salaries", DeleteOptions.DEFAULT));
    list(carol, "/m/payroll");

    sync.store.setAcl("payroll", 0770, Acl.NONE);
    sync.client.getStatus("/m/payroll", SyncFixture.AT_ONCE);
    bob.getStatus("/m/payroll/salaries");
    assertDenied(() -> list(carol, "/m/payroll"));
  }

  @Test
  void totalsDoNotRevealADirectoryThatOnlyItsAclCloses() {
    sync.store.setAcl("payroll", 0755, Acl.parse("user:bob:---,group::r-x"));
    start();
    sync.load("/m", SyncFixture.ALL);
    assertDenied(() -> as("bob", "staff").count("/m"));
    assertThat(as("carol", "audit").count("/m").value().getFiles()).isEqualTo(1);
  }

  @Test
  void anUnreadableAclAdmitsOnlyTheOwnerAndSuperusers() {
    sync.store.setAcl("payroll", 0777, Acl.unreadable("the disk is on fire"));
    start();
    assertDenied(() -> list(as("bob", "staff"), "/m/payroll"))
        .hasMessageContaining("its ACL cannot be read: the disk is on fire");
    list(as("alice", "staff"), "/m/payroll");
    assertThat(sync.names("/m/payroll")).containsExactly("salaries");
  }

  @Test
  void chmodChangesTheMaskAndARenameKeepsTheAcl() {
    sync.store.setAcl("payroll", 0770, CAROL);
    start();
    sync.client.setAttributes("/m/payroll", AttributeChanges.NONE.mode(0750));
    sync.client.rename("/m/payroll", "/m/wages", false);
    assertAsInStore("wages", 0750);
    MetadataClient carol = as("carol", "audit");
    list(carol, "/m/wages");
    assertDenied(() -> carol.createDirectory("/m/wages/new", DirectoryOptions.DEFAULT));
  }

  @Test
  void newEntriesInheritTheDefaultAclInsteadOfTheUmask() {
    sync.store.setAcl("payroll", 0770, DEFAULTS);
    start();
    MetadataClient alice = as("alice", "staff");
    alice.createDirectory("/m/payroll/own", DirectoryOptions.DEFAULT.withMode(0755));
    assertAsInStore("payroll/own", 0750);

    String file = "/m/payroll/a/b/file";
    assertThat(alice.createFile(file, FileOptions.DEFAULT.withParents(true)).value())
        .matches(done -> done.getInheritsAcl());
    assertAsInStore("payroll/a", 0770);
    assertAsInStore("payroll/a/b", 0770);
    assertThat(sync.stat(file).getMode()).isEqualTo(0660);
    assertThat(InodeAcls.of(sync.stat(file).getAcl())).isEqualTo(CAROL);

    sync.store.write("payroll/a/b/file", 1);
    sync.store.setAcl("payroll/a/b/file", 0640, Acl.parse("user:dave:r--,group::---"));
    alice.completeFile(file, CompleteOptions.DEFAULT);
    assertAsInStore("payroll/a/b/file", 0640);
  }

  @Test
  void theStoreDecidesWhenItsDefaultAclHasChanged() {
    sync.store.mkdirs("removed");
    sync.store.setAcl("removed", 0777, DEFAULTS);
    start();
    sync.load("/m", SyncFixture.ALL);
    sync.store.setAcl("payroll", 0770, DEFAULTS);
    sync.store.setAcl("removed", 0777, Acl.NONE);

    sync.client.createDirectory("/m/payroll/new", DirectoryOptions.DEFAULT);
    sync.client.createDirectory("/m/removed/new", DirectoryOptions.DEFAULT);
    assertAsInStore("payroll/new", 0770);
    assertThat(sync.stat("/m/removed/new").getMode()).isEqualTo(0755);
    assertThat(sync.stat("/m/removed/new").hasAcl()).isFalse();
  }
}
