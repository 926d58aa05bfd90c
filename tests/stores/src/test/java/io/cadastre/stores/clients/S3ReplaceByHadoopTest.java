package io.cadastre.stores.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.hadoop.CadastreFileSystem;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.S3Server;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileRange;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Objects in a bucket, written and read by Hadoop's s3a. */
class S3ReplaceByHadoopTest extends AbstractReplaceByHadoopTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private S3StoreFixture bucket;
  private HttpFaultProxy proxy;

  @BeforeAll
  void mount(@TempDir java.nio.file.Path directory) throws Exception {
    bucket = new S3StoreFixture(directory.resolve("secrets"));
    proxy = new HttpFaultProxy(bucket.server().address());
    proxy.on(request -> requests.add(request.method())).delay(Duration.ZERO);
    configuration.set("fs.s3a.endpoint", bucket.server().endpoint().toString());
    configuration.set("fs.s3a.endpoint.region", "us-east-1");
    configuration.setBoolean("fs.s3a.path.style.access", true);
    configuration.set(
        "fs.s3a.aws.credentials.provider", "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider");
    configuration.set("fs.s3a.access.key", S3Server.KEY_ID);
    configuration.set("fs.s3a.secret.key", S3Server.SECRET);
    configuration.set("fs.s3a.fast.upload.buffer", "array");
    configuration.set("fs.s3a.input.stream.type", "classic");
    start(directory, bucket.uri(), bucket.options(), bucket.uri().replace("s3:", "s3a:"));
  }

  @Override
  void closeStore() {
    proxy.close();
    bucket.close();
  }

  /** s3a pins the etag of its HEAD, and its own replacing rename deletes the destination first. */
  @Override
  boolean isErrorOfTheStore(IOException error, boolean renaming) {
    return error.getClass().getSimpleName().equals("RemoteFileChangedException")
        || (renaming && error instanceof FileNotFoundException);
  }

  @Test
  void anObjectThatWasDeletedInTheBucketIsForgottenByItsReader() throws Exception {
    Path file = new Path("/m/deleted/f");
    write(file, 8);
    assertHolds(file, 8);
    bucket.removeKey("deleted/f");
    try (FileSystem caching = with(INTERVAL, "-1")) {
      assertThatThrownBy(() -> caching.open(file)).isInstanceOf(FileNotFoundException.class);
      assertThat(caching.exists(file)).isFalse();
    }
  }

  @Test
  void theOpenOfAMissingFileCostsOneLookupInATablesLogToo() throws Exception {
    try (HttpFaultProxy ofMaster = new HttpFaultProxy(bucket.server().address())) {
      List<String> sent = new CopyOnWriteArrayList<>();
      ofMaster
          .on(request -> request.target().contains("missing") && sent.add(request.method()))
          .delay(Duration.ZERO);
      Map<String, String> options = new HashMap<>(bucket.options());
      options.put("s3.endpoint", ofMaster.endpoint().toString());
      master
          .client()
          .mount(
              "/counted",
              "s3://" + S3Server.BUCKET + "/counted",
              MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
      for (String directory : List.of("/counted/plain", "/counted/t/_delta_log")) {
        Path missing = new Path(directory, "missing");
        files.mkdirs(missing.getParent());
        sent.clear();
        master.client().exists(missing.toString(), ReadOptions.DEFAULT.withSyncIntervalMillis(0));
        List<String> lookup = List.copyOf(sent);
        sent.clear();

        assertThatThrownBy(() -> files.open(missing)).isInstanceOf(FileNotFoundException.class);
        assertThat(sent).isNotEmpty().isEqualTo(lookup);
      }
      master.client().unmount("/counted");
    }
  }

  /** A client that caches, whose requests are recorded, and which has opened its first file. */
  private FileSystem recorded(String key, String value) throws Exception {
    Configuration changed = new Configuration(configuration);
    changed.set("fs.s3a.endpoint", proxy.endpoint().toString());
    changed.set("fs.cadastre.commit.wait", "0ms");
    changed.set(INTERVAL, "-1");
    changed.set(key, value);
    FileSystem client = asAdmin(() -> FileSystem.newInstance(CADASTRE, changed));
    write(new Path("/m/first"), 1);
    read(client, new Path("/m/first"));
    requests.clear();
    return client;
  }

  @Test
  void aListedFileIsReadWithoutAHead() throws Exception {
    Path file = new Path("/m/listed/f");
    write(file, 8);
    try (FileSystem client = recorded("fs.cadastre.open.lazy", "false");
        FSDataInputStream in =
            client.openFile(file).withFileStatus(files.listStatus(file)[0]).build().get()) {
      assertThat(in.readAllBytes()).isEqualTo(version(8));
      assertThat(requests).containsExactly("GET");

      List<FileRange> ranges =
          List.of(FileRange.createFileRange(0, 2), FileRange.createFileRange(4, 3));
      in.readVectored(ranges, ByteBuffer::allocate);
      assertThat(ranges.get(1).getData().get()).isEqualTo(ByteBuffer.wrap(version(8), 4, 3));
      assertThat(requests).as("s3a merges the ranges").containsExactly("GET", "GET");
    }
  }

  @Test
  void everyKindOfFirstReadDetectsAChangedLength() throws Exception {
    Path file = new Path("/m/lazy/f");
    List<ThrowingConsumer<FSDataInputStream>> reads =
        List.of(
            FSDataInputStream::readByte,
            FSDataInputStream::readAllBytes,
            in -> in.readFully(6, new byte[2]),
            in -> in.readFully(8, new byte[2]),
            in -> in.readVectored(List.of(FileRange.createFileRange(0, 2)), ByteBuffer::allocate));
    try (FileSystem lazy = recorded("fs.cadastre.open.lazy", "true")) {
      for (ThrowingConsumer<FSDataInputStream> read : reads) {
        for (int size : new int[] {3, 18}) {
          write(file, 8);
          writeInStore(file, size);
          try (FSDataInputStream first = lazy.open(file);
              FSDataInputStream second = lazy.open(file)) {
            for (FSDataInputStream in : List.of(first, second, first)) {
              assertThatThrownBy(() -> read.acceptThrows(in))
                  .hasMessageContaining("was listed with 8 bytes and has " + size);
            }
          }
          assertThat(read(lazy, file)).isEqualTo(size);
        }
      }
    }
  }

  @Test
  void aFirstReadFindsNewContentOfTheSameLengthOrADeletion() throws Exception {
    Path file = new Path("/m/same-length/f");
    write(file, 8);
    try (FileSystem lazy = recorded("fs.cadastre.open.lazy", "true")) {
      bucket.write("same-length/f", 8);
      try (FSDataInputStream in = lazy.open(file)) {
        in.seek(5);
        assertThat(in.readAllBytes()).containsExactly(0, 0, 0);
      }
      bucket.removeKey("same-length/f");
      assertThatThrownBy(() -> read(lazy, file)).isInstanceOf(FileNotFoundException.class);
      assertThat(lazy.exists(file)).isFalse();
    }
  }

  @Test
  void withoutChangeDetectionAListedFileIsCheckedWithAHead() throws Exception {
    Path file = new Path("/m/undetected/f");
    write(file, 8);
    writeInStore(file, 18);
    String mode = "fs.s3a.bucket." + S3Server.BUCKET + ".change.detection.mode";
    try (FileSystem client = recorded(mode, "warn")) {
      assertThat(client.openFile(file).withFileStatus(client.getFileStatus(file)).build())
          .isCompletedExceptionally();
    }
  }

  @Test
  void aBucketUrlReachesOnlyItsOwnBucketAndKeys(@TempDir java.nio.file.Path disk) throws Exception {
    String url = "s3://" + S3Server.BUCKET;
    MountOptions options =
        MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(bucket.options());
    master.client().mount("/own", url + "/own", options);
    write(new Path("/own/f"), 8);
    Configuration aliased = new Configuration(configuration);
    aliased.setClass("fs.s3.impl", CadastreFileSystem.class, FileSystem.class);
    try (FileSystem own = asAdmin(() -> FileSystem.newInstance(URI.create(url), aliased));
        FileSystem other =
            asAdmin(() -> FileSystem.newInstance(URI.create("s3://other"), aliased))) {
      assertThatThrownBy(() -> other.delete(new Path("s3://other/own/f"), false))
          .hasMessageContaining("/own is a mount of " + url + "/own");
      assertThatThrownBy(() -> own.rename(new Path("/own/f"), new Path("/m/f")))
          .hasMessageContaining("/m is a mount of " + bucket.uri());
      assertThatThrownBy(() -> own.exists(new Path("/unmounted")))
          .hasMessageContaining("is not under a mount");

      assertThat(own.listStatus(new Path("/own"))).hasSize(1);
      master.client().mount("/own/disk", "file://" + disk, MountOptions.DEFAULT);
      assertThatThrownBy(() -> own.listFiles(new Path("/own"), true))
          .hasMessageContaining("/own/disk is a mount of file:");
      assertThat(read(own, new Path(url + "/own/f"))).isEqualTo(8);
    }
  }

  @Test
  void cadastreCannotBeTheFileSystemOfItsOwnStore() throws Exception {
    write(new Path("/m/loop"), 1);
    try (FileSystem looping = with("fs.s3a.impl", CadastreFileSystem.class.getName())) {
      assertThatThrownBy(() -> looping.open(new Path("/m/loop")))
          .hasMessageContaining("fs.s3a.impl must name the store's own file system");
    }
  }

  @Test
  void theUmaskAppliesToANewObject() throws Exception {
    Path file = new Path("/m/umask/f");
    try (FileSystem discreet = with(FsPermission.UMASK_LABEL, "077")) {
      discreet.create(file, true).close();
    }
    assertThat(files.getFileStatus(file).getPermission()).hasToString("rw-------");
  }

  @Test
  void anOverwriteKeepsOwnerAndModeUnlessTheCallerChoosesAMode() throws Exception {
    Path file = new Path("/m/owned/f");
    write(file, 8);
    files.setOwner(file, "alice", "sales");
    files.setPermission(file, new FsPermission("660"));

    for (String umask : new String[] {"022", "002"}) {
      try (FileSystem writer = with(FsPermission.UMASK_LABEL, umask)) {
        writer.create(file, true).close();
      }
      assertThat(files.getFileStatus(file))
          .extracting(FileStatus::getOwner, FileStatus::getGroup, FileStatus::getPermission)
          .containsExactly("alice", "sales", new FsPermission("660"));
    }

    files.create(file, new FsPermission("400"), true, 512, (short) 1, 512, null).close();
    assertThat(files.getFileStatus(file).getPermission()).hasToString("r--------");
  }

  @Test
  void anExclusiveCreateDoesNotReplaceTheObjectOfAnotherProgram() throws IOException {
    Path file = new Path("/m/exclusive/f");
    OutputStream out = files.create(file, false);
    out.write(version(24));
    assertThat(files.exists(file)).isFalse();
    writeInStore(file, 6);
    assertThatThrownBy(out::close).isInstanceOf(FileAlreadyExistsException.class);
    assertHolds(file, 6);
  }

  @Test
  void anExclusiveCreateRecognizesItsOwnRepeatedPut() throws Exception {
    Path file = new Path("/m/repeated/f");
    try (HttpFaultProxy lossy = new HttpFaultProxy(bucket.server().address());
        FileSystem client = with("fs.s3a.endpoint", lossy.endpoint().toString())) {
      lossy.on(request -> request.method().equals("PUT")).times(1).loseAnswer();
      try (OutputStream out = client.create(file, false)) {
        out.write(version(24));
      }
      assertThat(lossy.requests()).as("two PUTs and a HEAD").isEqualTo(3);
    }
    assertHolds(file, 24);
  }

  @Test
  void aRefusedPutWhoseWriterCannotBeReadHasAnUnknownOutcome() throws Exception {
    try (HttpFaultProxy lossy = new HttpFaultProxy(bucket.server().address());
        FileSystem client = with("fs.s3a.endpoint", lossy.endpoint().toString())) {
      OutputStream out = client.create(new Path("/m/unknown/f"), false);
      lossy.on(request -> request.method().equals("PUT")).times(1).loseAnswer();
      lossy.on(request -> request.method().equals("HEAD")).denied();
      assertThatThrownBy(out::close)
          .isExactlyInstanceOf(IOException.class)
          .hasMessageStartingWith("It is not known whether");
    }
  }

  @Test
  void withoutConditionalWritesTheLastWriterWinsWithItsTrueLength() throws Exception {
    Path file = new Path("/m/unconditional/f");
    try (FileSystem older = with("fs.s3a.create.conditional.enabled", "false");
        OutputStream out = older.create(file, false)) {
      out.write(version(24));
      assertThatThrownBy(() -> older.create(file, false))
          .isInstanceOf(FileAlreadyExistsException.class);
      write(file, 6);
    }
    assertHolds(file, 24);
  }

  /** The client checks only an upload that is older than 30 s. */
  @Test
  void aSlowUploadHidesNoDirectory() throws IOException {
    Path part = new Path("/m/slow/x/part");
    OutputStream out = files.create(part.getParent(), true);
    long opened = System.nanoTime();
    out.write(version(3));
    writeInStore(part, 5);
    await().until(() -> System.nanoTime() - opened > Duration.ofSeconds(30).toNanos());

    assertThatThrownBy(out::close).isInstanceOf(FileAlreadyExistsException.class);
    assertHolds(part, 5);
  }

  @Test
  void aPrivateFileThatMovesOntoAnObjectNeverHasItsMode(@TempDir java.nio.file.Path disk)
      throws Exception {
    Path file = new Path("/m/public/f");
    write(file, 3);
    java.nio.file.Path secret = Files.write(disk.resolve("secret"), version(7));
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    List<String> uploads = new CopyOnWriteArrayList<>();
    try (HttpFaultProxy watched = new HttpFaultProxy(bucket.server().address());
        FileSystem client = with("fs.s3a.endpoint", watched.endpoint().toString())) {
      client.getConf().unset("fs.file.impl");
      client.getConf().setBoolean("fs.file.impl.disable.cache", true);
      watched
          .on(request -> request.method().equals("PUT") && uploads.add(request.target()))
          .delay(Duration.ZERO);

      client.moveFromLocalFile(new Path(secret.toUri()), file);
    }

    assertThat(uploads).singleElement().asString().contains("/.cadastre-");
    assertHolds(file, 7);
    assertThat(files.getFileStatus(file).getPermission()).hasToString("rw-------");
  }

  @Test
  void anUploadOutlivesItsDirectory() throws IOException {
    Path file = new Path("/m/outlived/d/f");
    for (boolean overwrite : new boolean[] {true, false}) {
      files.delete(file, false);
      try (OutputStream out = files.create(file, overwrite)) {
        out.write(version(5));
        assertThat(files.delete(new Path("/m/outlived"), true)).isTrue();
      }
      assertHolds(file, 5);
    }
  }

  @Test
  void aPublishedUploadIsNotRefusedBecauseTheMountBecameReadOnly() throws IOException {
    Path file = new Path("/m/revoked/f");
    write(file, 3);
    try (OutputStream out = files.create(file, true)) {
      out.write(version(9));
      assertHolds(file, 3);
      master.client().updateMount("/m", MountChanges.NONE.withWritable(false));
    } finally {
      master.client().updateMount("/m", MountChanges.NONE.withWritable(true));
    }
    assertHolds(file, 9);
  }
}
