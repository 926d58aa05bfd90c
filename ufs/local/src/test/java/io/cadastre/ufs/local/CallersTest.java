package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsCaller;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.testing.Setfacl;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A master that runs as root does for a caller what the kernel would do, and no more. */
@EnabledOnOs(OS.LINUX)
class CallersTest {
  private static final String USER = "70001";
  private static final String GROUP = "70002";
  private static final int OTHER_ID = 70_009;
  private static final UfsCaller CALLER =
      new UfsCaller(USER, List.of("no-such-group", GROUP), false);
  private static final UfsAttributes BY_CALLER = UfsAttributes.NONE.withCaller(CALLER);
  private static final UfsAttributes NEW = BY_CALLER.withOwner(USER).withGroup("70009");

  @TempDir(factory = StoreDirectory.class)
  Path root;

  private UnderFileSystem store;
  private Action beforeMkdir = () -> {};
  private Action afterMkdir = () -> {};
  private int initialMode;

  private interface Action {
    void run() throws IOException;
  }

  @BeforeEach
  void open() throws IOException {
    assumeTrue(ProcessRights.isRoot(), "only root can change owners");
    Files.setAttribute(root, "unix:mode", 0777);
    NameCalls calls =
        new NameCalls() {
          @Override
          void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
            beforeMkdir.run();
            super.createDirectory(directory, attributes);
            initialMode = FileAttributes.of(directory).mode();
            afterMkdir.run();
          }
        };
    store =
        new LocalUnderFileSystem(
            UfsLocation.parse("file://" + root), UfsSettings.of(Map.of()), calls);
  }

  @AfterEach
  void close() {
    if (store != null) {
      store.close();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0777 | 022 | ''
          0777 | 002 | ''
          0777 | 027 | ''
          2777 | 002 | ''
          0777 | 022 | user::rwx,user:70005:rwx,group::---,mask::rwx,other::---
          0777 | 002 | user::rwx,user:70005:rwx,group::---,mask::rwx,other::---
          0777 | 077 | user::rwx,user:70005:rwx,group::r-x,mask::rwx,other::r-x
          2777 | 077 | user::rwx,group::r-x,group:70006:rwx,mask::rwx,other::r-x
          0777 | 000 | user::rwx,group::r-x,other::r-x
          """)
  @Needs(Tool.SETPRIV)
  void aNewEntryIsAsIfTheCallerHadCreatedIt(String parentMode, String umask, String defaults)
      throws Exception {
    Files.setAttribute(root, "unix:gid", OTHER_ID);
    Files.setAttribute(root, "unix:mode", Integer.parseInt(parentMode, 8));
    if (!defaults.isEmpty()) {
      Setfacl.set(root, "default:" + defaults.replace(",", ",default:"));
    }
    Process mkdir =
        new ProcessBuilder(
                Tool.SETPRIV.path().toString(),
                "--reuid=" + USER,
                "--regid=" + GROUP,
                "--clear-groups",
                "sh",
                "-c",
                "umask " + umask + " && mkdir direct && : >file")
            .directory(root.toFile())
            .start();
    assertThat(mkdir.waitFor()).isZero();
    if (StoreDirectory.isOnNfs3() && !defaults.isEmpty() && parentMode.startsWith("2")) {
      // The client sets the inherited ACL afterwards, which clears the setgid bit of a non-member.
      int mode = status("direct").mode() | FileAttributes.SETGID;
      Files.setAttribute(root.resolve("direct"), "unix:mode", mode);
    }

    int mode = 0777 & ~Integer.parseInt(umask, 8);
    UfsStatus made = store.createDirectory("d", NEW.withMode(mode).withUnmaskedMode(0777), soon());
    UfsStatus file =
        store.createFile("f", NEW.withMode(mode & 0666).withUnmaskedMode(0666), soon());

    assertThat(access(made)).isEqualTo(access(status("direct")));
    assertThat(access(file)).isEqualTo(access(status("file")));
  }

  @Test
  void aCallersUmaskReachesNeitherOtherThreadsNorLaterCalls() throws Exception {
    int usual = modeOfNew("before");
    ExecutorService other = Executors.newSingleThreadExecutor();
    try {
      assertThat(other.submit(() -> modeOfNew("started")).get()).isEqualTo(usual);
      try (CallerUmask umask = new CallerUmask(0501, 0777)) {
        assumeTrue(umask.mode() == 0777, "this kernel gives a thread no umask of its own");
        assertThat(modeOfNew("own")).isEqualTo(0501);
        assertThat(other.submit(() -> modeOfNew("other")).get()).isEqualTo(usual);
      }
    } finally {
      other.shutdown();
    }
    assertThat(modeOfNew("after")).isEqualTo(usual);
  }

  private int modeOfNew(String directory) throws IOException {
    return FileAttributes.of(Files.createDirectory(root.resolve(directory))).mode() & 0777;
  }

  @ParameterizedTest
  @CsvSource({"0770", "0705", "1777"})
  void aNewDirectoryIsClosedUntilItHasItsGroupAndItsStickyBit(String text) {
    int mode = Integer.parseInt(text, 8);
    assertThat(store.createDirectory("d", NEW.withMode(mode), soon()).mode()).isEqualTo(mode);
    assertThat(initialMode & 077).isZero();
  }

  @Test
  void theHostsPrimaryGroupIsPreferredAmongTheCallersGroups() {
    assertThat(Principals.primaryGroup(new UfsCaller("root", List.of(GROUP, "root"), false)))
        .contains(Principals.group("root", ""));
    assertThat(Principals.primaryGroup(UfsCaller.named("root")))
        .contains(Principals.group("root", ""));
    assertThat(Principals.primaryGroup(new UfsCaller("root", List.of(GROUP), false)))
        .contains(Principals.group(GROUP, ""));
  }

  @Test
  void setgidNeedsMembershipOfTheGroup() throws IOException {
    assertThat(store.createDirectory("own", NEW.withMode(02775), soon()).mode()).isEqualTo(02775);
    assertThat(store.createDirectory("masters", BY_CALLER.withMode(02777), soon()).mode())
        .isEqualTo(0777);

    file("f", Integer.parseInt(USER));
    assertThat(store.setAttributes("f", BY_CALLER.withMode(06755), soon()).mode()).isEqualTo(04755);
    assertThat(store.setAttributes("f", BY_CALLER.withGroup(GROUP).withMode(02755), soon()).mode())
        .isEqualTo(02755);
  }

  @Test
  void theCallerCannotChangeAnotherUsersFileThatIsAtThePathNow() throws IOException {
    file("f", OTHER_ID);
    UfsStatus before = status("f");
    for (UfsAttributes change :
        List.of(
            BY_CALLER.withMode(04777),
            BY_CALLER.withOwner(USER),
            BY_CALLER.withGroup(GROUP),
            BY_CALLER.withMtimeMillis(1_000))) {
      UfsException refusal =
          catchThrowableOfType(UfsException.class, () -> store.setAttributes("f", change, soon()));
      assertThat(refusal).hasMessageContaining("belongs to " + OTHER_ID);
      assertThat(refusal.errorCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }
    assertThat(status("f")).isEqualTo(before);
  }

  @Test
  void anotherUsersFileCanBeTouchedButNotBackdated() throws IOException {
    file("f", OTHER_ID);
    long now = System.currentTimeMillis();
    UfsStatus touched = store.setAttributes("f", BY_CALLER.withMtimeMillis(now - 60_000), soon());
    assertThat(touched.mtimeMillis()).isBetween(now, System.currentTimeMillis());
  }

  @Test
  void aDirectoryThatIsMovedToTheNewNameIsNotGivenToTheCaller() throws IOException {
    Files.createDirectories(root.resolve("private/data"));
    afterMkdir =
        () -> {
          Files.delete(root.resolve("d"));
          Files.move(root.resolve("private"), root.resolve("d"));
        };
    UfsException refusal =
        catchThrowableOfType(
            UfsException.class, () -> store.createDirectory("d", NEW.withMode(0755), soon()));
    assertThat(status("d").owner()).isEqualTo("root");
    assertThat(refusal.kind()).isEqualTo(Kind.EXISTS);
  }

  @Test
  void aLinkThatReplacesTheParentDoesNotRedirectANewDirectory(@TempDir Path outside)
      throws IOException {
    Files.createDirectory(root.resolve("parent"));
    beforeMkdir = () -> replaceWithLink("parent", outside);
    assertThatThrownBy(() -> store.createDirectory("parent/d", NEW.withMode(0755), soon()))
        .isInstanceOf(UfsException.class);
    assertThat(outside).isEmptyDirectory();
    assertThat(root.resolve("moved/d")).isDirectory();
  }

  @Test
  void aLinkThatReplacesAnAncestorDoesNotRedirectAChange(@TempDir Path outside) throws IOException {
    StoreTree tree = new StoreTree(UfsLocation.parse("file://" + root));
    Files.createDirectories(root.resolve("parent/d"));
    FileAttributes before = FileAttributes.of(Files.createDirectory(outside.resolve("d")));
    try (PinnedEntry entry = PinnedEntry.open(tree, "parent/d")) {
      replaceWithLink("parent", outside);
      AttributeWriter.setMode(entry, 0707);
      AttributeWriter.setModified(entry, 1_000);
      entry.view().setOwner(Principals.user(USER, ""));
    }
    assertThat(FileAttributes.of(outside.resolve("d"))).isEqualTo(before);
    assertThat(status("moved/d").mode()).isEqualTo(0707);
    assertThat(
            catchThrowableOfType(
                NotDirectoryException.class, () -> PinnedEntry.open(tree, "parent/d").close()))
        .isNotNull();
  }

  private void replaceWithLink(String path, Path target) throws IOException {
    Files.move(root.resolve(path), root.resolve("moved"));
    Files.createSymbolicLink(root.resolve(path), target);
  }

  private void file(String path, int uid) throws IOException {
    Files.setAttribute(Files.createFile(root.resolve(path)), "unix:uid", uid);
  }

  private UfsStatus status(String path) {
    return store.status(path, soon()).orThrow().orElseThrow();
  }

  private static String access(UfsStatus status) {
    return String.join(
        " ",
        status.owner(),
        status.group(),
        Integer.toOctalString(status.mode()),
        status.acl().toString());
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(30_000);
  }
}
