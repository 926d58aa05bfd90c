package io.cadastre.server.namespace.through;

import static io.cadastre.server.namespace.through.WritableMount.code;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files whose change time has moved on in the store while their content has not. */
class TouchedFileTest {
  private static final DeleteOptions RECURSIVE = DeleteOptions.DEFAULT.withRecursive(true);

  private Path root;
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    root = Files.createDirectories(directory.resolve("root/d")).getParent();
    Files.writeString(root.resolve("d/one"), "content");
    Files.createLink(root.resolve("d/two"), root.resolve("d/one"));
    Files.createLink(root.resolve("d/three"), root.resolve("d/one"));
    master = TestMaster.in(directory.resolve("master")).caching().withInMemoryJournal().start();
    client = master.client();
    client.mount("/m", "file://" + root, MountOptions.DEFAULT.withWritable(true));
    client.loadMetadata("/m", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  @AfterEach
  void stop() {
    master.close();
  }

  @Test
  void removingOrMovingOneHardLinkLeavesTheOthersRemovable() {
    client.delete("/m/d/one", DeleteOptions.DEFAULT);
    client.rename("/m/d/two", "/m/moved", false);
    client.delete("/m/d/three", DeleteOptions.DEFAULT);
    assertThat(root.resolve("d")).isEmptyDirectory();
    assertThat(root.resolve("moved")).hasContent("content");
  }

  @Test
  void anotherProgramsChmodStopsNoRemovalOfTheTree() throws IOException {
    Files.setPosixFilePermissions(
        root.resolve("d/one"), PosixFilePermissions.fromString("rw-------"));
    client.delete("/m/d", RECURSIVE);
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void deleteWithFingerprintKeepsContentsThatASyncHasFoundSince() throws IOException {
    DeleteOptions copiedVersion = onlyCurrentVersion("/m/d/one");
    Files.writeString(root.resolve("d/one"), "newer content");
    sync("/m/d/one");
    assertThat(code(() -> client.delete("/m/d/one", copiedVersion)))
        .isEqualTo(ErrorCode.INODE_CHANGED);
    assertThat(root.resolve("d/one")).hasContent("newer content");
  }

  @Test
  void deleteWithFingerprintAcceptsAnotherChangeTime() {
    DeleteOptions copiedVersion = onlyCurrentVersion("/m/d/one");
    await()
        .until(() -> {
          Files.setAttribute(root.resolve("d/one"), "unix:mode", 0600);
          return !sync("/m/d/one").getFingerprint().equals(copiedVersion.fingerprint());
        });
    client.delete("/m/d/one", copiedVersion);
    assertThat(root.resolve("d/one")).doesNotExist();
  }

  private DeleteOptions onlyCurrentVersion(String path) {
    FileStatus status = sync(path);
    return DeleteOptions.DEFAULT
        .withInodeId(status.getId())
        .withFingerprint(status.getFingerprint());
  }

  private FileStatus sync(String path) {
    return client.getStatus(path, ReadOptions.DEFAULT.withSyncIntervalMillis(0)).value();
  }

  @ParameterizedTest
  @CsvSource({"/m/d/one, INODE_CHANGED", "/m/d, OUT_OF_SYNC"})
  void otherContentOfTheSameSizeIsStillNotRemoved(String path, ErrorCode refusal)
      throws IOException {
    FileTime before = Files.getLastModifiedTime(root.resolve("d/one"));
    Files.writeString(root.resolve("d/one"), "CONTENT");
    Files.setLastModifiedTime(
        root.resolve("d/one"), FileTime.fromMillis(before.toMillis() + 1_000));
    assertThat(code(() -> client.delete(path, RECURSIVE))).isEqualTo(refusal);
    assertThat(root.resolve("d/two")).hasContent("CONTENT");
  }
}
