package io.cadastre.hadoop;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/** The mount table, as one response of the cluster listed it. */
final class Mounts {
  private final Map<String, String> storeUriByPath = new LinkedHashMap<>();

  Mounts(List<?> response) {
    for (Object element : response) {
      Map<?, ?> mount = (Map<?, ?>) element;
      storeUriByPath.put((String) mount.get("path"), (String) mount.get("storeUri"));
    }
  }

  Collection<String> storeUris() {
    return storeUriByPath.values();
  }

  boolean hasMountAtOrBelow(String path) {
    return storeUriByPath.keySet().stream().anyMatch(mount -> (mount + "/").startsWith(path + "/"));
  }

  /** The path of the innermost mount that contains an absolute path; empty outside mounts. */
  Optional<String> containing(Path path) {
    for (Path above = path; above != null; above = above.getParent()) {
      if (storeUriByPath.containsKey(above.toUri().getPath())) {
        return Optional.of(above.toUri().getPath());
      }
    }
    return Optional.empty();
  }

  /** Where an absolute path is in that mount's store, whether or not it exists. */
  Optional<Path> locationOf(Path path) {
    String name = path.toUri().getPath();
    return containing(path)
        .map(
            mount ->
                Stores.below(
                    Stores.path(storeUriByPath.get(mount)), name.substring(mount.length())));
  }

  /** The root of that mount's store. */
  Optional<Path> storeOf(Path path) {
    return containing(path).map(mount -> Stores.path(storeUriByPath.get(mount)));
  }
}
