package io.cadastre.hadoop;

import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Begins the kind of {@link Write} that a path and its store need. None of them removes the old
 * file before the new one is complete. Thread-safe.
 */
final class Writes {
  /** Where Trino's Hive connector stages files by default, in the file system of the table. */
  private static final String TRINO_STAGING = "/tmp/presto-";

  private final Cluster cluster;
  private final Stores stores;
  private final MoveGuard moves;

  Writes(Cluster cluster, Stores stores, MoveGuard moves) {
    this.cluster = cluster;
    this.stores = stores;
    this.moves = moves;
  }

  Write begin(String path, NewFile.Wish wish) throws IOException {
    try {
      Announced file = Announced.at(cluster, path, wish, wish.overwrite);
      Write write = open(file, wish, wish.overwrite);
      moves.writing(path, file.storeUri());
      return write;
    } catch (Refusal e) {
      if (!e.is("ALREADY_EXISTS")) {
        throw e;
      }
      return replace(path, wish, e);
    } catch (FileAlreadyExistsException e) {
      return replace(path, wish, e);
    }
  }

  private Write replace(String path, NewFile.Wish wish, IOException exists) throws IOException {
    if (!wish.overwrite) {
      throw exists;
    }
    Optional<Entry> old = cluster.tryRefresh(path);
    if (old.isPresent() && old.get().isDirectory()) {
      throw exists;
    } else if (old.isPresent() && old.get().storeUri().isEmpty()) {
      throw outsideMounts(path);
    }
    Announced temporary = Announced.at(cluster, ReplacingWrite.temporaryPath(path), wish, false);
    Write write = open(temporary, wish, false);
    String directory = temporary.storeUri().substring(0, temporary.storeUri().lastIndexOf('/'));
    moves.writing(path, directory + path.substring(path.lastIndexOf('/')));
    return new ReplacingWrite(cluster, temporary, write, path);
  }

  private Write open(Announced file, NewFile.Wish wish, boolean overwrite) throws IOException {
    try {
      if (file.storeUri().isEmpty()) {
        throw outsideMounts(file.path());
      }
      Path place = Stores.path(file.storeUri());
      FileSystem store = stores.of(place);
      return Stores.isObjectStore(file.storeUri()) || !file.hasEntry()
          ? new ObjectWrite(cluster, file, store, place, wish, overwrite)
          : new FileWrite(file, store, place, wish);
    } catch (IOException | RuntimeException e) {
      file.forget(e);
      throw e;
    }
  }

  private static IOException outsideMounts(String path) {
    String remedy =
        path.startsWith(TRINO_STAGING)
            ? ". Set hive.temporary-staging-directory-enabled=false in Trino's catalog"
            : "";
    return new IOException(path + " is not under a mount, so no store can hold its data" + remedy);
  }
}
