package io.cadastre.journal.raft.storage;

import io.cadastre.journal.snapshot.DirectoryTree;
import io.cadastre.journal.snapshot.StorePosition;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The members in force, in the store: a copy of it says who they are. The applier notes them; what
 * an earlier release has applied, and not noted, is known to Raft.
 *
 * <p>Each configuration is written together with the applied index, because a checkpoint with an
 * outdated membership could elect a second leader.
 */
public final class StoredMembers {
  private StoredMembers() {}

  /** Whether Raft has stored a member list. A newly formatted or restored storage has none. */
  public static boolean areKnown(Path raftDirectory, UUID group) {
    return Files.exists(raftConfiguration(raftDirectory, group));
  }

  private static Path raftConfiguration(Path raftDirectory, UUID group) {
    return raftDirectory.resolve(group.toString()).resolve("current/raft-meta.conf");
  }

  /**
   * Copies the members to the inode store if it lacks them, or back to Raft's file if that is
   * empty. Ratis 3.3.0 leaves an empty file on a full disk. Call this before Raft starts.
   */
  public static void complete(RocksInodeStore store, Path raftDirectory, UUID group)
      throws IOException {
    Path file = raftConfiguration(raftDirectory, group);
    if (!Files.exists(file)) {
      return;
    }
    StorePosition position = StorePosition.of(store);
    if (Files.size(file) == 0 && position.configuration() != null) {
      // A later list is still in the log, from which Ratis reads it.
      Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
      Files.write(temporary, position.configuration());
      DirectoryTree.sync(temporary);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }
    LogEntryProto known = LogEntryProto.parseFrom(Files.readAllBytes(file));
    long noted =
        position.configuration() == null
            ? -1
            : LogEntryProto.parseFrom(position.configuration()).getIndex();
    // A later one is still to be applied.
    if (known.hasConfigurationEntry()
        && known.getIndex() > noted
        && known.getIndex() <= position.index()) {
      StoreBatch batch = new StoreBatch(store);
      batch.put(Family.STATE, StateKeys.CONFIGURATION, known.toByteArray());
      batch.commit();
    }
  }
}
