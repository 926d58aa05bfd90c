package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries that leave a local store, by a delete or because their file system is unmounted. */
class LocalDeletionsTest {
  private Path store;
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    store = Files.createDirectory(directory.resolve("store"));
    master = TestMaster.in(directory.resolve("master")).start();
    client = master.client();
    client.mount("/m", "file://" + store, MountOptions.DEFAULT.withWritable(true));
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private static boolean succeeds(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command).start().waitFor() == 0;
    } catch (IOException missing) {
      return false;
    }
  }

  private long files() {
    return client.count("/m").value().getFiles();
  }

  @Test
  void aNameReturnsWithItsExtendedAttributesAndTheStoresMode() throws IOException {
    Path file = Files.createFile(Files.createDirectory(store.resolve("d")).resolve("f"));
    client.setAttributes(
        "/m/d/f", AttributeChanges.NONE.mode(0644).xattr("k", ByteString.copyFrom(new byte[1])));
    Files.delete(file);
    Files.delete(file.getParent());
    assertThat(files()).isZero();

    Files.createDirectory(file.getParent());
    Files.setPosixFilePermissions(
        Files.createFile(file), PosixFilePermissions.fromString("rw-------"));

    FileStatus status = client.getStatus("/m/d/f").value();
    assertThat(status.getXattrsCount()).isEqualTo(1);
    assertThat(status.getMode()).isEqualTo(0600);
  }

  @Test
  void anUnmountedFileSystemIsNotTakenForDeletedFiles() throws Exception {
    Path nested = Files.createDirectory(store.resolve("nested"));
    assumeTrue(succeeds("mount", "-t", "tmpfs", "none", nested.toString()), "needs to mount");
    try {
      Files.createFile(Files.createDirectory(nested.resolve("d")).resolve("f"));
      Files.createFile(nested.resolve("deleted"));
      assertThat(files()).isEqualTo(2);
      Files.delete(nested.resolve("deleted"));
      assertThat(files()).isEqualTo(1);
    } finally {
      assertThat(succeeds("umount", nested.toString())).isTrue();
    }

    for (Runnable read : new Runnable[] {this::files, () -> client.exists("/m/nested/d/f")}) {
      assertThatThrownBy(read::run)
          .hasMessageContaining("fs rm -R --cadastre-only /m/nested")
          .isInstanceOfSatisfying(
              MetadataException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_ROOT_CHANGED));
    }

    client.delete("/m/nested", DeleteOptions.DEFAULT.withRecursive(true).withCadastreOnly(true));
    assertThat(files()).isZero();
  }
}
