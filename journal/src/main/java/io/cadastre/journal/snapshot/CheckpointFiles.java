package io.cadastre.journal.snapshot;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreException;
import io.cadastre.journal.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts a checkpoint together from what a lender sends and from files that are here already. Each
 * part has a checksum, each file a hash, and in the end RocksDB reads every block. Between {@link
 * #begin} and {@link #finish}, several threads may fetch a file each.
 */
public final class CheckpointFiles {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointFiles.class);
  private static final StoreSettings SMALL = new StoreSettings(1 << 20, 1 << 20, 1 << 20);
  private static final int ATTEMPTS = 3;

  /** Thrown when the disk has too little room; nobody else can help. */
  static final class NoRoomException extends IOException {
    private static final long serialVersionUID = 1L;

    NoRoomException(String text) {
      super(text);
    }
  }

  /**
   * The disk that a checkpoint comes to.
   *
   * @param free its usable bytes
   * @param least bytes that must stay free
   */
  public record Room(LongSupplier free, long least) {}

  private final IncomingCheckpoint incoming;
  private final Path store;
  private final StorePosition own;
  private final TransferRate rate;
  private final Room room;
  // Hashes of files that are complete and were read back.
  private final Set<String> whole = ConcurrentHashMap.newKeySet();
  // Those that were damaged when they were complete.
  private final Set<String> damaged = ConcurrentHashMap.newKeySet();
  private final AtomicLong missingBytes = new AtomicLong();
  private CheckpointManifest manifest;

  /**
   * @param storage this member's storage directory
   * @param store directory of its store, which goes on meanwhile
   * @param own whose store that is
   */
  public CheckpointFiles(
      Path storage, Path store, StorePosition own, TransferRate rate, Room room) {
    this.incoming = new IncomingCheckpoint(storage.resolve(IncomingCheckpoint.NAME));
    this.store = store;
    this.own = own;
    this.rate = rate;
    this.room = room;
  }

  IncomingCheckpoint incoming() {
    return incoming;
  }

  /**
   * Looks what of a checkpoint is here already.
   *
   * @throws MetadataException CORRUPT if it is of another cluster or an earlier life of this one,
   *     or of a newer release
   * @throws NoRoomException if the rest would not fit
   */
  void begin(CheckpointManifest next) throws IOException, InterruptedException {
    requireOurs(next);
    manifest = next;
    Map<String, Long> wanted = new HashMap<>();
    next.files().forEach(file -> wanted.put(file.sha256(), file.bytes()));
    Files.createDirectories(incoming.parts());
    Files.deleteIfExists(incoming.ready());
    sortParts(wanted);
    adopt(incoming.store(), wanted);
    adopt(store, wanted);
    DirectoryTree.delete(incoming.store());
    missingBytes.set(next.bytes() - held());
    requireRoom();
    IncomingCheckpoint.write(incoming.manifest(), next.toProto().toByteArray());
  }

  private void requireOurs(CheckpointManifest next) {
    if (!own.groupId().isEmpty() && !next.groupId().equals(own.groupId())) {
      throw refused(next, "The checkpoint belongs to another cluster")
          .with("cluster", next.groupId())
          .with("expected", own.groupId());
    }
    if (next.epoch() < own.epoch()) {
      throw refused(next, "The checkpoint belongs to an earlier epoch of this cluster")
          .with("epoch", next.epoch())
          .with("expected", own.epoch());
    }
    if (next.formatLevel() > FormatVersion.LEVEL) {
      throw refused(next, "The checkpoint has a format level that this release does not know")
          .with("level", next.formatLevel())
          .with("known", FormatVersion.LEVEL);
    }
  }

  private static MetadataException refused(CheckpointManifest checkpoint, String why) {
    return new MetadataException(ErrorCode.CORRUPT, why + "; the inode store is unchanged")
        .with("node", checkpoint.node());
  }

  /** Keeps of what has come what is wanted and, if complete, as it was sent. */
  private void sortParts(Map<String, Long> wanted) throws IOException, InterruptedException {
    List<Path> unchecked = new ArrayList<>();
    try (Stream<Path> parts = Files.list(incoming.parts())) {
      for (Path part : parts.toList()) {
        String hash = part.getFileName().toString();
        Long bytes = wanted.get(hash);
        long size = Files.size(part);
        if (bytes == null || size > bytes) {
          Files.delete(part);
          whole.remove(hash);
        } else if (size == bytes && !whole.contains(hash)) {
          unchecked.add(part);
        }
      }
    }
    Workers.forEach(
        "checkpoint-check",
        FileHashes.threads(),
        unchecked,
        part -> check(part, part.getFileName().toString()));
    for (Map.Entry<String, Long> file : wanted.entrySet()) {
      if (file.getValue() == 0 && whole.add(file.getKey())) {
        Files.write(incoming.parts().resolve(file.getKey()), new byte[0]);
      }
    }
  }

  /** Reads a complete file back; one that is damaged is deleted, to be fetched again. */
  private boolean check(Path part, String hash) throws IOException {
    if (Sha256.of(part).equals(hash)) {
      DirectoryTree.sync(part);
      whole.add(hash);
      return true;
    }
    LOG.warn("Checkpoint file {} is damaged; fetching it again", part);
    Files.delete(part);
    return false;
  }

  /** Links files of the same content; their names say nothing. */
  private void adopt(Path directory, Map<String, Long> wanted) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    Set<Long> sizes = new HashSet<>();
    wanted.forEach((hash, bytes) -> {
      if (!whole.contains(hash)) {
        sizes.add(bytes);
      }
    });
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(path -> isRows(path)).toList()) {
        if (sizes.contains(Files.size(file))) {
          String hash = Sha256.of(file);
          if (wanted.containsKey(hash) && whole.add(hash)) {
            Path part = incoming.parts().resolve(hash);
            Files.deleteIfExists(part);
            Files.createLink(part, file);
          }
        }
      }
    }
  }

  private static boolean isRows(Path file) {
    return file.getFileName().toString().endsWith(RocksInodeStore.ROWS);
  }

  private void requireRoom() throws IOException {
    long needed = Math.max(0, missingBytes.get());
    long free = room.free().getAsLong();
    if (free - needed < room.least()) {
      throw new NoRoomException(
          "Not enough disk space for the checkpoint: "
              + needed
              + " bytes remain to be fetched, "
              + free
              + " are free, and "
              + room.least()
              + " must stay free (cadastre.master.disk.free.min)");
    }
  }

  /** Bytes of the checkpoint that are here. */
  long held() throws IOException {
    long held = 0;
    for (CheckpointManifest.File file : manifest.files()) {
      held += size(file);
    }
    return held;
  }

  private long size(CheckpointManifest.File file) throws IOException {
    if (whole.contains(file.sha256())) {
      return file.bytes();
    }
    Path part = incoming.parts().resolve(file.sha256());
    return Files.exists(part) ? Files.size(part) : 0;
  }

  boolean isWhole(CheckpointManifest.File file) {
    return whole.contains(file.sha256());
  }

  /**
   * Fetches the next part of a file, and reads the file back behind its last one.
   *
   * @return bytes that came
   * @throws MetadataException CORRUPT if the lender does not have the file as its manifest says
   */
  int fetchPart(CheckpointLender lender, CheckpointManifest.File file)
      throws IOException, InterruptedException {
    Path part = incoming.parts().resolve(file.sha256());
    long offset = size(file);
    int length = (int) Math.min(CheckpointSource.MAX_PART_BYTES, file.bytes() - offset);
    if (offset == 0) {
      requireRoom();
    }
    rate.take(length);
    byte[] data = checked(lender, file, offset, length);
    Files.write(part, data, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    missingBytes.addAndGet(-length);
    if (offset + length == file.bytes()
        && !check(part, file.sha256())
        && !damaged.add(file.sha256())) {
      throw damaged(lender, file, "its content does not match the manifest");
    }
    return length;
  }

  private byte[] checked(
      CheckpointLender lender, CheckpointManifest.File file, long offset, int length) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      CheckpointLender.Part part = lender.read(manifest.id(), file.name(), offset, length);
      CRC32C checksum = new CRC32C();
      checksum.update(part.data());
      if (part.data().length == length && (int) checksum.getValue() == part.checksum()) {
        return part.data();
      }
      LOG.warn(
          "Received a damaged part of file {} from {} (offset {}); fetching it again",
          file.name(),
          lender.node(),
          offset);
    }
    throw damaged(lender, file, "its parts repeatedly arrive damaged");
  }

  private static MetadataException damaged(
      CheckpointLender lender, CheckpointManifest.File file, String why) {
    return new MetadataException(ErrorCode.CORRUPT, "A file of the checkpoint is damaged: " + why)
        .with("node", lender.node())
        .with("file", file.name());
  }

  /**
   * Puts the files in their places, reads all of the store, and says that it is ready.
   *
   * @param checked gets the size of each file that has been read, on any thread
   * @throws MetadataException CORRUPT if the lender's store is damaged
   */
  void finish(LongConsumer checked) throws IOException, InterruptedException {
    Path made = incoming.store();
    DirectoryTree.delete(made);
    Files.createDirectories(made);
    Files.deleteIfExists(incoming.lastEntry());
    for (CheckpointManifest.File file : manifest.files()) {
      boolean entry = file.name().equals(CheckpointManifest.LAST_ENTRY);
      Files.createLink(
          entry ? incoming.lastEntry() : made.resolve(file.name()),
          incoming.parts().resolve(file.sha256()));
    }
    try {
      Workers.forEach(
          "checkpoint-check",
          FileHashes.threads(),
          manifest.files(),
          file -> {
            if (file.name().endsWith(RocksInodeStore.ROWS)) {
              RocksInodeStore.verifyFile(made.resolve(file.name()));
            }
            checked.accept(file.bytes());
          });
      IncomingCheckpoint.write(incoming.configuration(), configuration(made));
    } catch (StoreException | MetadataException e) {
      // Every file is as the lender has it, so none of them is worth keeping.
      whole.clear();
      DirectoryTree.delete(incoming.path());
      throw new MetadataException(
              ErrorCode.CORRUPT,
              "The inode store in the checkpoint is damaged: " + e.getMessage(),
              e)
          .with("node", manifest.node());
    }
    DirectoryTree.sync(made);
    DirectoryTree.delete(incoming.parts());
    Files.move(incoming.manifest(), incoming.ready(), StandardCopyOption.ATOMIC_MOVE);
    DirectoryTree.sync(incoming.path());
  }

  private byte[] configuration(Path made) {
    try (RocksInodeStore copy = RocksInodeStore.openReadOnly(made, SMALL)) {
      StorePosition position = StorePosition.of(copy);
      if (position.index() != manifest.index()
          || position.term() != manifest.term()
          || !position.groupId().equals(manifest.groupId())
          || position.configuration() == null) {
        throw refused(manifest, "The state in the checkpoint does not match its manifest")
            .with("index", position.index())
            .with("expected", manifest.index());
      }
      return position.configuration();
    }
  }
}
