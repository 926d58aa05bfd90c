package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;

/**
 * What one `lstat` says.
 *
 * @param mode type and permission bits
 * @param mtimeMillis since 1970, rounded down
 * @param mtimeNanos since 1970, modulo 2^64: only for telling times apart
 * @param ctimeNanos as mtimeNanos
 */
record FileAttributes(
    int mode,
    int uid,
    int gid,
    long size,
    long mtimeMillis,
    long mtimeNanos,
    long ctimeNanos,
    long inode,
    long device) {
  static final int PERMISSIONS = 0777;
  static final int STICKY = 01000;
  static final int SETGID = 02000;

  private static final String WANTED = "unix:mode,uid,gid,size,lastModifiedTime,ctime,ino,dev";
  private static final LinkOption[] NO_FOLLOW = {LinkOption.NOFOLLOW_LINKS};
  private static final LinkOption[] FOLLOW = {};
  private static final int TYPE_MASK = 0170000;
  private static final char[] HEX = "0123456789abcdef".toCharArray();

  /** Type bits in a mode. */
  private static final int DIRECTORY = 0040000;

  private static final int REGULAR = 0100000;
  private static final int SYMLINK = 0120000;

  /** Reads a path, not following it if it is a symbolic link. */
  static FileAttributes of(Path path) throws IOException {
    return read(path, NO_FOLLOW);
  }

  /** Reads what a path leads to; for the root, which may be a symbolic link. */
  static FileAttributes ofTarget(Path path) throws IOException {
    return read(path, FOLLOW);
  }

  private static FileAttributes read(Path path, LinkOption[] options) throws IOException {
    Map<String, Object> read = Files.readAttributes(path, WANTED, options);
    FileTime modified = (FileTime) read.get("lastModifiedTime");
    return new FileAttributes(
        (Integer) read.get("mode"),
        (Integer) read.get("uid"),
        (Integer) read.get("gid"),
        (Long) read.get("size"),
        millis(modified),
        wrappedNanos(modified),
        wrappedNanos((FileTime) read.get("ctime")),
        (Long) read.get("ino"),
        (Long) read.get("dev"));
  }

  /** {@link FileTime#toMillis} saturates, but rounds toward 1970. */
  private static long millis(FileTime time) {
    long millis = time.toMillis();
    return millis == Long.MIN_VALUE || millis == Long.MAX_VALUE
        ? millis
        : time.toInstant().toEpochMilli();
  }

  private static long wrappedNanos(FileTime time) {
    Instant instant = time.toInstant();
    return instant.getEpochSecond() * 1_000_000_000L + instant.getNano();
  }

  FileAttributes withMode(int newMode) {
    return newMode == mode
        ? this
        : new FileAttributes(
            newMode, uid, gid, size, mtimeMillis, mtimeNanos, ctimeNanos, inode, device);
  }

  boolean isDirectory() {
    return (mode & TYPE_MASK) == DIRECTORY;
  }

  boolean isSymlink() {
    return (mode & TYPE_MASK) == SYMLINK;
  }

  boolean isRegular() {
    return (mode & TYPE_MASK) == REGULAR;
  }

  /** A fifo, socket or device: not mirrored. */
  boolean isSpecial() {
    return !isDirectory() && !isSymlink() && !isRegular();
  }

  boolean sameFile(FileAttributes other) {
    return inode == other.inode && device == other.device;
  }

  UfsStatus.Kind kind() {
    return isDirectory()
        ? UfsStatus.Kind.DIRECTORY
        : isSymlink() ? UfsStatus.Kind.SYMLINK : UfsStatus.Kind.FILE;
  }

  UfsStatus toStatus(String name, String owner, String group, String linkTarget) {
    return new UfsStatus(
        name,
        kind(),
        isDirectory() ? 0 : size,
        mtimeMillis,
        owner,
        group,
        mode & 07777,
        fingerprint(),
        linkTarget);
  }

  /**
   * For files and links `size-mtime-ctime-inode` in hex. The change time catches what sets its
   * modification time back; the device number is left out because network file systems get another
   * one at each mount. For directories the inode alone, since their times follow their children.
   *
   * <p>The kernel's clock for these times ticks every 1 to 10 ms: a file that is rewritten with the
   * same size twice within one tick has one fingerprint for both contents.
   */
  String fingerprint() {
    StringBuilder text = new StringBuilder(56);
    if (isDirectory()) {
      return hex(text.append('d'), inode).toString();
    }
    hex(text, size).append('-');
    hex(text, mtimeNanos).append('-');
    hex(text, ctimeNanos).append('-');
    return hex(text, inode).toString();
  }

  /**
   * Whether two fingerprints differ in the change time at most. That also follows links, owners,
   * modes and extended attributes, which leave the content alone.
   */
  static boolean isSameContent(String known, String now) {
    return known.equals(now) || withoutChangeTime(known).equals(withoutChangeTime(now));
  }

  static String inodeOf(String fingerprint) {
    return fingerprint.substring(fingerprint.lastIndexOf('-') + 1);
  }

  static String withoutChangeTime(String fingerprint) {
    int inode = fingerprint.lastIndexOf('-');
    int changeTime = fingerprint.lastIndexOf('-', inode - 1);
    return changeTime < 0
        ? fingerprint
        : fingerprint.substring(0, changeTime) + fingerprint.substring(inode);
  }

  private static StringBuilder hex(StringBuilder text, long value) {
    int shift = value == 0 ? 0 : (63 - Long.numberOfLeadingZeros(value)) & ~3;
    for (; shift >= 0; shift -= 4) {
      text.append(HEX[(int) (value >>> shift) & 15]);
    }
    return text;
  }
}
