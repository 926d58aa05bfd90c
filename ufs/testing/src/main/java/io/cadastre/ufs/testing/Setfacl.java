package io.cadastre.ufs.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import io.cadastre.core.inode.AclEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Sets POSIX ACLs without the tool setfacl, which few machines have. */
public final class Setfacl {
  private static final int EOPNOTSUPP = 95;

  private Setfacl() {}

  /** The C library. */
  public interface C extends Library {
    int setxattr(String path, String name, byte[] value, long size, int flags);
  }

  /**
   * Skips the test if the file system has no ACLs.
   *
   * @param text complete ACLs in getfacl's order, separated by commas, with ids instead of names
   */
  public static void set(Path path, String text) {
    assumeTrue(Platform.isLinux(), "POSIX ACLs need Linux");
    List<AclEntry> entries = Stream.of(text.split(",", -1)).map(AclEntry::parse).toList();
    // An NFSv4 client cannot set POSIX ACLs, but the server translates those on its disk.
    Path target = StoreDirectory.isOnNfs4() ? StoreDirectory.onServer(path) : path;
    set(target, "system.posix_acl_access", entries, AclEntry.Scope.ACCESS);
    set(target, "system.posix_acl_default", entries, AclEntry.Scope.DEFAULT);
    if (!target.equals(path)) {
      dropCachedAttributes(path, target);
    }
  }

  /** A chmod that changes nothing makes the NFS client read the mode and the ACL again. */
  private static void dropCachedAttributes(Path path, Path onServer) {
    try {
      Files.setAttribute(path, "unix:mode", Files.getAttribute(onServer, "unix:mode"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void set(Path path, String name, List<AclEntry> all, AclEntry.Scope scope) {
    List<AclEntry> entries = all.stream().filter(entry -> entry.scope() == scope).toList();
    if (entries.isEmpty()) {
      return;
    }
    ByteBuffer value = ByteBuffer.allocate(4 + 8 * entries.size()).order(ByteOrder.LITTLE_ENDIAN);
    value.putInt(2);
    for (AclEntry entry : entries) {
      boolean named = !entry.name().isEmpty();
      int tag =
          switch (entry.tag()) {
            case USER -> named ? 0x02 : 0x01;
            case GROUP -> named ? 0x08 : 0x04;
            case MASK -> 0x10;
            case OTHER -> 0x20;
          };
      value.putShort((short) tag).putShort((short) entry.permissions());
      value.putInt(named ? Integer.parseUnsignedInt(entry.name()) : -1);
    }
    byte[] bytes = new byte[value.position()];
    value.flip().get(bytes);
    C libc = Native.load(Platform.C_LIBRARY_NAME, C.class);
    int errno =
        libc.setxattr(path.toString(), name, bytes, bytes.length, 0) == 0
            ? 0
            : Native.getLastError();
    assumeTrue(errno != EOPNOTSUPP, "this file system has no ACLs");
    assertThat(errno).as("errno of setxattr").isZero();
  }
}
