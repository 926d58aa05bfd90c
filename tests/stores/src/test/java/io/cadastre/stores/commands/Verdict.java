package io.cadastre.stores.commands;

import io.cadastre.server.badinput.Said;
import io.cadastre.stores.commands.Command.Verb;
import io.cadastre.stores.commands.Intent.Difference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules that one command must obey. Each check adds the violations that it finds. */
final class Verdict {
  final List<String> violations = new ArrayList<>();

  private final Command command;
  private final Intent intent;
  private final Snapshot before;
  private final Snapshot after;
  private final Said said;

  /**
   * A file that another program wrote during the command.
   *
   * @param replaced the contents that it has overwritten, or null
   */
  record OtherWrite(String path, String contents, String replaced) {}

  Verdict(Command command, Intent intent, Snapshot before, Snapshot after, Said said) {
    this.command = command;
    this.intent = intent;
    this.before = before;
    this.after = after;
    this.said = said;
  }

  /** Contents disappear only from a target that was replaced, and no file is partial. */
  void checkConservation(List<OtherWrite> writes) {
    Set<String> whole = before.contents();
    Set<String> mayGo = new TreeSet<>();
    for (String target : intent.targets()) {
      if (command.force() && before.isFile(target) && after.entries().containsKey(target)) {
        mayGo.add(before.entries().get(target));
      }
    }
    mayGo.removeAll(intent.sourceContents());
    for (OtherWrite write : writes) {
      whole.add(write.contents());
      mayGo.add(Objects.toString(write.replaced()));
      if (command.force() && intent.targets().contains(write.path())) {
        mayGo.add(write.contents());
      }
    }
    for (String contents : whole) {
      require(after.contents().contains(contents) || mayGo.contains(contents), "lost", contents);
    }
    for (String path : after.files()) {
      require(whole.contains(after.entries().get(path)), "partial file", path);
    }
  }

  /** A temporary or incomplete file remains only if the command has reported it. */
  void checkLeftovers(List<String> incompleteBefore, List<String> incompleteAfter) {
    List<String> added = leftovers(after, incompleteAfter);
    leftovers(before, incompleteBefore).forEach(added::remove);
    for (String name : added) {
      require(said.err().contains(name), "leftover", name);
    }
  }

  /** Returns names, because a move takes the leftovers of a directory along. */
  private static List<String> leftovers(Snapshot state, List<String> incomplete) {
    return Stream.concat(
            incomplete.stream(), state.entries().keySet().stream().filter(Verdict::isTemporary))
        .map(path -> Path.of(path).getFileName().toString())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static boolean isTemporary(String path) {
    return Path.of(path).getFileName().toString().startsWith(".");
  }

  /** A replaced or moved file has exactly its old rights, because the test runs as root. */
  void checkRights() {
    for (String path : after.files()) {
      String old = command.verb() == Verb.MV ? pathBefore(after.inodes().get(path)) : path;
      Set<String> granted = before.rights().get(old);
      if (granted != null && !granted.equals(after.rights().get(path))) {
        require(
            false,
            granted.containsAll(after.rights().get(path)) ? "access lost" : "access gained",
            path + ": " + granted + " became " + after.rights().get(path));
      }
    }
  }

  private String pathBefore(Object inode) {
    return before.files().stream()
        .filter(path -> before.inodes().get(path).equals(inode))
        .findFirst()
        .orElse("");
  }

  /**
   * After a success, the tree equals that of coreutils. After a failure, each entry is unchanged or
   * equals that of coreutils.
   *
   * @param disturbed whether a fault was injected, which justifies any failure
   */
  void checkAgainst(Snapshot coreutils, int coreutilsExit, boolean disturbed) {
    Set<Difference> differences = intent.differences();
    boolean succeeded = said.exit() == 0;
    if (differences.contains(Difference.SAME_FILE) && command.verb() == Verb.MV) {
      // As rename(2), a move onto its own path succeeds. A move onto a hard link unlinks the
      // source.
      return;
    }
    if (differences.contains(Difference.LINK_ONTO_LINK)) {
      return;
    }
    boolean repeated = Set.copyOf(intent.sources()).size() < intent.sources().size();
    require(!succeeded || coreutilsExit == 0 || repeated, "succeeded", "where coreutils fails");
    require(
        !succeeded || !differences.contains(Difference.SAME_FILE), "succeeded", "onto a source");
    boolean mayStop = !succeeded && (disturbed || !differences.isEmpty());
    if (mayStop && command.verb() == Verb.MV && intent.hasNestedSources()) {
      // A source that was refused still moves with the directory above it.
      return;
    }
    if (mayStop && differences.containsAll(Set.of(Difference.LINK, Difference.COLLISION))) {
      // A source that is refused as a link leaves its target to the other source.
      return;
    }
    Set<String> paths = new TreeSet<>(after.entries().keySet());
    paths.addAll(coreutils.entries().keySet());
    for (String path : paths) {
      String found = after.entries().get(path);
      String wanted = coreutils.entries().get(path);
      // After a failed read, cp leaves an empty file.
      boolean mayStay = mayStop || "".equals(wanted);
      require(
          Objects.equals(found, wanted)
              || (mayStay && Objects.equals(found, before.entries().get(path)))
              || (!succeeded && isTemporary(path)),
          "differs",
          path + " is " + found + ", and with coreutils " + wanted);
    }
  }

  private void require(boolean holds, String rule, String detail) {
    if (!holds) {
      violations.add(rule + ": " + detail);
    }
  }
}
