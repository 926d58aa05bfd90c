package io.cadastre.hadoop.write;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.read.IcebergCheck;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Begins the kind of {@link Write} that a path and its store need. None of them removes the old
 * file before the new one is complete or synced. Thread-safe.
 */
public final class Writes {
  /** Where Trino's Hive connector stages files by default, in the file system of the table. */
  private static final String TRINO_STAGING = "/tmp/presto-";

  private final Cluster cluster;
  private final Stores stores;
  private final Side side;
  private final boolean checksIceberg;

  public Writes(Cluster cluster, Stores stores, Side side, Configuration configuration) {
    this.cluster = cluster;
    this.stores = stores;
    this.side = side;
    checksIceberg = Settings.checksIceberg(configuration);
  }

  public Write begin(String path, NewFile.Wish wish) throws IOException {
    return cluster.verifyingConflict(path, () -> createOrReplace(path, wish));
  }

  private Write createOrReplace(String path, NewFile.Wish wish) throws IOException {
    if (wish.hasPrivateSource
        && cluster
            .tryRefresh(path)
            .filter(old -> old.isCompleteFile() && old.isInObjectStore())
            .isPresent()) {
      // If this writer dies, an object at its final key may stay with the old file's owner.
      return replace(path, wish, new FileAlreadyExistsException("File exists: " + path));
    }
    try {
      Announced file = Announced.at(cluster, path, wish, wish.overwrite);
      Write write = open(file, wish, wish.overwrite);
      if (!isObject(file)) {
        file.opened();
      }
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
    if (old.isPresent()
        && old.get().isCompleteFile()
        && !inheritsNfs4AclOf(old.get(), path, wish)) {
      wish.limitToReplaced(Access.of(old.get()));
    }
    Announced temporary = Announced.at(cluster, ReplacingWrite.temporaryPath(path), wish, false);
    Write write = open(temporary, wish, false);
    return new ReplacingWrite(cluster, temporary, write, path);
  }

  /**
   * Whether a new file on NFSv4 inherits the old file's ACL, and grants no more. A file that starts
   * closed cannot get that ACL later, because the server applies the mode to its entries. An empty
   * trial file shows what the server does.
   */
  private boolean inheritsNfs4AclOf(Entry old, String path, NewFile.Wish wish) throws IOException {
    Access replaced = Access.of(old);
    if (!replaced.hasAcl()
        || !Stores.onDisk(Stores.path(old.storeUri())).filter(DiskSide::isOnNfs4).isPresent()) {
      return false;
    }
    Announced trial = Announced.at(cluster, ReplacingWrite.temporaryPath(path), wish, false);
    Write empty = open(trial, wish, false);
    Access inherited;
    try {
      empty.finish();
      inherited = Access.of(cluster.status(trial.path()));
    } catch (IOException | RuntimeException e) {
      trial.delete(e);
      throw e;
    }
    cluster.change("delete", "path", trial.path());
    return replaced.limit(inherited.mode, inherited) == inherited.mode;
  }

  private boolean isObject(Announced file) throws IOException {
    return cluster.kinds().isObjectStore(file.storeUri()) || !file.hasEntry();
  }

  private Write open(Announced file, NewFile.Wish wish, boolean overwrite) throws IOException {
    try {
      if (file.storeUri().isEmpty()) {
        throw outsideMounts(file.path());
      }
      Path place = Stores.path(file.storeUri());
      if (checksIceberg) {
        IcebergCheck.checkCreate(file.path(), place);
      }
      FileSystem store = stores.of(place);
      Write write =
          isObject(file)
              ? new ObjectWrite(cluster, file, store, place, wish, overwrite)
              : new FileWrite(file, store, place, wish);
      return wish.isNarrowed(file.inheritsAcl()) ? widenedAtTheEnd(write, file, wish) : write;
    } catch (IOException | RuntimeException e) {
      file.abort(e);
      throw e;
    }
  }

  /** The file's group and ACL, which decide what else it may grant, are known once it exists. */
  private Write widenedAtTheEnd(Write write, Announced file, NewFile.Wish wish) {
    return new Write() {
      @Override
      public OutputStream bytes() {
        return write.bytes();
      }

      @Override
      public void keep() throws IOException {
        write.keep();
      }

      @Override
      public void finish() throws IOException {
        write.finish();
        // A default ACL replaces the umask, and has decided the rights of other users already.
        int wanted =
            file.inheritsAcl() ? wish.wanted.getUnmasked().toShort() & 070 : wish.wanted.toShort();
        side.limit(new Path(null, null, file.path()), wanted, wish.originals);
      }

      @Override
      public void discard(Exception cause) {
        write.discard(cause);
      }
    };
  }

  private static IOException outsideMounts(String path) {
    String remedy =
        path.startsWith(TRINO_STAGING)
            ? ". Set hive.temporary-staging-directory-enabled=false in Trino's catalog"
            : "";
    return new IOException(path + " is not under a mount, so no store can hold its data" + remedy);
  }
}
