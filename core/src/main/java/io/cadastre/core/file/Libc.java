package io.cadastre.core.file;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * The functions of Linux's C library that the JDK lacks, called through JNA. Failures become the
 * JDK's exceptions. Check {@link #unavailableReason} before any other method. Thread-safe.
 */
public final class Libc {
  public static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  private static final int EPERM = 1;
  private static final int ENOENT = 2;
  private static final int ESRCH = 3;
  private static final int EACCES = 13;
  private static final int ENOTDIR = 20;
  private static final int ERANGE = 34;
  private static final int ENODATA = 61;
  private static final int EOPNOTSUPP = 95;

  private static final int CLONE_FS = 0x200;
  private static final int AT_FDCWD = -100;
  private static final int AT_SYMLINK_NOFOLLOW = 0x100;
  private static final int AT_STATX_FORCE_SYNC = 0x2000;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int STATX_BYTES = 256;
  private static final int O_PATH_CLOEXEC = 010000000 | 02000000;

  private static final int AF_NETLINK = 16;
  private static final int SOCK_DGRAM_CLOEXEC = 2 | 02000000;
  private static final int MSG_DONTWAIT = 0x40;

  /** Holds a POSIX ACL of 31 entries. JNA copies the buffer in each call. */
  private static final int USUAL_ATTRIBUTE_BYTES = 256;

  /** The kernel's XATTR_SIZE_MAX. */
  private static final int MAX_ATTRIBUTE_BYTES = 64 << 10;

  /** Holds a {@code struct passwd} or a {@code struct group}; both start with the name. */
  private static final int RECORD_BYTES = 64;

  private static final int PASSWD_GID_OFFSET = 20;
  private static final int USUAL_RECORD_TEXT_BYTES = 4 << 10;

  /** A group's record includes the names of all its members. */
  private static final int MAX_RECORD_TEXT_BYTES = 16 << 20;

  private Libc() {}

  /** The native methods. Using this class loads JNA's native library. */
  private static final class Calls {
    static final Optional<String> UNAVAILABLE = register();

    private static Optional<String> register() {
      if (!IS_LINUX) {
        return Optional.of("the master reads ACLs only on Linux");
      }
      try {
        // Otherwise JNA runs ldconfig to find libraries, and the C library is already loaded.
        System.getProperties().putIfAbsent("jna.platform.library.path", "");
        if (!Platform.is64Bit()) {
          return Optional.of("the master reads ACLs only with a 64-bit JVM");
        }
        Native.register(Calls.class, Platform.C_LIBRARY_NAME);
        return Optional.empty();
      } catch (LinkageError | RuntimeException e) {
        LoggerFactory.getLogger(Libc.class)
            .warn("Cannot load the JNA native library, which reads the ACLs of local files", e);
        return Optional.of(
            "the master cannot load the JNA library. Restart it with -Djna.tmpdir=DIRECTORY, which"
                + " must be writable and allow execution");
      }
    }

    static native long lgetxattr(byte[] path, byte[] name, byte[] value, long size);

    static native int lsetxattr(byte[] path, byte[] name, byte[] value, long size, int flags);

    static native int lremovexattr(byte[] path, byte[] name);

    static native int openat(int directory, byte[] path, int flags);

    static native int close(int descriptor);

    static native int socket(int family, int type, int protocol);

    static native long send(int descriptor, byte[] message, long size, int flags);

    static native long recv(int descriptor, byte[] message, long size, int flags);

    static native int unshare(int flags);

    static native int umask(int mask);

    static native int getpwuid_r(int uid, Pointer record, Pointer text, long size, long[] found);

    static native int getgrgid_r(int gid, Pointer record, Pointer text, long size, long[] found);

    static native int getpwnam_r(
        byte[] name, Pointer record, Pointer text, long size, long[] found);

    static native String strerror(int errno);
  }

  /** Apart from {@link Calls}, because glibc has had statx only since version 2.28. */
  private static final class Statx {
    static final Optional<String> UNAVAILABLE = Calls.UNAVAILABLE.or(Statx::register);

    private static Optional<String> register() {
      try {
        Native.register(Statx.class, Platform.C_LIBRARY_NAME);
        return Optional.empty();
      } catch (LinkageError e) {
        return Optional.of("the C library lacks statx; use glibc 2.28 or musl 1.2.5, or later");
      }
    }

    static native int statx(int directory, byte[] path, int flags, int mask, byte[] result);
  }

  /** Why {@link #fetchAttributes} has no effect, with the remedy. */
  public static Optional<String> cannotFetchReason() {
    return Statx.UNAVAILABLE;
  }

  /**
   * Makes a network file system fetch an entry's attributes from its server, whatever its mount
   * options are; see AT_STATX_FORCE_SYNC in statx(2). It needs no permission on the entry.
   *
   * @return false if it has failed, for example because the entry is missing
   */
  public static boolean fetchAttributes(Path path, boolean followLink) {
    int flags = AT_STATX_FORCE_SYNC | (followLink ? 0 : AT_SYMLINK_NOFOLLOW);
    return Statx.UNAVAILABLE.isEmpty()
        && Statx.statx(
                AT_FDCWD,
                terminated(path.toString()),
                flags,
                STATX_BASIC_STATS,
                new byte[STATX_BYTES])
            == 0;
  }

  /** Why the functions cannot be called, with the remedy if there is one. */
  public static Optional<String> unavailableReason() {
    return Calls.UNAVAILABLE;
  }

  /** A C string. */
  public static byte[] terminated(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return Arrays.copyOf(bytes, bytes.length + 1);
  }

