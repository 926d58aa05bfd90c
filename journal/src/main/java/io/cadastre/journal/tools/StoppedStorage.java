package io.cadastre.journal.tools;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.storage.LogSegments;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StorageLock;
import io.cadastre.journal.raft.storage.StoreSwap;
import io.cadastre.journal.store.NativeLibrary;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The storage directory of a master that does not run, locked while a tool looks at it. */
final class StoppedStorage implements AutoCloseable {
  static final StoreSettings SETTINGS = StoreSettings.offline();

  private final StorageDirectory directory;
  private final NodeIdentity identity;
  private final StorageLock lock;

  private StoppedStorage(StorageDirectory directory, NodeIdentity identity, StorageLock lock) {
    this.directory = directory;
    this.identity = identity;
    this.lock = lock;
  }

  /**
   * @throws MetadataException UNAVAILABLE if its store is being replaced, BUSY if a master runs on
   *     it, INVALID_ARGUMENT or CORRUPT if it has no identity
   */
  static StoppedStorage open(Path storage) {
    if (Files.isDirectory(storage)) {
      // Before the lock makes its file: the directory may be anybody's.
      NodeIdentity.read(storage);
    }
    StorageLock lock = StorageLock.acquire(storage);
    try {
      StorageDirectory directory = new StorageDirectory(storage);
      if (StoreSwap.isUnderWay(directory)) {
        throw new MetadataException(
                ErrorCode.UNAVAILABLE,
                "This master was stopped while it was replacing its inode store with a downloaded"
                    + " checkpoint. Start the master to resume")
            .with("directory", storage);
      }
      return new StoppedStorage(directory, NodeIdentity.read(storage), lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  NodeIdentity identity() {
    return identity;
  }

  LogSegments log() {
    try {
      return LogSegments.of(directory.raft(), identity.groupId());
    } catch (IOException e) {
      throw unlisted(e);
    }
  }

  private MetadataException unlisted(IOException e) {
    return new MetadataException(
            ErrorCode.CORRUPT, "The Raft log cannot be listed: " + IoErrors.text(e), e)
        .with("directory", directory.raft());
  }

  /**
   * @throws MetadataException CORRUPT if the log of another cluster is there
   */
  void requireNoForeignLog() {
    try {
      LogSegments.requireNoForeign(directory.raft(), identity.groupId());
    } catch (IOException e) {
      throw unlisted(e);
    }
  }

  boolean hasStore() {
    return hasStore(directory);
  }

  static boolean hasStore(StorageDirectory directory) {
    loadRocksDb(directory);
    return RocksInodeStore.isStore(directory.store());
  }

  /** The store, for reading only; close it. */
  RocksInodeStore openStore() {
    return openStore(directory);
  }

  /** The same for a storage that no master uses. */
  static RocksInodeStore openStore(StorageDirectory directory) {
    loadRocksDb(directory);
    return RocksInodeStore.openReadOnly(directory.store(), SETTINGS);
  }

  /**
   * Must precede any use of {@link RocksInodeStore}, whose initialization would load the library
   * from the temporary directory. That directory may be mounted {@code noexec}.
   */
  private static void loadRocksDb(StorageDirectory directory) {
    if (Files.isDirectory(directory.nativeLibraries())) {
      NativeLibrary.load(directory.nativeLibraries());
    }
  }

  @Override
  public void close() {
    lock.close();
  }
}
