package io.cadastre.stores.permissions;

import static io.cadastre.stores.permissions.Store.Kind.HDFS;
import static io.cadastre.stores.permissions.Store.Kind.LOCAL;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The intended differences, one for each row in {@code docs/concepts/permissions.md}. They apply
 * only to calls that the store allows, so none can excuse a call that Cadastre should refuse.
 */
enum Difference {
  NOT_LOADED("a recursive delete of entries that are not loaded", LOCAL, HDFS) {
    @Override
    boolean explains(Step step) {
      return step.call().operation() == Operation.DELETE_RECURSIVE
          && !step.syncs()
          && step.cadastre().outcome().detail().matches("OUT_OF_SYNC .* is not in the namespace.*");
    }
  },

  EMPTY_DIRECTORY("listing an empty directory without `x`", LOCAL) {
    @Override
    boolean explains(Step step) throws IOException {
      Call call = step.call();
      if (!call.operation().isRead() || call.operation() == Operation.STAT) {
        return false;
      }
      Tree tree = step.before();
      List<String> listed =
          call.operation() == Operation.LIST ? List.of(call.path()) : tree.subtree(call.path());
      for (String path : listed) {
        if (tree.isDirectory(path)
            && tree.children(path).isEmpty()
            && step.instead(call.with(Operation.STAT, path + "/any", "")).outcome().isDenied()) {
          return step.cadastre().outcome().isDenied();
        }
      }
      return false;
    }
  },

  EMPTY_MASK("an ACL whose mask is `---`", LOCAL) {
    @Override
    boolean explains(Step step) throws IOException {
      // The same rights with a mask that is not empty, so that the kernel applies the ACL.
      Tree tree = step.before().only(path -> true);
      tree.entries()
          .replaceAll(
              (path, entry) -> entry.acl().contains(",mask::---") ? unmasked(entry) : entry);
      return step.cadastre().outcome().isDenied()
          && !tree.equals(step.before())
          && step.instead(tree, step.call()).outcome().isDenied();
    }

    private Entry unmasked(Entry entry) {
      String acl = entry.acl().replaceAll(",((user|group):\\d*):...", ",$1:---");
      return entry.withAcl(entry.mode() | 0070, acl.replace(",mask::---", ",mask::rwx"));
    }
  },

  SPLIT_LISTING("`r` and `x` from different groups of an ACL", LOCAL) {
    @Override
    boolean explains(Step step) throws IOException {
      return step.cadastre().outcome().detail().contains("wanted=r-x")
          && isDeniedWithout(step, "(,group:\\d*:)r(.-)", "$1-$2");
    }
  },

  OVERWRITE("overwriting a file", LOCAL) {
    @Override
    boolean explains(Step step) throws IOException {
      Call call = step.call();
      if (call.operation() != Operation.OVERWRITE || !step.before().exists(call.path())) {
        return false;
      }
      String temporary = Mount.temporary(call.path());
      Step.Side replaced =
          step.instead(
              call.with(Operation.CREATE, temporary, call.argument()),
              call.with(Operation.REPLACE, temporary, call.path()));
      return replaced.outcome().verdict() == step.cadastre().outcome().verdict()
          && replaced.tree().equals(step.cadastre().tree());
    }
  },

  STICKY_DESTINATION("replacing another user's entry in a sticky directory", HDFS) {
    @Override
    boolean explains(Step step) throws IOException {
      Call call = step.call();
      String replaced = call.operation() == Operation.REPLACE ? call.argument() : call.path();
      return (call.operation() == Operation.REPLACE || call.operation() == Operation.OVERWRITE)
          && step.cadastre().outcome().isDenied()
          && (step.before().at(Tree.parent(replaced)).mode() & Entry.STICKY) != 0
          && step.instead(call.with(Operation.DELETE, replaced, "")).outcome().isDenied();
    }
  },

  SPLIT_RIGHTS("`w` and `x` from different groups of an ACL", HDFS) {
    @Override
    boolean explains(Step step) throws IOException {
      return step.cadastre().outcome().detail().contains("wanted=-wx")
          && isDeniedWithout(step, "(,group:\\d*:.)w-", "$1--");
    }
  },

  CLOSED_PARENT("missing parents that their owner could not write", HDFS) {
    @Override
    boolean explains(Step step) {
      Tree made = step.bare().tree();
      String parent = Tree.parent(step.call().path());
      return step.cadastre().outcome().isDenied()
          && !step.before().exists(parent)
          && (made.at(parent).mode() & 0300) != 0300;
    }
  };

  private final String title;

  @SuppressWarnings("ImmutableEnumChecker")
  private final List<Store.Kind> stores;

  Difference(String title, Store.Kind... stores) {
    this.title = title;
    this.stores = List.of(stores);
  }

  /** The first difference that explains a step. */
  static Optional<Difference> of(Step step) throws IOException {
    for (Difference difference : on(step.store().kind())) {
      if (difference.explains(step)) {
        return Optional.of(difference);
      }
    }
    return Optional.empty();
  }

  static List<Difference> on(Store.Kind store) {
    return Stream.of(values()).filter(difference -> difference.stores.contains(store)).toList();
  }

  /** Whether the store denies the call after a right is removed from the directories' ACLs. */
  private static boolean isDeniedWithout(Step step, String right, String replacement)
      throws IOException {
    Tree tree = step.before().only(path -> true);
    tree.entries()
        .replaceAll((path, entry) ->
            entry.isDirectory() && entry.acl().contains(",mask::")
                ? entry.withAcl(entry.mode(), entry.acl().replaceAll(right, replacement))
                : entry);
    return step.instead(tree, step.call()).outcome().isDenied();
  }

  abstract boolean explains(Step step) throws IOException;

  /** The first two columns in the manual. */
  List<String> row() {
    return List.of(
        title, stores.stream().map(Store.Kind::toString).collect(Collectors.joining(", ")));
  }

  @Override
  public String toString() {
    return title;
  }
}
