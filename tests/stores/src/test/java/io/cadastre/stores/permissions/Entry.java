package io.cadastre.stores.permissions;

import java.util.Locale;

/**
 * The attributes of a file or directory.
 *
 * @param acl as {@code getfacl} prints it, with commas. It includes the entries that the mode shows
 * @param mtimeMillis the time that the test gave to a file; 0 if the store chose it
 */
record Entry(
    boolean isDirectory, String owner, String group, int mode, String acl, long mtimeMillis) {
  /** The test sets only earlier times, so they show whether a file was replaced or touched. */
  static final int MAX_MTIME_MILLIS = 1_000_000_000;

  /** On NFSv3, Linux turns an earlier time into 0. */
  static final int MIN_MTIME_MILLIS = 1_000;

  static final int STICKY = 01000;

  private static final String[] RIGHTS = {"---", "--x", "-w-", "-wx", "r--", "r-x", "rw-", "rwx"};

  Entry {
    if (isDirectory || mtimeMillis > MAX_MTIME_MILLIS) {
      mtimeMillis = 0;
    }
  }

  /**
   * The access ACL of a mode.
   *
   * @param extended the named entries and that of the owning group, in order; empty for none
   */
  static String baseAcl(int mode, String extended) {
    return "user::"
        + rights(mode >> 6)
        + (extended.isEmpty() ? ",group::" : "," + extended + ",mask::")
        + rights(mode >> 3)
        + ",other::"
        + rights(mode);
  }

  static String rights(int bits) {
    return RIGHTS[bits & 7];
  }

  Entry withAcl(int newMode, String newAcl) {
    return new Entry(isDirectory, owner, group, newMode, newAcl, mtimeMillis);
  }

  /** What a status shows. */
  String status() {
    return String.format(Locale.ROOT, "%s%04o %s:%s", isDirectory ? "d" : "-", mode, owner, group)
        + (acl.equals(baseAcl(mode, "")) ? "" : " " + acl);
  }

  @Override
  public String toString() {
    return status() + (mtimeMillis == 0 ? "" : " time " + mtimeMillis);
  }
}
