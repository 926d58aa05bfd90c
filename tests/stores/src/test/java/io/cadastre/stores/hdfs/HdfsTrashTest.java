package io.cadastre.stores.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import java.io.IOException;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.Trash;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Only the NameNode has a trash interval, and only its superuser may write to a mount's root. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HdfsTrashTest {
  private static final URI CADASTRE = URI.create("cadastre:///");

  private final Configuration client = new Configuration();
  private MiniDFSCluster hdfs;
  private FileSystem store;
  private TestMaster master;
  private int mounts;

  /** The same path in the namespace and in HDFS. */
  private String lake;

  private interface Action<T> {
    T run(FileSystem files) throws Exception;
  }

  @BeforeAll
  void start(@TempDir java.nio.file.Path directory) throws IOException {
    Configuration server = new HdfsConfiguration();
    server.set("fs.trash.interval", "1440");
    server.setBoolean("dfs.namenode.delegation.token.always-use", true);
    hdfs =
        new MiniDFSCluster.Builder(server, directory.resolve("hdfs").toFile())
            .numDataNodes(0)
            .build();
    store = hdfs.getFileSystem();
    master = TestMaster.in(directory).withInMemoryJournal().withHttp().start();
    client.set("fs.cadastre.masters", master.httpAddress().toString());
    client.set("ipc.client.connect.max.retries", "0");
  }

  @AfterAll
  void stop() {
    master.close();
    hdfs.shutdown(true);
  }

  @BeforeEach
  void mount() throws IOException {
    lake = "/lake-" + ++mounts;
    store.mkdirs(new Path(lake, "alice"));
    store.setOwner(new Path(lake, "alice"), "alice", "staff");
    store.create(new Path(lake, "alice/a"), (short) 1).close();
    store.create(new Path(lake, "alice/b"), (short) 1).close();
    master
        .client()
        .mount(
            lake,
            store.getUri() + lake,
            MountOptions.DEFAULT
                .withWritable(true)
                .withProperties(HdfsStoreFixture.AS_MOUNTS_USER));
  }

  private <T> T as(String name, Action<T> action) throws Exception {
    UserGroupInformation user = UserGroupInformation.createRemoteUser(name);
    try {
      return user.doAs(
          (PrivilegedExceptionAction<T>) () -> action.run(FileSystem.get(CADASTRE, client)));
    } finally {
      FileSystem.closeAllForUGI(user);
    }
  }

  private int shell(String... words) throws Exception {
    return as("alice", files -> new FsShell(new Configuration(client)).run(words));
  }

  private int remove(String name) throws Exception {
    return shell("-rm", "cadastre://" + lake + "/alice/" + name);
  }

  private List<String> storedFiles() throws IOException {
    List<String> paths = new ArrayList<>();
    for (RemoteIterator<? extends FileStatus> all = store.listFiles(new Path(lake), true);
        all.hasNext(); ) {
      paths.add(all.next().getPath().toUri().getPath().replace(lake, "").substring(1));
    }
    return paths;
  }

  /** No rename leaves a mount, so this is how a file reaches another mount's trash or archive. */
  @Test
  void aMoveToAnotherMountKeepsTheTimeAndTheAttributesInHdfs() throws Exception {
    Path source = new Path(lake, "alice/a");
    store.setOwner(source, "alice", "staff");
    store.setXAttr(source, "user.retain", new byte[] {-1});
    store.setTimes(source, 1_000_000_000_000L, -1);
    mount();
    Path target = new Path(lake, "alice/moved");

    as("alice", files -> FileUtil.copy(files, source, files, target, true, client));

    assertThat(store.getXAttr(target, "user.retain")).containsExactly(-1);
    assertThat(store.getFileStatus(target).getModificationTime()).isEqualTo(1_000_000_000_000L);
    assertThat(store.exists(source)).isFalse();
  }

  @Test
  void anOrdinaryUserGetsAPrivateTrashAndCanEmptyIt() throws Exception {
    assertThat(remove("a")).isZero();

    assertThat(storedFiles()).containsExactly(".Trash-alice/Current/alice/a", "alice/b");
    FileStatus trash = store.getFileStatus(new Path(lake, ".Trash-alice"));
    assertThat(trash.getOwner() + " " + trash.getPermission()).isEqualTo("alice rwx------");
    Collection<FileStatus> all = as("admin", files -> files.getTrashRoots(true));
    assertThat(all).anyMatch(root -> root.getPath().toString().endsWith(lake + "/.Trash-alice"));

    assertThat(shell("-expunge", "-immediate", "-fs", "cadastre:///")).isZero();
    assertThat(storedFiles()).containsExactly("alice/b");
  }

  @Test
  void aDeleteExpiresOldCheckpointsOnceInAnInterval() throws Exception {
    Path trash = new Path(lake, ".Trash-alice");
    remove("a");
    store.create(new Path(trash, "200101000000/expired"), (short) 1).close();
    store.setOwner(new Path(trash, "200101000000"), "alice", null);
    store.setTimes(trash, 1, -1);
    master
        .client()
        .loadMetadata(
            lake, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});

    assertThat(remove("b")).isZero();

    assertThat(storedFiles())
        .map(path -> path.replaceAll("\\d{12}", "CHECKPOINT"))
        .containsExactly(".Trash-alice/CHECKPOINT/alice/a", ".Trash-alice/Current/alice/b");
  }

  @Test
  void nobodyCreatesAnotherUsersTrashOrOneThatItCannotFill() {
    String inside = "/Current" + lake + "/alice";
    for (List<String> attempt :
        List.of(
            List.of("mallory", "/.Trash-alice" + inside),
            List.of("mallory", "/.Trash-mallory" + inside),
            List.of("alice", "/.Trash-mallory" + inside),
            List.of("alice", "/.Trash-alice/Current/lake-0"),
            List.of("alice", "/.Trash-alice"))) {
      assertThatThrownBy(
              () -> as(attempt.get(0), files -> files.mkdirs(new Path(lake + attempt.get(1)))))
          .isInstanceOf(AccessControlException.class);
    }
  }

  @Test
  void aTrashThatOthersCanEnterIsRefused() throws Exception {
    Path trash = new Path(lake, ".Trash-alice");
    FileSystem.mkdirs(store, trash, new FsPermission("777"));
    for (String owner : List.of("mallory", "alice")) {
      store.setOwner(trash, owner, null);
      assertThatThrownBy(() ->
              as(
                  "alice",
                  files -> Trash.moveToAppropriateTrash(files, new Path(lake, "alice/a"), client)))
          .cause()
          .hasMessageContaining(
              owner.equals("alice") ? "admits other users" : "belongs to mallory");
    }
    assertThat(storedFiles()).containsExactly("alice/a", "alice/b");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void anUnreachableStoreFailsADeleteButNotTheCollectionOfTokens() throws Exception {
    Action<Integer> tokens = files -> files.addDelegationTokens("yarn", new Credentials()).length;
    assertThat(as("alice", tokens)).isOne();

    hdfs.shutdownNameNodes();

    assertThat(as("alice", tokens)).isZero();
    assertThatThrownBy(() -> as("alice", files -> files.getServerDefaults(new Path(lake))))
        .isInstanceOf(IOException.class);
  }
}
