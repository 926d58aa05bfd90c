package io.cadastre.server.sync.buffer;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.path.NamespacePath;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * A FIFO queue that keeps a limited number of items in memory, and spills the rest to unlinked
 * files, which disappear with the process. One file is written while the previous one is read, so
 * each is freed once it has been read. Not thread-safe.
 */
public final class SpillQueue<T> implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;

  /** The format of an item in a file. */
  public interface Codec<T> {
    void write(DataOutputStream out, T item) throws IOException;

    T read(DataInputStream in) throws IOException;
  }

  private final Path directory;
  private final Room room;
  private final MemoryPool.Account memory;
  private final String contents;
  private final Codec<T> codec;
  private final Deque<T> first = new ArrayDeque<>();
  private long size;
  private Spill reading;
  private Spill writing;

  /**
   * The memory of a queue.
   *
   * @param maxItems the limit of this queue
   * @param pool the limit of all queues together
   */
  public record Room(int maxItems, int itemBytes, MemoryPool pool) {}

  /** A file that is written to its end, and then read once. */
  private static final class Spill {
    final FileChannel file;
    final DataOutputStream out;
    DataInputStream in;
    long items;

    Spill(Path directory, String contents) throws IOException {
      Path path = Files.createTempFile(directory, "cadastre-" + contents + "-", ".run");
      try {
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
      } finally {
        Files.delete(path);
      }
      out =
          new DataOutputStream(
              new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }
  }

  /**
   * @param contents one word for the items, for file names and errors
   */
  public SpillQueue(Path directory, Room room, String contents, Codec<T> codec) {
    this.directory = directory;
    this.room = room;
    this.memory = room.pool().open();
    this.contents = contents;
    this.codec = codec;
  }

  public static SpillQueue<NamespacePath> ofPaths(Path directory, int inMemory, MemoryPool pool) {
    return new SpillQueue<>(
        directory,
        new Room(inMemory, MemoryBound.QUEUED_DIRECTORY_BYTES, pool),
        "directories",
        new Codec<>() {
          @Override
          public void write(DataOutputStream out, NamespacePath path) throws IOException {
            out.writeUTF(path.toString());
          }

          @Override
          public NamespacePath read(DataInputStream in) throws IOException {
            return NamespacePath.of(in.readUTF());
          }
        });
  }

  /**
   * @throws MetadataException UNAVAILABLE if the item can be kept neither in memory nor on disk
   */
  public void add(T item) {
    try {
      if (reading == null
          && writing == null
          && first.size() < room.maxItems()
          && memory.tryReserve(room.itemBytes())) {
        first.add(item);
      } else {
        writing = writing == null ? new Spill(directory, contents) : writing;
        codec.write(writing.out, item);
        writing.items++;
      }
      size++;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** The size of the file that is being written. */
  public long spilledBytes() {
    try {
      // The stream's count stops at 2 GiB.
      long counted = writing == null ? 0 : writing.out.size();
      return counted < Integer.MAX_VALUE ? counted : writing.file.size();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Null if the queue is empty. */
  public T poll() {
    if (size == 0) {
      return null;
    }
    try {
      T next = first.isEmpty() ? read() : removeFirst();
      size--;
      return next;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private T removeFirst() {
    memory.release(room.itemBytes());
    return first.remove();
  }

  private T read() throws IOException {
    if (reading == null) {
      reading = writing;
      writing = null;
      reading.out.flush();
      reading.in =
          new DataInputStream(
              new BufferedInputStream(
                  Channels.newInputStream(reading.file.position(0)), BUFFER_BYTES));
    }
    T next = codec.read(reading.in);
    if (--reading.items == 0) {
      reading.file.close();
      reading = null;
    }
    return next;
  }

  public long size() {
    return size;
  }

  private MetadataException failed(IOException cause) {
    return new MetadataException(
        ErrorCode.UNAVAILABLE,
        "Cannot spill the pending " + contents + " of a sync to disk: " + cause.getMessage(),
        cause);
  }

  @Override
  public void close() {
    memory.close();
    try {
      for (Spill spill : Arrays.asList(reading, writing)) {
        if (spill != null) {
          spill.file.close();
        }
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }
}
