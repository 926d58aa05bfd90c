package io.cadastre.journal.backup;

import io.cadastre.core.error.IoErrors;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * One listing of the backups and chunks of one Raft group. Manifests and chunk lists are large, so
 * they are read one at a time and not kept. Used by one thread.
 *
 * <p>The order of the requests matters. A writer creates the manifest last and pruning deletes it
 * first. So manifests are listed before the chunks and read after them, and a backup that is
 * completed or pruned meanwhile never appears to lack chunks.
 */
final class BackupFolder {
  private static final Pattern MANIFEST = Pattern.compile("[0-9a-f]{64}\\.json");

  private final RepositoryFiles files;
  private final String folder;
  private final NavigableMap<String, RepositoryFiles.Entry> manifests =
      new TreeMap<>(BackupOrder.IDS);
  private final FileSet chunks = new FileSet();

  /**
   * Lists the folder.
   *
   * @param folder with a slash at the end; empty if the repository is only this folder
   */
  BackupFolder(RepositoryFiles files, String folder) throws IOException {
    this.files = files;
    this.folder = folder;
    for (String id : directories(files, folder)) {
      manifestFile(files, folder, id).ifPresent(file -> manifests.put(id, file));
    }
    for (int format = 1; format <= Manifest.FORMAT && !manifests.isEmpty(); format++) {
      // A chunk in an archive storage class counts, because an operator may have retrieved it.
      ChunkFiles.list(files, folder, format, (path, entry) -> chunks.add(path, entry.bytes()));
    }
  }

  /** Names of the directories that may hold a backup, the oldest first. */
  static List<String> directories(RepositoryFiles files, String folder) throws IOException {
    return files.list(folder + Repository.BACKUPS).stream()
        .filter(RepositoryFiles.Entry::isDirectory)
        .map(RepositoryFiles.Entry::name)
        .sorted(BackupOrder.IDS)
        .toList();
  }

  static Optional<RepositoryFiles.Entry> manifestFile(
      RepositoryFiles files, String folder, String id) throws IOException {
    return files.list(Backup.directory(folder, id)).stream()
        .filter(BackupFolder::isManifest)
        .findFirst();
  }

  static boolean isManifest(RepositoryFiles.Entry file) {
    return !file.isDirectory() && MANIFEST.matcher(file.name()).matches();
  }

  /** Ids of the backups that have a manifest, the oldest first. */
  NavigableSet<String> ids() {
    return manifests.navigableKeySet();
  }

  /** Reads a listed backup's manifest, and checks nothing else; empty if it was deleted. */
  Optional<Backup> unchecked(String id) {
    return read(files, folder, id, manifests.get(id));
  }

  /**
   * Checks that the chunks of a backup are listed.
   *
   * @param visitor gets each chunk of the backup, also after one was found missing
   * @return the backup in its true state; without a manifest if not all of its chunks are known;
   *     empty if it was deleted
   * @throws IOException if a listing fails
   */
  Optional<Backup> check(Backup backup, Consumer<Manifest.Chunk> visitor) throws IOException {
    if (backup.manifest() == null) {
      return Optional.of(backup);
    }
    Manifest.Chunk missing = null;
    try {
      ChunkCursor cursor = new ChunkCursor(files, backup);
      while (cursor.hasNext()) {
        Manifest.Chunk chunk = cursor.next();
        visitor.accept(chunk);
        if (missing == null && !chunks.contains(backup.chunkFile(chunk), chunk.bytes())) {
          missing = chunk;
        }
      }
    } catch (Manifest.NewerException e) {
      return unknown(backup, Backup.State.NEWER, madeBy(e.getMessage()));
    } catch (ChunkCursor.DamagedListException e) {
      boolean isPruned = manifestFile(files, folder, backup.id()).isEmpty();
      return isPruned ? Optional.empty() : unknown(backup, Backup.State.BROKEN, e.getMessage());
    } catch (IOException e) {
      return unknown(
          backup, Backup.State.UNREADABLE, "a chunk list cannot be read: " + IoErrors.text(e));
    }
    return Optional.of(missing == null || !backup.isWhole() ? backup : lacking(backup, missing));
  }

  private Optional<Backup> unknown(Backup backup, Backup.State state, String problem) {
    return Optional.of(new Backup(folder, backup.clusterId(), backup.id(), null, state, problem));
  }

  private Backup lacking(Backup backup, Manifest.Chunk chunk) throws IOException {
    OptionalLong size = ChunkFiles.size(files, backup.chunkFile(chunk));
    String what =
        size.orElse(chunk.bytes()) == chunk.bytes()
            ? "is missing"
            : "has " + size.getAsLong() + " bytes instead of " + chunk.bytes();
    return backup.but(Backup.State.BROKEN, backup.damage(files, chunk, what));
  }

  /** Reads one backup without checking its chunks; empty if it has no manifest. */
  static Optional<Backup> read(RepositoryFiles files, String folder, String id) throws IOException {
    return manifestFile(files, folder, id).flatMap(file -> read(files, folder, id, file));
  }

  static Optional<Backup> read(
      RepositoryFiles files, String folder, String id, RepositoryFiles.Entry file) {
    String path = Backup.directory(folder, id) + "/" + file.name();
    String owner = folder.isEmpty() ? "" : folder.substring(0, folder.length() - 1);
    Backup unread = new Backup(folder, owner, id, null, Backup.State.BROKEN, "");
    String subject = "the manifest " + files.place(path);
    try {
      if (file.bytes() > RepositoryFiles.MAX_BYTES) {
        throw new IllegalArgumentException("it exceeds the maximum size of a manifest");
      }
      return ListedFile.read(files, path).map(content -> parse(unread, file.name(), content));
    } catch (Manifest.NewerException e) {
      return Optional.of(unread.but(Backup.State.NEWER, madeBy(e.getMessage())));
    } catch (IllegalArgumentException e) {
      return Optional.of(
          unread.but(Backup.State.BROKEN, subject + " is damaged: " + e.getMessage()));
    } catch (IOException e) {
      return Optional.of(
          unread.but(Backup.State.UNREADABLE, subject + " cannot be read: " + IoErrors.text(e)));
    }
  }

  private static Backup parse(Backup unread, String name, byte[] content) {
    if (!name.equals(Sha256.of(content) + ".json")) {
      throw new IllegalArgumentException("its SHA-256 does not match its name");
    }
    Manifest manifest = Manifest.of(new String(content, StandardCharsets.UTF_8));
    String folder = unread.folder();
    if (!manifest.id().equals(unread.id())
        || !(folder.isEmpty() || folder.equals(manifest.source().groupId() + "/"))) {
      throw new IllegalArgumentException("it is the manifest of another backup");
    }
    Backup whole = Backup.whole(folder, manifest);
    return manifest.source().formatLevel() > FormatVersion.LEVEL
        ? whole.but(Backup.State.NEWER, madeBy(manifest.source().release()))
        : whole;
  }

  private static String madeBy(String release) {
    return "it was created by release " + release + ", which is newer than this release";
  }
}
