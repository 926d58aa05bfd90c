package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Paths as a user types them. */
class BadPathsTest extends RunningMaster {
  @Test
  @Tag("bad-input:path.empty")
  void empty() {
    shell
        .run("fs", "mkdir", "")
        .refuses(2, "PATH", "The path is empty; expected an absolute path such as /data");
  }

  /**
   * Covers a relative path: {@code fs mkdir a/b}. The error says "The path is not absolute; it must
   * start with /". For the URL of a store, it also says to give the path below the mount point. The
   * exit code is 2.
   */
  @Test
  @Tag("bad-input:path.relative")
  void relative() {
    shell.run("fs", "mkdir", "a/b").refuses(2, "PATH", "'a/b'", "it must start with /");
  }

  /**
   * Covers a {@code .} component in an API call. The error is INVALID_PATH. The command line
   * removes {@code .} components before it sends the call.
   */
  @Test
  @Tag("bad-input:path.dot")
  void dot() {
    assertThatThrownBy(() -> client.createDirectory("/full/./x"))
        .hasMessageContaining("component '.'; relative components are not allowed");
    // Shells complete such paths.
    assertThat(shell.run("fs", "ls", "-d", "/full/./below/.").succeeds().out())
        .endsWith(" /full/below\n");
  }

  /**
   * Covers a {@code ..} component: {@code fs rm -R /empty/../full}. The error says "relative
   * components are not allowed". The exit code is 2.
   */
  @Test
  @Tag("bad-input:path.dotdot")
  void dotDot() {
    shell.run("fs", "rm", "-R", "/empty/../full").refuses(2, "component '..'", "not allowed");
  }

  /**
   * Covers a name of 256 bytes or more. The error says "A path component is longer than 255 bytes".
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:path.component")
  void aComponentThatIsTooLong() {
    // 128 characters, and 256 bytes of UTF-8.
    shell
        .run("fs", "mkdir", "/" + "\u00e9".repeat(128))
        .refuses(2, "component is longer than 255 bytes");
    assertThat(shell.run("fs", "exists", "/" + "\u00e9".repeat(127) + "x").exit()).isEqualTo(1);
  }

  /**
   * Covers a path of more than 4,096 bytes. The error says "The path is longer than 4096 bytes".
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:path.length")
  void aPathThatIsTooLong() {
    shell.run("fs", "mkdir", "-p", "/abcdefg".repeat(513)).refuses(2, "longer than 4096 bytes");
    assertThat(shell.run("fs", "exists", "/abcdefg".repeat(512)).exit()).isEqualTo(1);
  }

  /**
   * Covers doubled or trailing slashes: {@code fs ls //full///below//}. There is no error: the path
   * is read as {@code /full/below}. The exit code is 0.
   */
  @Test
  @Tag("bad-input:path.slashes")
  void doubledAndTrailingSlashesAreLeftOut() {
    assertThat(shell.run("fs", "ls", "-d", "--json", "//full///below//").succeeds().out())
        .isEqualTo(shell.run("fs", "ls", "-d", "--json", "/full/below").out())
        .contains("\"/full/below\"");
  }

  @Test
  @Tag("bad-input:path.missing")
  void nothingIsThere() {
    shell.run("fs", "stat", "/no/such").refuses(1, "No such file or directory: /no/such");
  }

  /**
   * Covers a path below a file. The error says "Not a directory", with the path of the file. The
   * exit code is 4.
   */
  @Test
  @Tag("bad-input:path.below.file")
  void aFileIsNoDirectory() {
    shell.run("fs", "mkdir", "/file/x").refuses(4, "Not a directory: /file");
  }

  /**
   * Covers {@code fs mkdir /no/such} without {@code -p}. The error says "No such file or
   * directory", with the missing parent. The exit code is 1.
   */
  @Test
  @Tag("bad-input:path.parent")
  void theDirectoryAboveIsMissing() {
    shell.run("fs", "mkdir", "/no/such").refuses(1, "/no");
  }

  /**
   * Covers {@code fs mkdir} of an existing path. The error says "File exists: PATH". The exit code
   * is 4.
   */
  @Test
  @Tag("bad-input:path.exists")
  void somethingIsThere() {
    shell.run("fs", "mkdir", "/full").refuses(4, "exists: /full");
  }

