package io.cadastre.stores.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.PythonProcess;
import io.cadastre.ufs.testing.Setfacl;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** The files that the Python and Hadoop clients write on NFS keep their ACLs. */
@EnabledIfEnvironmentVariable(
    named = StoreDirectory.NFS,
    matches = ".+",
    disabledReason = "Needs NFS; scripts/test --stores runs it")
@Timeout(1800)
class NfsClientsTest {
  private static final String TEAM = "user::rw-,user:70001:rw-,group::---,mask::rw-,other::---";

  @TempDir static Path directory;

  @TempDir(factory = StoreDirectory.class)
  static Path store;

  private static TestMaster master;
  private static FileSystem files;

  @BeforeAll
  static void start() throws Exception {
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start();
    master.client().mount("/local", "file://" + store, MountOptions.DEFAULT.withWritable(true));
    Configuration configuration = new Configuration();
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.cadastre.timeout", "2m");
    files =
        AbstractReplaceByHadoopTest.asAdmin(
            () -> FileSystem.newInstance(URI.create("cadastre:///"), configuration));
  }

  @AfterAll
  static void stop() throws IOException {
    files.close();
    master.close();
  }

  @Test
  @Needs(Tool.FSSPEC)
  void pythonKeepsAclsAndGrantsNobodyMore() throws Exception {
    List<String> command =
        List.of(
            Tool.FSSPEC.path().toString(),
            "-m",
            "pytest",
            "-q",
            "--tb=short",
            "-pno:cacheprovider",
            "--basetemp=" + store.resolve("pytest"),
            "-m",
            "not s3",
            // These drop a capability, which means nothing to an NFS server.
            "-k",
            "not group_that_cannot_be_kept",
            "tests/test_acls.py");
    assertThat(PythonProcess.run(command, master, Map.of(), directory.resolve("pytest.log")))
        .doesNotContain("skipped");
  }

  @Test
  void aFileThatHadoopCreatesOrReplacesHasTheInheritedAcl() throws IOException {
    Path team = Files.createDirectory(store.resolve("team"));
    Setfacl.set(team, "default:" + TEAM.replace(",", ",default:"));
    Files.writeString(team.resolve("direct"), "");

    for (String contents : List.of("new", "replaced")) {
      write("team/file", contents);
      assertThat(permissions("team/file")).as(contents).isEqualTo(permissions("team/direct"));
    }
    assertThat(team.toFile().list()).containsExactlyInAnyOrder("direct", "file");
  }

  @Test
  void aFileThatHadoopReplacesDoesNotGainTheInheritedAcl() throws IOException {
    Path team = Files.createDirectory(store.resolve("narrow"));
    Setfacl.set(team, "default:" + TEAM.replace(",", ",default:"));
    Setfacl.set(Files.writeString(team.resolve("file"), ""), TEAM.replace("70001", "70002"));

    write("narrow/file", "replaced");

    assertThat(permissions("narrow/file")).contains("mask::---");
  }

  @Test
  void hadoopKeepsTheAclOfALocalFileThatItOverwrites() throws IOException {
    Path target = Files.writeString(store.resolve("target"), "old");
    Setfacl.set(target, TEAM);
    String before = permissions("target");
    write("source", "new");

    files.copyToLocalFile(
        false, inCluster("source"), new org.apache.hadoop.fs.Path(target.toUri()), true);

    assertThat(target).hasContent("new");
    assertThat(permissions("target")).isEqualTo(before);
  }

  private static org.apache.hadoop.fs.Path inCluster(String path) {
    return new org.apache.hadoop.fs.Path("/local/" + path);
  }

  private static void write(String path, String contents) throws IOException {
    try (OutputStream out = files.create(inCluster(path), true)) {
      out.write(contents.getBytes(UTF_8));
    }
  }

  private static String permissions(String path) {
    ReadOptions fresh = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
    var status = master.client().getStatus("/local/" + path, fresh).value();
    return InodeAcls.of(status.getAcl()).entries(status.getMode()).toString();
  }
}
