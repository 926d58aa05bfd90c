package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What may be mounted: the mistakes of who asks are told as such, and not as an outage. */
class MountCheckTest {
  @TempDir Path host;
  private Map<String, String> options = Map.of();

  @BeforeEach
  void storageOfTwoMasters() throws IOException {
    for (String master : new String[] {"masters/one", "masters/two"}) {
      Files.createDirectories(host.resolve(master + "/raft/group"));
      Files.createDirectories(host.resolve(master + "/spill"));
      Files.createFile(host.resolve(master + "/identity.properties"));
    }
    Files.createDirectories(host.resolve("data/raft"));
    Files.createFile(host.resolve("file"));
  }

  private void check(String root, boolean writable) {
    UfsSettings settings =
        UfsSettings.of(options).withSpillDirectory(host.resolve("masters/one/spill"));
    try (UnderFileSystem store =
        new UnderFileSystems().open(host.resolve(root).toString(), settings)) {
      store.checkMount(writable, StoreDeadline.after(Duration.ofSeconds(30)));
    }
  }

  private void assertRefused(String root, boolean writable, Kind kind) {
    assertThatThrownBy(() -> check(root, writable))
        .isInstanceOfSatisfying(
            UfsException.class,
            e -> org.assertj.core.api.Assertions.assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void aDirectoryThatIsNotThereIsAMistake() {
    assertRefused("daat", false, Kind.ABSENT);
    assertRefused("file", false, Kind.NOT_A_DIRECTORY);
  }

  /** Like such a filer, ramfs is no known disk, and has no ACLs. */
  @Test
  void aFileSystemThatMayHideAclsBehind0777IsMountedOnlyByChoice() throws Exception {
    Path filer = Files.createDirectory(host.resolve("filer"));
    assumeTrue(succeeds("mount", "-t", "ramfs", "none", filer.toString()), "Only root can mount");
    try {
      Files.setAttribute(filer, "unix:mode", 0775);
      check("filer", true);
      Files.setAttribute(host.resolve("data"), "unix:mode", 0777);
      check("data", true);

      Files.setAttribute(filer, "unix:mode", 0777);
      assertRefused("filer", true, Kind.REFUSED);
      assertRefused("filer", false, Kind.REFUSED);
      options = Map.of(AclReader.IGNORE, "true");
      check("filer", true);
    } finally {
      succeeds("umount", "--lazy", filer.toString());
    }
  }

  private static boolean succeeds(String... command) throws IOException, InterruptedException {
    return new ProcessBuilder(command).start().waitFor() == 0;
  }

  @Test
  void theMastersStorageIsNotMountedWritable() {
    for (String root :
        new String[] {"", "masters", "masters/one", "masters/two", "masters/two/raft/group"}) {
      assertRefused(root, true, Kind.REFUSED);
      assertThatCode(() -> check(root, false)).as(root).doesNotThrowAnyException();
    }
  }

  @Test
  void anyOtherDirectoryIs() {
    assertThatCode(() -> check("data", true)).doesNotThrowAnyException();
    assertThatCode(() -> check("data/raft", true)).doesNotThrowAnyException();
  }
}
