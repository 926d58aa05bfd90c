package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.ufs.testing.Setfacl;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of copies and moves. The differential test checks them on random trees. */
@ExtendWith(HadoopMaster.class)
class CopiesTest {
  private static final URI CADASTRE = URI.create("cadastre:///");
  private static final long OLD_MILLIS = 1_000_000_000_000L;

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
    configuration.setBoolean("fs.cadastre.impl.disable.cache", true);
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
    assertRefused(() -> files.completeLocalOutput(second, local));
    assertRefused(() -> files.moveFromLocalFile(new Path[] {local}, second.getParent()));
  }

  @Test
  void aCopyToTheLocalPathIsRefused() {
    assertRefused(() -> files.copyToLocalFile(second, local));
    assertRefused(() -> files.moveToLocalFile(second, local.getParent()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMoveLeavesOnlyExcludedNames(boolean byHadoop, @TempDir java.nio.file.Path target)
      throws IOException {
    Files.writeString(Files.createDirectory(stored.resolveSibling("a")).resolve(".DS_Store"), "");
    HadoopMaster.exclude(second.getParent().getParent().toString(), ".DS_Store");
    Path moved = new Path(target.resolve("d").toUri());

    if (byHadoop) {
      FileUtil.copy(
          files,
          second.getParent(),
          FileSystem.getLocal(configuration),
          moved,
          true,
          configuration);
    } else {
      files.moveToLocalFile(second.getParent(), moved);
    }

    assertThat(target.resolve("d/f")).hasContent("rows");
    assertThat(names(stored.getParent())).containsExactly("a");
    assertThat(stored.resolveSibling("a/.DS_Store")).exists();
  }

  @Test
  void anExcludedTargetStopsNoOtherFile(@TempDir java.nio.file.Path source) throws IOException {
    for (String name : List.of("a", "b.tmp", "c")) {
      Files.writeString(source.resolve(name), name);
    }
    HadoopMaster.exclude(second.getParent().getParent().toString(), "*.tmp");

    assertThatThrownBy(() -> files.moveFromLocalFile(new Path(source.toUri()), second.suffix("2")))
        .hasMessageContaining("b.tmp");

    assertThat(names(stored.resolveSibling("f2"))).containsExactlyInAnyOrder("a", "c");
    assertThat(names(source)).containsExactly("b.tmp");
  }

  @Test
  void otherMovesAndDeletesWork() throws IOException {
    FileUtil.copy(files, first, files, second.suffix("2"), true, configuration);
    files.copyToLocalFile(true, second.suffix("2"), local.suffix("3"), true);
    files.moveFromLocalFile(local.suffix("3"), first);
    assertThat(stored.getParent().toFile().list()).containsExactly("f");
    assertThat(stored).hasContent("rows");

    files.open(first).close();
    files.create(first).close();
    assertThat(files.delete(first, true)).isTrue();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aMoveByHadoopFromTheLocalPathIsRefused() throws IOException {
    FileSystem disk = FileSystem.getLocal(configuration);

    assertRefused(() -> FileUtil.copy(disk, local, files, second, true, configuration));
    assertThat(shell("-moveFromLocal", "-f", local, files.makeQualified(second))).isOne();
    assertThat(stored).hasContent("rows");
    assertThat(names(stored.getParent())).containsExactly("f");
  }

  @Test
  void aCopyThatTruncatesItsSourceFails() throws IOException {
    FileSystem disk = FileSystem.getLocal(configuration);

    assertThatThrownBy(() -> FileUtil.copy(files, first, disk, local, true, configuration))
        .hasMessageContaining("was truncated during its copy");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aDirectoryIsNotCopiedIntoItselfThroughASecondMount() throws IOException {
    Path source = files.makeQualified(first.getParent());
    Path inside = files.makeQualified(new Path(second.getParent(), "sub"));
    FileContext context = FileContext.getFileContext(CADASTRE, configuration);

    assertRefused(
        () -> FileUtil.copy(files, source, files, new Path(inside, "x"), true, configuration));
    assertRefused(() -> context.util().copy(source, inside, true, true));
    assertThat(shell("-cp", source, inside)).isOne();
    assertThat(names(stored.getParent())).containsExactly("f");
  }

  @Test
  void aMoveKeepsWhatAnotherProgramWritesDuringTheCopy() throws IOException {
    for (String name : List.of("new", "f")) {
      FileSystem busy =
          new FilterFileSystem(FileSystem.getLocal(configuration)) {
            @Override
            public FSDataOutputStream create(Path path, boolean overwrite) throws IOException {
              Files.move(
                  Files.writeString(stored.resolveSibling("next"), "later"),
                  stored.resolveSibling(name),
                  StandardCopyOption.REPLACE_EXISTING);
              return super.create(path, overwrite);
            }
          };
      Path out = new Path(stored.getParent().resolveSibling("out-" + name).toUri());
      Path source = name.equals("f") ? first : first.getParent();
      Files.writeString(stored, "rows");

      assertThatThrownBy(() -> FileUtil.copy(files, source, busy, out, true, configuration))
          .hasMessageContaining("was not deleted");
      assertThat(stored.resolveSibling(name)).hasContent("later");
    }
  }

  @Test
  void aMoveToTheDiskIncludesWhatTheLastListingLacked(@TempDir java.nio.file.Path disk)
      throws IOException {
    configuration.set(Settings.SYNC_INTERVAL, "1h");
    try (FileSystem cached = FileSystem.newInstance(CADASTRE, configuration)) {
      cached.listStatus(first.getParent());
      Files.writeString(stored.resolveSibling("new"), "later");

      cached.moveToLocalFile(first.getParent(), new Path(disk.toUri()));
    }

    assertThat(disk.resolve("d/new")).hasContent("later");
    assertThat(stored.getParent()).doesNotExist();
  }

  @Test
  void sourcesWithOneNameAreRefused() throws IOException {
    java.nio.file.Path root = stored.getParent().getParent();
    java.nio.file.Path other = Files.createDirectory(root.resolve("e")).resolve("f");
    Path out = files.makeQualified(new Path(Files.createDirectory(root.resolve("out")).toString()));
    Files.writeString(other, "more");
    Path[] onDisk = {local, new Path(other.toUri())};
    Path[] mounted = {first, new Path(other.toString())};

    assertThatThrownBy(() -> files.moveFromLocalFile(onDisk, out))
        .hasMessageContaining("Several sources");
    assertThat(names(root.resolve("out"))).isEmpty();
    assertThat(shell("-put", "-f", onDisk[0], onDisk[1], out)).isOne();
    assertThatThrownBy(() -> FileUtil.copy(files, mounted, files, out, true, true, configuration))
        .hasMessageContaining("Several sources");
    assertThat(root.resolve("out/f")).hasContent("rows");
    assertThat(other).hasContent("more");
  }

  @Test
  void anEarlierCopyDoesNotAffectTheNext() throws IOException {
    Path directory = files.makeQualified(first.getParent());
    Path out = directory.suffix("-out");
    Path sibling = first.suffix("2");
    FileUtil.copy(files, directory, files, out, false, configuration);
    FileUtil.copy(files, first, files, sibling, false, configuration);
    for (Path[] sources : List.of(new Path[] {first, sibling}, new Path[] {first})) {
      assertThat(FileUtil.copy(files, sources, files, out, false, true, configuration)).isTrue();
    }
    for (Path target : List.of(out, out, new Path(out, "f"))) {
      assertThat(shell("-put", "-f", local, target)).isZero();
    }

    assertThat(files.delete(directory, true)).isTrue();
    assertThat(stored.getParent()).doesNotExist();
  }

  @Test
  void aFailedReadLeavesTheOldFile() throws IOException {
    InputStream closed = InputStream.nullInputStream();
    closed.close();

    assertThatThrownBy(() -> IOUtils.copyBytes(closed, files.create(first), configuration))
        .hasMessage("Stream closed");
    assertThat(stored).hasContent("rows");
    assertThat(names(stored.getParent())).containsExactly("f");
  }

  /** Cadastre under the scheme "failing", where a rename fails as if the master had left. */
  public static final class FailingRenames extends FilterFileSystem {
    public FailingRenames() {
      super(new CadastreFileSystem());
    }

    @Override
    public boolean rename(Path source, Path destination) {
      return false;
    }
  }

  @Test
  void theShellKeepsItsTargetUntilTheRename() throws IOException {
    configuration.setClass("fs.failing.impl", FailingRenames.class, FileSystem.class);
    java.nio.file.Path next = Files.writeString(stored.resolveSibling("next"), "more");

    assertThat(shell("-put", "-f", next, "failing://" + first)).isOne();

    assertThat(stored).hasContent("rows");
  }

  @Test
  void aReplacementKeepsTheModeAndGainsNoDefaultAcl() throws IOException {
    java.nio.file.Path next = Files.writeString(stored.resolveSibling("next"), "more");
    Files.setPosixFilePermissions(stored, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(shell("-put", "-f", next, files.makeQualified(first))).isZero();
    assertThat(modeOf(stored)).isEqualTo("rw-r-----");
    files.create(first).close();
    assertThat(files.getFileStatus(first).getPermission()).hasToString("rw-r-----");

    Setfacl.set(
        stored.getParent(),
        "default:user::rwx,default:user:70001:rwx,default:group::r-x,default:mask::rwx,"
            + "default:other::r-x");
    files.create(first).close();
    assertThat(modeOf(stored)).isEqualTo("rw-------");
  }

  @Test
  void aMoveKeepsAPrivateFilePrivateButLocalOutputIsANewFile(@TempDir java.nio.file.Path disk)
      throws IOException {
    files.moveFromLocalFile(
        new Path(Files.createTempFile(disk, "", "").toUri()), first.suffix("1"));
    files.completeLocalOutput(
        first.suffix("2"), new Path(Files.createTempFile(disk, "", "").toUri()));

    assertThat(modeOf(stored.resolveSibling("f1"))).isEqualTo("rw-------");
    assertThat(modeOf(stored.resolveSibling("f2"))).isEqualTo("rw-r--r--");
  }

  @Test
  void aMoveKeepsTimesAndExtendedAttributes() throws IOException {
    FileContext context = FileContext.getFileContext(CADASTRE, configuration);
    Path directory = first.getParent();
    for (Path path : List.of(first, directory)) {
      files.setTimes(path, OLD_MILLIS, -1);
      setXattr(path, ByteString.copyFromUtf8("2040 \"" + path.getName() + "\""));
    }

    FileUtil.copy(files, directory, files, directory.suffix("2"), true, configuration);
    context.util().copy(directory.suffix("2"), directory, true, false);

    for (Path path : List.of(first, directory)) {
      assertThat(files.getFileStatus(path).getModificationTime()).isEqualTo(OLD_MILLIS);
      assertThat(HadoopMaster.client().getStatus(path.toString()).value().getXattrsList())
          .extracting(xattr -> xattr.getValue().toStringUtf8())
          .containsExactly("2040 \"" + path.getName() + "\"");
    }
    FileUtil.copy(files, first, files, first.suffix("2"), false, configuration);
    assertThat(files.getFileStatus(first.suffix("2")).getModificationTime())
        .isGreaterThan(OLD_MILLIS);
  }

  private static void setXattr(Path path, ByteString value) {
    HadoopMaster.client()
        .setAttributes(path.toString(), AttributeChanges.NONE.xattr("user.retain", value));
  }

  @Test
  void aMoveKeepsAnExtendedAttributeThatIsNotText() throws IOException {
    ByteString binary = ByteString.copyFrom(new byte[] {-1, 0, -2});
    files.getFileStatus(first);
    setXattr(first, binary);

    FileUtil.copy(files, first, files, first.suffix("2"), true, configuration);

    assertThat(HadoopMaster.client().getStatus(first + "2").value().getXattrs(0).getValue())
        .isEqualTo(binary);
    assertThat(stored).doesNotExist();
  }

  @Test
  void aMoveToTheDiskAndBackKeepsTimesAndTheDisksAttributes(@TempDir java.nio.file.Path disk)
      throws IOException {
    boolean hasXattrs = Files.getFileStore(stored).supportsFileAttributeView("user");
    if (hasXattrs) {
      Files.setAttribute(stored, "user:checksum", new byte[] {-1});
    }
    files.setTimes(first, OLD_MILLIS, -1);
    files.setTimes(first.getParent(), OLD_MILLIS, -1);

    files.moveToLocalFile(first.getParent(), new Path(disk.toUri()));
    files.moveFromLocalFile(new Path(disk.resolve("d").toUri()), first.getParent());

    assertThat(files.getFileStatus(first).getModificationTime()).isEqualTo(OLD_MILLIS);
    assertThat(stored.getParent().toFile().lastModified()).isEqualTo(OLD_MILLIS);
    if (hasXattrs) {
      assertThat((byte[]) Files.getAttribute(stored, "user:checksum")).containsExactly(-1);
    }
  }

  @Test
  void aLocalCopyOverwritesOnlyIfAskedAndReportsEachFailure(@TempDir java.nio.file.Path disk)
      throws IOException {
    Path[] sources = {
      new Path(Files.writeString(disk.resolve("f"), "more").toUri()),
      new Path(disk.resolve("missing").toUri()),
      new Path(Files.writeString(disk.resolve("g"), "new").toUri())
    };

    assertThatThrownBy(() -> files.copyFromLocalFile(true, false, sources, first.getParent()))
        .hasMessageContaining("already exists")
        .hasMessageContaining("missing");
    assertThatThrownBy(() -> files.copyFromLocalFile(true, true, sources, first))
        .hasMessageContaining("is not a directory");

    assertThat(stored).hasContent("rows");
    assertThat(stored.resolveSibling("g")).hasContent("new");
    assertThat(names(disk)).containsExactly("f");
  }

  @Test
  void aLocalTargetKeepsItsLinksAndAValidChecksum(@TempDir java.nio.file.Path disk)
      throws IOException {
    LocalFileSystem checked = FileSystem.getLocal(configuration);
    java.nio.file.Path target = disk.resolve("target");
    checked.create(new Path(target.toUri())).close();
    files.copyToLocalFile(first, new Path(target.toUri()));
    try (InputStream in = checked.open(new Path(target.toUri()))) {
      assertThat(in).hasContent("rows");
    }

    Files.writeString(stored, "more");
    Files.createLink(disk.resolve("hard"), target);
    java.nio.file.Path link = Files.createSymbolicLink(disk.resolve("link"), target);
    files.copyToLocalFile(false, first, new Path(link.toUri()), true);

    assertThat(link).isSymbolicLink();
    assertThat(disk.resolve("hard")).hasContent("more");
    assertThat(names(disk)).containsExactlyInAnyOrder("target", ".target.crc", "hard", "link");
  }

  @Test
  void aCopyToAPipeKeepsItsMode(@TempDir java.nio.file.Path output) throws Exception {
    java.nio.file.Path pipe = output.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", "-m600", pipe.toString()).start().waitFor()).isZero();

    // With both ends open, neither side waits for the other.
    try (RandomAccessFile ends = new RandomAccessFile(pipe.toFile(), "rw")) {
      files.copyToLocalFile(first, new Path(pipe.toUri()));
      assertThat(ends.read()).isEqualTo('r');
    }

    assertThat(modeOf(pipe)).isEqualTo("rw-------");
    assertThat(names(output)).containsExactly("pipe");
  }

  private int shell(Object... words) {
    return new FsShell(configuration)
        .run(Stream.of(words).map(Object::toString).toArray(String[]::new));
  }

  private static String[] names(java.nio.file.Path directory) {
    return directory.toFile().list();
  }

  private static String modeOf(java.nio.file.Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
