package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps of a rename on NFS. Outside {@code scripts/lib/with-nfs}, they run on a local disk. */
class OpenFileRenameTest {
  private static final String SILLY = ".nfs000000000000002a00000001";

  @TempDir(factory = StoreDirectory.class)
  Path root;

  private UnderFileSystem store;
  private Action beforeLink = () -> {};
  private Action beforeRename = () -> {};
  private Action afterRename = () -> {};

  private interface Action {
    void run() throws IOException;
  }

  @BeforeEach
  void open() throws IOException {
    Files.writeString(Files.createDirectory(root.resolve("old")).resolve("f"), "contents");
    Files.createDirectory(root.resolve("new"));
    NameCalls calls =
        new NameCalls() {
          @Override
          boolean isNfs(Path directory, long device) throws IOException {
            return !StoreDirectory.isOnNfs() || super.isNfs(directory, device);
          }

          @Override
          void link(Path name, Path file) throws IOException {
            beforeLink.run();
            super.link(name, file);
          }

          @Override
          void rename(Path from, Path to) throws IOException {
            beforeRename.run();
            super.rename(from, to);
            afterRename.run();
          }
        };
    store =
        new LocalUnderFileSystem(
            UfsLocation.parse("file://" + root), UfsSettings.of(Map.of()), calls);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "old"})
  @EnabledIfEnvironmentVariable(
      named = StoreDirectory.NFS,
      matches = ".+",
      disabledReason = "Needs NFS; scripts/test --stores runs it")
  void anOpenFileHasOnlyItsNewNameAndStaysReadable(String directory) throws IOException {
    try (InputStream open = Files.newInputStream(root.resolve("old/f"))) {
      store.rename("old/f", directory + "/g", null, soon());

      assertThat(names(directory)).containsExactly("g");
      store.delete(directory.equals("new") ? "old" : "new", null, soon());
      assertThat(open).hasContent("contents");
    }
  }

  @Test
  void aFileThatAnotherHostCreatesAtTheLastMomentIsNotReplaced() {
    Path theirs = StoreDirectory.onServer(root.resolve("new/f"));
    beforeLink = () -> Files.writeString(theirs, "theirs");

    assertThatThrownBy(() -> store.rename("old/f", "new/f", null, soon()))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.EXISTS));

    assertThat(theirs).hasContent("theirs");
    assertThat(root.resolve("old/f")).hasContent("contents");
  }

  @Test
  void aLostResponseLeavesNoExtraName() {
    afterRename =
        () -> {
          throw new NoSuchFileException("old/f");
        };
    assertRenamesCleanly();
  }

  @Test
  void theNewDirectoryNeedsNoRoomForAnExtraName() {
    beforeRename =
        () -> {
          throw new FileSystemException("new", null, "Disk quota exceeded");
        };
    assertRenamesCleanly();
  }

  private void assertRenamesCleanly() {
    store.rename("old/f", "new/f", null, soon());
    assertThat(root.resolve("old")).isEmptyDirectory();
    assertThat(root.resolve("new").toFile().list()).containsExactly("f");
  }

  @Test
  void anExtraNameThatACrashLeftIsHiddenAndDeletedWithItsDirectory() throws IOException {
    Files.createLink(root.resolve("new/" + SILLY), root.resolve("old/f"));
    assertThat(names("new")).isEmpty();
    assertThat(store.status("new/" + SILLY, soon())).isEqualTo(StoreLookup.ABSENT);

    UfsStep onlyKnownEntries =
        new UfsStep(
            UfsStep.Action.DELETE,
            "new",
            "",
            "",
            false,
            () -> true,
            null,
            (path, entry) -> path.equals("new"));
    assertThat(store.step(onlyKnownEntries, soon()).finished()).isTrue();
    assertThat(root.resolve("old/f")).hasContent("contents");
  }

  @Test
  void theLastNameOfAFileIsNeverHidden() throws IOException {
    Files.move(root.resolve("old/f"), root.resolve("new/" + SILLY));
    assertThat(names("new")).containsExactly(SILLY);
  }

  private List<String> names(String directory) {
    return Listings.readAll(store, directory).entries().stream().map(UfsStatus::name).toList();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(30_000);
  }
}
