package io.cadastre.stores.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import io.cadastre.core.file.PendingFile;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.testing.Setfacl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user who may not give a file its old owner or group replaces it. The kernel is the oracle. */
@Needs(Tool.SETPRIV)
class UnprivilegedReplacementTest {
  private static final int WRITER = 70009;
  private static final int FILES = 400;

  /** The C library. These two functions change only the calling thread. */
  public interface Ids extends Library {
    int setfsuid(int uid);

    int setfsgid(int gid);
  }

  private final List<String> warnings = new ArrayList<>();
  @TempDir private Path root;

  @BeforeEach
  void openDirectory() throws Exception {
    assumeTrue(Snapshot.CHECKS_RIGHTS, "needs root");
    Files.setAttribute(root, "unix:mode", 0777);
    // The writer may be unable to read the class path, or to unpack JNA.
    replace(Files.createFile(root.resolve("first")));
    assertThat(Class.forName("io.cadastre.core.file.AclRewriter").getNestMembers()).isNotEmpty();
  }

  @Test
  void nobodyGainsAccess() throws Exception {
    Generator generator = new Generator(1, new Lake(null, root, 1, false));
    Path store = root.resolve(Lake.STORE);
    Files.setAttribute(store, "unix:mode", 0777);
    for (int i = 0; i < FILES; i++) {
      generator.write(Lake.STORE + "/" + i);
    }
    Setfacl.set(
        store,
        "default:user::rwx,default:user:70001:rwx,default:group::rwx,default:mask::rwx,"
            + "default:other::rwx");
    Snapshot before = snapshot();

    for (int i = 0; i < FILES; i++) {
      replaceAsWriter(store.resolve(Integer.toString(i)), generator.pick(Snapshot.GROUPS));
    }

    Snapshot after = snapshot();
    assertThat(after.rights()).hasSizeGreaterThan(FILES);
    after
        .rights()
        .forEach((path, rights) -> {
          assertThat(before.rights().get(path)).as(path).containsAll(rights);
        });
    assertThat(warnings).isNotEmpty().allMatch(text -> text.contains("the old one's group"));
  }

  /** Each member has a group of their own, and the directory's ACL admits the team. */
  @Test
  void teamThatSharesAFileByAnAclKeepsItsAccess() throws Exception {
    Path file = Files.createFile(root.resolve("shared"));
    Files.setAttribute(file, "unix:uid", 70002);
    Files.setAttribute(file, "unix:gid", 70103);
    Setfacl.set(file, "user::rw-,group::rw-,group:70101:r--,mask::rw-,other::---");

    replaceAsWriter(file, 0);

    assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(WRITER);
    assertThat(snapshot().rights().get("shared"))
        .containsExactly(
            "70001 reads", "70002 reads", "70002 writes", "70003 reads", "70003 writes");
    assertThat(warnings).isEmpty();
  }

  private Snapshot snapshot() throws Exception {
    Snapshot now = Snapshot.of(root);
    return now.withRights(root, now);
  }

  private void replace(Path target) throws IOException {
    try (PendingFile file = PendingFile.beside(target, warnings::add)) {
      file.write(new byte[] {'x'}).publish();
    }
  }

  private void replaceAsWriter(Path target, int group) throws IOException {
    Ids ids = Native.load(Platform.C_LIBRARY_NAME, Ids.class);
    int ownGroup = ids.setfsgid(group);
    ids.setfsuid(WRITER);
    try {
      replace(target);
    } finally {
      ids.setfsuid(0);
      ids.setfsgid(ownGroup);
    }
  }
}
