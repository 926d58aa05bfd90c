package io.cadastre.bench.compare;

/**
 * One operation, independent of the system and protocol that carry it out.
 *
 * @param path absolute
 * @param mode the new permission bits for {@link Kind#SETATTR}
 */
public record Request(Kind kind, String path, int mode) {
  /** The operations. */
  public enum Kind {
    /** Of a file that exists. */
    STAT,
    /** Checks a path that does not exist. */
    ABSENT,
    /** Of a partition. */
    LIST,
    /** Of a complete, empty file. */
    CREATE,
    MKDIR,
    SETATTR,
    RENAME,
    DELETE;

    boolean needsCreatedFiles() {
      return this == SETATTR || this == RENAME || this == DELETE;
    }
  }

  Request(Kind kind, String path) {
    this(kind, path, 0);
  }

  /** The new path for {@link Kind#RENAME}, in the same directory. */
  public String destination() {
    return renamed(path);
  }

  static String renamed(String path) {
    return path + ".done";
  }

  /** Fails the operation unless its result is right. */
  public void check(boolean right) {
    if (!right) {
      throw new IllegalStateException("Wrong result of " + kind + " " + path);
    }
  }
}
