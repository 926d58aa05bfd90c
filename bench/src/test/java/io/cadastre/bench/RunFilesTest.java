package io.cadastre.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A missing directory must not end a run after an hour. */
class RunFilesTest {

  @TempDir Path directory;

  @Test
  void theDirectoryOfARunIsMadeWithThoseAboveItAndIsNew() throws IOException {
    Path named = directory.resolve("a/b");
    assertThat(RunDirectory.make(named, "x")).isEqualTo(named).isEmptyDirectory();
    assertThatThrownBy(() -> RunDirectory.make(named, "x"))
        .isInstanceOf(FileAlreadyExistsException.class);
  }
}
