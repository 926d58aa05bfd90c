package io.cadastre.hadoop.namespace;

import java.net.URI;
import java.util.Map;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/** One entry of a listing. For one thread. */
public final class ListedEntry {
  public final Style style;
  private final Parent parent;
  private final String name;
  private final long size;
  private final long modifiedMillis;

  /** The attributes that most entries of a directory share: all but the path, size and time. */
  public static final class Style {
    /** The fields that a style and a status need. Listings request no others. */
    static final String LISTED_FIELDS =
        "path,type,size,mode,owner,group,modifiedMillis,linkTarget,incomplete,acl,aclUnreadable";

    /** The host of every block, so that an engine prefers no worker for its locality. */
    private static final String[] NOWHERE = {"localhost"};

    /** A copy costs a twentieth of a new location, which interns its strings. */
    private static final BlockLocation LOCATION = new BlockLocation(NOWHERE, NOWHERE, 0, 0);

    final boolean directory;
    public final boolean incomplete;
    private final FsPermission mode;
    private final String owner;
    private final String group;
    private final Path linkTarget;
    private final boolean hasAcl;

    Style(Map<String, Object> members) {
      Entry entry = new Entry(members);
      directory = entry.isDirectory();
      incomplete = entry.isIncomplete();
      mode = entry.mode();
      owner = entry.owner();
      group = entry.group();
      linkTarget = entry.linkTarget().isEmpty() ? null : new Path(null, null, entry.linkTarget());
      hasAcl = members.containsKey("acl") || members.containsKey("aclUnreadable");
    }

    /** Returns a status with block locations, so that engines need no further request for them. */
    LocatedFileStatus status(Path path, long size, long modifiedMillis) {
      return new LocatedFileStatus(
          directory ? 0 : size,
          directory,
          directory ? 0 : 1,
          directory ? 0 : Entry.BLOCK_SIZE,
          modifiedMillis,
          0,
          new FsPermission(mode),
          owner,
          group,
          linkTarget,
          path,
          hasAcl,
          false,
          false,
          directory ? null : locations(size));
    }

    private static BlockLocation[] locations(long size) {
      if (size == 0) {
        return new BlockLocation[0];
      }
      BlockLocation whole = new BlockLocation(LOCATION);
      whole.setLength(size);
      return new BlockLocation[] {whole};
    }
  }

  /** A directory, which makes the paths of its entries. Those are most of the cost of a listing. */
  static final class Parent {
    /** The characters that mean the same in a name and in a relative URI. */
    private static final boolean[] PLAIN = new boolean[128];

    static {
      for (char c = 0; c < PLAIN.length; c++) {
        PLAIN[c] = Character.isLetterOrDigit(c) || "-_.=+,~@".indexOf(c) >= 0;
      }
    }

    final String prefix;

    /** The URI of the first entry, against which the others are resolved. */
    private URI sibling;

    /**
     * @param prefix the directory's path, with a slash at its end
     */
    Parent(String prefix) {
      this.prefix = prefix;
    }

    private Path child(Path root, String name) {
      if (sibling != null && isPlain(name)) {
        return new Path(sibling.resolve(URI.create(name)));
      }
      Path path = Entry.path(root, prefix + name);
      sibling = path.toUri();
      return path;
    }

    private static boolean isPlain(String name) {
      for (int i = 0; i < name.length(); i++) {
        char c = name.charAt(i);
        if (c >= PLAIN.length || !PLAIN[c]) {
          return false;
        }
      }
      return true;
    }
  }

  ListedEntry(Style style, Parent parent, String name, long size, long modifiedMillis) {
    this.style = style;
    this.parent = parent;
    this.name = name;
    this.size = size;
    this.modifiedMillis = modifiedMillis;
  }

  String path() {
    return parent.prefix + name;
  }

  /**
   * @param root the file system's own URI; the same for all entries of a listing
   */
  public LocatedFileStatus status(Path root) {
    return style.status(parent.child(root, name), size, modifiedMillis);
  }
}
