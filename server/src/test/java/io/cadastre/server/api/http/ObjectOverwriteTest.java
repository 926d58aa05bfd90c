package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `create` and `complete` with `overwrite`: the master's side of an upload to an object store. */
class ObjectOverwriteTest {
  private static final MemoryStore BUCKET =
      MemoryStore.named("overwrite-bucket").setDirectories(false).setOwnership(false);
  private static final MemoryStore DISK = MemoryStore.named("overwrite-disk");

  private static TestMaster master;
  private static MetadataClient client;
  private static TestingApi api;

  @BeforeAll
  static void start(@TempDir Path directory) {
    master = TestMaster.in(directory).caching().withHttp().start();
    client = master.client();
    api = new TestingApi(master);
    MountOptions writable = MountOptions.DEFAULT.withWritable(true);
    client.mount("/b", BUCKET.uri(), writable.withMode(0755));
    client.mount("/view", BUCKET.uri(), MountOptions.DEFAULT.withShared(true));
    client.mount("/disk", DISK.uri(), writable);
  }

  @AfterAll
  static void stop() {
    master.close();
    MemoryStore.forget("overwrite-bucket");
    MemoryStore.forget("overwrite-disk");
  }

  private static String prepare(String path) throws Exception {
    return api.post("create", "{\"path\":\"" + path + "\",\"overwrite\":true,\"parents\":true}");
  }

  private static String commit(String path, String... headers) throws Exception {
    return api.post(
        "complete", "{\"path\":\"" + path + "\",\"overwrite\":true,\"mode\":\"0640\"}", headers);
  }

  private static FileStatus status(String path) {
    return client.getStatus(path).value();
  }

  private static void upload(String key, int size) throws Exception {
    assertThat(prepare("/b/" + key)).isEqualTo("OK");
    BUCKET.write(key, size);
    assertThat(commit("/b/" + key)).isEqualTo("OK");
  }

  @Test
  void theOldFileStaysUntilTheCommitAndOtherMountsLearnOfTheNewOne() throws Exception {
    upload("stays/f", 3);
    FileStatus old = status("/b/stays/f");
    assertThat(status("/view/stays/f").getSize()).isEqualTo(3);

    assertThat(prepare("/b/stays/f")).isEqualTo("OK");
    assertThat(status("/b/stays/f").getChangeIndex()).isEqualTo(old.getChangeIndex());
    assertThat(BUCKET.peek("stays/f").size()).isEqualTo(3);

    BUCKET.write("stays/f", 8);
    assertThat(commit("/b/stays/f")).isEqualTo("OK");
    FileStatus replaced = status("/b/stays/f");
    assertThat(replaced.getSize()).isEqualTo(8);
    assertThat(replaced.getMode()).isEqualTo(0640);
    assertThat(replaced.getFingerprint()).isEqualTo(BUCKET.peek("stays/f").fingerprint());
    assertThat(status("/view/stays/f").getSize()).isEqualTo(8);
  }

  @Test
  void anOverwriteWithoutAModeKeepsOwnerGroupAndMode() throws Exception {
    upload("private/f", 1);
    client.setAttributes(
        "/b/private/f", AttributeChanges.NONE.owner("alice").group("payroll").mode(0600));

    assertThat(prepare("/b/private/f")).isEqualTo("OK");
    BUCKET.write("private/f", 2);
    assertThat(api.post("complete", "{\"path\":\"/b/private/f\",\"overwrite\":true}"))
        .isEqualTo("OK");

    assertThat(status("/b/private/f"))
        .extracting(
            FileStatus::getSize, FileStatus::getOwner, FileStatus::getGroup, FileStatus::getMode)
        .containsExactly(2L, "alice", "payroll", 0600);
  }

  @Test
  void anUploadThatASyncHasFoundFirstStillBelongsToItsWriter() throws Exception {
    client.createDirectory("/b/team");
    client.setAttributes("/b/team", AttributeChanges.NONE.owner("etl").group("sales").mode(0770));
    assertThat(prepare("/b/team/f")).isEqualTo("OK");
    BUCKET.write("team/f", 2);
    assertThat(status("/b/team/f").getOwner()).isEqualTo("admin");

    assertThat(api.post("complete", "{\"path\":\"/b/team/f\",\"overwrite\":true}")).isEqualTo("OK");

    assertThat(status("/b/team/f"))
        .extracting(FileStatus::getOwner, FileStatus::getGroup, FileStatus::getMode)
        .containsExactly("admin", "sales", 0640);
  }

  @Test
  void anOverwriteKeepsTheOwnerThatAFileHasInherited() throws Exception {
    client.createDirectory("/b/table");
    client.setAttributes("/b/table", AttributeChanges.NONE.owner("etl").mode(0770));
    BUCKET.write("table/f", 1);
    ReadOptions synced = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
    long loaded = client.getStatus("/b/table/f", synced).value().getCreatedMillis();
    await().until(() -> master.leadership().clock().millis() > loaded);

    assertThat(prepare("/b/table/f")).isEqualTo("OK");
    BUCKET.write("table/f", 2);
    assertThat(api.post("complete", "{\"path\":\"/b/table/f\",\"overwrite\":true}"))
        .isEqualTo("OK");

    assertThat(status("/b/table/f").getOwner()).isEqualTo("etl");
  }

