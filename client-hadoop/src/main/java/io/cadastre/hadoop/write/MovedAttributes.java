package io.cadastre.hadoop.write;

import java.io.IOException;
import java.util.Map;
import java.util.logging.Logger;
import org.apache.hadoop.fs.Path;

/**
 * Gives the copy that a move has made what a rename would keep: the modification time and the
 * extended attributes. Within the namespace, its own attributes are always kept. Like mv(1), a move
 * only warns of the rest, which the target's store may be unable to hold.
 */
final class MovedAttributes {
  private MovedAttributes() {}

  /**
   * Call this before the source is deleted.
   *
   * @param modifiedMillis of the source before the move began; 0 if it is unknown
   */
  static void keep(Side from, Path source, long modifiedMillis, Side to, Path target)
      throws IOException {
    Map<String, String> xattrs = from.xattrs(source);
    if (!xattrs.isEmpty() && !to.setXattrs(target, xattrs)) {
      warn(
          source, "the extended attributes " + xattrs.keySet(), "they exist only in the namespace");
    }
    try {
      for (Map.Entry<String, byte[]> xattr : from.xattrsInStore(source).entrySet()) {
        to.setXattrInStore(target, xattr.getKey(), xattr.getValue());
      }
    } catch (IOException | UnsupportedOperationException e) {
      warn(source, "the extended attributes that it has in its store", e);
    }
    try {
      if (modifiedMillis > 0) {
        to.setModified(target, modifiedMillis);
      }
    } catch (IOException e) {
      warn(source, "its modification time", e);
    }
  }

  private static void warn(Path source, String lost, Object reason) {
    Logger.getLogger(MovedAttributes.class.getName())
        .warning(source + " is moved without " + lost + ": " + reason);
  }
}
