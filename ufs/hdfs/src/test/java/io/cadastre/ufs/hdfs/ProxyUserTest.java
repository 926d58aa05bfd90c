package io.cadastre.ufs.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mount with {@code hdfs.proxy.user}, whose own user {@code gateway} is not a superuser. */
class ProxyUserTest {
  private TestCluster cluster;
  private String root;

  @BeforeEach
  void makeRoot() throws IOException {
    cluster = TestCluster.shared();
    root = cluster.newRoot();
    cluster.files().setPermission(new Path(root), new FsPermission((short) 01777));
    TestCluster.allowImpersonation("gateway", "alice,bob");
  }

  @Test
  void theNameNodeDecidesEachChangeForTheCaller() {
    try (UnderFileSystem store = open(Map.of())) {
      UnderFileSystem alice = store.impersonating("alice");
      UnderFileSystem bob = store.impersonating("bob");
      UfsAttributes closed = UfsAttributes.NONE.withMode(0711);
      assertThat(alice.createDirectory("a", UfsAttributes.NONE, soon()).owner()).isEqualTo("alice");
      assertThat(alice.createFile("a/f", UfsAttributes.NONE, soon()).owner()).isEqualTo("alice");

      assertDenied(() -> bob.createDirectory("a/d", UfsAttributes.NONE, soon()), "user=bob");
      assertDenied(() -> bob.createFile("a/g", UfsAttributes.NONE, soon()), "user=bob");
      assertDenied(() -> bob.setAttributes("a", closed, soon()), "user=bob");
      assertDenied(() -> bob.rename("a/f", "f", null, soon()), "user=bob");
      assertDenied(() -> bob.delete("a/f", null, soon()), "user=bob");
      assertDenied(() -> bob.deleteRecursive("a", soon()), "user=bob");
      assertDenied(() -> bob.createFile("b", closed.withOwner("alice"), soon()), "bob");
      assertThat(store.status("b", soon())).isEqualTo(StoreLookup.ABSENT);

      assertThat(alice.setAttributes("a", closed, soon()).mode()).isEqualTo(0711);
      alice.rename("a/f", "a/g", null, soon());
      alice.deleteRecursive("a", soon());
      // The mount's own user needs no permission to impersonate itself.
      assertThat(store.impersonating("gateway").createFile("g", closed, soon()).owner())
          .isEqualTo("gateway");
    }
  }

  /**
   * Covers {@code hdfs.proxy.user=true}, and a NameNode that does not allow the impersonation. The
   * error is PERMISSION_DENIED, with the {@code hadoop.proxyuser} keys to set. Nothing is changed.
   * The exit code is 4.
   */
  @Test
  @Tag("bad-input:hdfs.impersonation")
  void aRefusedImpersonationNamesTheKeysToSet() {
    String[] keys = {"hadoop.proxyuser.gateway.hosts", "hadoop.proxyuser.gateway.users"};
    try (UnderFileSystem store = open(Map.of())) {
      UnderFileSystem carol = store.impersonating("carol");
      assertDenied(() -> carol.createDirectory("c", UfsAttributes.NONE, soon()), keys);
      assertDenied(
          () -> store.impersonating("a@b@c").createDirectory("c", UfsAttributes.NONE, soon()),
          "not a valid HDFS user name");
      TestCluster.allowImpersonation("gateway", "carol");
      carol.createDirectory("c", UfsAttributes.NONE, soon());

      // The name node checks a user when it accepts a connection.
      TestCluster.allowImpersonation("gateway", "alice");
      cluster.awaitNoConnectionOf("carol");
      assertDenied(() -> carol.delete("c", null, soon()), keys);
    }
  }

  @Test
  void withoutTheOptionTheMountsUserChangesTheStore() {
    try (UnderFileSystem store = open(Map.of(HdfsSettings.PROXY_USER, "false"))) {
      assertThat(store.impersonating("alice").createFile("f", UfsAttributes.NONE, soon()).owner())
          .isEqualTo("gateway");
    }
  }

  private UnderFileSystem open(Map<String, String> more) {
    Map<String, String> options = new HashMap<>(more);
    options.put(HdfsSettings.USER, "gateway");
    options.putIfAbsent(HdfsSettings.PROXY_USER, "true");
    options.put("ipc.client.connection.maxidletime", "200");
    return cluster.open(root, options);
  }

  private static void assertDenied(ThrowingCallable change, String... texts) {
    assertThatThrownBy(change)
        .hasMessageContainingAll(texts)
        .isInstanceOfSatisfying(
            UfsException.class,
            e -> {
              assertThat(e.errorCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
              assertThat(e.kind().changedNothing()).isTrue();
            });
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(30_000);
  }
}
