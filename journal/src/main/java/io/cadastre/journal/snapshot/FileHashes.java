package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.RocksInodeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Hashes the files of one store's checkpoints on several threads. Files of rows never change, so it
 * remembers their hashes for the next checkpoint. One thread calls {@link #of} at a time; any
 * thread may call the other methods.
 */
final class FileHashes {
  private Map<String, CheckpointManifest.File> known = Map.of();
  private final AtomicLong doneBytes = new AtomicLong();
  private volatile long totalBytes;
  private volatile boolean cancelled;

  /** The threads that read files for a transfer. Even one core keeps a disk busier with two. */
  static int threads() {
    return Math.max(2, Workers.halfOfTheCores());
  }

  /**
   * The files of a checkpoint, sorted by name.
   *
   * @throws CancellationException after {@link #cancel}
   */
  List<CheckpointManifest.File> of(Path checkpoint) throws IOException, InterruptedException {
    Map<String, CheckpointManifest.File> files = new ConcurrentSkipListMap<>();
    List<Path> unknown = new ArrayList<>();
    long unknownBytes = 0;
    try (Stream<Path> all = Files.list(checkpoint)) {
      for (Path path : all.filter(FileHashes::isPart).toList()) {
        CheckpointManifest.File file = known.get(path.getFileName().toString());
        if (file != null && file.bytes() == Files.size(path)) {
          files.put(file.name(), file);
        } else {
          unknown.add(path);
          unknownBytes += Files.size(path);
        }
      }
    }
    doneBytes.set(0);
    totalBytes = unknownBytes;
    try {
      Workers.forEach(
          "checkpoint-hash",
          threads(),
          unknown,
          path -> {
            String name = path.getFileName().toString();
            files.put(
                name,
                new CheckpointManifest.File(name, Files.size(path), Sha256.of(path, this::read)));
          });
    } finally {
      totalBytes = 0;
    }
    known = new TreeMap<>(files);
    known.keySet().removeIf(name -> !name.endsWith(RocksInodeStore.ROWS));
    return List.copyOf(files.values());
  }

  /** Opening the checkpoint writes the other files. */
  private static boolean isPart(Path file) {
    String name = file.getFileName().toString();
    return !name.startsWith("LOG") && !name.equals("LOCK") && !name.equals("IDENTITY");
  }

  private void read(long bytes) {
    if (cancelled) {
      throw new CancellationException("this master is stopping");
    }
    doneBytes.addAndGet(bytes);
  }

  /** How far the running call of {@link #of} is; 0 if there is none. */
  int percent() {
    long total = totalBytes;
    return total == 0 ? 0 : (int) Math.min(100, 100 * doneBytes.get() / total);
  }

  /** Ends the running call of {@link #of} soon, and fails all later ones. */
  void cancel() {
    cancelled = true;
  }
}
