package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.badinput.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchCommandTest extends CommandsAgainstMaster {
  private static final int USAGE = ExitCodes.USAGE.code();

  @Test
  void aPositionFileResumesEvenAfterAnEditorHasSavedIt() throws IOException {
    Path file = directory.resolve("position");
    String[] job = {"watch", "/w", "--existing", "--once", "--position-file", file.toString()};
    assertThat(fs("feed", "create", "/w").err()).isEmpty();
    Files.writeString(store.resolve("old"), "1");
    assertThat(fs(job).out()).hasLineCount(1).endsWith("\texisting\tfile\t1\t/w/old\n");
    Files.writeString(file, "\ufeff" + Files.readString(file).strip() + " \r\n");
    Files.writeString(store.resolve("two\nlines"), "22");
    assertThat(fs(job).out()).hasLineCount(1).contains("\tcreated\tfile\t2\t/w/two");
    assertThat(fs(job).out()).isEmpty();

    Files.writeString(file, "my notes");
    tryFs(job).refuses(USAGE, "complete position", file.toString());
    assertThat(file).hasContent("my notes");
  }

  @Test
  void wrongInputNamesItsRemedy() {
    int notFound = ExitCodes.of(ErrorCode.NOT_FOUND).code();
    fs("mkdir", "-p", "/a/b");
    tryFs("watch", "/a").refuses(notFound, "cadastre fs feed create /a");
    tryFs("feed", "create", "/a", "--max-age", "3600").refuses(USAGE, "a unit");
    fs("feed", "create", "/a", "--max-age", "2d", "--max-size", "10MB");
    assertThat(fs("feed", "list").out()).contains("2d", "10 M");
    tryFs("feed", "create", "/a/b").refuses(ExitCodes.CONFLICT.code(), "already covers");
    tryFs("feed", "create", "/").refuses(ExitCodes.CONFLICT.code(), "nested");
    tryFs("watch", "/a/typo").refuses(notFound, "/a/typo");
    tryFs("watch", "/a", "--from", "").refuses(USAGE, "complete position");
    fs("feed", "remove", "/a");
    tryFs("feed", "remove", "/a").refuses(notFound, "feed list");
  }

  private Said watchOnce(String path, Path positionFile) {
    return fs("watch", path, "--once", "--position-file", positionFile.toString());
  }

  @Test
  void anEmptyPositionFileNeedsAStart() throws IOException {
    fs("mkdir", "/emptied");
    fs("feed", "create", "/emptied");
    Path file = Files.createFile(directory.resolve("emptied"));
    tryFs("watch", "/emptied", "--once", "--position-file", file.toString())
        .refuses(USAGE, "is empty", "--existing");
    fs("watch", "/emptied", "--once", "--position-file", file.toString(), "--from", "now");
    assertThat(watchOnce("/emptied", file).err()).isEmpty();
  }

  /** As with `docker run -v FILE`. */
  @Test
  void aPositionFileMayBeABindMount(@TempDir Path container) throws Exception {
    fs("mkdir", "/bound");
    fs("feed", "create", "/bound");
    Path onHost = Files.writeString(directory.resolve("on-host"), " ".repeat(1_000));
    Path file = Files.createFile(container.resolve("position"));
    assumeTrue(succeeds("mount", "--bind", onHost.toString(), file.toString()), "needs root");
    try {
      fs("watch", "/bound", "--once", "--position-file", file.toString(), "--existing");
      fs("mkdir", "/bound/new");
      assertThat(watchOnce("/bound", file).out()).contains("/bound/new");
      assertThat(watchOnce("/bound", onHost).out()).isEmpty();
      assertThat(container.toFile().list()).containsOnly("position", "position.lock");
    } finally {
      assertThat(succeeds("umount", file.toString())).isTrue();
    }
  }

  private static boolean succeeds(String... words) throws IOException, InterruptedException {
    return new ProcessBuilder(words).start().waitFor() == 0;
  }
}
