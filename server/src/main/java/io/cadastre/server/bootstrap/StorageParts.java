package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StorageLock;
import io.cadastre.journal.raft.storage.StoreSwap;
import io.cadastre.journal.raft.storage.StoredMembers;
import io.cadastre.journal.store.NativeLibrary;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** This master's locked storage directory, with its identity and its inode store. */
record StorageParts(StorageDirectory directory, NodeIdentity identity, RocksInodeStore store) {
  /**
   * Opens the storage, and adds its lock and its inode store to {@code opened}.
   *
   * @throws MetadataException if the storage does not allow a start
   */
  static StorageParts open(
      Configuration configuration,
      String name,
      Journals journals,
      FatalHandler fatal,
      OpenResources opened) {
    Path storage = configuration.get(ConfigKeys.MASTER_STORAGE_DIR);
    NodeIdentity identity = NodeIdentity.load(storage, name);
    EpochParts.requireNotSuperseded(storage, fatal);
    opened.add(StorageLock.acquire(storage));
    StorageDirectory directory = new StorageDirectory(storage);
    StoreSwap.complete(directory, identity.groupId());
    if (identity.joined() && !journals.hasLog(directory.raft())) {
      throw new MetadataException(
              ErrorCode.CORRUPT,
              "This master has been part of the cluster, but its Raft log is missing. It cannot"
                  + " vote safely without its log; see \"Lost disk\" in docs/operating/recovery.md")
          .with("directory", directory.raft());
    }
    if (!identity.joins() && !StoredMembers.areKnown(directory.raft(), identity.groupId())) {
      checkInitialVoters(configuration.get(ConfigKeys.CLUSTER_MEMBERS));
    }
    NativeLibrary.load(directory.nativeLibraries());
    RocksInodeStore store =
        opened.add(RocksInodeStore.open(directory.store(), StoreSettings.of(configuration)));
    opened.add(store::sync);
    store.onFailure(failure ->
        fatal.halt(
            "The inode store has failed. Check the disk, then restart this master", failure));
    return new StorageParts(directory, identity, store);
  }

  /** In a new or restored cluster, every configured master becomes a voter. */
  private static void checkInitialVoters(ClusterMembers members) {
    if (members.size() > ClusterMembers.MAX_VOTERS) {
      throw MetadataException.invalid(
          ConfigKeys.CLUSTER_MEMBERS.name(),
          "lists "
              + members.size()
              + " masters, but a new cluster starts with at most "
              + ClusterMembers.MAX_VOTERS
              + " voters. List only the voters, and add the other masters later with `cadastre"
              + " quorum add --reader`");
    }
  }

  String clusterId() {
    return identity.clusterId().toString();
  }

  String groupId() {
    return identity.groupId().toString();
  }

  /** For sorting and for deletes that wait; made if it is missing. */
  Path spillDirectory() {
    Path spill = directory.path().resolve("spill");
    try {
      return Files.createDirectories(spill);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot create " + spill, e);
    }
  }
}
