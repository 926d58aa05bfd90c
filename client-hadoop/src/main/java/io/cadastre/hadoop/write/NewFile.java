package io.cadastre.hadoop.write;

import static org.apache.hadoop.fs.CommonConfigurationKeysPublic.IO_FILE_BUFFER_SIZE_DEFAULT;
import static org.apache.hadoop.fs.CommonConfigurationKeysPublic.IO_FILE_BUFFER_SIZE_KEY;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.stack.Routine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options.ChecksumOpt;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.Syncable;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsCreateModes;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The stream of a file that is being written. Closing it finishes the {@link Write}, unless writing
 * has failed, or the copy that writes it has: then the write is discarded. It has neither of the
 * capabilities hflush and hsync, because the cluster lets nobody open the file before it is
 * finished. Thread-safe, as Hadoop's stream specification recommends.
 */
public final class NewFile extends OutputStream implements Syncable {
  private final String path;
  private final Write write;
  private final Step lastCheck;
  private Exception failure;
  private boolean closed;

  /** How a caller wants it. */
  public static final class Wish {
    /** After the umask; {@code getUnmasked} returns the mode before it. */
    final FsPermission wanted;

    /** The mode to create the file with. With any group and ACL, it exceeds no original. */
    FsPermission mode;

    /** What the file must not exceed: the file that it replaces, and then the source of a move. */
    final List<Access> originals = new ArrayList<>();

    /** Throws if the file must not be published. */
    Step lastCheck = () -> {};

    /** Whether {@link #wanted} is just Hadoop's default for the umask. */
    final boolean defaultMode;

    public boolean overwrite;
    public boolean parents;
    public int bufferSize;
    public short replication;
    public long blockSize;
    public Progressable progress;

    /** For the store, such as SYNC_BLOCK. Never OVERWRITE or APPEND. */
    final EnumSet<CreateFlag> flags = EnumSet.of(CreateFlag.CREATE);

    /** Null for the store's default. */
    public ChecksumOpt checksums;

    /** Whether this is the target of a move whose source not every user may read. */
    boolean hasPrivateSource;

    /** The time of a move's source; otherwise 0. */
    long modifiedMillis;

    /**
     * @param permission before the umask, unless FileContext has applied its own; null for the
     *     default
     */
    public Wish(FsPermission permission, Configuration configuration) {
      FsPermission umask = FsPermission.getUMask(configuration);
      FsPermission standard = FsCreateModes.applyUMask(FsPermission.getFileDefault(), umask);
      wanted = permission == null ? standard : FsCreateModes.applyUMask(permission, umask);
      mode = wanted;
      defaultMode = wanted.toShort() == standard.toShort();
    }

    /** What {@code FileSystem.create(path, overwrite)} asks for. */
    static Wish byDefault(FileSystem files, Path path, boolean overwrite) {
      Wish wish = new Wish(null, files.getConf());
      wish.overwrite = overwrite;
      wish.parents = true;
      wish.bufferSize =
          files.getConf().getInt(IO_FILE_BUFFER_SIZE_KEY, IO_FILE_BUFFER_SIZE_DEFAULT);
      wish.replication = files.getDefaultReplication(path);
      wish.blockSize = files.getDefaultBlockSize(path);
      return wish;
    }

    public void setFlags(EnumSet<CreateFlag> given) {
      overwrite = given.contains(CreateFlag.OVERWRITE);
      flags.addAll(given);
      flags.removeAll(EnumSet.of(CreateFlag.OVERWRITE, CreateFlag.APPEND));
    }

    void limitToReplaced(Access old) {
      originals.add(0, old);
      narrow(old);
    }

    void limitToSource(Access source) {
      originals.add(source);
      hasPrivateSource = source.limit(FsAction.READ.ordinal()) == 0;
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

  private synchronized void run(Step step) throws IOException {
    if (closed) {
      throw new IOException(path + " is closed");
    }
    try {
      step.run();
    } catch (UnsupportedOperationException e) {
      // s3a can be configured to refuse hsync. Its stream stays intact.
      throw e;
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
  public void hflush() throws IOException {
    sync(((Syncable) write.bytes())::hflush);
  }

  @Override
  public void hsync() throws IOException {
    sync(((Syncable) write.bytes())::hsync);
  }

  private synchronized void sync(Step inStore) throws IOException {
    if (failure != null && !closed) {
      throw new IOException(
          path + " cannot be synced, because writing failed: " + failure, failure);
    }
    run(inStore);
    try {
      run(write::keep);
    } catch (Refusal e) {
      throw e.forHadoop(path);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (closed) {
      return;
    }
    try {
      checkComplete();
    } catch (IOException e) {
      discard(e);
      throw e;
    }
    publish();
  }

  synchronized void discard(Exception cause) {
    closed = true;
    // An interrupt, which may be what has ended the copy, would stop the cleanup too.
    boolean interrupted = Thread.interrupted();
    write.discard(cause);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void checkComplete() throws IOException {
    if (failure != null) {
      throw new IOException(path + " was discarded, because writing failed: " + failure, failure);
    } else if (Routine.current().closesAfterFailure()) {
      throw new IOException(path + " was discarded, because its copy failed");
    }
    lastCheck.run();
  }

  /** For a caller that knows that the file is complete. */
  synchronized void publish() throws IOException {
    closed = true;
    try {
      write.finish();
    } catch (Refusal e) {
      throw e.forHadoop(path);
    }
  }
}
