package io.cadastre.ufs.hdfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.inode.Acl;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.protocol.AclException;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.protocol.DirectoryListing;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.hdfs.server.namenode.SafeModeException;
import org.apache.hadoop.ipc.Client;
import org.apache.hadoop.ipc.RemoteException;
import org.apache.hadoop.ipc.StandbyException;
import org.apache.hadoop.security.AccessControlException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Answers that a mini cluster cannot be made to give: those of Routers and of policies, to repeated
 * requests, and during a race.
 */
class AnswersTest {
  private static final String BY_ROUTER =
      "\n\tat org.apache.hadoop.hdfs.server.federation.router.RouterRpcClient.invokeMethod(X:1)";
  private static final String BY_NAME_NODE =
      "\n\tat org.apache.hadoop.hdfs.server.namenode.NameNodeRpcServer.delete(X:1)";

  /** By absolute path, what a request for one entry finds. */
  private final Map<String, HdfsFileStatus> entries = new HashMap<>(Map.of("/", directory("", 1)));

  private final Map<String, DirectoryListing> listings = new HashMap<>();
  private final Map<String, Change> changes = new HashMap<>();

  private interface Change {
    Object answer() throws Exception;
  }

  @AfterEach
  void forgetRepetitions() {
    Client.setCallIdAndRetryCountUnprotected(null, 0, null);
  }

  @Test
  void whatARouterListsIsThereForALookupAndTheSame() {
    // Its mount table: / and /x/y lead to directories, and nothing but the table has /x.
    entries.put("/x", directory("x", 0));
    entries.put("/x/y", directory("y", 16400));
    listings.put("/", listing(directory("a", 16390), directory("x", 0)));
    listings.put("/x", listing(directory("y", 0)));
    try (UnderFileSystem store = open()) {
      assertThat(store.status("x", soon())).isEqualTo(StoreLookup.present(list(store, "").get(1)));
      assertThat(store.status("x/y", soon()))
          .isEqualTo(StoreLookup.present(list(store, "x").get(0)));
    }
  }

  @Test
  void aChangeThatARouterMayHavePassedOnIsUnknown() {
    try (UnderFileSystem store = open()) {
      changes.put("delete", () -> fail("java.io.IOException", "Connection reset" + BY_ROUTER));
      assertThat(kindOf(() -> store.delete("f", null, soon()))).isEqualTo(Kind.UNKNOWN);
      changes.put(
          "delete", () -> fail(StandbyException.class.getName(), "No namenode" + BY_ROUTER));
      assertThat(kindOf(() -> store.delete("f", null, soon()))).isEqualTo(Kind.UNKNOWN);
      changes.put("delete", () -> fail("java.io.IOException", "Not that one" + BY_NAME_NODE));
      assertThat(kindOf(() -> store.delete("f", null, soon()))).isEqualTo(Kind.REFUSED);
    }
  }

  @Test
  void aRequestThatAFullCallQueueRejectsIsRepeated() {
    AtomicInteger attempts = new AtomicInteger();
    try (UnderFileSystem store = open()) {
      changes.put(
          "delete",
          () ->
              attempts.incrementAndGet() < 3
                  ? fail("org.apache.hadoop.ipc.RetriableException", "Server too busy")
                  : true);
      store.delete("f", null, soon());
      assertThat(attempts).hasValue(3);
    }
  }

  @Test
  void aRefusedRepetitionDoesNotHideThatTheFirstRequestWasDone() {
    try (UnderFileSystem store = open()) {
      changes.put("mkdirs", this::refuseRepetition);
      assertThat(kindOf(() -> store.createDirectory("d", UfsAttributes.NONE, soon())))
          .isEqualTo(Kind.UNAVAILABLE);
      changes.put(
          "mkdirs",
          () -> {
            entries.put("/d", directory("d", 2));
            return refuseRepetition();
          });
      assertThat(kindOf(() -> store.createDirectory("d", UfsAttributes.NONE, soon())))
          .isEqualTo(Kind.UNKNOWN);
    }
  }

  @Test
  void anAclThatIsRefusedIsUnreadableButAnOutageFailsTheRequest() {
    entries.put("/d", directoryWithAcl("d", 0770));
    listings.put("/", listing(entries.get("/d")));
    try (UnderFileSystem store = open()) {
      changes.put("getAclStatus", () -> fail(AccessControlException.class.getName(), "Denied"));
      assertThat(list(store, "").get(0).acl().unreadableReason().orElseThrow())
          .contains("denies getAclStatus");
      changes.put("getAclStatus", () -> fail(AclException.class.getName(), "Disabled"));
      assertThat(
              store
                  .status("d", soon())
                  .orThrow()
                  .orElseThrow()
                  .acl()
                  .unreadableReason()
                  .orElseThrow())
          .contains("dfs.namenode.acls.enabled");
      changes.put("getAclStatus", () -> fail(StandbyException.class.getName(), "Standby"));
      assertThat(store.status("d", soon())).isInstanceOf(StoreLookup.Unknown.class);
      assertThat(kindOf(() -> list(store, ""))).isEqualTo(Kind.UNAVAILABLE);
    }
  }

