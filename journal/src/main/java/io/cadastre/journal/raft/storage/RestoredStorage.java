package io.cadastre.journal.raft.storage;

import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.snapshot.DirectoryTree;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Puts a restored storage in the place of what a directory holds, which is moved aside and never
 * deleted. Each step can be the last one of a process: whoever comes next finds by what is there
 * how far it got, and goes on. There is no identity meanwhile, so no master starts on it.
 *
 * <ol>
 *   <li>The identity is moved aside, then all else.
 *   <li>Store and log come from `restoring`, then the new identity.
 *   <li>`restoring` is deleted.
 * </ol>
 */
public final class RestoredStorage {
  /**
   * Where the log of a restored master begins. A member with an empty storage lacks the entry
   * before it, so it fetches a checkpoint.
   */
  public static final long FIRST_INDEX = 1;

  /** The term of that entry. */
  public static final long FIRST_TERM = 1;

  private static final List<String> NEW_PARTS = List.of("store", "raft");

  private final Path storage;
  private final Path restoring;
  private final Runnable step;

  /**
   * @param step runs before each change on the disk
   */
  public RestoredStorage(StorageDirectory directory, Runnable step) {
    this.storage = directory.path();
    this.restoring = directory.restoring();
    this.step = step;
  }

  /** The inode store, to be filled before {@link #complete}. */
  public Path store() {
    return restoring.resolve("store");
  }

  private Path identity() {
    return restoring.resolve("identity");
  }

  private Path ready() {
    return restoring.resolve("ready");
  }

  /** Makes the directory into which the backup comes; what an earlier attempt left goes. */
  public void begin() throws IOException {
    step.run();
    if (Files.exists(ready())) {
      deleteIfEmpty(aside());
    }
    // First what says that the rest is whole.
    Files.deleteIfExists(ready());
    DirectoryTree.delete(restoring);
    Files.createDirectories(restoring);
  }

  private static void deleteIfEmpty(Path directory) throws IOException {
    try {
      Files.deleteIfExists(directory);
    } catch (DirectoryNotEmptyException e) {
      // What was moved there stays.
    }
  }

  /** For what is in the storage now. */
  private Path aside() throws IOException {
    return storage.resolve(Files.readAllLines(ready()).get(0));
  }

  /** Deletes what an attempt that failed has left. */
  public void abandon() throws IOException {
    DirectoryTree.delete(restoring);
  }

  /**
   * Completes the new storage; nothing else has changed yet.
   *
   * @param first the entry that begins the new life, which the store has applied already
   * @param time part of the name of the directory for what is there now
   * @param backup what is restored
   */
  public void complete(String node, JournalEntry first, String time, String backup)
      throws IOException {
    complete(node, first, time, backup, new byte[0]);
  }

  /**
   * As above.
   *
   * @param members the Raft configuration to begin with, as Ratis keeps it; empty for that of the
   *     configuration file
   */
  public void complete(String node, JournalEntry first, String time, String backup, byte[] members)
      throws IOException {
    BeginLife life = first.getOperations(0).getRecords(0).getBeginLife();
    UUID clusterId = UUID.fromString(life.getClusterId());
    UUID groupId = life.getGroupId().isEmpty() ? clusterId : UUID.fromString(life.getGroupId());
    Path log = restoring.resolve("raft").resolve(groupId.toString()).resolve("current");
    Files.createDirectories(log);
    OneEntryLog.write(
        log.resolve(OneEntryLog.name(FIRST_INDEX)),
        LogEntryProto.newBuilder()
            .setTerm(FIRST_TERM)
            .setIndex(FIRST_INDEX)
            .setStateMachineLogEntry(
                StateMachineLogEntryProto.newBuilder()
                    .setLogData(ByteString.copyFrom(first.toByteArray())))
            .build());
    if (members.length > 0) {
      Files.write(log.resolve(Survivor.FILE), members);
    }
    Files.writeString(log.resolve("raft-meta"), "term=" + FIRST_TERM + "\nvotedFor=\n");
    NodeIdentity.format(identity(), node, clusterId, groupId, false, true).markJoined(identity());
    sync(restoring);
    step.run();
    Path written = restoring.resolve("ready.tmp");
    Files.writeString(written, SetAside.freeName(storage, time) + "\n" + backup + "\n");
    DirectoryTree.sync(written);
    Files.move(written, ready(), StandardCopyOption.ATOMIC_MOVE);
    DirectoryTree.sync(restoring);
  }

  private static void sync(Path directory) throws IOException {
    try (var files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        DirectoryTree.sync(file);
      }
    }
  }

  /**
   * What is being put in place.
   *
   * @param identity whose storage it will be
   */
  public record UnderWay(String backup, NodeIdentity identity) {}

  /** Whether {@link #putInPlace} was begun and not ended, so that no master can start here. */
  public Optional<UnderWay> underWay() throws IOException {
    return Files.exists(ready()) && !Files.exists(storage.resolve(NodeIdentity.FILE))
        ? Optional.of(
            new UnderWay(Files.readAllLines(ready()).get(1), NodeIdentity.read(identity())))
        : Optional.empty();
  }

  /** Does what is left to do. */
  public void putInPlace() throws IOException {
    Path aside = aside();
    Path newIdentity = identity().resolve(NodeIdentity.FILE);
    if (Files.exists(newIdentity)) {
      moveAside(storage.resolve(NodeIdentity.FILE), aside);
      for (Path part : NodeIdentity.contents(storage)) {
        String name = part.getFileName().toString();
        boolean isNew = NEW_PARTS.contains(name) && !Files.exists(restoring.resolve(name));
        if (!isNew && !part.equals(restoring)) {
          moveAside(part, aside);
        }
      }
      for (String name : NEW_PARTS) {
        if (Files.exists(restoring.resolve(name))) {
          move(restoring.resolve(name), storage.resolve(name));
        }
      }
      move(newIdentity, storage.resolve(NodeIdentity.FILE));
    }
    step.run();
    DirectoryTree.delete(restoring);
    DirectoryTree.sync(storage);
  }

  private void moveAside(Path part, Path aside) throws IOException {
    if (Files.exists(part)) {
      if (!Files.exists(aside)) {
        step.run();
        Files.createDirectory(aside);
      }
      move(part, aside.resolve(part.getFileName()));
    }
  }

  private void move(Path from, Path to) throws IOException {
    step.run();
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DirectoryTree.sync(to.getParent());
    DirectoryTree.sync(from.getParent());
  }
}
