package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUfsFilesTest;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files in a directory of this host: the suite, and what can be in the way of them. */
class LocalFilesTest extends AbstractUfsFilesTest {
  @TempDir(factory = StoreDirectory.class)
  Path directory;

  private Path root;

  @Override
  protected void makeRoot() throws IOException {
    root = Files.createDirectory(directory.resolve("root"));
  }

  @Override
  protected UfsFiles open(UfsSettings settings) {
    return new UnderFileSystems().openFiles(root.toUri().toString(), settings);
  }

  private static UfsFiles open(Path root, NameCalls calls) {
    UfsLocation location = UfsLocation.parse(root.toString());
    UfsSettings settings = UfsSettings.of(Map.of());
    return new LocalFiles(
        new LocalUnderFileSystem(location, settings, calls), new StoreTree(location), calls);
  }

  private List<String> names(String path) throws IOException {
    try (Stream<Path> found = Files.list(root.resolve(path))) {
      return found.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void nothingButTheFileIsLeft() throws IOException {
    create("d/f", "1");
    create("d/f", "2");
    assertThat(names("d")).containsExactly("f");
  }

  @Test
  void whatADeadProcessLeftIsNotShownAndGoesAfterTwoDays() throws IOException {
    Files.createDirectory(root.resolve("d"));
    Path old = Files.writeString(root.resolve("d/.unfinished-1"), "hal");
    Path young = Files.writeString(root.resolve("d/.unfinished-2"), "hal");
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofHours(49))));
    Files.setLastModifiedTime(young, FileTime.from(Instant.now().minus(Duration.ofHours(47))));
    assertThat(files().list("d", soon())).isEmpty();
    assertThat(old).exists();
    create("d/f", "1");
    assertThat(names("d")).containsExactly(".unfinished-2", "f");
  }

  @Test
  void aRootThatIsGoneIsNotMade() throws IOException {
    Files.delete(root);
    fails(() -> create("d/f", "1"), Kind.UNAVAILABLE);
    fails(() -> files().list("", soon()), Kind.UNKNOWN);
    fails(() -> files().read("f", 1, soon()), Kind.UNKNOWN);
    assertThat(root).doesNotExist();
  }

  @Test
  void belowAFileNothingIsMade() {
    create("f", "1");
    fails(() -> create("f/g", "2"), Kind.NOT_A_DIRECTORY);
    fails(() -> create("f/g/h", "2"), Kind.NOT_A_DIRECTORY);
  }

  @Test
  void linksAreNotFollowed() throws IOException {
    Path outside = Files.createDirectory(directory.resolve("outside"));
    Files.writeString(outside.resolve("secret"), "1");
    Files.createSymbolicLink(root.resolve("way"), outside);
    Files.createSymbolicLink(root.resolve("file"), outside.resolve("secret"));
    fails(() -> files().read("way/secret", 1, soon()), Kind.UNSUPPORTED);
    fails(() -> create("way/new", "1"), Kind.UNSUPPORTED);
    fails(() -> create("way/d/new", "1"), Kind.UNSUPPORTED);
    fails(() -> files().read("file", 1, soon()), Kind.REFUSED);
    // Who deletes what no list names must not be told less than there is.
    fails(() -> files().list("", soon()), Kind.REFUSED);
    assertThat(outside).isDirectoryNotContaining("glob:**/{new,d}");
  }

  @Test
  void aFileWhoseAnswerWasLostIsMadeAllTheSame() throws IOException {
    NameCalls loses =
        new NameCalls() {
          @Override
          void link(Path name, Path file) throws IOException {
            super.link(name, file);
            throw new FileAlreadyExistsException(name.toString());
          }
        };
    try (UfsFiles network = open(root, loses)) {
      assertThat(network.create("f", bytes("1"), soon())).isTrue();
      assertThat(network.create("f", bytes("2"), soon())).isFalse();
    }
    assertThat(text("f")).isEqualTo("1");
    assertThat(names("")).containsExactly("f");
  }

  @Test
  void aFileSystemWithoutHardLinksIsRefused() throws IOException {
    NameCalls linkless =
        new NameCalls() {
          @Override
          void link(Path name, Path file) throws IOException {
            throw new java.nio.file.FileSystemException(
                name.toString(), file.toString(), "Operation not permitted");
          }
        };
    try (UfsFiles plain = open(root, linkless)) {
      fails(() -> plain.create("f", bytes("1"), soon()), Kind.UNSUPPORTED);
    }
    assertThat(names("")).isEmpty();
  }
}
