package io.cadastre.server.namespace.listing;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;

/** The entry after which a listing begins. */
public final class StartAfter {
  private StartAfter() {}

  /**
   * @param after absolute, or relative to the directory
   * @param field names the argument in an error
   * @throws MetadataException if it is not a valid path below the directory
   */
  public static NamespacePath resolve(NamespacePath directory, String after, String field) {
    String parent = directory.isRoot() ? "/" : directory + "/";
    NamespacePath whole = NamespacePath.of(after.startsWith("/") ? after : parent + after);
    if (!directory.isPrefixOf(whole) || whole.equals(directory)) {
      throw MetadataException.invalid(field, after + " is not below " + directory);
    }
    return whole;
  }
}
