package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.hadoop.util.functional.FutureIO;

/**
 * Uploads one file in parts, and leaves its upload open. It buffers one part, and its {@link
 * Attempt} bounds the parts in flight. {@link #close} does not wait for the store, so that the
 * files of a task share their round trips. Written by one thread.
 */
final class UploadStream extends OutputStream {
  private static final int MAX_PARTS = 10_000;
  private static final int FIRST_BUFFER_BYTES = 8 << 10;

  private final Attempt attempt;
  private final String name;
  private final int partBytes;
  private final List<CompletableFuture<byte[]>> parts = new ArrayList<>();

  private CompletableFuture<Upload> upload;
  private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
  private int buffered;
  private volatile long length;
  private volatile boolean closed;

  /** Whether a write or the close has failed, so that the file may lack bytes. */
  private volatile boolean broken;

  UploadStream(Attempt attempt, String name, int partBytes) {
    this.attempt = attempt;
    this.name = name;
    this.partBytes = partBytes;
  }

  long length() {
    return length;
  }

  @Override
  public void write(int value) throws IOException {
    makeRoom();
    buffer[buffered++] = (byte) value;
    length = (long) parts.size() * partBytes + buffered;
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    for (int done = 0; done < count; ) {
      makeRoom();
      int next = Math.min(count - done, buffer.length - buffered);
      System.arraycopy(bytes, offset + done, buffer, buffered, next);
      buffered += next;
      done += next;
    }
    length = (long) parts.size() * partBytes + buffered;
  }

  /** A full part is sent only when a further byte shows that it is not the last one. */
  private void makeRoom() throws IOException {
    if (closed || broken) {
      throw new IOException("The stream of " + name + (closed ? " is closed" : " has failed"));
    }
    if (buffered == partBytes) {
      send(false);
      buffer = new byte[partBytes];
    } else if (buffered == buffer.length) {
      buffer = Arrays.copyOf(buffer, (int) Math.min(partBytes, 2L * buffer.length));
    }
  }

  private void send(boolean last) throws IOException {
    broken = true;
    int number = parts.size() + 1;
    if (number == MAX_PARTS && !last) {
      throw new IOException(
          name
              + " needs more than S3's "
              + MAX_PARTS
              + " parts. Raise "
              + Settings.COMMITTER_PART_SIZE
              + ", or write smaller files");
    }
    byte[] bytes = buffer;
    int count = buffered;
    attempt.awaitRoom(bytes.length);
    if (upload == null) {
      upload = attempt.start(name);
    }
    CompletableFuture<Upload> started = upload;
    parts.add(
        attempt.send(
            bytes.length,
            uploader ->
                uploader.putPart(FutureIO.awaitFuture(started), number, last, bytes, count)));
    buffer = null;
    buffered = 0;
    broken = false;
  }

  @Override
  public void close() throws IOException {
    if (!closed && !broken) {
      send(true);
      closed = true;
    }
  }

  /** Waits until the store has all parts. */
  Upload finished() throws IOException {
    if (!closed) {
      throw new IOException("The task has not written and closed its file " + name);
    }
    List<byte[]> handles = Parallel.results(parts);
    return upload.join().withParts(handles, Uploader.etagOf(handles));
  }
}