  @Test
  void anEntryThatIsDeletedBeforeItsAclIsReadIsAbsent() {
    entries.put("/p", directory("p", 2));
    entries.put("/p/gone", directoryWithAcl("gone", 0770));
    listings.put("/p", listing(entries.get("/p/gone"), directory("stays", 4)));
    changes.put(
        "getAclStatus",
        () -> {
          entries.remove("/p/gone");
          return fail(FileNotFoundException.class.getName(), "cannot find /p/gone");
        });
    try (UnderFileSystem store = open()) {
      assertThat(store.status("p/gone", soon())).isEqualTo(StoreLookup.ABSENT);
      assertThat(list(store, "p")).extracting(UfsStatus::name).containsExactly("stays");
      entries.remove("/p");
      assertThat(kindOf(() -> list(store, "p"))).isEqualTo(Kind.REPLACED);
    }
  }

  @Test
  void anAclIsNeverCombinedWithAnOlderMask() {
    entries.put("/d", directoryWithAcl("d", 0770));
    changes.put(
        "getAclStatus",
        () -> {
          entries.put("/d", directoryWithAcl("d", 0750));
          return acl("user:carol:rwx,group::---", 0750);
        });
    try (UnderFileSystem store = open()) {
      UfsStatus status = store.status("d", soon()).orThrow().orElseThrow();
      assertThat(status.mode()).isEqualTo(0750);
      assertThat(status.acl()).isEqualTo(Acl.parse("user:carol:rwx,group::---"));
    }
  }

  @Test
  void aPageOfAclsEndsBeforeItsDeadline() {
    listings.put("/", listing(directoryWithAcl("a", 0770), directoryWithAcl("b", 0770)));
    StoreDeadline[] deadline = new StoreDeadline[1];
    changes.put(
        "getAclStatus",
        () -> {
          Awaitility.await().until(deadline[0]::expired);
          return acl("user:carol:rwx,group::---", 0770);
        });
    try (UnderFileSystem store = open();
        UfsListing listing = store.list("", null, soon())) {
      deadline[0] = StoreDeadline.afterMillis(1_000);
      assertThat(listing.next(deadline[0]).entries())
          .extracting(UfsStatus::name)
          .containsExactly("a");
      assertThat(listing.next(soon()).entries()).extracting(UfsStatus::name).containsExactly("b");
    }
  }

  private static AclStatus acl(String entries, int mode) {
    return new AclStatus.Builder()
        .owner("o")
        .group("g")
        .setPermission(new FsPermission((short) mode))
        .addEntries(AclEntry.parseAclSpec(entries, true))
        .build();
  }

  private static HdfsFileStatus directoryWithAcl(String name, int mode) {
    return builder(name, 3)
        .perm(new FsPermission((short) mode))
        .flags(EnumSet.of(HdfsFileStatus.Flags.HAS_ACL))
        .build();
  }

  private Object refuseRepetition() throws RemoteException {
    Client.setCallIdAndRetryCountUnprotected(null, 1, null);
    return fail(SafeModeException.class.getName(), "Name node is in safe mode." + BY_NAME_NODE);
  }

  private static Object fail(String type, String text) throws RemoteException {
    throw new RemoteException(type, text);
  }

  private static HdfsFileStatus directory(String name, long id) {
    return builder(name, id).build();
  }

  private static HdfsFileStatus.Builder builder(String name, long id) {
    return new HdfsFileStatus.Builder()
        .isdir(true)
        .mtime(1)
        .perm(FsPermission.getDirDefault())
        .owner("o")
        .group("g")
        .path(name.getBytes(StandardCharsets.UTF_8))
        .fileId(id);
  }

  private static DirectoryListing listing(HdfsFileStatus... children) {
    return new DirectoryListing(children, 0);
  }

  private UnderFileSystem open() {
    ClientProtocol nameNode =
        (ClientProtocol)
            Proxy.newProxyInstance(
                AnswersTest.class.getClassLoader(),
                new Class<?>[] {ClientProtocol.class, Closeable.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "getFileInfo" -> entries.get((String) arguments[0]);
                      case "getListing" -> listings.get((String) arguments[0]);
                      // A Router sends a request for a link on to the name node behind it.
                      case "getFileLinkInfo", "close" -> null;
                      default -> changes.get(method.getName()).answer();
                    });
    UfsLocation location = UfsLocation.parse("hdfs://router:8888/");
    UfsSettings none = UfsSettings.of(Map.of());
    HdfsConnection connection =
        new HdfsConnection(
            location,
            HdfsSettings.of(none),
            (uri, configuration) -> new DFSClient(null, nameNode, configuration, null));
    return new HdfsUnderFileSystem(location, connection, none);
  }

  private static List<UfsStatus> list(UnderFileSystem store, String path) {
    try (UfsListing listing = store.list(path, null, soon())) {
      return listing.next(soon()).entries();
    }
  }

  private static Kind kindOf(Runnable change) {
    UfsException[] failure = new UfsException[1];
    assertThatThrownBy(change::run).isInstanceOfSatisfying(UfsException.class, e -> failure[0] = e);
    return failure[0].kind();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(30));
  }
}
