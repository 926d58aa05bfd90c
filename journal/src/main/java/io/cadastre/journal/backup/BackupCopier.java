package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Copies the backups of one folder, each with its manifest last. For one thread. */
final class BackupCopier {
  private static final Pattern ID = Pattern.compile("[0-9]{8}T[0-9]{6}Z-[0-9]{1,19}");

  /** Chunks that are queued at a time. */
  private static final int BATCH_CHUNKS = 1_024;

  private final CopyTransfer transfer;
  private final CopiedFolder held;
  private final String folder;
  private final Progress progress;

  BackupCopier(CopyTransfer transfer, CopiedFolder held, Progress progress) {
    this.transfer = transfer;
    this.held = held;
    this.folder = held.name();
    this.progress = progress;
  }

  /**
   * Copies the oldest backup first, because retention follows the order of arrival.
   *
   * @param sinceMillis older backups are left out, except for the newest few; otherwise each run
   *     would bring back what the last one has deleted
   * @return whether the source has a backup in this folder
   */
  boolean copyAll(long sinceMillis, CopyProblems problems) throws IOException {
    NavigableMap<String, RepositoryFiles.Entry> manifests = new TreeMap<>(BackupOrder.IDS);
    for (String id : BackupFolder.directories(transfer.source, folder)) {
      if (ID.matcher(id).matches()) {
        BackupFolder.manifestFile(transfer.source, folder, id)
            .ifPresent(file -> manifests.put(id, file));
      }
    }
    int newer = manifests.size();
    for (String id : manifests.keySet()) {
      if (--newer < Pruning.LEAST_KEPT
          || Manifest.createdMillis(id) >= sinceMillis
          || held.find(id).isPresent()) {
        problems.attempt("Backup " + id + " was not copied", () -> copy(id, manifests.get(id)));
      }
    }
    return !manifests.isEmpty();
  }

  private void copy(String id, RepositoryFiles.Entry manifest) throws IOException {
    String file = Backup.directory(folder, id) + "/" + manifest.name();
    Optional<CopiedFolder.Arrival> known = held.find(id);
    if (known.isPresent() && known.get().manifest().equals(manifest)) {
      // Even the modification times are equal, so this may be one file.
      transfer.requireSeparate();
    }
    if (known.isPresent() && !known.get().manifest().name().equals(manifest.name())) {
      throw transfer.refused(file, "differs from the manifest that was copied earlier");
    }
    if (known.isPresent()
        && known.get().backup().isWhole()
        && held.archivedChunk(known.get().backup()).isEmpty()) {
      return;
    }
    Backup backup = BackupFolder.read(transfer.source, folder, id, manifest).orElse(null);
    if (backup == null) {
      return;
    }
    if (!backup.isWhole()) {
      throw backup.state() == Backup.State.UNREADABLE
          ? new IOException(backup.problem())
          : new CopyTransfer.RefusedException(backup.problem());
    }
    try {
      byte[] content = transfer.require(file);
      copyChunks(backup);
      transfer.store(file, content);
    } catch (CopyTransfer.RefusedException | ChunkCursor.DamagedListException e) {
      // Pruning deletes the manifest first.
      if (BackupFolder.manifestFile(transfer.source, folder, id).isEmpty()) {
        return;
      }
      throw new CopyTransfer.RefusedException(e.getMessage());
    } catch (Manifest.NewerException e) {
      throw transfer.refused(file, "needs release " + e.getMessage() + "; upgrade this host");
    }
    held.add(backup);
    if (known.isPresent()) {
      transfer.warnings.add(
          "Backup "
              + id
              + " of the copy was damaged or archived, and has been repaired from the source");
    } else {
      transfer.backups.incrementAndGet();
    }
  }

  private void copyChunks(Backup backup) throws IOException {
    FileSet present = held.chunks();
    AtomicLong done = new AtomicLong();
    long all = backup.manifest().chunkCount();
    ChunkCursor cursor = new ChunkCursor(transfer.source, backup);
    while (cursor.hasNext()) {
      List<Manifest.Chunk> missing = new ArrayList<>();
      while (missing.size() < BATCH_CHUNKS && cursor.hasNext()) {
        Manifest.Chunk chunk = cursor.next();
        if (present.contains(backup.chunkFile(chunk), chunk.bytes())) {
          done.incrementAndGet();
        } else {
          missing.add(chunk);
        }
      }
      ChunkFiles.inParallel(
          missing,
          chunk -> {
            copyChunk(backup.chunkFile(chunk), chunk.bytes());
            progress.at("copying " + backup.id(), done.incrementAndGet(), all, "chunks");
          });
      missing.forEach(chunk -> present.add(backup.chunkFile(chunk), chunk.bytes()));
    }
    for (Manifest.ChunkList list : backup.manifest().chunkLists()) {
      String file = backup.file(list.id());
      if (ChunkFiles.size(transfer.copy, file).isEmpty() || !transfer.isIntact(file)) {
        transfer.store(file, transfer.require(file));
      }
    }
  }

  private void copyChunk(String file, long bytes) throws IOException {
    byte[] content = transfer.require(file);
    if (content.length != bytes) {
      throw transfer.refused(file, "has " + content.length + " bytes instead of " + bytes);
    }
    transfer.store(file, content);
    transfer.chunks.incrementAndGet();
  }
}
