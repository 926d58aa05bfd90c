package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount whose data comes back in another place of the disk, or on another one. */
class AcceptedRootTest {
  private static final MountOptions WRITABLE = MountOptions.DEFAULT.withWritable(true);

  @TempDir Path host;
  private Path root;
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void start() throws IOException {
    root = Files.createDirectory(host.resolve("root"));
    master = TestMaster.in(host.resolve("master")).start();
    client = master.client();
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private static ErrorCode code(ThrowingCallable call) {
    return catchThrowableOfType(MetadataException.class, call).code();
  }

  @Test
  void anAcceptedRootKeepsWhatIsKnownOfItsPaths() throws IOException {
    client.mount("/m", root.toString(), WRITABLE);
    client.createDirectory("/m/d");
    long id = client.getStatus("/m/d").value().getId();
    Files.move(root, host.resolve("aside"));
    Files.createDirectories(root.resolve("d"));
    assertThat(code(() -> client.withRetries(false).createDirectory("/m/e")))
        .isEqualTo(ErrorCode.STORE_ROOT_CHANGED);
    client.updateMount("/m", MountChanges.NONE.withAcceptRoot(true));
    client.createDirectory("/m/e");
    assertThat(client.getStatus("/m/d").value().getId()).isEqualTo(id);
  }

  @Test
  void aRootThatIsNotThereIsNotAccepted() throws IOException {
    client.mount("/m", root.toString(), WRITABLE);
    Files.delete(root);
    assertThat(code(() -> client.updateMount("/m", MountChanges.NONE.withAcceptRoot(true))))
        .isEqualTo(ErrorCode.NOT_FOUND);
    client.updateMount("/m", MountChanges.NONE.withWritable(false));
    client.updateMount("/m", MountChanges.NONE.withWritable(true));
  }

  /**
   * Covers a writable mount of a master's own storage directory. The error is STORE_REFUSED:
   * "Masters keep their own state in DIR". The exit code is 3.
   */
  @Test
  @Tag("bad-input:mount.storage")
  void theMastersOwnStorageIsNeverWritable() {
    assertThat(code(() -> client.mount("/m", host.resolve("master").toString(), WRITABLE)))
        .isEqualTo(ErrorCode.STORE_REFUSED);
    client.mount("/m", host.resolve("master").toString(), MountOptions.DEFAULT);
    assertThat(code(() -> client.updateMount("/m", MountChanges.NONE.withWritable(true))))
        .isEqualTo(ErrorCode.STORE_REFUSED);
  }
}
