package io.cadastre.stores.permissions;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.Map;

/** A store with permissions, accessed without Cadastre. Only {@link #run} acts as a user. */
interface Store extends AutoCloseable {
  enum Kind {
    @Needs(Tool.PYTHON)
    LOCAL,
    HDFS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  Kind kind();

  /** The user that runs the tests, and so the master. */
  User superuser();

  /** Creates an empty directory. */
  URI newRoot() throws IOException;

  /** Replaces all attributes of an entry. */
  void set(URI root, String path, Entry entry) throws IOException;

  Tree read(URI root) throws IOException;

  /** An entry as the store's clients see it. */
  default Entry shown(Entry entry) {
    return entry;
  }

  /** Makes a call as its user. A read returns no result. */
  Outcome run(URI root, Call call) throws IOException;

  void delete(URI root) throws IOException;

  /** Writes a tree below a new root. */
  default URI create(Tree tree) throws IOException {
    URI root = newRoot();
    for (String path : tree.paths(path -> !path.equals(Tree.ROOT))) {
      Operation operation = tree.isDirectory(path) ? Operation.MKDIR : Operation.CREATE;
      run(root, new Call(superuser(), operation, path, ""));
    }
    for (Map.Entry<String, Entry> entry : tree.entries().entrySet()) {
      set(root, entry.getKey(), entry.getValue());
    }
    Tree written = read(root);
    if (!written.equals(tree)) {
      throw new IOException("The store has\n" + written + "instead of\n" + tree);
    }
    return root;
  }

  @Override
  default void close() throws IOException {}
}
