package io.cadastre.hadoop.namespace;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.GlobExpander;
import org.apache.hadoop.fs.Path;

/**
 * The entries that can match one glob, which the cluster returns in one listing. Hadoop's own
 * globber then walks them as a file system, so it decides the matches and their order. For one
 * thread and one call of {@code globStatus}.
 */
public final class GlobCandidates extends FilterFileSystem {
  /** Lists what a pattern of the cluster selects below a directory. */
  public interface Source {
    List<ListedEntry> list(Path directory, String pattern) throws IOException;
  }

  private final Path root;

  /** By directory and name. The globber changes the statuses that it gets, so each is made anew. */
  private final Map<String, Map<String, ListedEntry>> listed = new HashMap<>();

  /** The paths whose status only the real file system knows. */
  private final Set<String> unlisted = new HashSet<>();

  private GlobCandidates(FileSystem real, Path root) {
    super(real);
    this.root = root;
  }

  /**
   * @param root the file system's own URI
   * @return empty if the glob has no wildcard, or one that the cluster cannot express
   */
  public static Optional<FileSystem> of(FileSystem real, Source source, Path root, Path glob)
      throws IOException {
    List<GlobPlan> plans = plans(real.getWorkingDirectory(), glob);
    if (plans.stream().allMatch(plan -> plan.pattern.isEmpty())) {
      return Optional.empty();
    }
    GlobCandidates candidates = new GlobCandidates(real, root);
    for (GlobPlan plan : plans) {
      if (plan.pattern.isEmpty()) {
        candidates.unlisted.add(plan.directory);
      } else {
        candidates.list(source, plan);
      }
    }
    return Optional.of(candidates);
  }

  /** One for each alternative that has a slash; empty unless all can be planned. */
  private static List<GlobPlan> plans(Path workingDirectory, Path glob) {
    List<GlobPlan> plans = new ArrayList<>();
    try {
      for (String flat : GlobExpander.expand(glob.toUri().getPath())) {
        Path absolute = new Path(workingDirectory, flat.isEmpty() ? Path.CUR_DIR : flat);
        Optional<GlobPlan> plan = GlobPlan.of(absolute.toUri().getPath());
        if (!plan.isPresent()) {
          return Collections.emptyList();
        }
        plans.add(plan.get());
      }
    } catch (IOException | IllegalArgumentException invalid) {
      // Hadoop's globber reports it.
      return Collections.emptyList();
    }
    return plans;
  }

  private void list(Source source, GlobPlan plan) throws IOException {
    try {
      for (ListedEntry entry : source.list(Entry.path(root, plan.directory), plan.pattern)) {
        if (entry.style.incomplete) {
          unlisted.add(entry.path());
        } else {
          String path = entry.path();
          int slash = path.lastIndexOf('/');
          listed
              .computeIfAbsent(path.substring(0, Math.max(1, slash)), name -> new LinkedHashMap<>())
              .put(path.substring(slash + 1), entry);
        }
      }
    } catch (FileNotFoundException e) {
      // Nothing matches.
    }
  }

  private static String name(Path path) {
    return path.toUri().getPath();
  }

  private Map<String, ListedEntry> entriesOf(Path directory) {
    return listed.getOrDefault(name(directory), Collections.emptyMap());
  }

  @Override
  public FileStatus[] listStatus(Path directory) {
    return entriesOf(directory).values().stream()
        .map(entry -> entry.status(root))
        .toArray(FileStatus[]::new);
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    ListedEntry entry = path.isRoot() ? null : entriesOf(path.getParent()).get(path.getName());
    if (entry != null) {
      return entry.status(root);
    } else if (unlisted.contains(name(path))) {
      return fs.getFileStatus(path);
    } else if (listed.containsKey(name(path))) {
      // The globber checks that a path with only one entry is a directory.
      return new FileStatus(0, true, 0, 0, 0, path);
    }
    throw new FileNotFoundException(path.toString());
  }
}