  /**
   * Reads an extended attribute, without following a symbolic link at the end of the path.
   *
   * @param name from {@link #terminated}
   * @return no bytes if the entry lacks the attribute; empty if its file system does not support it
   */
  public static Optional<byte[]> attribute(Path path, byte[] name) throws IOException {
    byte[] file = terminated(path.toString());
    for (int size = USUAL_ATTRIBUTE_BYTES; ; size = MAX_ATTRIBUTE_BYTES) {
      byte[] value = new byte[size];
      long length = Calls.lgetxattr(file, name, value, size);
      int errno = length < 0 ? Native.getLastError() : 0;
      if (errno == 0 || errno == ENODATA) {
        return Optional.of(Arrays.copyOf(value, (int) Math.max(length, 0)));
      } else if (errno == EOPNOTSUPP) {
        return Optional.empty();
      } else if (errno != ERANGE || size == MAX_ATTRIBUTE_BYTES) {
        throw failure(path.toString(), errno);
      }
    }
  }

  /** Sets an extended attribute, without following a symbolic link at the end of the path. */
  static void setAttribute(Path path, byte[] name, byte[] value) throws IOException {
    if (Calls.lsetxattr(terminated(path.toString()), name, value, value.length, 0) < 0) {
      throw failure(path.toString(), Native.getLastError());
    }
  }

  static void removeAttribute(Path path, byte[] name) throws IOException {
    if (Calls.lremovexattr(terminated(path.toString()), name) < 0) {
      throw failure(path.toString(), Native.getLastError());
    }
  }

  /** Returns an {@code O_PATH} descriptor of what the path leads to. */
  public static int open(Path path) throws IOException {
    return open(AT_FDCWD, path.toString(), O_PATH_CLOEXEC);
  }

  /** Returns an {@code O_PATH} descriptor of a directory's entry, even if it is a symbolic link. */
  public static int openIn(int directory, String name) throws IOException {
    int noFollow = Platform.isARM() || Platform.isPPC() ? 0100000 : 0400000;
    return open(directory, name, O_PATH_CLOEXEC | noFollow);
  }

  private static int open(int directory, String path, int flags) throws IOException {
    int descriptor = Calls.openat(directory, terminated(path), flags);
    if (descriptor < 0) {
      throw failure(path, Native.getLastError());
    }
    return descriptor;
  }

  /** Closing an {@code O_PATH} descriptor cannot fail. */
  public static void close(int descriptor) {
    Calls.close(descriptor);
  }

  /**
   * Sets the umask of the calling thread alone. The thread also stops sharing its working
   * directory, which a JVM never changes.
   *
   * @return the previous umask; empty if the kernel refuses, as under Docker's seccomp profile
   */
  public static OptionalInt setThreadUmask(int umask) {
    return Calls.unshare(CLONE_FS) == 0 ? OptionalInt.of(Calls.umask(umask)) : OptionalInt.empty();
  }

  /**
   * Sends a request that the kernel answers immediately; see netlink(7). Never blocks.
   *
   * @return the start of the response, padded with zeros
   */
  public static byte[] netlink(int protocol, byte[] request, int responseBytes) throws IOException {
    int socket = Calls.socket(AF_NETLINK, SOCK_DGRAM_CLOEXEC, protocol);
    if (socket < 0) {
      throw new IOException("netlink: " + Calls.strerror(Native.getLastError()));
    }
    try {
      byte[] response = new byte[responseBytes];
      if (Calls.send(socket, request, request.length, 0) < 0
          || Calls.recv(socket, response, responseBytes, MSG_DONTWAIT) < 0) {
        throw new IOException("netlink: " + Calls.strerror(Native.getLastError()));
      }
      return response;
    } finally {
      Calls.close(socket);
    }
  }

  public static Optional<String> userName(int uid) throws IOException {
    return lookUp(
        (record, text, size, found) -> Calls.getpwuid_r(uid, record, text, size, found),
        Libc::name);
  }

  public static Optional<String> groupName(int gid) throws IOException {
    return lookUp(
        (record, text, size, found) -> Calls.getgrgid_r(gid, record, text, size, found),
        Libc::name);
  }

  /** The id of a user's primary group; empty if this host does not know the user. */
  public static Optional<Integer> primaryGroup(String user) throws IOException {
    return lookUp(
        (record, text, size, found) ->
            Calls.getpwnam_r(terminated(user), record, text, size, found),
        record -> record.getInt(PASSWD_GID_OFFSET));
  }

  private static String name(Pointer record) {
    return record.getPointer(0).getString(0, StandardCharsets.UTF_8.name());
  }

  private interface Lookup {
    int call(Pointer record, Pointer text, long size, long[] found);
  }

  private static <T> Optional<T> lookUp(Lookup lookup, Function<Pointer, T> field)
      throws IOException {
    for (int size = USUAL_RECORD_TEXT_BYTES; ; size *= 4) {
      try (Memory record = new Memory(RECORD_BYTES);
          Memory text = new Memory(size)) {
        long[] found = new long[1];
        int errno = lookup.call(record, text, size, found);
        // Some name services report an unknown id as an error; see getpwnam(3).
        if (errno == 0 || errno == ENOENT || errno == ESRCH) {
          return found[0] == 0 ? Optional.empty() : Optional.of(field.apply(record));
        } else if (errno != ERANGE || size >= MAX_RECORD_TEXT_BYTES) {
          throw new IOException("the host's name service failed: " + Calls.strerror(errno));
        }
      }
    }
  }

  private static IOException failure(String path, int errno) {
    return switch (errno) {
      case ENOENT -> new NoSuchFileException(path);
      case EACCES, EPERM -> new AccessDeniedException(path);
      case ENOTDIR -> new NotDirectoryException(path);
      default -> new FileSystemException(path, null, Calls.strerror(errno));
    };
  }
}
