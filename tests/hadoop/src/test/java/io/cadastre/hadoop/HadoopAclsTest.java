package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.testing.Setfacl;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivilegedExceptionAction;
import java.util.EnumSet;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The users are numbers that have no name on any usual machine. */
@ExtendWith(HadoopMaster.class)
class HadoopAclsTest {
  private static final URI ROOT = URI.create("cadastre:///");
  private static final String DEFAULTS =
      "default:user::rwx,default:user:70001:rwx,default:group::---,default:mask::rwx,"
          + "default:other::---";

  private FileSystem files;
  private java.nio.file.Path stored;
  private Path directory;

  @BeforeEach
  void open() throws IOException {
    files = FileSystem.newInstance(ROOT, HadoopMaster.configuration());
    stored = Files.createTempDirectory(HadoopMaster.store(), "acl");
    directory = new Path("/data/" + stored.getFileName());
    Setfacl.set(
        stored,
        "user::rwx,user:70001:rwx,user:70002:---,group::---,mask::rwx,other::r-x," + DEFAULTS);
  }

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  private static FileSystem as(String user) throws Exception {
    return UserGroupInformation.createUserForTesting(user, new String[] {"none"})
        .doAs(
            (PrivilegedExceptionAction<FileSystem>)
                () -> FileSystem.newInstance(ROOT, HadoopMaster.configuration()));
  }

  private String storedMode(String name) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(stored.resolve(name)));
  }

  @Test
  void theAclIsShownAsHdfsShowsIt() throws IOException {
    assertThat(files.getFileStatus(directory).hasAcl()).isTrue();
    assertThat(files.getAclStatus(directory).getEntries())
        .isEqualTo(
            AclEntry.parseAclSpec("user:70001:rwx,user:70002:---,group::---," + DEFAULTS, true));
    assertThat(files.getAclStatus(directory).getPermission()).hasToString("rwxrwxr-x");
    assertThat(files.getFileStatus(new Path("/data")).hasAcl()).isFalse();
    assertThat(files.getAclStatus(new Path("/data")).getEntries()).isEmpty();
  }

  @Test
  void accessFollowsTheAcl() throws Exception {
    try (FileSystem admitted = as("70001");
        FileSystem refused = as("70002")) {
      admitted.access(directory, FsAction.ALL);
      assertThatThrownBy(() -> refused.access(directory, FsAction.READ))
          .isInstanceOf(AccessControlException.class);
      assertThatThrownBy(() -> admitted.access(new Path(directory, "none"), FsAction.READ))
          .isInstanceOf(FileNotFoundException.class);
    }
  }

  @Test
  void theDefaultAclReplacesTheUmask() throws IOException {
    files.mkdirs(new Path(directory, "a"));
    try (FSDataOutputStream out = files.create(new Path(directory, "b"))) {
      out.write('b');
    }
    FileContext context = FileContext.getFileContext(ROOT, contextConfiguration());
    context.create(new Path(directory, "c"), EnumSet.of(CreateFlag.CREATE)).close();

    assertThat(stored.resolve("b")).hasContent("b");
    assertThat(List.of(storedMode("a"), storedMode("b"), storedMode("c")))
        .containsExactly("rwxrwx---", "rw-rw----", "rw-rw----");
    assertThat(files.listStatus(directory))
        .allMatch(FileStatus::hasAcl)
        .extracting(status -> status.getPermission().toString())
        .containsExactly("rwxrwx---", "rw-rw----", "rw-rw----");
    assertThat(context.getAclStatus(new Path(directory, "c")).getEntries()).hasSize(2);
  }

  private static Configuration contextConfiguration() {
    Configuration configuration = HadoopMaster.configuration();
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    return configuration;
  }

  @Test
  void onlyAnAclThatIsAModeCanBeSet() throws IOException {
    List<AclEntry> minimal = AclEntry.parseAclSpec("user::rwx,group::r-x,other::---", true);
    Path plain = new Path(directory + "-plain");
    files.mkdirs(plain);
    files.setAcl(plain, minimal);
    assertThat(files.getFileStatus(plain).getPermission()).hasToString("rwxr-x---");

    assertThatThrownBy(() -> files.setAcl(directory, minimal))
        .hasMessageContaining("ACLs are edited in the store");
    assertThatThrownBy(() -> files.removeAcl(directory))
        .hasMessageContaining("ACLs are edited in the store");
  }
}
