package io.cadastre.hadoop.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/** The mount table, as one response of the cluster listed it. */
public final class Mounts {
  private final Map<String, String> storeUriByPath = new LinkedHashMap<>();
  private final Map<String, String> identityByPath = new HashMap<>();
  private final List<String> writablePaths = new ArrayList<>();
  private final List<Map<?, ?>> entries = new ArrayList<>();

  /** Reads the mount table. */
  public interface Source {
    Mounts mounts() throws IOException;
  }

  public Mounts(List<?> response) {
    for (Object element : response) {
      Map<?, ?> mount = (Map<?, ?>) element;
      String path = (String) mount.get("path");
      entries.add(mount);
      storeUriByPath.put(path, (String) mount.get("storeUri"));
      identityByPath.put(path, (String) mount.get("storePlace"));
      if (Boolean.TRUE.equals(mount.get("writable"))) {
        writablePaths.add(path);
      }
    }
  }

  public List<String> writablePaths() {
    return writablePaths;
  }

  /** The mounts of a bucket, as the cluster has sent them. */
  List<Map<?, ?>> ofBucket(String bucket) {
    List<Map<?, ?>> found = new ArrayList<>();
    for (Map<?, ?> mount : entries) {
      String uri = (String) mount.get("storeUri");
      if (Stores.isS3(uri) && uri.split("/", -1)[2].equals(bucket)) {
        found.add(mount);
      }
    }
    return found;
  }

  /** Any mount whose URI has this scheme and authority. */
  Optional<Map<?, ?>> ofStore(String store) {
    return entries.stream()
        .filter(mount -> Stores.storeOf((String) mount.get("storeUri")).equals(store))
        .findFirst();
  }

  public Collection<String> storeUris() {
    return storeUriByPath.values();
  }

  public boolean hasMountAtOrBelow(String path) {
    return storeUriByPath.keySet().stream().anyMatch(mount -> (mount + "/").startsWith(path + "/"));
  }

  /** Whether the mount that contains a path excludes any names. */
  public boolean hasExclusions(Path path) {
    String mount = containing(path).orElse("");
    return entries.stream()
        .filter(entry -> mount.equals(entry.get("path")))
        .anyMatch(entry -> ((Map<?, ?>) entry.get("options")).containsKey("exclude"));
  }

  /** The path of the innermost mount that contains an absolute path; empty outside mounts. */
  public Optional<String> containing(Path path) {
    for (Path above = path; above != null; above = above.getParent()) {
      if (storeUriByPath.containsKey(above.toUri().getPath())) {
        return Optional.of(above.toUri().getPath());
      }
    }
    return Optional.empty();
  }

  /** Where a qualified path is in that mount's store. Outside mounts, it is its own place. */
  public Place placeOf(Path path) {
    Optional<String> mount = containing(path);
    if (!mount.isPresent()) {
      return new Place(path, "");
    }
    String relative = path.toUri().getPath().substring(mount.get().length());
    String root = identityByPath.get(mount.get());
    return new Place(
        Stores.below(Stores.path(storeUriByPath.get(mount.get())), relative),
        root == null ? "" : (root + "/" + relative).replaceAll("/+", "/"));
  }

  /**
   * Throws unless the namespace shows this URL's own bucket and keys at and below the URL's path.
   */
  public void checkMirrors(Path url) throws IOException {
    String bucket = url.toUri().getAuthority();
    String path = url.toUri().getPath();
    String remedy =
        ". Mount the bucket's prefix at the path that it has in the bucket, or use a cadastre:// URL";
    String owner =
        containing(url).orElseThrow(() -> new IOException(url + " is not under a mount" + remedy));
    for (Map.Entry<String, String> mount : storeUriByPath.entrySet()) {
      String point = mount.getKey();
      boolean reached = point.equals(owner) || url.isRoot() || point.startsWith(path + "/");
      if (reached && !Stores.path(mount.getValue()).equals(new Path("s3a", bucket, point))) {
        throw new IOException(
            url
                + " cannot be served, because "
                + point
                + " is a mount of "
                + mount.getValue()
                + remedy);
      }
    }
  }

  /** The root of that mount's store. */
  public Optional<Path> storeOf(Path path) {
    return containing(path).map(mount -> Stores.path(storeUriByPath.get(mount)));
  }
}
