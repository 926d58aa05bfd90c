package io.cadastre.core.memory;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The heap for the listing responses that all stores are receiving ({@link
 * MemoryBound#STORE_PAGES}). A page that fits is buffered, and then parsed. Any other page is
 * parsed as it arrives, so a store that hangs in a response delays no page of an ordinary size.
 * Thread-safe.
 */
public final class PageMemory {
  /**
   * Twice a page of 1,000 typical names. The entries of a larger page exceed what a sync has
   * reserved for them, so only one such page at a time is parsed without a buffer.
   */
  static final int ORDINARY_BYTES = 1 << 20;

  private static final int CHUNK_BYTES = MemoryPool.ALLOWANCE_BYTES;

  private static final class ThisProcess {
    static final PageMemory MEMORY =
        new PageMemory(
            MemoryBudget.ofProcess().bytes(MemoryBound.STORE_PAGES), Duration.ofSeconds(10));
  }

  private final MemoryPool pool;
  private final Duration timeout;
  private final Semaphore largePage = new Semaphore(1, true);

  /** The response is longer than its reader accepts. */
  public static final class TooLongException extends IOException {
    private static final long serialVersionUID = 1L;

    private TooLongException(int maxBytes) {
      super("it is longer than " + maxBytes + " bytes");
    }
  }

  /**
   * @param timeout how long a large page waits for another one
   */
  PageMemory(long maxBytes, Duration timeout) {
    this.pool = new MemoryPool(maxBytes);
    this.timeout = timeout;
  }

  /** The memory that all stores of this JVM share, as they share its heap. */
  public static PageMemory ofProcess() {
    return ThisProcess.MEMORY;
  }

  public long usedBytes() {
    return pool.usedBytes();
  }

  /** The caller closes both the page and the body. */
  public Page open(InputStream body, int maxBytes) {
    return new Page(body, maxBytes);
  }

  /** One response. It holds its memory until it is closed. Used by one thread. */
  public final class Page implements AutoCloseable {
    private final MemoryPool.Account memory = pool.openFair();
    private final Deque<ByteArrayInputStream> chunks = new ArrayDeque<>();
    private final InputStream body;
    private final int maxBytes;
    private int receivedBytes;
    private boolean large;

    private Page(InputStream body, int maxBytes) {
      this.body = body;
      this.maxBytes = maxBytes;
    }

    /** Returns the whole response. If it does not fit, the caller reads {@link #stream}. */
    public Optional<byte[]> buffer() throws IOException {
      while (memory.tryReserve(CHUNK_BYTES)) {
        byte[] chunk = new byte[CHUNK_BYTES];
        int length = body.readNBytes(chunk, 0, CHUNK_BYTES);
        received(length);
        chunks.add(new ByteArrayInputStream(chunk, 0, length));
        if (length < CHUNK_BYTES) {
          return Optional.of(joined());
        }
      }
      return Optional.empty();
    }

    private byte[] joined() {
      byte[] whole = new byte[receivedBytes];
      for (int at = 0; !chunks.isEmpty(); ) {
        at += chunks.remove().readNBytes(whole, at, whole.length - at);
      }
      return whole;
    }

    /** The response from its start, after {@link #buffer} has returned nothing. */
    public InputStream stream() {
      return new InputStream() {
        @Override
        public int read() throws IOException {
          byte[] one = new byte[1];
          return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
          while (!chunks.isEmpty() && chunks.peek().available() == 0) {
            chunks.remove();
          }
          return chunks.isEmpty()
              ? readUnbuffered(into, offset, length)
              : chunks.peek().read(into, offset, length);
        }
      };
    }

    private int readUnbuffered(byte[] into, int offset, int length) throws IOException {
      if (receivedBytes > ORDINARY_BYTES && !large) {
        awaitTurn();
      }
      int read = body.read(into, offset, length);
      received(Math.max(0, read));
      return read;
    }

    private void received(int length) throws TooLongException {
      receivedBytes += length;
      if (receivedBytes > maxBytes) {
        throw new TooLongException(maxBytes);
      }
    }

    private void awaitTurn() throws IOException {
      try {
        large = largePage.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("Interrupted while waiting for memory");
      }
      if (!large) {
        throw new IOException("Other large pages occupy the memory for listings");
      }
    }

    @Override
    public void close() {
      memory.close();
      if (large) {
        large = false;
        largePage.release();
      }
    }
  }
}
