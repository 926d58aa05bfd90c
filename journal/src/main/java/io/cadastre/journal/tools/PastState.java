package io.cadastre.journal.tools;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.snapshot.DirectoryTree;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;

/**
 * The whole namespace at a restore point, as an inode store in a scratch directory. The directory
 * holds one state, which the next command reuses if it wants the same one. Losing it costs only
 * time. One process uses it at a time, and only its user can read it.
 */
public final class PastState implements AutoCloseable {
  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rwx------");

  private final Path directory;
  private final Path rows;

  /** Names the state in {@link #rows}; written once that is complete. */
  private final Path marker;

  private final FileChannel lock;
  private RocksInodeStore store;

  private PastState(Path directory) throws IOException {
    this.directory = directory;
    this.rows = directory.resolve("state");
    this.marker = directory.resolve("complete");
    this.lock =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /**
   * Builds the state in a subdirectory of {@code scratch}, unless it is already there.
   *
   * @throws MetadataException BUSY if another command uses the directory; CORRUPT if the backup or
   *     the archived log is damaged
   * @throws UncheckedIOException if the directory cannot be used, or its disk has too little space
   */
  public static PastState open(
      Repository repository, RestorePlan plan, Path scratch, Progress progress)
      throws InterruptedException {
    try {
      PastState state = new PastState(privateDirectory(scratch));
      try {
        state.lock();
        state.load(repository, plan, progress);
        return state;
      } finally {
        if (state.store == null) {
          state.close();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The name is predictable, and the scratch directory may be shared with other users. */
  private static Path privateDirectory(Path scratch) throws IOException {
    Path probe = Files.createTempFile(scratch, "cadastre-restore-", null);
    UserPrincipal user = Files.getOwner(probe);
    Files.delete(probe);
    Path directory = scratch.resolve("cadastre-restore-" + user.getName());
    try {
      return Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PRIVATE));
    } catch (FileAlreadyExistsException e) {
      PosixFileAttributes found =
          Files.readAttributes(directory, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!found.isDirectory()
          || !found.owner().equals(user)
          || !found.permissions().equals(PRIVATE)) {
        throw new IOException(
            directory + " is not a private directory of this user; pass another --work-dir");
      }
      return directory;
    }
  }

  private void lock() throws IOException {
    FileLock held;
    try {
      held = lock.tryLock();
    } catch (OverlappingFileLockException e) {
      held = null;
    }
    if (held == null) {
      throw new MetadataException(
          ErrorCode.BUSY,
          "Another restore is using " + directory + "; wait for it, or pass another --work-dir");
    }
  }

  private void load(Repository repository, RestorePlan plan, Progress progress)
      throws IOException, InterruptedException {
    String name =
        plan.backup().manifest().source().groupId() + " " + plan.stateIndex() + " " + plan.millis();
    if (Files.exists(marker) && Files.readString(marker).equals(name) && reopen(plan)) {
      return;
    }
    delete();
    requireSpace(plan);
    try {
      try (RocksInodeStore built = Replay.load(repository, plan, rows, progress)) {
        built.sync();
      }
      Files.writeString(marker, name);
    } finally {
      if (!Files.exists(marker)) {
        DirectoryTree.delete(rows);
      }
    }
    store = RocksInodeStore.openReadOnly(rows, StoppedStorage.SETTINGS);
  }

  /** False if files are missing: hosts clean up their temporary directories. */
  private boolean reopen(RestorePlan plan) {
    try {
      store = RocksInodeStore.openReadOnly(rows, StoppedStorage.SETTINGS);
    } catch (StoreException | MetadataException e) {
      return false;
    }
    // A store that has lost its write-ahead log opens at an earlier index.
    if (StoredState.of(store).appliedIndex() != plan.end()) {
      store.close();
      store = null;
    }
    return store != null;
  }

  private void requireSpace(RestorePlan plan) throws IOException {
    long needed = JournalRestore.neededBytes(plan);
    long free = Files.getFileStore(directory).getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "not enough disk space: about "
              + needed
              + " bytes are needed, and "
              + free
              + " are free; pass another --work-dir");
    }
  }

  public Path directory() {
    return directory;
  }

  /** Valid until this state is discarded or closed. */
  public RowReader rows() {
    return store;
  }

  /** Deletes the state from the disk. */
  public void discard() {
    store.close();
    store = null;
    try {
      delete();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void delete() throws IOException {
    Files.deleteIfExists(marker);
    DirectoryTree.delete(rows);
  }

  @Override
  public void close() {
    try (lock) {
      if (store != null) {
        store.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
