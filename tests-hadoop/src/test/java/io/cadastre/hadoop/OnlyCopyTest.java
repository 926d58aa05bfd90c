package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A copy or move between two paths of one file does not destroy the file. */
@ExtendWith(HadoopMaster.class)
class OnlyCopyTest {
  private static final URI CADASTRE = URI.create("cadastre:///");

  private final Configuration configuration = HadoopMaster.configuration();
  private FileSystem files;
  private java.nio.file.Path stored;
  private Path first;
  private Path second;
  private Path local;

  @BeforeEach
  void mountTwice() throws IOException {
    String name = UUID.randomUUID().toString();
    java.nio.file.Path store = HadoopMaster.mountAtItsOwnPath(name);
    stored = Files.writeString(Files.createDirectory(store.resolve("d")).resolve("f"), "rows");
    HadoopMaster.mountAgain("/" + name, store);
    first = new Path(stored.toString());
    second = new Path("/" + name + "/d/f");
    local = new Path(stored.toUri());
    configuration.set(Settings.SYNC_INTERVAL, "0");
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    files = FileSystem.newInstance(CADASTRE, configuration);
  }

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  private void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(IOException.class).hasMessageContaining("the same file");
    assertThat(stored).hasContent("rows");
  }

  @Test
  void aMoveBetweenTwoMountsIsRefused() {
    assertRefused(() -> FileUtil.copy(files, first, files, second, true, configuration));
  }

  @Test
  void aMoveByFileContextIsRefused() throws IOException {
    FileContext context = FileContext.getFileContext(CADASTRE, configuration);

    assertRefused(() -> context.util().copy(first, second, true, true));
  }

  @Test
  void aMoveFromTheLocalPathIsRefused() {
    assertRefused(() -> files.moveFromLocalFile(local, second));
    assertRefused(() -> files.moveFromLocalFile(new Path[] {local}, second.getParent()));
  }

  @Test
  void aCopyToTheLocalPathIsRefused() {
    assertRefused(() -> files.copyToLocalFile(second, local));
    assertRefused(() -> files.moveToLocalFile(second, local.getParent()));
  }

  @Test
  void otherMovesAndDeletesWork() throws IOException {
    FileUtil.copy(files, first, files, second, false, configuration);
    FileUtil.copy(files, first, files, second.suffix("2"), true, configuration);
    files.copyToLocalFile(true, second.suffix("2"), local.suffix("3"), true);
    files.moveFromLocalFile(local.suffix("3"), first);
    assertThat(stored.getParent().toFile().list()).containsExactly("f");
    assertThat(stored).hasContent("rows");

    files.open(first).close();
    files.create(first).close();
    assertThat(files.delete(first, true)).isTrue();
  }
}
