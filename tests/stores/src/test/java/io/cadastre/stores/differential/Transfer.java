package io.cadastre.stores.differential;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.FsShell;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;

/** One copy or move, by any of Hadoop's ways, between any two names of the store or a disk. */
record Transfer(
    Way way,
    View from,
    List<String> sources,
    View to,
    String target,
    boolean moves,
    boolean overwrites) {
  enum Way {
    FILE_UTIL,
    FILE_CONTEXT,
    FROM_LOCAL,
    TO_LOCAL,
    STREAMS,
    SHELL_CP,
    SHELL_CP_DIRECT,
    SHELL_MOVE_FROM_LOCAL,
    SHELL_MV
  }

  /** How a path is named. All but {@code DISK} lead to the same tree. */
  enum View {
    MOUNT,
    SECOND_MOUNT,
    STORE_URL,
    /** A symbolic link to a local store. */
    LINK,
    /** A local directory that is not mounted. */
    DISK;

    boolean isCadastre() {
      return this == MOUNT || this == SECOND_MOUNT;
    }

    /** The path in a {@link Snapshot}. */
    String key(String path) {
      String top = this == DISK ? Snapshot.DISK : Snapshot.STORE;
      return path.isEmpty() ? top : Tree.child(top, path);
    }
  }

  /** Whether Cadastre's code reads and deletes the sources. */
  boolean controlsSources() {
    return from.isCadastre() || way == Way.FROM_LOCAL;
  }

  /** Whether Cadastre's code writes the target. */
  boolean controlsTarget() {
    return to.isCadastre() || way == Way.TO_LOCAL;
  }

  boolean isSource(String key) {
    return sources.stream().anyMatch(source -> Tree.isWithin(key, from.key(source)));
  }

  boolean hasEqualNames() {
    return sources.stream().map(Tree::name).distinct().count() < sources.size();
  }

  /** Whether the call may write to one of its sources. */
  boolean overlaps() {
    String top = to.key(target);
    for (String source : sources) {
      String copy = way == Way.FILE_CONTEXT ? top : Tree.child(top, Tree.name(source));
      if (isSource(top) || isSource(copy) || Tree.isWithin(from.key(source), copy)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the call has reported success. */
  boolean run(Function<View, Path> roots, Configuration configuration) throws IOException {
    Path[] paths = sources.stream().map(path -> at(roots.apply(from), path)).toArray(Path[]::new);
    Path copy = at(roots.apply(to), target);
    FileSystem source = paths[0].getFileSystem(configuration);
    FileSystem destination = copy.getFileSystem(configuration);
    return switch (way) {
      case FILE_UTIL ->
          FileUtil.copy(source, paths, destination, copy, moves, overwrites, configuration);
      case FILE_CONTEXT ->
          FileContext.getFileContext(configuration).util().copy(paths[0], copy, moves, overwrites);
      case FROM_LOCAL -> {
        destination.copyFromLocalFile(moves, overwrites, paths, copy);
        yield true;
      }
      case TO_LOCAL -> {
        source.copyToLocalFile(moves, paths[0], copy);
        yield true;
      }
      case STREAMS -> {
        try (InputStream in = source.open(paths[0])) {
          IOUtils.copyBytes(in, destination.create(copy, overwrites), configuration);
        }
        yield true;
      }
      case SHELL_CP -> shell(configuration, paths, copy, "-cp");
      case SHELL_CP_DIRECT -> shell(configuration, paths, copy, "-cp", "-d");
      case SHELL_MOVE_FROM_LOCAL -> shell(configuration, paths, copy, "-moveFromLocal");
      case SHELL_MV -> shell(configuration, paths, copy, "-mv");
    };
  }

  private static Path at(Path root, String path) {
    return path.isEmpty() ? root : new Path(root, path);
  }

  private boolean shell(Configuration configuration, Path[] paths, Path copy, String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    if (overwrites) {
      words.add("-f");
    }
    for (Path path : paths) {
      // The shell takes a local source for a URI, and any other for a path.
      words.add(way == Way.SHELL_MOVE_FROM_LOCAL ? path.toUri().toString() : path.toString());
    }
    words.add(copy.toString());
    return new FsShell(configuration).run(words.toArray(String[]::new)) == 0;
  }
}
