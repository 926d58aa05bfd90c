package io.cadastre.journal.raft.storage;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.snapshot.CheckpointManifest;
import io.cadastre.journal.snapshot.DirectoryTree;
import io.cadastre.journal.snapshot.IncomingCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a fetched checkpoint in the place of the store, before store and log are opened. Each step
 * can be the last one of a process: the next start finds by what is there how far it got, and goes
 * on. The vote of this member stays as it is.
 *
 * <ol>
 *   <li>`store` becomes `store.old`.
 *   <li>`incoming/store` becomes `store`.
 *   <li>The log's segments go; the checkpoint's entry and members take their place.
 *   <li>`incoming/ready` goes: the swap is done. What is left over is deleted.
 * </ol>
 *
 * <p>The swap happens only if this member's log ends at or before the checkpoint, so it discards no
 * acknowledged entry.
 */
public final class StoreSwap {
  private static final Logger LOG = LoggerFactory.getLogger(StoreSwap.class);

  private final StorageDirectory storage;
  private final IncomingCheckpoint incoming;
  private final Path log;
  private final UUID group;
  private final Runnable step;

  /**
   * @param step runs before each change on the disk
   */
  StoreSwap(StorageDirectory storage, UUID group, Runnable step) {
    this.storage = storage;
    this.incoming = storage.incoming();
    this.log = storage.raft().resolve(group.toString()).resolve("current");
    this.group = group;
    this.step = step;
  }

  /**
   * Does what is left to do; nothing if no checkpoint is ready.
   *
   * @throws MetadataException CORRUPT if the log cannot be read
   */
  public static void complete(StorageDirectory storage, UUID group) {
    try {
      new StoreSwap(storage, group, () -> {}).run();
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "Cannot replace the inode store with the downloaded checkpoint ("
                  + IoErrors.text(e)
                  + "). Check the disk, then restart this master to resume",
              e)
          .with("directory", storage.path());
    }
  }

  /** Whether a master was stopped between two steps: store and log may not fit together then. */
  public static boolean isUnderWay(StorageDirectory storage) {
    return Files.exists(storage.incoming().ready()) && Files.exists(storage.oldStore());
  }

  void run() throws IOException {
    Optional<CheckpointManifest> ready = incoming.waiting();
    if (ready.isPresent()) {
      if (isFirstStep() && !covers(ready.get())) {
        discard();
        return;
      }
      swapStores();
      replaceLog(ready.get());
      step.run();
      Files.delete(incoming.ready());
      DirectoryTree.sync(incoming.path());
      LOG.info(
          "Replaced the inode store with the checkpoint from {} at index {}",
          ready.get().node(),
          ready.get().index());
      step.run();
    }
    if (!incoming.isFetching() && Files.exists(incoming.path())) {
      DirectoryTree.delete(incoming.path());
    }
    if (Files.exists(storage.oldStore())) {
      step.run();
      DirectoryTree.delete(storage.oldStore());
    }
  }

  private boolean isFirstStep() {
    return Files.exists(incoming.store())
        && (Files.exists(storage.store()) || !Files.exists(storage.oldStore()));
  }

  /**
   * Whether the log has nothing behind the checkpoint. Else this member may have acknowledged an
   * entry that would be gone.
   */
  private boolean covers(CheckpointManifest checkpoint) throws IOException {
    LogSegments own = LogSegments.of(storage.raft(), group);
    long end = own.segments().isEmpty() ? -1 : LogEnd.of(own, -1).index();
    if (end > checkpoint.index()) {
      LOG.warn(
          "Discarding the checkpoint from {} at index {}: this master's log already reaches index"
              + " {}",
          checkpoint.node(),
          checkpoint.index(),
          end);
    }
    return end <= checkpoint.index();
  }

  private void discard() throws IOException {
    Files.delete(incoming.ready());
    DirectoryTree.sync(incoming.path());
    DirectoryTree.delete(incoming.path());
  }

  private void swapStores() throws IOException {
    if (!Files.exists(incoming.store())) {
      return;
    }
    if (Files.exists(storage.store())) {
      // With a store in its place, an old one is left over from another time.
      DirectoryTree.delete(storage.oldStore());
      step.run();
      Files.move(storage.store(), storage.oldStore(), StandardCopyOption.ATOMIC_MOVE);
      DirectoryTree.sync(storage.path());
    }
    step.run();
    Files.move(incoming.store(), storage.store(), StandardCopyOption.ATOMIC_MOVE);
    DirectoryTree.sync(storage.path());
    DirectoryTree.sync(incoming.path());
  }

  private void replaceLog(CheckpointManifest checkpoint) throws IOException {
    if (!Files.exists(incoming.lastEntry())) {
      return;
    }
    Files.createDirectories(log);
    try (Stream<Path> files = Files.list(log)) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().startsWith("log_")) {
          step.run();
          Files.delete(file);
        }
      }
    }
    step.run();
    Files.copy(
        incoming.configuration(),
        log.resolve("raft-meta.conf.tmp"),
        StandardCopyOption.REPLACE_EXISTING);
    DirectoryTree.sync(log.resolve("raft-meta.conf.tmp"));
    Files.move(
        log.resolve("raft-meta.conf.tmp"),
        log.resolve("raft-meta.conf"),
        StandardCopyOption.ATOMIC_MOVE);
    step.run();
    Files.move(
        incoming.lastEntry(),
        log.resolve(OneEntryLog.name(checkpoint.index())),
        StandardCopyOption.ATOMIC_MOVE);
    DirectoryTree.sync(log);
    DirectoryTree.sync(incoming.path());
  }
}
