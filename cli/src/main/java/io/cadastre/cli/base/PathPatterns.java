package io.cadastre.cli.base;

import io.cadastre.cli.format.Glob;
import io.cadastre.client.Answer;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Page;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The option of all that takes patterns for paths. Expands paths with * or ? as a shell does with
 * files of its machine: a pattern that matches nothing stays as it is, and a leading dot must be
 * typed. Brackets alone make no pattern: names such as `photo [1].jpg` are common, and what removes
 * them must not hit another one.
 */
public final class PathPatterns {
  /** Paths that patterns may stand for, all in all. */
  static final int MAX_MATCHES = 100_000;

  @Option(
      names = "--literal",
      description =
          "Treat * and ? in paths literally. By default they are wildcards, unless a path"
              + " with exactly that name exists.")
  private boolean literal;

  private final Map<NamespacePath, Answer<FileStatus>> listed = new HashMap<>();

  /** The paths in their order, each pattern replaced by what it matches. */
  public List<NamespacePath> expand(MetadataClient client, List<NamespacePath> paths) {
    if (literal) {
      return paths;
    }
    List<NamespacePath> expanded = new ArrayList<>();
    for (NamespacePath path : paths) {
      List<NamespacePath> matches =
          isPattern(path.toString()) && !exists(client, path)
              ? matches(client, path)
              : List.of(path);
      expanded.addAll(matches.isEmpty() ? List.of(path) : matches);
      requireBound(expanded);
    }
    return expanded;
  }

  /** The status of a match as its directory's listing returned it. Empty for any other path. */
  public Optional<Answer<FileStatus>> listedStatus(NamespacePath path) {
    return Optional.ofNullable(listed.get(path));
  }

  /** Whether a path or a name has a wildcard. */
  public static boolean isPattern(String text) {
    return text.indexOf('*') >= 0 || text.indexOf('?') >= 0;
  }

  private List<NamespacePath> matches(MetadataClient client, NamespacePath pattern) {
    List<NamespacePath> found = List.of(NamespacePath.ROOT);
    for (int i = 0; i < pattern.depth(); i++) {
      String name = pattern.component(i);
      boolean last = i == pattern.depth() - 1;
      List<NamespacePath> next = new ArrayList<>();
      for (NamespacePath directory : found) {
        NamespacePath child = directory.child(name);
        boolean brackets = name.indexOf('[') >= 0;
        if (isPattern(name) || (brackets && !exists(client, child))) {
          addMatches(client, next, directory, name, last);
        } else if (brackets || !last || exists(client, child)) {
          next.add(child);
        }
      }
      found = next;
    }
    return found;
  }

  private static boolean exists(MetadataClient client, NamespacePath path) {
    return client.exists(path.toString()).value();
  }

  private static Glob glob(String name) {
    try {
      return Glob.of(name);
    } catch (IllegalArgumentException e) {
      throw CliFailure.usage(e.getMessage());
    }
  }

  private void addMatches(
      MetadataClient client,
      List<NamespacePath> found,
      NamespacePath directory,
      String name,
      boolean last) {
    Glob glob = glob(name);
    if (!PathKind.isDirectory(client, directory)) {
      return;
    }
    try (ListStream pages =
        client.listByPrefix(directory.toString(), name.split("[*?\\[\\\\]", 2)[0])) {
      while (pages.hasNext()) {
        Page page = pages.next();
        for (FileStatus entry : page.entries()) {
          if (glob.matchesVisible(entry.getName())
              && (last || entry.getKind() == InodeKind.DIRECTORY)) {
            NamespacePath match = directory.child(entry.getName());
            found.add(match);
            if (last) {
              listed.put(match, new Answer<>(entry, page.served()));
            }
          }
        }
        requireBound(found);
      }
    }
  }

  private static void requireBound(List<NamespacePath> paths) {
    if (paths.size() > MAX_MATCHES) {
      throw CliFailure.usage(
          "The patterns match more than "
              + MAX_MATCHES
              + " paths; pass their directory, or split them up, such as a*, b*, ...");
    }
  }
}
