package io.cadastre.stores.commands;

import io.cadastre.stores.commands.Command.Operand;
import io.cadastre.stores.commands.Command.Route;
import io.cadastre.stores.commands.Command.Verb;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a command asks for, resolved on the disk before it runs. Paths are relative to the lake.
 *
 * @param sources with patterns expanded
 * @param targets the entry that each source would create or replace, without links above it
 * @param sourceContents what the sources hold or link to
 * @param differences the documented differences from coreutils that apply
 */
record Intent(
    List<String> sources,
    List<String> targets,
    Set<String> sourceContents,
    Set<Difference> differences) {

  /** In each of these cases, Cadastre may refuse what coreutils does. */
  enum Difference {
    /** A path on a mount leads through a symbolic link, or a copy's source is one. */
    LINK,
    /** A link replaces a link to a directory, where mv would move it into that directory. */
    LINK_ONTO_LINK,
    /** A move would leave its mount. */
    TWO_MOUNTS,
    /** Several sources have one target; coreutils takes the first. */
    COLLISION,
    /** A target is the same file as one of the sources. */
    SAME_FILE,
    /** The command line copies no bytes to or from a bucket. */
    BUCKET
  }

  static Intent of(Command command, Lake lake, Snapshot state) throws IOException {
    Intent intent =
        new Intent(new ArrayList<>(), new ArrayList<>(), new HashSet<>(), new HashSet<>());
    for (Operand operand : command.sources()) {
      for (String source : expand(operand.path(), state)) {
        intent.add(command, operand.route(), source, lake.root, state);
      }
    }
    intent.note(Difference.BUCKET, lake.inBucket && command.verb() != Verb.MV);
    for (String source : intent.sources) {
      for (String target : intent.targets) {
        intent.note(
            Difference.SAME_FILE, isSameFile(lake.root.resolve(source), lake.root.resolve(target)));
      }
    }
    return intent;
  }

  boolean hasNestedSources() {
    return sources.stream()
        .anyMatch(one -> sources.stream().anyMatch(p -> p.startsWith(one + "/")));
  }

  private static List<String> expand(String pattern, Snapshot state) {
    List<String> matches =
        state.entries().keySet().stream()
            .filter(path -> !path.contains("/."))
            .filter(path ->
                FileSystems.getDefault().getPathMatcher("glob:" + pattern).matches(Path.of(path)))
            .toList();
    return matches.isEmpty() ? List.of(pattern) : matches;
  }

  private void add(Command command, Route route, String source, Path root, Snapshot state)
      throws IOException {
    Operand destination = command.destination();
    Path from = root.resolve(source);
    Path to = root.resolve(destination.path());
    boolean into = !command.exact() && Files.isDirectory(to);
    to = into ? to.resolve(from.getFileName()) : to;
    Path real =
        Files.isDirectory(to.getParent())
            ? to.getParent().toRealPath().resolve(to.getFileName())
            : to;
    String target = root.toRealPath().relativize(real).toString();
    boolean moves = command.verb() == Verb.MV;
    note(Difference.COLLISION, targets.contains(target));
    note(Difference.TWO_MOUNTS, moves && route != destination.route());
    note(
        Difference.LINK,
        (route != Route.LOCAL && (passesLink(source, state) || (!moves && state.isLink(source))))
            || (destination.route() != Route.LOCAL
                && passesLink(root.relativize(to).toString(), state))
            || (!moves && state.isLink(target) && Files.isDirectory(real)));
    sources.add(source);
    targets.add(target);
    note(
        Difference.LINK_ONTO_LINK,
        moves && into && state.isLink(source) && state.isLink(destination.path()));
    // A link that moves elsewhere does not take its file along.
    boolean holdsContents = !moves || !state.isLink(source) || isSameFile(from, to);
    if (holdsContents && !source.equals(Generator.FAILING_FILE) && Files.isRegularFile(from)) {
      sourceContents.add(Files.readString(from));
    }
  }

  private void note(Difference difference, boolean applies) {
    if (applies) {
      differences.add(difference);
    }
  }

  private static boolean passesLink(String path, Snapshot state) {
    Path parent = Path.of(path).getParent();
    return parent != null
        && (state.isLink(parent.toString()) || passesLink(parent.toString(), state));
  }

  private static boolean isSameFile(Path one, Path other) throws IOException {
    return one.equals(other)
        || (Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other));
  }
}
