package io.cadastre.server.cluster.fitness;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Tests a volume by overwriting one block of a file. The file is unlinked as soon as it is open, so
 * nothing stays behind, and a write changes no directory.
 *
 * <p>It is no {@code FileChannel}, because interrupting a thread in a channel waits for that
 * thread's write. One thread writes at a time; any thread may close it.
 */
final class ScratchFile implements AutoCloseable {
  private static final byte[] BLOCK = new byte[4_096];

  private final Path directory;
  private final String mode;
  private volatile RandomAccessFile file;
  private volatile boolean closed;

  /**
   * @param durable whether a write waits for the disk, and not only for the page cache
   */
  ScratchFile(Path directory, boolean durable) {
    this.directory = directory;
    this.mode = durable ? "rwd" : "rw";
  }

  void write() throws IOException {
    if (file == null) {
      Path path = directory.resolve(".probe-" + UUID.randomUUID());
      file = new RandomAccessFile(path.toFile(), mode);
      Files.delete(path);
    }
    boolean written = false;
    try {
      file.seek(0);
      file.write(BLOCK);
      written = true;
    } finally {
      // After an error, the volume may be mounted anew.
      if (closed || !written) {
        RandomAccessFile open = file;
        file = null;
        open.close();
      }
    }
  }

  /** Can block while the volume hangs. */
  @Override
  public void close() throws IOException {
    closed = true;
    RandomAccessFile open = file;
    if (open != null) {
      open.close();
    }
  }
}
