package io.cadastre.cli.format;

import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.path.NamespacePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The mounts at, above and below a directory, which give its entries their store URIs.
 *
 * @param roots by mount point, where the namespace's root is ""
 */
public record StoreUris(Map<String, StoreUris.Root> roots) {
  /** The id tells a mount from an earlier one of the same store. */
  public record Root(long mountId, String uri) {}

  public static StoreUris of(List<MountEntry> mounts, NamespacePath directory) {
    String top = directory.isRoot() ? "/" : directory + "/";
    Map<String, Root> roots = new HashMap<>();
    for (MountEntry mount : mounts) {
      String point = mount.getPath().equals("/") ? "" : mount.getPath();
      if (top.startsWith(point + "/") || point.startsWith(top)) {
        roots.put(point, new Root(mount.getMountId(), mount.getStoreUri()));
      }
    }
    return new StoreUris(roots);
  }

  /** Empty outside mounts. Takes text, because a rename can make a path too long to be valid. */
  public String resolve(String path) {
    for (int end = path.length(); end >= 0; end = path.lastIndexOf('/', end - 1)) {
      Root root = roots.get(path.substring(0, end));
      if (root != null) {
        String rest = path.substring(end);
        return root.uri()
            + (root.uri().endsWith("/") && !rest.isEmpty() ? rest.substring(1) : rest);
      }
    }
    return "";
  }
}
