package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.hadoop.config.Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.util.ToolRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What engines and people do with the file system, beyond Hadoop's own tests. */
@ExtendWith(HadoopMaster.class)
class CadastreFileSystemTest {
  private static FileSystem files() throws IOException {
    return FileSystem.get(URI.create("cadastre:///"), HadoopMaster.configuration());
  }

  /** Nothing of it is asked of the store, and nothing more is asked about a file. */
  @Test
  void aTableIsListedByOneStream() throws IOException {
    java.nio.file.Path table = HadoopMaster.store().resolve("table");
    for (String day : List.of("day=1", "day=2")) {
      Files.createDirectories(table.resolve(day));
      Files.writeString(table.resolve(day).resolve("part: 0 %2F ü"), day);
    }
    List<String> found = new ArrayList<>();
    RemoteIterator<LocatedFileStatus> all = files().listFiles(new Path("/data/table"), true);
    while (all.hasNext()) {
      LocatedFileStatus file = all.next();
      assertThat(file.getBlockLocations()).hasSize(1);
      found.add(file.getPath().toUri().getPath() + " " + file.getLen());
      try (FSDataInputStream in = files().open(file.getPath())) {
        assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).startsWith("day=");
      }
    }
    assertThat(found)
        .containsExactly("/data/table/day=1/part: 0 %2F ü 5", "/data/table/day=2/part: 0 %2F ü 5");
    for (FileStatus day : files().listStatus(new Path("/data/table"))) {
      assertThat(day).isInstanceOf(LocatedFileStatus.class);
      assertThat(day.isDirectory()).isTrue();
    }
  }

  @Test
  void hadoopsShellWorks() throws Exception {
    java.nio.file.Path local = Files.writeString(HadoopMaster.directory().resolve("f"), "bytes");
    assertThat(shell("-mkdir", "-p", "cadastre:///data/shell/d")).isEmpty();
    assertThat(shell("-put", local.toString(), "cadastre:///data/shell/f")).isEmpty();
    assertThat(shell("-mv", "cadastre:///data/shell/f", "cadastre:///data/shell/d")).isEmpty();
    assertThat(shell("-cat", "cadastre:///data/shell/d/f")).isEqualTo("bytes");
    assertThat(shell("-ls", "-R", "cadastre:///data/shell"))
        .containsPattern("drwxr-xr-x .* cadastre:///data/shell/d\n")
        .containsPattern("-rw-r--r-- .* 5 .* cadastre:///data/shell/d/f\n");
    assertThat(shell("-rm", "-r", "cadastre:///data/shell")).contains("Deleted");
    assertThat(shell("-ls", "cadastre:///data/shell")).contains("No such file or directory");
  }

  @Test
  void dfShowsTheCapacityOfTheStore() throws Exception {
    long capacity = Files.getFileStore(HadoopMaster.store()).getTotalSpace();
    assertThat(shell("-df", "cadastre:///data")).contains(" " + capacity + " ");
  }

  @Test
  void theTrashStaysInItsMountAndIsPrivate() throws Exception {
    String trashOn = "-Dfs.trash.interval=60";
    shell("-mkdir", "-p", "cadastre:///data/trashed/d");
    shell("-touchz", "cadastre:///data/trashed/d/f");

    assertThat(shell(trashOn, "-rm", "cadastre:///data/trashed/d/f")).doesNotContain("rm:");

    java.nio.file.Path kept = HadoopMaster.store().resolve(".Trash-admin/Current/data/trashed/d/f");
    assertThat(kept).exists();
    assertThat(shell("-stat", "%a", "cadastre:///data/.Trash-admin")).isEqualTo("700\n");
    assertThat(files().exists(new Path(files().getHomeDirectory(), ".Trash"))).isFalse();
  }

  /** What `hadoop fs` prints. */
  private static String shell(String... arguments) throws Exception {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (PrintStream both = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
      System.setOut(both);
      System.setErr(both);
      ToolRunner.run(HadoopMaster.configuration(), new FsShell(), arguments);
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }

  @Test
  void whatCannotBeWrittenWholeIsTakenBack() throws IOException {
    Path there = new Path("/data/there");
    java.nio.file.Path known = HadoopMaster.store().resolve("there");
    // Another program is quicker: the cluster has looked, and the store's file is not ours.
    assertThat(files().exists(there)).isFalse();
    Files.writeString(known, "another's");
    assertThatThrownBy(() -> files().create(there, false)).isInstanceOf(IOException.class);
    assertThat(known).hasContent("another's");
  }

  /**
   * Covers writing a file outside mounts. The error says that no store would hold the file's bytes.
   * No entry is left behind.
   */
  @Test
  @Tag("bad-input:hadoop.outside")
  void aFileOutsideMountsHasNoBytes() throws IOException {
    Path outside = new Path("/outside");
    assertThatThrownBy(() -> files().create(outside))
        .hasMessage("/outside is not under a mount, so no store can hold its data");
    assertThat(files().exists(outside)).isFalse();
  }

  /**
   * Covers reading a file that is still being written. The error says that the file is not
   * complete.
   */
  @Test
  @Tag("bad-input:hadoop.incomplete")
  void aFileThatIsNotCompleteIsNotRead() throws IOException {
    Path begun = new Path("/data/begun");
    try (FSDataOutputStream out = files().create(begun)) {
      out.write(7);
      assertThatThrownBy(() -> files().open(begun))
          .hasMessage("/data/begun is not complete: its writer has not finished");
    }
    assertThat(files().getFileStatus(begun).getLen()).isEqualTo(1);
  }

  /**
   * Covers a gRPC port in {@code fs.cadastre.masters}. The error gives the address and its
   * response, and says that the key needs HTTP ports.
   */
  @Test
  @Tag("bad-input:hadoop.port")
  void theClientPortIsNotTheHttpPort() throws IOException {
    Configuration configuration = HadoopMaster.configuration();
    configuration.set(Settings.MASTERS, HadoopMaster.clientAddress());
    configuration.set(Settings.TIMEOUT, "1ms");
    FileSystem wrong = FileSystem.newInstance(URI.create("cadastre:///"), configuration);
    assertThatThrownBy(() -> wrong.getFileStatus(new Path("/data")))
        .hasMessageContaining("No master answers at " + HadoopMaster.clientAddress())
        .hasMessageContaining("fs.cadastre.masters names their HTTP ports");
  }

  @Test
  void jobsFindTheStoresWhoseTokensTheyNeed() throws IOException {
    FileSystem[] stores = files().getChildFileSystems();
    assertThat(stores).hasSize(1);
    assertThat(stores[0].getUri()).isEqualTo(URI.create("file:///"));
  }

  @Test
  void locationsThatNameAlluxioStayAsTheyAre() throws IOException {
    Configuration configuration = HadoopMaster.configuration();
    configuration.set("fs.alluxio.impl", CadastreFileSystem.class.getName());
    Path table = new Path("alluxio://gone.example:19998/data/old");
    FileSystem old = table.getFileSystem(configuration);
    old.mkdirs(table);
    assertThat(old.getFileStatus(table).getPath()).isEqualTo(table);
    assertThat(files().exists(new Path("/data/old"))).isTrue();
  }

  /**
   * Covers {@code cadastre://host:port/path}. The error asks for {@code cadastre:///path}; {@code
   * fs.cadastre.masters} lists the masters.
   */
  @Test
  @Tag("bad-input:hadoop.host")
  void aPathNamesNoHost() {
    Path path = new Path("cadastre://host:1/data");
    assertThatThrownBy(() -> path.getFileSystem(HadoopMaster.configuration()))
        .hasMessageStartingWith("Expected cadastre:///path, got cadastre://host:1/");
  }

  @Test
  void fileContextWorks() throws IOException {
    Configuration configuration = HadoopMaster.configuration();
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    FileContext context = FileContext.getFileContext(URI.create("cadastre:///"), configuration);
    Path one = new Path("/data/context/one");
    Path two = new Path("/data/context/two");
    context.mkdir(one.getParent(), null, true);
    try (FSDataOutputStream out = context.create(one, EnumSet.of(CreateFlag.CREATE))) {
      out.write(7);
    }
    context.rename(one, two);
    assertThat(context.getFileStatus(two).getLen()).isEqualTo(1);
    assertThatThrownBy(() -> context.rename(one, two)).hasMessageContaining("/data/context/one");
  }

  @Test
  void aDeleteOfTheRootKeepsEverything() throws IOException {
    Path root = new Path("/");

    assertThat(files().delete(root, true)).isFalse();
    assertThatThrownBy(() -> files().delete(root, false))
        .isInstanceOf(PathIsNotEmptyDirectoryException.class);
    assertThat(files().exists(new Path("/data"))).isTrue();
  }

  @Test
  void aDirectoryMovesIntoTheRoot() throws IOException {
    files().mkdirs(new Path("/deep/raised"));
    assertThat(files().rename(new Path("/deep/raised"), new Path("/"))).isTrue();
    assertThat(files().exists(new Path("/raised"))).isTrue();
  }

  /** Jobs of two engines make the same directory, and write the same file, at the same time. */
  @Test
  void whatAnotherProgramHasMadeInTheStoreIsTakenAsItIs() throws IOException {
    files().mkdirs(new Path("/data/shared"));
    assertThat(files().listStatus(new Path("/data/shared"))).isEmpty();
    Files.createDirectory(HadoopMaster.store().resolve("shared/d"));
    java.nio.file.Path stored = Files.writeString(HadoopMaster.store().resolve("shared/f"), "old");

    assertThat(files().mkdirs(new Path("/data/shared/d"))).isTrue();
    try (FSDataOutputStream out = files().create(new Path("/data/shared/f"), true)) {
      out.writeBytes("new");
    }
    assertThat(stored).hasContent("new");
  }
}
