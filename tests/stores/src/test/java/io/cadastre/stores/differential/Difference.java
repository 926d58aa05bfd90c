package io.cadastre.stores.differential;

import static io.cadastre.stores.differential.Store.Kind.HDFS;
import static io.cadastre.stores.differential.Store.Kind.LOCAL;
import static io.cadastre.stores.differential.Store.Kind.S3;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;

/**
 * The intended differences, one for each row in {@code docs/clients/differences.md}. Each states
 * when it applies and what Cadastre must do instead, so none accepts an arbitrary outcome.
 */
enum Difference {
  RENAME_RULES("`FileSystem.rename`", LOCAL, S3) {
    @Override
    boolean explains(Step step) {
      if (!(step.call() instanceof Call.Rename rename)) {
        return false;
      }
      Tree tree = step.before();
      String source = rename.path();
      String target = rename.target(tree);
      if (target.equals(source)) {
        return step.returned(tree.exists(source), tree);
      }
      if (!tree.exists(source)
          || tree.exists(target)
          || !tree.isDirectory(Tree.parent(target))
          || Tree.isWithin(target, source)) {
        return step.returned(false, tree);
      }
      return tree.isDirectory(rename.destination())
          && (tree.within(source).hasArchivedFile()
              ? step.failedCleanly()
              : step.returned(true, tree.moved(source, target)));
    }
  },

  RENAME_TO_ITSELF("renaming a directory to itself", HDFS) {
    @Override
    boolean explains(Step step) {
      return step.call() instanceof Call.Rename rename
          && rename.path().equals(rename.destination())
          && step.before().isDirectory(rename.path())
          && step.returned(true, step.before());
    }
  },

  FAILED_RENAME("a rename that fails", LOCAL, S3) {
    @Override
    boolean explains(Step step) {
      return step.call() instanceof Call.Move
          && step.bare().result().failed()
          && !step.treesAgree()
          && step.failedCleanly();
    }
  },

  BELOW_FILE("a path below a file", LOCAL, HDFS, S3) {
    @Override
    boolean explains(Step step) {
      Tree tree = step.before();
      if (!tree.isBelowFile(step.call().path())
          && !(step.call() instanceof Call.Move move && tree.isBelowFile(move.destination()))) {
        return false;
      }
      if (step.call() instanceof Call.GlobStatus) {
        return step.returned(List.of(), tree);
      }
      return step.returned(false, tree)
          || step.threw(FileNotFoundException.class)
          || step.threw(ParentNotDirectoryException.class);
    }
  },

  EXCEPTION_TYPE("the type of an exception", LOCAL, HDFS, S3) {
    @Override
    boolean explains(Step step) {
      Result bare = step.bare().result();
      if (step.call() instanceof Call.Create create && step.before().isDirectory(create.path())) {
        return bare.threw(FileNotFoundException.class)
            && step.threw(FileAlreadyExistsException.class);
      }
      return bare.threw(IOException.class) && Result.EXCEPTIONS.stream().anyMatch(step::threw);
    }
  },

  MISSING_PARENT("`createNonRecursive` in a missing directory", LOCAL, S3) {
    @Override
    boolean explains(Step step) {
      return step.call() instanceof Call.Create create
          && !create.recursive()
          && !step.before().exists(Tree.parent(create.path()))
          && step.threw(FileNotFoundException.class);
    }
  },

  REPLACED_MODE("the mode of an overwritten file", LOCAL, HDFS) {
    @Override
    boolean explains(Step step) {
      if (!(step.call() instanceof Call.Create create)
          || !step.before().isFile(create.path())
          || step.bare().result().failed()) {
        return false;
      }
      SortedMap<String, Tree.Entry> entries = new TreeMap<>(step.bare().tree().entries());
      int allowed = step.before().entries().get(create.path()).mode() | 0700;
      int mode = entries.get(create.path()).mode() & allowed;
      entries.put(create.path(), new Tree.Entry(create.content(), mode, false));
      return step.returned(Call.DONE, new Tree(entries));
    }
  },

  BUCKET_ATTRIBUTES("`setPermission`, `setOwner`, `setTimes`", S3) {
    @Override
    boolean explains(Step step) {
      Call call = step.call();
      return (call instanceof Call.SetPermission || call instanceof Call.SetTimes)
          && (step.before().exists(call.path())
              ? step.returned(Call.DONE, step.before())
              : step.threw(FileNotFoundException.class));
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
  static Optional<Difference> of(Step step) {
    return on(step.store()).filter(difference -> difference.explains(step)).findFirst();
  }

  static Stream<Difference> on(Store.Kind store) {
    return Stream.of(values()).filter(difference -> difference.stores.contains(store));
  }

  abstract boolean explains(Step step);

  /** The first column in the manual. */
  String title() {
    return title;
  }

  /** The second column in the manual. */
  String schemes() {
    return stores.stream().map(Store.Kind::scheme).collect(Collectors.joining(", "));
  }
}
