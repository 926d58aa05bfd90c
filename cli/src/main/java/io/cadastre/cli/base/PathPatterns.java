package io.cadastre.cli.base;

import io.cadastre.client.Answer;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Page;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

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

  /** The status of a match as the listing returned it. Empty for any other path. */
  public Optional<Answer<FileStatus>> listedStatus(NamespacePath path) {
    return Optional.ofNullable(listed.get(path));
  }

  /** Whether a path or a name has a wildcard. */
  public static boolean isPattern(String text) {
    return text.indexOf('*') >= 0 || text.indexOf('?') >= 0;
  }

  private List<NamespacePath> matches(MetadataClient client, NamespacePath pattern) {
    List<ShellPattern> names =
        IntStream.range(0, pattern.depth())
            .mapToObj(level -> new ShellPattern(pattern.component(level)))
            .toList();
    int top = 0;
    while (names.get(top).isName()
        || (names.get(top).prefersName() && exists(client, pattern.ancestor(top + 1)))) {
      top++;
    }
    try {
      return matchesBelow(client, pattern, names, top);
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.NOT_A_DIRECTORY) {
        return List.of();
      }
      throw e;
    }
  }

  private static boolean exists(MetadataClient client, NamespacePath path) {
    return client.exists(path.toString()).value();
  }

  /**
   * @param top the number of components before the first wildcard
   */
  private List<NamespacePath> matchesBelow(
      MetadataClient client, NamespacePath pattern, List<ShellPattern> names, int top) {
    String relative =
        names.stream().skip(top).map(ShellPattern::forListing).collect(Collectors.joining("/"));
    List<NamespacePath> found = new ArrayList<>();
    // The directories that have an entry whose name is a component with brackets.
    Set<NamespacePath> withName = new HashSet<>();
    try (ListStream pages = client.listMatching(pattern.ancestor(top).toString(), relative)) {
      while (pages.hasNext()) {
        Page page = pages.next();
        ((CliCommand) command.userObject()).output().reportSkipped(page.served());
        for (FileStatus entry : page.entries()) {
          NamespacePath path = NamespacePath.of(entry.getPath());
          int level = path.depth() - 1;
          if (names.get(level).prefersName() && path.name().equals(pattern.component(level))) {
            withName.add(path.parent());
          }
          if (path.depth() == pattern.depth()
              && IntStream.range(top, path.depth())
                  .allMatch(each -> names.get(each).matches(path.component(each)))) {
            found.add(path);
            listed.put(path, new Answer<>(entry, page.served()));
          }
        }
        requireBound(found);
      }
    }
    found.removeIf(path ->
        IntStream.range(top, path.depth())
            .anyMatch(level ->
                withName.contains(path.ancestor(level))
                    && !path.component(level).equals(pattern.component(level))));
    return found;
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
