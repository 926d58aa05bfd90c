package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.RowBlock;
import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.journal.snapshot.Workers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;

/**
 * Cuts rows into chunks, and compresses and uploads several chunks at a time. The one thread that
 * adds rows waits when all buffers or uploads are taken, so memory does not grow.
 */
final class ChunkSaver implements AutoCloseable {
  /** Uploads in flight beyond one for each compressing thread, to hide a store's latency. */
  private static final int EXTRA_UPLOADS = 3;

  /** As many requests as a repository in a store allows. */
  private static final int MAX_UPLOADS = 8;

  private record Packed(Manifest.Chunk chunk, byte[] file) {}

  private record Saved(Manifest.Chunk chunk, ChunkUploader.Outcome outcome) {}

  private final ChunkUploader uploader;
  private final ChunkCatalog catalog;
  private final Workers compressors;
  private final Workers uploads;
  private final BlockingQueue<RowBuffer> free;
  private final Deque<Future<Saved>> inFlight = new ArrayDeque<>();
  private RowBuffer filling;
  private int newChunks;
  private long newBytes;
  private int mended;

  /**
   * @param catalog gets the saved chunks in order
   * @param compressors close them after this saver
   */
  ChunkSaver(
      ChunkUploader uploader, ChunkCatalog catalog, RowBuffer.Cuts cuts, Workers compressors) {
    this.uploader = uploader;
    this.catalog = catalog;
    this.compressors = compressors;
    this.uploads =
        new Workers("backup-upload", Math.min(MAX_UPLOADS, compressors.threads() + EXTRA_UPLOADS));
    this.free = new ArrayBlockingQueue<>(compressors.threads() + 1);
    while (free.remainingCapacity() > 0) {
      free.add(new RowBuffer(cuts));
    }
  }

  /** Takes the next rows. */
  void add(RowBlock block) throws IOException, InterruptedException {
    if (filling != null && filling.family() != block.family()) {
      endChunk();
    }
    int row = 0;
    while (row < block.length()) {
      if (filling == null) {
        filling = free.take();
      }
      row = filling.add(block, row);
      if (filling.isComplete()) {
        endChunk();
      }
    }
  }

  private void endChunk() throws IOException, InterruptedException {
    if (inFlight.size() == uploads.threads()) {
      collect();
    }
    RowBuffer buffer = filling;
    filling = null;
    Future<Packed> packed = compressors.submit(() -> pack(buffer));
    inFlight.addLast(uploads.submit(() -> upload(Workers.await(packed))));
  }

  private Packed pack(RowBuffer buffer) {
    try {
      byte[] file = buffer.packed(uploader.format());
      return new Packed(buffer.describe(Sha256.of(file), file.length), file);
    } finally {
      buffer.clear();
      free.add(buffer);
    }
  }

  private Saved upload(Packed packed) throws IOException {
    if (packed.file().length > RepositoryFiles.MAX_BYTES) {
      throw new IOException(
          "a row is too large for a backup: " + packed.file().length + " bytes compressed");
    }
    return new Saved(packed.chunk(), uploader.put(packed.chunk().id(), packed.file()));
  }

  private void collect() throws IOException, InterruptedException {
    Saved saved = Workers.await(inFlight.removeFirst());
    if (saved.outcome() == ChunkUploader.Outcome.NEW) {
      newChunks++;
      newBytes += saved.chunk().bytes();
    } else if (saved.outcome() == ChunkUploader.Outcome.REPAIRED) {
      mended++;
    }
    catalog.add(saved.chunk());
  }

  /** Saves the last chunk, and waits for all uploads. */
  void finish() throws IOException, InterruptedException {
    if (filling != null) {
      endChunk();
    }
    while (!inFlight.isEmpty()) {
      collect();
    }
  }

  /** Describes the finished backup. */
  BackupWriter.Result result(Manifest manifest) {
    return new BackupWriter.Result(manifest, newChunks, newBytes, mended);
  }

  @Override
  public void close() {
    uploads.close();
  }
}
