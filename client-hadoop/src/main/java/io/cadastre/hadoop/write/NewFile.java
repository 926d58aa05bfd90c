package io.cadastre.hadoop.write;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.stack.Routine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The stream of a file that is being written. Closing it finishes the {@link Write}, unless writing
 * has failed, or the copy that writes it has: then the write is discarded. Nobody reads the file
 * before it is finished, so flushing promises nothing that others would see. Thread-safe, as
 * Hadoop's stream specification recommends.
 */
public final class NewFile extends OutputStream {
  private final String path;
  private final Write write;
  private final Step lastCheck;
  private Exception failure;
  private boolean closed;

  /** How a caller wants it. */
  public static final class Wish {
    /** After the umask; {@code getUnmasked} returns the mode before it. */
    public final FsPermission wanted;

    /** The mode to create the file with. With any group and ACL, it exceeds no original. */
    FsPermission mode;

    /** What the file must not exceed: the file that it replaces, and then the source of a move. */
    final List<Access> originals = new ArrayList<>();

    /** Throws if the file must not be published. */
    Step lastCheck = () -> {};

    /** Whether {@link #wanted} is just Hadoop's default for the umask. */
    public boolean defaultMode;

    public boolean overwrite;
    public boolean parents;
    public int bufferSize;
    public short replication;
    public long blockSize;
    public Progressable progress;

    public Wish(FsPermission wanted) {
      this.wanted = wanted;
      mode = wanted;
    }

    void limitToReplaced(Access old) {
      originals.add(0, old);
      narrow(old);
    }

    void limitToSource(Access source) {
      originals.add(source);
      narrow(source);
    }

    private void narrow(Access original) {
      mode =
          FsCreateModes.create(
              new FsPermission((short) original.limit(mode.toShort())),
              new FsPermission((short) original.limit(unmasked().toShort())));
    }

    private FsPermission unmasked() {
      return mode.getUnmasked() == null ? mode : mode.getUnmasked();
    }

    /** Whether the file would have had more rights, were it not for the originals. */
    boolean isNarrowed(boolean inheritsAcl) {
      return inheritsAcl
          ? unmasked().toShort() != wanted.getUnmasked().toShort()
          : mode.toShort() != wanted.toShort();
    }
  }

  public NewFile(String path, Write write, Wish wish) {
    this.path = path;
    this.write = write;
    lastCheck = wish.lastCheck;
  }

  interface Step {
    void run() throws IOException;
  }

  /** The stream for the caller. After close, it allows flush, but neither hflush nor hsync. */
  public FSDataOutputStream asHadoopStream() {
    return new FSDataOutputStream(this, null) {
      @Override
      public void hflush() throws IOException {
        run(write.bytes()::flush);
      }

      @Override
      public void hsync() throws IOException {
        hflush();
      }
    };
  }

  private synchronized void run(Step step) throws IOException {
    if (closed) {
      throw new IOException(path + " is closed");
    }
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      failure = failure == null ? e : failure;
      throw e;
    }
  }

  @Override
  public void write(int value) throws IOException {
    run(() -> write.bytes().write(value));
  }

  @Override
  public void write(byte[] buffer, int offset, int length) throws IOException {
    run(() -> write.bytes().write(buffer, offset, length));
  }

  @Override
  public synchronized void flush() throws IOException {
    if (!closed) {
      run(write.bytes()::flush);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      checkComplete();
    } catch (IOException e) {
      // An interrupt, which may be what has ended the copy, would stop the cleanup too.
      boolean interrupted = Thread.interrupted();
      write.discard(e);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      throw e;
    }
    finish();
  }

  private void checkComplete() throws IOException {
    if (failure != null) {
      throw new IOException(path + " was discarded, because writing failed: " + failure, failure);
    } else if (Routine.current().closesAfterFailure()) {
      throw new IOException(path + " was discarded, because its copy failed");
    }
    lastCheck.run();
  }

  private void finish() throws IOException {
    try {
      write.finish();
    } catch (Refusal e) {
      throw e.forHadoop(path);
    }
  }
}
