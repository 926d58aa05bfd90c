package io.cadastre.stores.differential;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Recognizes a known fault: a directory that nobody has listed looks empty to recursive calls after
 * it is renamed into a loaded subtree. The test applies the manual's workaround and repeats the
 * call, which must then agree.
 */
final class MovedDirectories {
  /** The first column in the manual. */
  static final String TITLE = "a directory that is renamed before it is listed";

  /** The directories of the initial tree by their current path, and whether each has moved. */
  private final SortedMap<String, Boolean> moved = new TreeMap<>();

  MovedDirectories(Tree initial) {
    initial.directories().forEach(directory -> moved.put(directory, false));
  }

  /** Follows the directories through an accepted step, and forgets those that it has listed. */
  void update(Step step) {
    Call call = step.call();
    if (call instanceof Call.Move move && !step.cadastre().tree().equals(step.before())) {
      for (String directory : within(move.path())) {
        moved.put(move.target(step.before()) + directory.substring(move.path().length()), true);
      }
    } else if (isRecursive(call)) {
      within(call.path()).forEach(directory -> moved.remove(directory, false));
    } else if (call instanceof Call.ListStatus || call instanceof Call.ListStatusIterator) {
      moved.remove(call.path());
    }
    moved.keySet().retainAll(step.cadastre().tree().directories());
  }

  /** The listings that work around the fault, or none if it cannot have affected this step. */
  List<Call.ListStatus> workaround(Step step) {
    Result result = step.cadastre().result();
    if (!isRecursive(step.call())
        || !step.cadastre().tree().equals(step.before())
        || (result.failed() && !result.message().contains("is not in the namespace"))) {
      return List.of();
    }
    return within(step.call().path()).stream()
        .filter(moved::get)
        .map(Call.ListStatus::new)
        .toList();
  }

  private List<String> within(String top) {
    return moved.keySet().stream().filter(path -> Tree.isWithin(path, top)).toList();
  }

  private static boolean isRecursive(Call call) {
    return call instanceof Call.GetContentSummary
        || (call instanceof Call.ListFiles list && list.recursive())
        || (call instanceof Call.Delete delete && delete.recursive());
  }
}
