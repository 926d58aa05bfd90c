package io.cadastre.server.namespace.through;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user can write into a directory that the user has just created, or the mkdir is refused. */
class NewDirectoryOwnerTest {
  private static final String UNKNOWN_TO_HOST = "no-such-user";
  private static final DirectoryOptions PARENTS = DirectoryOptions.DEFAULT.withParents(true);

  private static Path root;
  private static TestMaster master;

  @BeforeAll
  static void mount(@TempDir Path directory) throws IOException {
    root = Files.createDirectory(directory.resolve("root"));
    Files.setAttribute(root, "unix:mode", 0777);
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().start();
    master.client().mount("/m", "file://" + root, MountOptions.DEFAULT.withWritable(true));
  }

  @AfterAll
  static void stop() {
    master.close();
  }

  /**
   * Covers a new directory that the master cannot give to its creator, who could not write to it.
   * The error is STORE_REFUSED, with the remedy. The directory is removed again. The exit code is
   * 3.
   */
  @Test
  @Tag("bad-input:store.creator")
  void aDirectoryThatItsCreatorCouldNotUseIsRefusedAndLeavesNothing() {
    try (MetadataClient user = client(UNKNOWN_TO_HOST)) {
      for (ThrowingCallable call :
          List.<ThrowingCallable>of(
              () -> user.createDirectory("/m/out"),
              () -> user.createDirectory("/m/out/a/b", PARENTS),
              () -> user.createFile("/m/out/part-0", FileOptions.DEFAULT.withParents(true)))) {
        MetadataException refusal = catchThrowableOfType(MetadataException.class, call);
        assertThat(refusal)
            .hasMessageContaining("'no-such-user' is unknown on this host")
            .hasMessageContaining("docs/stores/local.md");
        assertThat(refusal.code()).isEqualTo(ErrorCode.STORE_REFUSED);
        assertThat(root.resolve("out")).doesNotExist();
        assertThat(user.exists("/m/out").value()).isFalse();
      }
    }
  }

  @Test
  void theMasterKeepsADirectoryThatItsCreatorCanUseAnyway() {
    try (MetadataClient user = client(UNKNOWN_TO_HOST)) {
      user.createDirectory("/m/open", DirectoryOptions.DEFAULT.withMode(0777));
      user.createFile("/m/open/part-0");
    }
    master.client().createDirectory("/m/of-superuser/below", PARENTS);
    assertThat(root.resolve("of-superuser/below")).isDirectory();
  }

  @Test
  void aDirectoryGetsTheCallersOwnGroup() {
    assumeRoot();
    try (MetadataClient user = client("70001", "70002")) {
      user.createDirectory("/m/own/below", PARENTS);
      FileStatus made = user.getStatus("/m/own/below").value();
      assertThat(made.getOwner() + ":" + made.getGroup()).isEqualTo("70001:70002");
    }
  }

  @Test
  void creatingAFileGivesNoRightToAnotherUsersFileAtItsPath() throws IOException {
    try (MetadataClient user = client("70001")) {
      user.createFile("/m/claimed");
      Path others = Files.writeString(root.resolve("claimed"), "secret");
      Files.setAttribute(others, "unix:mode", 0600);

      assertThat(
              WritableMount.code(
                  () -> user.setAttributes("/m/claimed", AttributeChanges.NONE.mode(04777))))
          .isEqualTo(ErrorCode.PERMISSION_DENIED);
      assertThat((int) Files.getAttribute(others, "unix:mode") & 07777).isEqualTo(0600);
    }
  }

  private static void assumeRoot() {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can change owners");
  }

  private static MetadataClient client(String user, String... groups) {
    return MetadataClient.builder()
        .masters(master.address())
        .user(user)
        .groups(() -> List.of(groups))
        .callTimeout(Waits.TIMEOUT)
        .build();
  }
}
