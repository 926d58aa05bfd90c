package io.cadastre.stores.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Replacing files through cadastre:// is as safe as in the store. A version of a file is N bytes of
 * the value N modulo 256, so mixed or cut bytes show. {@code -Dcadastre.replace.rounds} sets the
 * number of overwrites and of failed writers.
 */
@Timeout(500)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AbstractReplaceByHadoopTest {
  static final int ROUNDS = Integer.getInteger("cadastre.replace.rounds", 6);
  static final String INTERVAL = "fs.cadastre.sync.interval";
  static final URI CADASTRE = URI.create("cadastre:///");

  final Configuration configuration = new Configuration();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  TestMaster master;
  FileSystem files;
  private FileSystem bare;
  private String bareRoot;

  /** Mounts the store at /m. {@code bareUri} is its root for Hadoop. */
  final void start(
      java.nio.file.Path directory, String uri, Map<String, String> options, String bareUri)
      throws Exception {
    master = TestMaster.in(directory).withHttp().start();
    MountOptions mount = MountOptions.DEFAULT.withWritable(true).withProperties(options);
    master.client().mount("/m", uri, uri.startsWith("s3:") ? mount.withMode(0755) : mount);
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.cadastre.commit.wait", "5m");
    configuration.set("fs.AbstractFileSystem.cadastre.impl", "io.cadastre.hadoop.CadastreFs");
    configuration.setBoolean("fs." + URI.create(bareUri).getScheme() + ".impl.disable.cache", true);
    configuration.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    files = asAdmin(() -> FileSystem.newInstance(CADASTRE, configuration));
    bare = FileSystem.get(URI.create(bareUri), configuration);
    bareRoot = bareUri;
  }

  static <T> T asAdmin(PrivilegedExceptionAction<T> action) throws Exception {
    return UserGroupInformation.createRemoteUser("admin").doAs(action);
  }

  @AfterAll
  final void stop() throws Exception {
    threads.shutdownNow();
    files.close();
    bare.close();
    master.close();
    closeStore();
  }

  void closeStore() throws Exception {}

  /** Whether the store's own client also fails so when a file is replaced after it was opened. */
  boolean isErrorOfTheStore(IOException error, boolean renaming) {
    return false;
  }

  static byte[] version(int size) {
    byte[] bytes = new byte[size];
    Arrays.fill(bytes, (byte) size);
    return bytes;
  }

  private static void write(FileSystem system, Path file, int size) throws IOException {
    try (OutputStream out = system.create(file, true)) {
      out.write(version(size));
    }
  }

  final void write(Path file, int size) throws IOException {
    write(files, file, size);
  }

  /** As another program does. */
  final void writeInStore(Path file, int size) throws IOException {
    write(bare, inStore(file), size);
  }

  private Path inStore(Path file) {
    return new Path(bareRoot + file.toString().substring("/m".length()));
  }

  /** Reads the file, checks that it is one whole version, and returns its size. */
  static int read(FileSystem system, Path file) throws IOException {
    return read(system.open(file));
  }

  private static int read(InputStream opened) throws IOException {
    try (InputStream in = opened) {
      byte[] bytes = in.readAllBytes();
      assertThat(bytes).isNotEmpty().isEqualTo(version(bytes.length));
      return bytes.length;
    }
  }

  /** The listing, the status, the bytes and the store agree on this version. */
  final void assertHolds(Path file, int size) throws IOException {
    assertThat(files.listStatus(file.getParent()))
        .extracting(status -> status.getPath().getName() + " " + status.getLen())
        .containsExactly(file.getName() + " " + size);
    assertThat(files.getFileStatus(file).getLen()).isEqualTo(size);
    assertThat(read(files, file)).isEqualTo(size);
    assertThat(read(bare, inStore(file))).isEqualTo(size);
  }

  /** Settings are names and values in turn. */
  final FileSystem with(String... settings) throws Exception {
    Configuration changed = new Configuration(configuration);
    for (int i = 0; i < settings.length; i += 2) {
      changed.set(settings[i], settings[i + 1]);
    }
    return asAdmin(() -> FileSystem.newInstance(CADASTRE, changed));
  }

  @Test
  void aFileThatWasReplacedInTheStoreIsNeverCutToItsCachedLength() throws Exception {
    Path file = new Path("/m/stale/f");
    try (FileSystem impatient = with("fs.cadastre.commit.wait", "0ms", INTERVAL, "-1")) {
      for (int cached : new int[] {0, 8, 30}) {
        write(file, cached);
        FileStatus listed = files.listStatus(file.getParent())[0];
        writeInStore(file, 18);

        assertThatThrownBy(() -> read(impatient, file))
            .hasMessageContaining("was listed with " + cached + " bytes and has 18");
        assertHolds(file, 18);
        assertThat(files.openFile(file).withFileStatus(listed).build()).isCompletedExceptionally();
      }
    }
  }

  @Test
  void aLengthOptionThatWouldCutTheFileIsRefused() throws Exception {
    Path file = new Path("/m/option/f");
    write(file, 18);
    String length = "fs.option.openfile.length";
    assertThat(files.openFile(file).opt(length, "8").build()).isCompletedExceptionally();
    for (String harmless : List.of("18", "30", "-1", "1e3")) {
      assertThat(read(files.openFile(file).opt(length, harmless).build().get())).isEqualTo(18);
    }
  }

  @Test
  void withoutTheLengthCheckAChangedFileIsReadAndItsEntryRefreshed() throws Exception {
    Path file = new Path("/m/unchecked/f");
    write(file, 8);
    FileStatus listed = files.listStatus(file.getParent())[0];
    writeInStore(file, 18);
    try (FileSystem unchecked = with("fs.cadastre.length.check", "false", INTERVAL, "-1")) {
      assertThat(read(unchecked.openFile(file).withFileStatus(listed).build().get())).isEqualTo(18);
      assertThat(unchecked.getFileStatus(file).getLen()).isEqualTo(18);
    }
  }

  @Test
  void aReaderBesideOverwritesGetsWholeVersions() throws Exception {
    Path file = new Path("/m/overwritten/f");
    readBeside(file, false, size -> write(file, size));
  }

  @Test
  void aRenameOfFileContextLeavesNoGap() throws Exception {
    Path file = new Path("/m/renamed/f");
    Path next = new Path("/m/renamed-next");
    FileContext context = asAdmin(() -> FileContext.getFileContext(CADASTRE, configuration));
    readBeside(
        file,
        true,
        size -> {
          write(next, size);
          context.rename(next, file, Options.Rename.OVERWRITE);
        });
  }

  private interface Replacement {
    void replaceWith(int size) throws IOException;
  }

  private void readBeside(Path file, boolean renaming, Replacement replacement) throws Exception {
    write(file, 1);
    Future<?> writer =
        threads.submit(() -> {
          for (int round = 1; round <= ROUNDS; round++) {
            replacement.replaceWith(size(round));
          }
          return null;
        });
    int reads = 0;
    int errors = 0;
    do {
      assertThat(files.listStatus(file)).hasSize(1);
      InputStream opened = files.open(file);
      try {
        read(opened);
        reads++;
      } catch (IOException e) {
        if (!isErrorOfTheStore(e, renaming)) {
          throw e;
        }
        errors++;
      }
    } while (!writer.isDone());
    writer.get();
    System.out.printf(
        "%d replacements: %d whole reads, %d errors of the store%n", ROUNDS, reads, errors);
    assertHolds(file, size(ROUNDS));
  }

  /** Grows and shrinks in turn. */
  static int size(int round) {
    return round % 2 == 0 ? 10 + round : 5_000 + round;
  }

  @Test
  void killedAndOvertakenWritersLoseNoFile() throws Exception {
    Path file = new Path("/m/killed/f");
    write(file, size(0));
    for (int round = 1; round <= ROUNDS; round++) {
      // A writer that is never closed sends what a killed one sends: nothing more.
      OutputStream killed = files.create(file, true);
      killed.write(version(7));
      killed.flush();
      assertHolds(file, size(round - 1));

      OutputStream overtaken = files.create(file, true);
      overtaken.write(version(size(round)));
      write(file, 3);
      assertHolds(file, 3);
      overtaken.close();
      assertHolds(file, size(round));
    }
  }

  @Test
  void aWriterThatFailsLeavesTheOtherWritersFile() throws Exception {
    Path file = new Path("/m/failed/f");
    for (boolean overwrite : List.of(false, true)) {
      OutputStream failing = files.create(file, overwrite);
      failing.write(version(24));
      write(file, 6);
      assertThatThrownBy(() -> failing.write(new byte[1], 0, 2))
          .isInstanceOf(IndexOutOfBoundsException.class);
      assertThatThrownBy(failing::close).hasMessageContaining("/m/failed/f was discarded");
      assertHolds(file, 6);
    }
    assertThat(bare.listStatus(inStore(file.getParent()))).hasSize(1);
  }

  @Test
  void aWriterThatFailsDeletesItsOwnFileButNotThatOfAnotherProgram() throws Exception {
    Path file = new Path("/m/foreign/f");
    failAndClose(files.create(file, false));
    assertThat(bare.exists(inStore(file))).isFalse();

    OutputStream failing = files.create(file, false);
    bare.delete(inStore(file), false);
    writeInStore(file, 6);
    failAndClose(failing);
    assertThat(read(bare, inStore(file))).isEqualTo(6);
  }

  static void failAndClose(OutputStream out) {
    assertThatThrownBy(() -> out.write(new byte[1], 0, 2))
        .isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(out::close).hasMessageContaining("was discarded");
  }

  @Test
  void anOvertakenExclusiveWriterIsRefusedAndChangesNothing() throws Exception {
    Path file = new Path("/m/refused/f");
    OutputStream first = files.create(file, false);
    first.write(version(24));
    assertThatThrownBy(() -> files.create(file, false))
        .isInstanceOf(FileAlreadyExistsException.class);
    write(file, 6);
    assertThatThrownBy(first::close).isInstanceOf(IOException.class).hasMessageContaining("/f");
    assertHolds(file, 6);
    assertThat(files.delete(file, false)).isTrue();
  }

  @Test
  void simultaneousOverwritesAllSucceed() throws Exception {
    Path file = new Path("/m/simultaneous/f");
    write(file, 1);
    for (int round = 0; round < ROUNDS / 3; round++) {
      race(writer -> {
        write(file, 100 + writer);
        return true;
      });
      assertHolds(file, read(bare, inStore(file)));
    }
  }

  @Test
  void aCommitByRenameHasOneWinner() throws Exception {
    Path file = new Path("/m/commit/f");
    files.mkdirs(file.getParent());
    List<Boolean> won =
        race(writer -> {
          Path attempt = new Path("/m/attempts/" + writer);
          write(attempt, 100 + writer);
          return files.rename(attempt, file);
        });
    assertThat(won).containsOnlyOnce(true);
    assertHolds(file, 100 + won.indexOf(true));
  }

  private interface Racer {
    boolean run(int writer) throws IOException;
  }

  private List<Boolean> race(Racer racer) throws Exception {
    CyclicBarrier start = new CyclicBarrier(3);
    List<Callable<Boolean>> racers =
        IntStream.range(0, start.getParties())
            .<Callable<Boolean>>mapToObj(writer ->
                () -> {
                  start.await();
                  return racer.run(writer);
                })
            .toList();
    List<Boolean> results = new ArrayList<>();
    for (Future<Boolean> result : threads.invokeAll(racers)) {
      results.add(result.get());
    }
    return results;
  }

  @Test
  void aPrivateFileStaysPrivateWhenItIsReplacedOrMoved() throws Exception {
    Path file = new Path("/m/private/f");
    Path moved = new Path("/m/private-moved");
    write(file, 3);
    files.setPermission(file, new FsPermission("600"));

    write(file, 4);
    assertThat(files.getFileStatus(file).getPermission()).hasToString("rw-------");
    files.create(file, new FsPermission("640"), true, 4096, (short) 1, 1 << 20, null).close();
    assertThat(files.getFileStatus(file).getPermission()).hasToString("rw-------");
    FileUtil.copy(files, file, files, moved, true, configuration);
    assertThat(files.getFileStatus(moved).getPermission()).hasToString("rw-------");
  }

  @Test
  void anIncompleteFileIsNotListed() throws Exception {
    Path file = new Path("/m/incomplete/f");
    try (OutputStream out = files.create(file, false)) {
      out.write(version(5));
      assertThat(files.listStatus(file.getParent())).isEmpty();
      assertThat(files.listFiles(file.getParent(), true).hasNext()).isFalse();
      assertThat(files.globStatus(new Path("/m/incomplete/*")))
          .extracting(FileStatus::getPath)
          .isEmpty();
    }
    assertHolds(file, 5);
  }

  @Test
  void anIncompleteFileHidesNoFileThatAnotherProgramPutsInItsPlace() throws Exception {
    Path file = new Path("/m/replaced/f");
    OutputStream neverClosed = files.create(file, false);
    neverClosed.write(version(5));

    writeInStore(new Path("/m/replaced/new"), 7);
    bare.delete(new Path(bareRoot, "replaced/f"), false);
    assertThat(bare.rename(new Path(bareRoot, "replaced/new"), new Path(bareRoot, "replaced/f")))
        .isTrue();

    assertThat(files.listStatus(file.getParent()))
        .extracting(FileStatus::getLen)
        .containsExactly(7L);
  }

  @Test
  void aFileThatAnotherProgramHasChangedCanBeOverwrittenAndDeleted() throws Exception {
    Path file = new Path("/m/changed/f");
    write(file, 3);
    OutputStream out = files.create(file, true);
    writeInStore(file, 9);
    out.write(version(4));
    out.close();
    assertHolds(file, 4);

    writeInStore(file, 11);
    try (FileSystem caching = with(INTERVAL, "-1")) {
      assertThat(caching.delete(file, false)).isTrue();
    }
    assertThat(bare.exists(inStore(file))).isFalse();
  }
}
