package io.cadastre.core.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingFileTest {
  @TempDir private Path directory;

  private Path target() {
    return directory.resolve("target");
  }

  private PendingFile start(PendingFile.Option... options) throws IOException {
    return PendingFile.beside(target(), Assertions::fail, options).write("new".getBytes(UTF_8));
  }

  private void writeOld(String mode) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(target(), "old"), PosixFilePermissions.fromString(mode));
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void replacementIsPrivateUntilItGetsTheLatestModeOfTheOldFile() throws IOException {
    writeOld("rw-r--r--");
    try (PendingFile file = start();
        Stream<Path> files = Files.list(directory)) {
      Path temporary = files.filter(path -> !path.equals(target())).findFirst().orElseThrow();
      assertThat(mode(temporary)).isEqualTo("rw-------");
      writeOld("rw-r-----");
      file.publish();
    }
    assertThat(target()).hasContent("new");
    assertThat(mode(target())).isEqualTo("rw-r-----");
  }

  @Test
  void replacementKeepsTheModeOfAFileThatWasRemovedMeanwhile() throws IOException {
    writeOld("rw-r-----");
    try (PendingFile file = start()) {
      Files.delete(target());
      file.publish();
    }
    assertThat(mode(target())).isEqualTo("rw-r-----");
  }

  @Test
  void exclusiveFileKeepsTheFileOfAFasterWriter() throws IOException {
    try (PendingFile file = start(PendingFile.Option.EXCLUSIVE)) {
      writeOld("rw-r--r--");
      assertThatThrownBy(file::publish).isInstanceOf(FileAlreadyExistsException.class);
    }
    assertThat(target()).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("target");
  }

  @Test
  void errorNamesTheMissingDirectoryAndNotTheTemporaryFile() {
    assertThatThrownBy(() -> PendingFile.beside(target().resolve("file"), Assertions::fail))
        .isInstanceOf(NoSuchFileException.class)
        .hasMessage(target().toString());
  }
}
