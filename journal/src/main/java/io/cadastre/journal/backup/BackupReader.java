package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.journal.store.RocksInodeLoader;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Reads all of a backup: to check it, or to make an inode store of it. For one thread. */
public final class BackupReader {
  /**
   * Bounds of the rows, unpacked, in one file of the restored store. A billion rows give about 450
   * files, and a small backup still gives each thread several.
   */
  private static final long MIN_FILE_BYTES = 64L << 20;

  private static final long MAX_FILE_BYTES = 512L << 20;
  private static final int FILES = 64;

  /** Even with fewer cores, so many threads are needed to hide the latency of a store. */
  private static final int MIN_THREADS = 4;

  /**
   * A chunk to read.
   *
   * @param nextKey the first key of the next chunk of its family; null if there is none
   */
  private record Piece(Manifest.Chunk chunk, byte[] nextKey) {}

  private final int threads = Math.max(MIN_THREADS, Workers.allCores());
  private final Repository repository;
  private final Backup backup;
  private final Progress progress;
  private final AtomicLong rows = new AtomicLong();

  /**
   * @param backup a whole one of this repository
   */
  public BackupReader(Repository repository, Backup backup, Progress progress) {
    this.repository = repository;
    this.backup = backup;
    this.progress = progress;
  }

  /**
   * Reads every file and checks it, every row, and the state hash. Needs no room on a disk.
   *
   * @throws MetadataException CORRUPT, naming the file that is damaged
   */
  public void verify() {
    MessageDigest digest = Sha256.digest();
    ChunkCursor chunks = new ChunkCursor(repository.files(), backup);
    Deque<Future<ChunkReader>> ahead = new ArrayDeque<>();
    try (Workers workers = new Workers("backup-read", threads)) {
      while (chunks.hasNext() || !ahead.isEmpty()) {
        if (chunks.hasNext() && ahead.size() < threads) {
          Piece piece = next(chunks);
          ahead.addLast(workers.submit(() -> read(piece, "checking", (key, value) -> {})));
        } else {
          Workers.await(ahead.removeFirst()).digest(digest);
        }
      }
    } catch (IOException e) {
      throw repository.failed(backup, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MetadataException(ErrorCode.UNAVAILABLE, "The check was interrupted", e);
    }
    requireSame(new StateHash(Sha256.hex(digest.digest()), rows.get()));
  }

  private static Piece next(ChunkCursor chunks) throws IOException {
    Manifest.Chunk chunk = chunks.next();
    boolean continues = chunks.hasNext() && chunks.peek().family() == chunk.family();
    return new Piece(chunk, continues ? HexFormat.of().parseHex(chunks.peek().firstKey()) : null);
  }

  private ChunkReader read(Piece piece, String activity, ChunkReader.Rows sink) {
    ChunkReader reader = repository.chunk(backup, piece.chunk());
    try {
      reader.read(piece.nextKey(), sink);
    } catch (IOException e) {
      throw repository.damaged(backup, piece.chunk(), e);
    }
    progress.at(activity, rows.addAndGet(piece.chunk().rows()), backup.manifest().hash().rows());
    return reader;
  }

  private void requireSame(StateHash found) {
    StateHash recorded = backup.manifest().hash();
    if (!found.equals(recorded)) {
      throw new MetadataException(
              ErrorCode.CORRUPT,
              "Backup " + backup.id() + " does not match the state hash in its manifest")
          .with("recorded", recorded.hash())
          .with("found", found.hash());
    }
  }

  /**
   * Makes an inode store that has all rows but those of `state`, reads it back and compares the
   * state hash.
   *
   * @param directory must be empty or missing
   * @return the store; the caller closes it
   * @throws MetadataException CORRUPT, naming the file that is damaged
   */
  public RocksInodeStore load(Path directory, StoreSettings settings)
      throws IOException, InterruptedException {
    RocksInodeLoader loader =
        new RocksInodeLoader(directory, settings, backup.manifest().source().formatLevel());
    boolean loaded = false;
    try {
      loadAll(loader);
      RocksInodeStore store = loader.finish();
      requireSame(StateHash.of(store, done -> progress.at("reading back", done, rows.get())));
      loaded = true;
      return store;
    } finally {
      if (!loaded) {
        loader.abandon();
      }
    }
  }

  private void loadAll(RocksInodeLoader loader) throws InterruptedException {
    ChunkCursor chunks = new ChunkCursor(repository.files(), backup);
    long fileBytes = fileBytes(backup.manifest().plainBytes());
    try {
      Workers.drain(
          "restore", threads, () -> nextFile(chunks, fileBytes), pieces -> load(loader, pieces));
    } catch (IOException e) {
      throw repository.failed(backup, e);
    }
  }

  static long fileBytes(long plainBytes) {
    return Math.max(MIN_FILE_BYTES, Math.min(MAX_FILE_BYTES, plainBytes / FILES));
  }

  /** The chunks for the next file of the store. */
  private static Optional<List<Piece>> nextFile(ChunkCursor chunks, long fileBytes)
      throws IOException {
    List<Piece> pieces = new ArrayList<>();
    long bytes = 0;
    while (chunks.hasNext() && bytes < fileBytes) {
      Piece piece = next(chunks);
      pieces.add(piece);
      bytes += piece.chunk().plainBytes();
      if (piece.nextKey() == null) {
        break;
      }
    }
    return pieces.isEmpty() ? Optional.empty() : Optional.of(pieces);
  }

  private void load(RocksInodeLoader loader, List<Piece> pieces) throws InterruptedException {
    try (RocksInodeLoader.SortedFile file = loader.file(pieces.get(0).chunk().family())) {
      for (Piece piece : pieces) {
        if (Thread.interrupted()) {
          throw new InterruptedException("the restore has failed or was cancelled");
        }
        read(piece, "loading", file::put);
      }
      file.finish();
    }
  }
}
