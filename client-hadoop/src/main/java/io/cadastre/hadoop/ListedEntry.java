package io.cadastre.hadoop;

import java.net.URI;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;

/** One entry of a listing. For one thread. */
final class ListedEntry {
  final Style style;
  private final Parent parent;
  private final String name;
  private final long size;
  private final long modifiedMillis;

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
  LocatedFileStatus status(Path root) {
    return style.status(parent.child(root, name), size, modifiedMillis);
  }
}
