package io.cadastre.ufs.azure;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectHead;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.ObjectStore;
import java.util.Comparator;
import java.util.List;

/**
 * One response to List Blobs.
 *
 * @param items in Azure's order of names, which is that of UTF-16
 * @param marker continues the listing; empty at its end
 */
record BlobPage(List<Item> items, String marker) {
  static final BlobPage EMPTY = new BlobPage(List.of(), "");

  enum Type {
    BLOB,
    /** An empty blob that has the name of a directory, and the metadata {@code hdi_isfolder}. */
    FOLDER,
    /** Stands for all blobs below a directory. Its name ends with a slash. */
    PREFIX
  }

  /**
   * @param status null for a prefix
   * @param hasResourceType only an account with a hierarchical namespace lists that property
   */
  record Item(String name, Type type, ObjectStatus status, boolean hasResourceType) {
    boolean is(String otherName, Type otherType) {
      return name.equals(otherName) && type == otherType;
    }

    /** Its key in an {@link ObjectStore}. */
    String key() {
      return type == Type.FOLDER ? name + "/" : name;
    }

    /** A directory has a head too, whose key ends with a slash. */
    ObjectHead head() {
      return type == Type.BLOB
          ? new ObjectHead(
              name, status.size(), status.etag(), status.modified(), "", false, status.contentId())
          : new ObjectHead(key(), 0L, "", null, "", false);
    }
  }

  boolean ended() {
    return marker.isEmpty();
  }

  /**
   * The blobs and prefixes of this page alone. A folder is a prefix in a delimited listing, and is
   * otherwise omitted.
   */
  ListPage asListed(boolean delimited) {
    return new ListPage(
        items.stream()
            .filter(item -> item.type() == Type.BLOB)
            .map(Item::status)
            .sorted(Comparator.comparing(ObjectStatus::key, NamespacePath::compareNames))
            .toList(),
        items.stream()
            .filter(item -> delimited && item.type() != Type.BLOB)
            .map(Item::key)
            .distinct()
            .toList(),
        !ended(),
        ended() ? null : marker);
  }
}