  @Test
  void aMountTakesAnOwnerAGroupAndAMode() throws Exception {
    String mount =
        "{'path':'/own','storeUri':'"
            + BUCKET.uri()
            + "','shared':true,'owner':'etl','group':'sales','mode':'0750'}";

    assertThat(api.post("mounts", mount.replace('\'', '"'))).isEqualTo("OK");

    assertThat(status("/own"))
        .extracting(FileStatus::getOwner, FileStatus::getGroup, FileStatus::getMode)
        .containsExactly("etl", "sales", 0750);
    client.unmount("/own");
  }

  @Test
  void aCommittedFileIsServedWithoutAskingTheStore() throws Exception {
    upload("cached/f", 1);
    upload("cached/f", 2);
    long lookups = BUCKET.requests(StoreOperation.STATUS);
    assertThat(status("/b/cached/f").getSize()).isEqualTo(2);
    assertThat(BUCKET.requests(StoreOperation.STATUS)).isEqualTo(lookups);
  }

  @Test
  void theObjectOfAWriterThatDiedBeforeItsCommitIsFound() throws Exception {
    upload("died/f", 3);
    assertThat(status("/b/died/f").getSize()).isEqualTo(3);
    assertThat(prepare("/b/died/f")).isEqualTo("OK");
    BUCKET.write("died/f", 9);
    assertThat(status("/b/died/f").getSize()).isEqualTo(9);
  }

  @Test
  void anOvertakenWriterCannotLeaveAWrongLengthOrRemoveTheFile() throws Exception {
    client.createDirectory("/b/overtaken");
    long id = client.createFile("/b/overtaken/f").value().getInodeId();
    upload("overtaken/f", 6);
    assertThat(status("/view/overtaken/f").getSize()).isEqualTo(6);
    String own = "{\"path\":\"/b/overtaken/f\",\"id\":" + id + "}";
    assertThat(api.post("delete", own)).isEqualTo("INODE_CHANGED");

    // As a client of an earlier release does: it uploads without a condition, and stops there.
    BUCKET.write("overtaken/f", 24);
    assertThat(api.post("complete", own)).isEqualTo("INODE_CHANGED");
    assertThat(status("/b/overtaken/f").getSize()).isEqualTo(24);
    assertThat(status("/view/overtaken/f").getSize()).isEqualTo(24);
  }

  @Test
  void aRepeatedCommitChangesNothing() throws Exception {
    String id = System.currentTimeMillis() + "-4711-1";
    assertThat(prepare("/b/repeated/f")).isEqualTo("OK");
    BUCKET.write("repeated/f", 1);
    assertThat(commit("/b/repeated/f", "Operation-Id", id)).isEqualTo("OK");
    client.delete("/b/repeated/f", DeleteOptions.DEFAULT);
    assertThat(commit("/b/repeated/f", "Operation-Id", id)).isEqualTo("OK");
    assertThat(commit("/b/repeated/f")).isEqualTo("FILE_STATE");
    assertThat(client.exists("/b/repeated/f").value()).isFalse();
  }

  @Test
  void parentsThatWereDeletedDuringTheUploadComeBack() throws Exception {
    assertThat(prepare("/b/gone/deep/f")).isEqualTo("OK");
    assertThat(api.post("delete", "{\"path\":\"/b/gone\",\"recursive\":true}")).isEqualTo("OK");
    BUCKET.write("gone/deep/f", 5);
    assertThat(commit("/b/gone/deep/f")).isEqualTo("OK");
    assertThat(status("/b/gone/deep/f").getSize()).isEqualTo(5);
  }

  @Test
  void bothStepsCheckTheCallerTheMountAndThePath() throws Exception {
    upload("checked/f", 3);
    String file = "{\"path\":\"/b/checked/f\",\"overwrite\":true}";
    assertThat(api.postAs("mallory", "create", file)).isEqualTo("PERMISSION_DENIED");
    assertThat(api.postAs("mallory", "complete", file)).isEqualTo("PERMISSION_DENIED");
    assertThat(api.post("attributes", "{\"path\":\"/b/checked\",\"mode\":\"1777\"}"))
        .isEqualTo("OK");
    assertThat(api.postAs("mallory", "create", file)).isEqualTo("PERMISSION_DENIED");
    assertThat(api.postAs("mallory", "complete", file)).isEqualTo("PERMISSION_DENIED");

    assertThat(prepare("/view/checked/f")).isEqualTo("READ_ONLY");
    assertThat(commit("/view/checked/f")).isEqualTo("READ_ONLY");
    assertThat(prepare("/b/checked")).isEqualTo("ALREADY_EXISTS");
    assertThat(commit("/b/checked")).isEqualTo("NOT_A_FILE");
    assertThat(api.post("complete", "{\"path\":\"/b/checked/f\",\"overwrite\":true,\"id\":7}"))
        .isEqualTo("INVALID_ARGUMENT");
  }

  @Test
  void otherStoresNeverLetAFileBeWrittenInPlace() throws Exception {
    assertThat(prepare("/disk/f")).isEqualTo("OK");
    assertThat(status("/disk/f").getIncomplete()).isTrue();
    DISK.write("f", 1);
    assertThat(prepare("/disk/f")).isEqualTo("ALREADY_EXISTS");
    assertThat(commit("/disk/f")).isEqualTo("INVALID_ARGUMENT");
  }
}
