package io.cadastre.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountChanges;
import io.cadastre.ufs.s3.S3Server;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Objects in a bucket, written and read by Hadoop's s3a. */
class S3ReplaceByHadoopTest extends AbstractReplaceByHadoopTest {
  private S3StoreFixture bucket;

  @BeforeAll
  void mount(@TempDir java.nio.file.Path directory) throws Exception {
    bucket = new S3StoreFixture(directory.resolve("secrets"));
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
    bucket.close();
  }

  /** s3a pins the etag of its HEAD, and its own replacing rename deletes the destination first. */
  @Override
  boolean isErrorOfTheStore(IOException error, boolean renaming) {
    return error.getClass().getSimpleName().equals("RemoteFileChangedException")
        || (renaming && error instanceof FileNotFoundException);
  }

  @Test
  void anObjectThatWasDeletedInTheBucketIsForgottenByItsReader() throws IOException {
    Path file = new Path("/m/deleted/f");
    write(file, 8);
    assertHolds(file, 8);
    bucket.removeKey("deleted/f");
    assertThatThrownBy(() -> files.open(file)).isInstanceOf(FileNotFoundException.class);
    assertThat(files.exists(file)).isFalse();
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
