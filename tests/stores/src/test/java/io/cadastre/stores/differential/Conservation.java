package io.cadastre.stores.differential;

import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rules that a transfer must keep, whether or not it succeeds. Each content is unique, so it
 * identifies a version of a file.
 *
 * @param written the contents that another program has written since {@code before}
 * @param superseded the contents that this program has replaced
 */
record Conservation(
    Scenario scenario,
    Snapshot before,
    Snapshot after,
    Set<String> written,
    Set<String> superseded) {
  /** The first rule that is broken, followed by a colon and the details. */
  Optional<String> violation() {
    return Stream.of(lost(), partial(), gained()).flatMap(found -> found).findFirst();
  }

  private Transfer transfer() {
    return scenario.transfer();
  }

  private Stream<String> lost() {
    return Stream.concat(
        before.tree().files().stream()
            .filter(path -> isGone(before.content(path)) && !mayBeReplaced(path))
            .map(path -> "loses a file: " + path),
        written.stream()
            .filter(this::isGone)
            .map(content -> "loses another program's file: " + content));
  }

  private boolean isGone(String content) {
    return !content.isEmpty() && !superseded.contains(content) && !after.holds(content);
  }

  private boolean mayBeReplaced(String path) {
    return transfer().overwrites()
        && !transfer().isSource(path)
        && Tree.isWithin(path, transfer().to().key(transfer().target()))
        && (isWholeSource(after.content(path)) || !transfer().controlsTarget());
  }

  private boolean isWholeSource(String content) {
    return content != null && (written.contains(content) || sourceOf(content).isPresent());
  }

  private Optional<String> sourceOf(String content) {
    return before.tree().files().stream()
        .filter(path -> transfer().isSource(path) && before.content(path).equals(content))
        .findFirst();
  }

  private Stream<String> changedFiles() {
    return transfer().controlsTarget()
        ? after.tree().minus(before.tree()).files().stream()
        : Stream.empty();
  }

  /** A read-only mount leaves new files incomplete, which hides them. */
  private Stream<String> partial() {
    boolean cleansUp = !scenario.disturbances().contains(Scenario.Disturbance.READ_ONLY);
    return changedFiles()
        .filter(path -> cleansUp || before.tree().isFile(path))
        .filter(path -> !isWholeSource(after.content(path)))
        .map(path -> "publishes a part of a file: " + path);
  }

  private Stream<String> gained() {
    return changedFiles()
        .filter(path -> !written.contains(after.content(path)))
        .flatMap(path -> Stream.concat(gainedByReplacing(path), gainedByMoving(path)));
  }

  private Stream<String> gainedByReplacing(String path) {
    return before.tree().isFile(path) ? gain("a replacement", path, path) : Stream.empty();
  }

  /** Also compares the new directories above the file with those in the source. */
  private Stream<String> gainedByMoving(String path) {
    String content = after.content(path);
    String source = sourceOf(content).orElse("");
    if (content.isEmpty() || after.tree().exists(source) || !transfer().controlsSources()) {
      return Stream.empty();
    }
    Stream<String> gains = gain("a move", source, path);
    for (String from = Tree.parent(source), to = Tree.parent(path);
        transfer().isSource(from) && !before.tree().exists(to);
        from = Tree.parent(from), to = Tree.parent(to)) {
      gains = Stream.concat(gains, gain("a move", from, to));
    }
    return gains;
  }

  /** The owner is left out, because it can change the mode anyway. */
  private Stream<String> gain(String cause, String original, String copy) {
    InodeAccess old = before.access().get(original);
    InodeAccess now = after.access().get(copy);
    if (old == null || now == null) {
      return Stream.empty();
    }
    return Stream.of("stranger", Scenario.Protection.USER)
        .flatMap(user ->
            Stream.of("none", old.group(), now.group())
                .map(group -> new Caller(user, List.of(group), false, "")))
        .filter(caller ->
            Stream.of(Permissions.READ, Permissions.WRITE, Permissions.EXECUTE)
                .anyMatch(right ->
                    Permissions.allows(caller, now, right)
                        && !Permissions.allows(caller, old, right)))
        .map(caller ->
            "%s grants more: %s %s may do more with %s, %s, than with %s, %s"
                .formatted(cause, caller.user(), caller.groups(), copy, now, original, old));
  }
}