  /**
   * Covers {@code fs mv /full /full/below/x}. The error says that the destination "is inside the
   * source". The exit code is 2.
   */
  @Test
  @Tag("bad-input:rename.inside")
  void intoItself() {
    shell.run("fs", "mv", "/full", "/full/below/x").refuses(2, "destination", "inside the source");
  }

  /**
   * Covers {@code fs mv} across a mount boundary. The error is CROSS_MOUNT: "Source and destination
   * are in different mounts; copy instead". The exit code is 4.
   */
  @Test
  @Tag("bad-input:rename.mounts")
  void acrossMounts() {
    shell
        .run("fs", "mv", "/w/f", "/elsewhere")
        .refuses(4, "different mounts; copy instead", "/w/f", "/elsewhere");
  }

  /**
   * Covers {@code fs mv} onto an existing path. The error says "File exists: DESTINATION". The exit
   * code is 4.
   */
  @Test
  @Tag("bad-input:rename.exists")
  void ontoSomething() {
    shell.run("fs", "mv", "-T", "/file", "/full").refuses(4, "exists: /full");
    shell.run("fs", "mv", "/full", "/file").refuses(4, "exists: /file");
  }

  /**
   * Covers {@code fs mv} or {@code fs cp} of several sources with one name. The error says "Skipped
   * SOURCE, because OTHER would also become DESTINATION". The exit code is 4.
   */
  @Test
  @Tag("bad-input:rename.same.name")
  void twoSourcesWithOneName() {
    shell.run("fs", "mv", "-f", "/file", "/full/file", "/other").refuses(4, "would also become");
  }

  /**
   * Covers {@code fs mv -T} or {@code --overwrite} of a file to a path that ends with {@code /}.
   * The error says "DESTINATION ends with a slash, but SOURCE is not a directory". The exit code is
   * 4.
   */
  @Test
  @Tag("bad-input:rename.slash")
  void aFileOntoAPathThatEndsWithASlash() {
    shell.run("fs", "mv", "--overwrite", "/file", "/new/").refuses(4, "ends with a slash");
  }

  @Test
  @Tag("bad-input:rename.not.empty")
  void ontoADirectoryThatIsNotEmpty() {
    shell
        .run("fs", "mv", "--overwrite", "/full", "/other")
        .refuses(4, "Directory not empty: /other");
  }

  @Test
  @Tag("bad-input:rename.kinds")
  void aDirectoryOntoAFile() {
    shell
        .run("fs", "mv", "--overwrite", "/empty", "/file")
        .refuses(4, "A directory cannot replace a file: /file");
  }

  @Test
  @Tag("bad-input:rename.root")
  void theRoot() {
    shell.run("fs", "mv", "/", "/x").refuses(2, "source", "the root cannot be renamed");
  }

  @Test
  @Tag("bad-input:delete.root")
  void deletingTheRoot() {
    shell.run("fs", "rm", "-R", "--yes", "/").refuses(2, "path", "the root cannot be deleted");
  }

  /**
   * Covers {@code fs rm -R --yes} of a mount point. The error is MOUNT_INSIDE: "The path is a mount
   * point or has one below it; unmount first". The exit code is 4.
   */
  @Test
  @Tag("bad-input:delete.mount")
  void deletingAMountPoint() {
    shell.run("fs", "rm", "-R", "--yes", "/w").refuses(4, "mount point", "unmount first", "/w");
  }

  @Test
  @Tag("bad-input:delete.not.empty")
  void deletingWhatIsNotEmpty() {
    shell.run("fs", "rm", "/full").refuses(4, "Directory not empty: /full");
  }

  /**
   * Covers a change in a read-only mount. The error is READ_ONLY. The error names the mount and
   * suggests {@code cadastre fs update-mount --writable}. The exit code is 3.
   */
  @Test
  @Tag("bad-input:mount.read.only")
  void changingAReadOnlyMount() {
    shell
        .run("fs", "rm", "/r/f")
        .refuses(3, "read-only mount", "cadastre fs update-mount --writable", "/r/f");
  }
}
