package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.core.file.Libc;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user replaces a directory with a link just before the system call that changes an entry. */
class SwappedLinkTest {
  private final StoreDeadline deadline = StoreDeadline.after(Duration.ofMinutes(1));
  private Path root;
  private Path outside;
  private LocalUnderFileSystem store;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    assumeTrue(Libc.unavailableReason().isEmpty(), "pinning a directory needs the C library");
    root = directory.resolve("root");
    outside = Files.createDirectory(directory.resolve("outside"));
    Files.createDirectories(root.resolve("home"));
    Files.writeString(root.resolve("home/file"), "own");
    Files.writeString(root.resolve("other"), "other");
    Files.writeString(outside.resolve("file"), "secret");
    store =
        new LocalUnderFileSystem(
            UfsLocation.parse("file://" + root), UfsSettings.of(Map.of()), new Swapping());
  }

  @AfterEach
  void close() {
    if (store != null) {
      store.close();
    }
  }

  @Test
  void aDeleteStaysInTheDirectoryThatWasChecked() {
    store.delete("home/file", null, deadline);

    assertThat(outside.resolve("file")).hasContent("secret");
    assertThat(root.resolve("moved")).isEmptyDirectory();
  }

  @Test
  void aRenameTakesNoFileFromOutside() {
    store.rename("home/file", "taken", null, deadline);

    assertThat(outside.resolve("file")).hasContent("secret");
    assertThat(root.resolve("taken")).hasContent("own");
  }

  @Test
  void aRenameReplacesNoFileOutside() {
    // The result is read by its path, which now leads through the link.
    assertThatThrownBy(() -> store.replace("other", "home/file", null, null, deadline))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.UNKNOWN));

    assertThat(outside.resolve("file")).hasContent("secret");
    assertThat(root.resolve("moved/file")).hasContent("other");
  }

  private final class Swapping extends NameCalls {
    private void swap() throws IOException {
      if (!Files.isSymbolicLink(root.resolve("home"))) {
        Files.move(root.resolve("home"), root.resolve("moved"));
        Files.createSymbolicLink(root.resolve("home"), outside);
      }
    }

    @Override
    void link(Path name, Path file) throws IOException {
      swap();
      super.link(name, file);
    }

    @Override
    void rename(Path from, Path to) throws IOException {
      swap();
      super.rename(from, to);
    }

    @Override
    void delete(Path path) throws IOException {
      swap();
      super.delete(path);
    }
  }
}
