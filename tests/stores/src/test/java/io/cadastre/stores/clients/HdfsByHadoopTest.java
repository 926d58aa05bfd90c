package io.cadastre.stores.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.EnumSet;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.ChecksumException;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options.ChecksumOpt;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSTestUtil;
import org.apache.hadoop.hdfs.client.HdfsDataOutputStream;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.util.DataChecksum;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An engine writes and reads through cadastre:// what lies in a real HDFS. */
@Timeout(300)
class HdfsByHadoopTest {
  @Test
  void filesHaveTheCopiesAndTheUserThatTheyHaveWithoutCadastre(
      @TempDir java.nio.file.Path directory) throws Exception {
    try (HdfsStoreFixture store = new HdfsStoreFixture();
        TestMaster master = TestMaster.in(directory).withHttp().start()) {
      store.chmod("", 0777);
      master
          .client()
          .mount(
              "/data",
              store.uri(),
              MountOptions.DEFAULT
                  .withWritable(true)
                  .withProperties(HdfsStoreFixture.AS_MOUNTS_USER));
      Configuration configuration = new Configuration();
      // Not the client that the mini cluster has made with its own settings.
      configuration.setBoolean("fs.hdfs.impl.disable.cache", true);
      configuration.set("fs.cadastre.masters", master.httpAddress().toString());
      try (FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), configuration)) {
        try (OutputStream out = files.create(new Path("/data/new/begun"))) {
          out.write(7);
        }
        assertThat(files.rename(new Path("/data/new/begun"), new Path("/data/usual"))).isTrue();
        files.create(new Path("/data/two"), (short) 2).close();
        try (InputStream in = files.open(new Path("/data/usual"))) {
          assertThat(in.readAllBytes()).containsExactly(7);
        }
        checkFailedWritersDeleteOnlyTheirOwnFiles(store, files);
        checkOptionsAndSyncsReachHdfs(store, files);
        checkACorruptFileIsReadOnlyWithoutChecksums(store, files);
        master.client().updateMount("/data", MountChanges.NONE.withWritable(false));
        assertThatThrownBy(() -> files.setReplication(new Path("/data/two"), (short) 1))
            .hasMessageContaining("read-only");
        master.client().updateMount("/data", MountChanges.NONE.withWritable(true));
      }
      Configuration caching = new Configuration(configuration);
      caching.set("fs.cadastre.sync.interval", "-1");
      try (FileSystem files = FileSystem.newInstance(URI.create("cadastre:///"), caching)) {
        checkOnlyAFileThatIsStillWrittenMayGrow(store, files);
      }
      assertThat(copies(store, "/usual")).isEqualTo(3);
      assertThat(copies(store, "/two")).isEqualTo(2);
      checkBytesBelongToTheUserOfTheFileSystem(store, configuration);
    }
  }

  private static void checkOptionsAndSyncsReachHdfs(HdfsStoreFixture store, FileSystem files)
      throws Exception {
    Path file = new Path("/data/synced");
    Path inStore = new Path(URI.create(store.uri()).getPath() + "/synced");
    files.create(file).close();
    try (FSDataOutputStream out =
        files
            .createFile(file)
            .recursive()
            .checksumOpt(new ChecksumOpt(DataChecksum.Type.CRC32, 1_024))
            .build()) {
      out.write(7);
      out.hflush();
      try (InputStream in = store.cluster().files().open(inStore)) {
        assertThat(in.readAllBytes()).containsExactly(7);
      }
      out.write(8);
      out.hsync();
    }
    assertThat(files.getFileStatus(file).getLen()).isEqualTo(2);
    assertThat(files.getFileChecksum(file).getAlgorithmName()).endsWith("1024CRC32");
    assertThat(files.setReplication(file, (short) 2)).isTrue();
    assertThat(copies(store, "/synced")).isEqualTo(2);
    // `hadoop fs -setrep -w` counts the hosts of each block.
    assertThat(files.getFileBlockLocations(files.getFileStatus(file), 0, 2)[0].getNames())
        .isEqualTo(store.cluster().files().getFileBlockLocations(inStore, 0, 2)[0].getNames());
    files.setTimes(file, 2_000, 1_000);
    assertThat(store.cluster().files().getFileStatus(inStore))
        .extracting(FileStatus::getModificationTime, FileStatus::getAccessTime)
        .containsExactly(2_000L, 1_000L);
  }

  private static void checkACorruptFileIsReadOnlyWithoutChecksums(
      HdfsStoreFixture store, FileSystem files) throws Exception {
    Path file = new Path("/data/corrupt");
    Path inStore = new Path(URI.create(store.uri()).getPath() + "/corrupt");
    store.write("corrupt", 2_000);
    store
        .cluster()
        .cluster()
        .corruptBlockOnDataNodes(DFSTestUtil.getFirstBlock(store.cluster().files(), inStore));

    files.setVerifyChecksum(false);
    try (InputStream in = files.open(file)) {
      assertThat(in.readAllBytes()).hasSize(2_000);
    }
    files.setVerifyChecksum(true);
    try (InputStream in = files.open(file)) {
      assertThatThrownBy(in::readAllBytes).isInstanceOf(ChecksumException.class);
    }
  }

  private static void checkFailedWritersDeleteOnlyTheirOwnFiles(
      HdfsStoreFixture store, FileSystem files) throws Exception {
    Path file = new Path("/data/contested");
    AbstractReplaceByHadoopTest.failAndClose(files.create(file, false));
    OutputStream overtaken = files.create(file, false);

    store.write("contested", 6);

    assertThatThrownBy(overtaken::close).isInstanceOf(IOException.class);
    try (InputStream in = files.open(file)) {
      assertThat(in.readAllBytes()).hasSize(6);
    }
  }

  private static void checkOnlyAFileThatIsStillWrittenMayGrow(
      HdfsStoreFixture store, FileSystem files) throws Exception {
    Path file = new Path("/data/log");
    Path inStore = new Path(URI.create(store.uri()).getPath() + "/log");
    try (HdfsDataOutputStream out =
        (HdfsDataOutputStream) store.cluster().files().create(inStore)) {
      FileStatus listed = files.getFileStatus(file);
      out.write(new byte[3]);
      out.hsync(EnumSet.of(HdfsDataOutputStream.SyncFlag.UPDATE_LENGTH));
      try (InputStream in = files.openFile(file).withFileStatus(listed).build().get()) {
        assertThat(in.readAllBytes()).hasSize(3);
      }
      out.write(new byte[2]);
    }
    assertThatThrownBy(() -> files.open(file))
        .hasMessageContaining("was listed with 3 bytes and has 5");
    try (InputStream in = files.open(file)) {
      assertThat(in.readAllBytes()).hasSize(5);
    }
  }

  /** The thread runs as the super-user of HDFS. */
  private static void checkBytesBelongToTheUserOfTheFileSystem(
      HdfsStoreFixture store, Configuration configuration) throws Exception {
    store.write("secret", 1);
    store.chmod("secret", 0600);
    try (FileSystem alice =
        FileSystem.newInstance(URI.create("cadastre:///"), configuration, "alice")) {
      assertThatThrownBy(() -> alice.open(new Path("/data/secret")))
          .isInstanceOf(AccessControlException.class);
      Path own = new Path("/data/own");
      alice.create(own).close();
      try (OutputStream replacing = alice.create(own)) {
        replacing.write(7);
      }
      assertThat(alice.getFileStatus(own))
          .extracting(FileStatus::getOwner, FileStatus::getLen)
          .containsExactly("alice", 1L);
    }
  }

  private static int copies(HdfsStoreFixture store, String file) throws Exception {
    return store
        .cluster()
        .files()
        .getFileStatus(new Path(URI.create(store.uri()).getPath() + file))
        .getReplication();
  }
}
