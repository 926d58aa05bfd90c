package io.cadastre.journal.raft.storage;

import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes this member's term and vote to {@code raft-meta}, in Ratis' format. Ratis 3.3.0 renames
 * its temporary file even if the write has failed. An election on a full disk then leaves an empty
 * file, and the member can never start again. Thread-safe.
 */
public final class VoteFile implements RaftStorageMetadataFile {
  private final Path file;
  private volatile RaftStorageMetadata stored;

  VoteFile(Path file, RaftStorageMetadata stored) {
    this.file = file;
    this.stored = stored;
  }

  /** Replaces Ratis' own writer, once the storage is open and before the first election. */
  @SuppressWarnings("unchecked")
  public static void install(RaftStorage storage) throws IOException {
    VoteFile own =
        new VoteFile(
            storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta"),
            storage.getMetadataFile().getMetadata());
    try {
      ((AtomicReference<Object>) field(field(storage, "metaFile"), "ref")).set(own);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("This version of Ratis stores its vote differently", e);
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Override
  public RaftStorageMetadata getMetadata() {
    return stored;
  }

  /**
   * After a failed write, the file is unchanged. Ratis deletes the temporary one at its next start.
   */
  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    if (next.equals(stored)) {
      return;
    }
    Properties properties = new Properties();
    properties.setProperty("term", Long.toString(next.getTerm()));
    properties.setProperty("votedFor", next.getVotedFor().toString());
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    properties.store(bytes, "");
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    // No channel, because Ratis interrupts a candidate's thread when the election ends.
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      bytes.writeTo(out);
      out.getFD().sync();
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    // Unlike a FileChannel, this one is not closed by an interrupt.
    try (AsynchronousFileChannel directory =
        AsynchronousFileChannel.open(file.getParent(), StandardOpenOption.READ)) {
      directory.force(true);
    }
    stored = next;
  }
}
