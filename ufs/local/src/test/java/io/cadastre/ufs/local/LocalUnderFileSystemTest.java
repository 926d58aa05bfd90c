package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.AbstractUnderFileSystemTest;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The suite that all stores pass. */
class LocalUnderFileSystemTest extends AbstractUnderFileSystemTest {
  @TempDir(factory = StoreDirectory.class)
  Path root;

  @Override
  protected UnderFileSystem open(UfsSettings settings) {
    return new UnderFileSystems().open(root.toUri().toString(), settings);
  }

  @Override
  protected void writeOutside(String path, int size) throws IOException {
    Files.write(root.resolve(path), new byte[size]);
  }

  @Override
  protected boolean supportsSymbolicLinks() {
    return true;
  }

  @Override
  protected void linkOutside(String path, String target) throws IOException {
    Files.createSymbolicLink(root.resolve(path), Path.of(target));
  }

  @Test
  void aStepOfADeleteEndsWhenItMayNotProceed() {
    directory("t");
    file("t/a");
    file("t/b");
    AtomicBoolean first = new AtomicBoolean(true);
    UfsStep step =
        new UfsStep(UfsStep.Action.DELETE, "t", "", "", false, () -> first.getAndSet(false));

    assertThat(store().step(step, soon())).isEqualTo(new UfsStep.Result(false, "", 1, 0, 0));

    assertThat(names("t")).hasSize(1);
  }

  @Test
  void aCheckedDeleteStopsAtAnEntryThatFailsItsTest() {
    directory("t");
    directory("t/d");
    file("t/d/unknown");
    UfsStep step =
        new UfsStep(
            UfsStep.Action.DELETE,
            "t",
            "",
            "",
            false,
            () -> true,
            null,
            (path, entry) -> !(path.equals("t/d/unknown") && entry.isFile()));

    assertThat(store().step(step, soon()).finished()).isFalse();

    assertThat(names("t/d")).containsExactly("unknown");
  }

  @Test
  void replacingAHardLinkOfTheSourceRemovesTheSource() throws IOException {
    file("a");
    Files.createLink(root.resolve("b"), root.resolve("a"));

    store().replace("a", "b", null, null, soon());

    assertThat(names("")).containsExactly("b");
  }

  @Override
  protected boolean repeatsRequests() {
    return StoreDirectory.isOnNfs();
  }

  @Override
  protected int raceRounds() {
    return 2_000;
  }

  @Test
  void aLinkDoesNotReplaceTheFileThatItLeadsTo() throws IOException {
    Path data = Files.writeString(root.resolve("data"), "contents");
    Files.createSymbolicLink(root.resolve("near"), Path.of("data"));
    Files.createSymbolicLink(root.resolve("far"), root.resolve("near"));

    for (String link : List.of("near", "far")) {
      assertThatThrownBy(() -> store().replace(link, "data", null, null, soon()))
          .hasMessageContaining("symbolic link to the destination");
    }

    assertThat(data).hasContent("contents");
  }
}
