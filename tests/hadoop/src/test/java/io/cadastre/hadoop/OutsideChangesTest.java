package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.hadoop.config.Settings;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.util.functional.FutureIO;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Another program writes in the store what the cluster has loaded before. The tests make the calls
 * that engines make, with a client that caches unless a test names another interval.
 */
@ExtendWith(HadoopMaster.class)
class OutsideChangesTest {
  /**
   * Two commits of each format: Delta, Hudi 0.x, Hudi 1.x, Iceberg, Paimon, Lance, and Spark's file
   * sink.
   */
  private static final String COMMITS =
      """
      _delta_log, 00000000000000000000.json, 00000000000000000001.json
      .hoodie, 001.commit, 002.commit
      .hoodie/timeline, 001_002.commit, 003_004.commit
      .hoodie/metadata/files, .files-0000-0_001.log.1_0-0-0, .files-0000-0_002.log.1_0-0-0
      metadata, v1.metadata.json, v2.metadata.json
      metadata, 00000-5a1c.metadata.json, 00001-77be.metadata.json
      snapshot, snapshot-1, snapshot-2
      schema, schema-0, schema-1
      _versions, 1.manifest, 2.manifest
      _spark_metadata, 0, 1
      """;

  private final String top = UUID.randomUUID().toString();
  private final List<FileSystem> opened = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (FileSystem files : opened) {
      files.close();
    }
  }

  /** Settings are names and values in turn. */
  private FileSystem files(String... settings) throws IOException {
    Configuration configuration = HadoopMaster.configuration();
    configuration.set(Settings.SYNC_INTERVAL, "-1");
    for (int i = 0; i < settings.length; i += 2) {
      configuration.set(settings[i], settings[i + 1]);
    }
    FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), configuration);
    opened.add(files);
    return files;
  }

  private Path path(String name) {
    return new Path("/data/" + top + "/" + name);
  }

  private java.nio.file.Path inStore(String name) {
    return HadoopMaster.store().resolve(top).resolve(name);
  }

  private void writeInStore(String... names) throws IOException {
    for (String name : names) {
      Files.createDirectories(inStore(name).getParent());
      Files.writeString(inStore(name), "bytes");
    }
  }

  private List<String> list(FileSystem files, String name) throws IOException {
    return Arrays.stream(files.listStatus(path(name)))
        .map(status -> status.getPath().getName())
        .toList();
  }

  private List<String> filesBelow(FileSystem files, String name) throws IOException {
    List<String> found = new ArrayList<>();
    RemoteIterator<LocatedFileStatus> all = files.listFiles(path(name), true);
    while (all.hasNext()) {
      found.add(all.next().getPath().toUri().getPath().substring(path("").toString().length() + 1));
    }
    return found;
  }

  private String read(FileSystem files, String name) throws IOException {
    try (InputStream in = files.open(path(name))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @ParameterizedTest
  @CsvSource(textBlock = COMMITS)
  void aVacuumSeesTheCommitOfEveryFileThatItFinds(String log, String first, String second)
      throws IOException {
    FileSystem files = files();
    writeInStore("t/" + log + "/" + first, "t/day=1/a");
    assertThat(list(files, "t/" + log)).containsExactly(first);

    writeInStore("t/day=1/b", "t/" + log + "/" + second);

    assertThat(list(files, "t/" + log)).containsExactly(first, second);
    assertThat(list(files, "t/day=1")).containsExactly("a", "b");
  }

  @ParameterizedTest
  @CsvSource(textBlock = COMMITS)
  void dataIsNeverOlderThanTheLogThatNamesIt(String log, String first, String second)
      throws IOException {
    // With an interval, a path that the namespace lacks is absent until the interval has passed.
    FileSystem files = files(Settings.SYNC_INTERVAL, "1h");
    writeInStore("t/" + log + "/" + first, "t/year=1/day=1/a");
    assertThat(filesBelow(files, "t")).hasSize(2);

    writeInStore("t/year=1/day=1/b", "t/year=1/day=2/c", "t/year=2/day=1/d");
    writeInStore("t/" + log + "/" + second);

    assertThat(files.exists(path("t/" + log + "/" + second))).isTrue();
    assertThat(read(files, "t/year=2/day=1/d")).isEqualTo("bytes");
    assertThat(list(files, "t/year=1")).containsExactly("day=1", "day=2");
    assertThat(list(files, "t/year=1/day=1")).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "_delta_log",
        ".hoodie/hoodie.properties",
        "_spark_metadata",
        "metadata/version-hint.text",
        "metadata/v1.gz.metadata.json",
        "_versions/18446744073709551614.manifest",
        "schema/schema-0",
        "snapshot/snapshot-1"
      })
  void aLogThatWasAbsentIsFound(String log) throws IOException {
    FileSystem files = files();
    writeInStore("t/a");
    assertThat(files.exists(path("t/" + log))).isFalse();

    writeInStore("t/" + log);

    assertThat(files.exists(path("t/" + log))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "metadata/version-hint.text",
        "snapshot/LATEST",
        "snapshot/EARLIEST",
        "branch/branch-b/snapshot/LATEST",
        "_versions/latest_version_hint.json",
        "_refs/tags/daily.json",
        "tag/tag-daily",
        "consumer/consumer-job"
      })
  void aFileThatIsRewrittenHasItsCurrentLength(String name) throws IOException {
    FileSystem files = files();
    writeInStore("t/" + name);
    assertThat(files.getFileStatus(path("t/" + name)).getLen()).isEqualTo(5);

    Files.writeString(inStore("t/" + name), "10");

    assertThat(files.getFileStatus(path("t/" + name)).getLen()).isEqualTo(2);
  }

  @Test
  void aRecursiveListingFromAboveComparesTablesAndNothingElse() throws IOException {
    FileSystem files = files();
    writeInStore("lake/db/t/_delta_log/0.json", "lake/db/t/a", "lake/plain/a");
    assertThat(filesBelow(files, "lake")).hasSize(3);

    writeInStore("lake/db/t/b", "lake/db/t/_delta_log/1.json", "lake/plain/b");

    assertThat(filesBelow(files, "lake"))
        .containsExactly(
            "lake/db/t/_delta_log/0.json",
            "lake/db/t/_delta_log/1.json",
            "lake/db/t/a",
            "lake/db/t/b",
            "lake/plain/a");
  }

  @Test
  void knownDataFilesAndTheNeighborsOfOtherMetadataStayCached() throws IOException {
    FileSystem files = files();
    writeInStore("lake/t/_delta_log/0.json", "lake/t/a", "lake/metadata/notes", "lake/plain/a");
    writeInStore("lake/schema/schema-1.sql", "lake/snapshot/snapshot-2024-01-01");
    assertThat(filesBelow(files, "lake")).hasSize(6);

    Files.delete(inStore("lake/t/a"));
    writeInStore("lake/plain/b");

    assertThat(files.exists(path("lake/t/a"))).isTrue();
    assertThat(list(files, "lake/plain")).containsExactly("a");
  }

  @Test
  void tablesStayCachedIfTheUserSaysSo() throws IOException {
    FileSystem files = files(Settings.SYNC_TABLES, "false");
    writeInStore("t/_delta_log/0.json");
    assertThat(list(files, "t/_delta_log")).hasSize(1);

    writeInStore("t/_delta_log/1.json");

    assertThat(list(files, "t/_delta_log")).hasSize(1);
    assertThatThrownBy(() -> files(Settings.SYNC_TABLES, "never"))
        .hasMessage("fs.cadastre.sync.tables: expected true or false, got 'never'");
  }

  @Test
  void aTableToWhichAnotherProgramCommittedIsDropped() throws IOException {
    FileSystem files = files();
    writeInStore("t/_delta_log/0.json", "t/day=1/a");
    assertThat(filesBelow(files, "t")).hasSize(2);
    writeInStore("t/day=1/b", "t/_delta_log/1.json");

    assertThat(files.delete(path("t"), true)).isTrue();

    assertThat(inStore("t")).doesNotExist();
  }

  @Test
  void anOverwriteAlsoDeletesWhatAnotherProgramHasAdded() throws IOException {
    FileSystem files = files();
    writeInStore("out/day=1/a", "file");
    assertThat(filesBelow(files, "")).hasSize(2);
    writeInStore("out/day=1/b", "out/day=2/a");
    Files.writeString(inStore("file"), "other bytes");

    assertThat(files.delete(path("out"), true)).isTrue();
    assertThat(files.delete(path("file"), false)).isTrue();

    assertThat(inStore("").toFile().list()).isEmpty();
  }

  @Test
  void aChangeThatMeetsADifferenceContinuesAsInTheStore() throws IOException {
    FileSystem files = files(Settings.SYNC_INTERVAL, "1h");
    writeInStore("changed", "gone", "lost/a");
    assertThat(filesBelow(files, "")).hasSize(3);
    writeInStore("new/sub/other");
    Files.writeString(inStore("changed"), "other bytes");
    for (String name : List.of("gone", "lost/a", "lost")) {
      Files.delete(inStore(name));
    }

    assertThat(files.mkdirs(path("new/sub/own"))).isTrue();
    assertThat(files.mkdirs(path("lost/own"))).isTrue();
    assertThat(files.rename(path("changed"), path("renamed"))).isTrue();
    assertThat(files.rename(path("gone"), path("nowhere"))).isFalse();

    assertThat(filesBelow(files, "")).containsExactly("new/sub/other", "renamed");
    assertThat(inStore("new/sub/own")).isDirectory();
  }

  @Test
  void aRefusedDeleteOfADirectoryShowsItsNewEntries() throws IOException {
    FileSystem files = files();
    files.mkdirs(path("d"));
    assertThat(list(files, "d")).isEmpty();
    writeInStore("d/new");

    assertThatThrownBy(() -> files.delete(path("d"), false))
        .isInstanceOf(PathIsNotEmptyDirectoryException.class);

    assertThat(list(files, "d")).containsExactly("new");
  }

  @Test
  void theIntervalAppliesToRenamesAndToDeletesOfEmptiedDirectories() throws IOException {
    FileSystem files = files(Settings.SYNC_INTERVAL, "0");
    writeInStore("d/changed", "d/emptied/a");
    assertThat(filesBelow(files, "d")).hasSize(2);
    Files.writeString(inStore("d/changed"), "other bytes");
    Files.delete(inStore("d/emptied/a"));

    assertThat(files.rename(path("d/changed"), path("d/renamed"))).isTrue();
    assertThat(files.delete(path("d/emptied"), false)).isTrue();

    assertThat(list(files, "d")).containsExactly("renamed");
  }

  @ParameterizedTest
  @CsvSource({
    "distcp.static.strategy.impl, org.apache.hadoop.tools.mapred.UniformSizeInputFormat",
    "distcp.delete.missing.source, true"
  })
  void distcpDoesNotTakeANewSourceFileForAMissingOne(String key, String value) throws IOException {
    writeInStore("source/a");
    // Only a mount's own choice shows whether distcp overrides it.
    Map<String, String> caching = Map.of("cadastre.user.file.metadata.sync.interval", "-1");
    HadoopMaster.client().setPolicy(path("source").toString(), caching);
    assertThat(list(files(), "source")).hasSize(1);
    writeInStore("source/b");

    assertThat(list(files(key, value, Settings.SYNC_INTERVAL, "-1"), "source")).hasSize(1);
    assertThat(list(files(key, value, Settings.SYNC_INTERVAL, ""), "source"))
        .containsExactly("a", "b");
  }

  /** The ways to read a file's contents. */
  private List<ThrowingCallable> readsOf(FileSystem files, String name, java.nio.file.Path disk) {
    return List.of(
        () -> read(files, name),
        () -> FutureIO.awaitFuture(files.openFile(path(name)).build()).close(),
        () -> files.copyToLocalFile(path(name), new Path(disk.toUri())),
        () -> FileUtil.copy(files, path(name), files, path("copy"), false, files.getConf()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "1h"})
  void aReadDoesNotTrustACachedAbsence(String interval, @TempDir java.nio.file.Path disk)
      throws Throwable {
    FileSystem files = files(Settings.SYNC_INTERVAL, interval);
    FileSystem trusting =
        files(Settings.SYNC_INTERVAL, interval, "fs.cadastre.absence.check", "false");
    writeInStore("d/old");
    for (int i = 0; i < readsOf(files, "d", disk).size(); i++) {
      for (String name : List.of("d/" + i, "d/new" + i + "/f")) {
        list(files, "d");
        ThrowingCallable read = readsOf(files, name, disk).get(i);
        assertThatThrownBy(read).isInstanceOf(FileNotFoundException.class);
        writeInStore(name);

        assertThatThrownBy(readsOf(trusting, name, disk).get(i))
            .isInstanceOf(FileNotFoundException.class);
        read.call();
      }
    }
  }

  @Test
  void aReadFindsAFileWhereTheKindOfAnEntryHasChanged() throws IOException {
    FileSystem files = files();
    writeInStore("d/file", "d/directory/a");
    assertThat(filesBelow(files, "d")).hasSize(2);
    for (String name : List.of("d/file", "d/directory/a", "d/directory")) {
      Files.delete(inStore(name));
    }
    writeInStore("d/file/a", "d/directory");

    assertThat(read(files, "d/file/a")).isEqualTo("bytes");
    assertThat(read(files, "d/directory")).isEqualTo("bytes");
  }

  /** The disk of a host that has not mounted the store. */
  public static final class Unmounted extends RawLocalFileSystem {
    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
      throw new FileNotFoundException("No such file");
    }
  }

  @Test
  void aFileThatOnlyThisHostCannotFindIsNotReportedAsMissing() throws IOException {
    FileSystem files =
        files("fs.file.impl", Unmounted.class.getName(), "fs.file.impl.disable.cache", "true");
    writeInStore("a");

    assertThatThrownBy(() -> read(files, "a"))
        .isExactlyInstanceOf(IOException.class)
        .hasNoCause()
        .hasMessageContaining("file://" + inStore("a"));
    Files.delete(inStore("a"));
    assertThatThrownBy(() -> read(files, "a")).isInstanceOf(FileNotFoundException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "create below", "mkdirs", "mkdirs below", "rename", "put"})
  void aNameThatAnotherProgramHasDeletedIsFree(String call, @TempDir java.nio.file.Path disk)
      throws IOException {
    FileSystem files = files();
    writeInStore("d/lock", "d/source");
    Path local = new Path(Files.createFile(disk.resolve("f")).toUri());
    assertThatThrownBy(() -> files.create(path("d/lock"), false))
        .isInstanceOf(FileAlreadyExistsException.class);
    Files.delete(inStore("d/lock"));

    String name = call.endsWith("below") ? "d/lock/a" : "d/lock";
    switch (call) {
      case "create", "create below" -> files.create(path(name), false).close();
      case "rename" -> files.rename(path("d/source"), path(name));
      case "put" -> files.copyFromLocalFile(false, false, local, path(name));
      default -> files.mkdirs(path(name));
    }

    assertThat(inStore(name)).exists();
  }

  @Test
  void aRenameFindsASourceThatAnotherProgramHasWritten() throws IOException {
    FileSystem files = files(Settings.SYNC_INTERVAL, "1h");
    writeInStore("d/old");
    assertThat(list(files, "d")).hasSize(1);
    writeInStore("d/new");

    assertThat(files.rename(path("d/new"), path("d/renamed"))).isTrue();
    assertThat(files.rename(path("d/new"), path("d/other"))).isFalse();
  }
}
