package io.cadastre.ufs.spi;

import io.cadastre.core.inode.Acl;
import java.util.Objects;

/**
 * A store's metadata for one entry. Immutable.
 *
 * @param name the last component of its path; empty for the root
 * @param kind the type of the entry
 * @param size the size in bytes; 0 for a directory, and as the store reports it for a symbolic link
 * @param mtimeMillis the modification time in UTC milliseconds, rounded down
 * @param owner the owner's name, or its number as text if it has no name; empty if the store has no
 *     owners
 * @param group the group, in the same form as the owner
 * @param mode the permission bits, 0 to 07777
 * @param fingerprint text of at most 256 characters that stays equal while the entry is unchanged,
 *     and differs once its content, size, owner, group or mode has changed. A directory's
 *     fingerprint identifies the directory itself: it does not change with its children, and need
 *     not change with its attributes. Empty if the store has no fingerprints
 * @param linkTarget the stored target of a SYMLINK; otherwise empty
 * @param acl what the entry's ACL adds to the mode, whose group bits are then the mask. It is
 *     {@link Acl#unreadable} if the entry has an ACL, or may have one, that could not be read. The
 *     fingerprint need not change with it
 * @param contentId for a store in which a change of metadata alone alters a file's fingerprint or
 *     time: text of at most 256 characters that stays equal then, and differs for other contents.
 *     Otherwise empty
 */
public record UfsStatus(
    String name,
    Kind kind,
    long size,
    long mtimeMillis,
    String owner,
    String group,
    int mode,
    String fingerprint,
    String linkTarget,
    Acl acl,
    String contentId) {

  private static final int IMPLIED_MODE = 0755;
  private static final String FILE_SYSTEM_ROOT = "root:";

  /** The kinds of entry that are mirrored. */
  public enum Kind {
    FILE,
    DIRECTORY,
    SYMLINK
  }

  public UfsStatus {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(group, "group");
    Objects.requireNonNull(fingerprint, "fingerprint");
    Objects.requireNonNull(linkTarget, "linkTarget");
    Objects.requireNonNull(acl, "acl");
    Objects.requireNonNull(contentId, "contentId");
    if (size < 0 || mode < 0 || mode > 07777) {
      throw new IllegalArgumentException("size " + size + ", mode " + mode + " of " + name);
    }
  }

  /** The status of an entry without a content id. */
  public UfsStatus(
      String name,
      Kind kind,
      long size,
      long mtimeMillis,
      String owner,
      String group,
      int mode,
      String fingerprint,
      String linkTarget,
      Acl acl) {
    this(name, kind, size, mtimeMillis, owner, group, mode, fingerprint, linkTarget, acl, "");
  }

  /** The status of an entry without an ACL. */
  public UfsStatus(
      String name,
      Kind kind,
      long size,
      long mtimeMillis,
      String owner,
      String group,
      int mode,
      String fingerprint,
      String linkTarget) {
    this(name, kind, size, mtimeMillis, owner, group, mode, fingerprint, linkTarget, Acl.NONE);
  }

  /**
   * Returns the status of a directory that is only a prefix, in a store without real directories.
   */
  public static UfsStatus impliedDirectory(String name) {
    return new UfsStatus(name, Kind.DIRECTORY, 0, 0, "", "", IMPLIED_MODE, "", "");
  }

  /**
   * Marks a directory on which another file system is mounted. A sync deletes none of the entries
   * below it while its status lacks the mark, because the file system is then only unmounted.
   */
  public UfsStatus asFileSystemRoot() {
    return withFingerprint(FILE_SYSTEM_ROOT + fingerprint);
  }

  /** Whether a directory's fingerprint has the mark of {@link #asFileSystemRoot}. */
  public static boolean isFileSystemRoot(String fingerprint) {
    return fingerprint.startsWith(FILE_SYSTEM_ROOT);
  }

  public UfsStatus withFingerprint(String other) {
    return new UfsStatus(
        name, kind, size, mtimeMillis, owner, group, mode, other, linkTarget, acl, contentId);
  }

  public UfsStatus withAcl(Acl newAcl) {
    return newAcl.equals(acl)
        ? this
        : new UfsStatus(
            name,
            kind,
            size,
            mtimeMillis,
            owner,
            group,
            mode,
            fingerprint,
            linkTarget,
            newAcl,
            contentId);
  }

  /** Removes the ACL, and narrows the mode so that nobody gains access. */
  public UfsStatus withoutAcl() {
    if (acl.isNone()) {
      return this;
    }
    int narrowed = acl.modeWithout(mode);
    return new UfsStatus(
        name,
        kind,
        size,
        mtimeMillis,
        owner,
        group,
        narrowed,
        fingerprint,
        linkTarget,
        Acl.NONE,
        contentId);
  }

  public boolean isDirectory() {
    return kind == Kind.DIRECTORY;
  }

  public boolean isFile() {
    return kind == Kind.FILE;
  }

  public boolean isSymlink() {
    return kind == Kind.SYMLINK;
  }
}
