package io.cadastre.client;

import io.cadastre.core.api.proto.ChangeTree;

/**
 * The changes to a path and its subtree. An empty string keeps the current value.
 *
 * @param mode octal digits, or clauses such as {@code u+rwX,go-w}
 */
public record TreeChanges(String owner, String group, String mode) {
  public static final TreeChanges NONE = new TreeChanges("", "", "");

  public TreeChanges withOwner(String newOwner) {
    return new TreeChanges(newOwner, group, mode);
  }

  public TreeChanges withGroup(String newGroup) {
    return new TreeChanges(owner, newGroup, mode);
  }

  public TreeChanges withMode(String newMode) {
    return new TreeChanges(owner, group, newMode);
  }

  ChangeTree toProto(String path) {
    return ChangeTree.newBuilder()
        .setPath(path)
        .setOwner(owner)
        .setGroup(group)
        .setMode(mode)
        .build();
  }
}
