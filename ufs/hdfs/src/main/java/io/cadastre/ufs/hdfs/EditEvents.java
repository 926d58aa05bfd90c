package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.hdfs.inotify.Event;
import org.apache.hadoop.hdfs.inotify.EventBatch;
import org.apache.hadoop.hdfs.inotify.EventBatchList;

/**
 * The edits of an HDFS, as its name node tells them to super-users: of the whole file system, from
 * the transaction on that was read last. The name node keeps old ones for a while only.
 */
final class EditEvents implements StoreEvents {
  /** After a request that found nothing new, which the name node answers from memory. */
  private static final long IDLE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final UfsLocation location;
  private final HdfsConnection connection;
  private final long intervalNanos;
  // The last transaction that was returned; -1 before the first request.
  private long at = -1;
  private long backlog;
  private long nextRequestNanos = System.nanoTime();

  /**
   * @param interval the pause after a request that returned the newest edits: for each such
   *     request, the name node reads its open segment from the beginning
   */
  EditEvents(UfsLocation location, HdfsConnection connection, Duration interval) {
    this.location = location;
    this.connection = connection;
    this.intervalNanos = interval.toNanos();
  }

  @Override
  public String name() {
    return location.scheme() + "://" + location.authority();
  }

  @Override
  public void check(StoreDeadline deadline) {
    deadline.check();
    try {
      // For super-users only.
      connection.nameNode().getEditsFromTxid(newest());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private long newest() throws IOException {
    long newest = connection.nameNode().getCurrentEditLogTxid();
    if (newest < 0) {
      throw new UfsException(
          UfsException.Kind.UNAVAILABLE,
          "The NameNode of " + name() + " that responded is not the active one");
    }
    return newest;
  }

  private UfsException failed(IOException failure) {
    return HdfsErrors.failed("read the edits of", name(), failure);
  }

  @Override
  public Batch next(String position, int most, StoreDeadline deadline) {
    try {
      if (at < 0 || !Long.toString(at).equals(position)) {
        Optional<String> gap = open(position);
        if (gap.isPresent()) {
          return new Batch(List.of(), Long.toString(at), gap, List.of());
        }
      }
      return read(deadline);
    } catch (IOException e) {
      at = -1;
      throw failed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(UfsException.Kind.UNAVAILABLE, "Reading the edits was interrupted", e);
    }
  }

  /** Resumes after a position. If that is impossible, says why and begins now. */
  private Optional<String> open(String position) throws IOException {
    long newest = newest();
    long from = position.isEmpty() ? newest : Long.parseLong(position);
    String gap = position.isEmpty() ? "the edit log is being read for the first time" : "";
    if (from > newest) {
      gap = "the NameNode is at transaction " + newest + ", but was at " + from + " before";
      from = newest;
    }
    at = from;
    nextRequestNanos = System.nanoTime();
    return Optional.of(gap).filter(why -> !why.isEmpty());
  }

  /** The changes of one answer, which has about 1,000 events at most. */
  private Batch read(StoreDeadline deadline) throws IOException, InterruptedException {
    Set<Change> changes = new LinkedHashSet<>();
    while (changes.isEmpty() && awaitTurn(deadline)) {
      EventBatchList edits = connection.nameNode().getEditsFromTxid(at + 1);
      if (edits.getLastTxid() < 0) {
        backlog = Math.max(0, edits.getSyncTxid() - at);
        nextRequestNanos = System.nanoTime() + IDLE_PAUSE_NANOS;
      } else if (edits.getFirstTxid() != at + 1) {
        String gap =
            "the NameNode no longer has the edits from transaction " + (at + 1) + " onward";
        at = edits.getFirstTxid() - 1;
        return new Batch(List.of(), Long.toString(at), Optional.of(gap), List.of());
      } else {
        for (EventBatch batch : edits.getBatches()) {
          for (Event event : batch.getEvents()) {
            add(changes, event);
          }
        }
        at = edits.getLastTxid();
        backlog = Math.max(0, edits.getSyncTxid() - at);
        // A name node that has written nothing since its start says 0: more edits may follow.
        boolean newest = backlog == 0 && edits.getSyncTxid() > 0;
        nextRequestNanos = System.nanoTime() + (newest ? intervalNanos : 0);
      }
      if (deadline.expired()) {
        break;
      }
    }
    return new Batch(List.copyOf(changes), Long.toString(at), Optional.empty(), List.of());
  }

  /** Waits until the next request is due; false if the deadline comes first. */
  private boolean awaitTurn(StoreDeadline deadline) throws InterruptedException {
    long wait = nextRequestNanos - System.nanoTime();
    long remaining = deadline.remainingNanos();
    TimeUnit.NANOSECONDS.sleep(Math.min(wait, remaining));
    return wait <= remaining;
  }

  @Override
  public OptionalLong backlog() {
    return OptionalLong.of(backlog);
  }

  private void add(Set<Change> changes, Event event) {
    switch (event.getEventType()) {
      case CREATE -> add(changes, ((Event.CreateEvent) event).getPath(), Scope.ENTRY);
      case CLOSE -> add(changes, ((Event.CloseEvent) event).getPath(), Scope.ENTRY);
      case APPEND -> add(changes, ((Event.AppendEvent) event).getPath(), Scope.ENTRY);
      case TRUNCATE -> add(changes, ((Event.TruncateEvent) event).getPath(), Scope.ENTRY);
      case METADATA -> add(changes, ((Event.MetadataUpdateEvent) event).getPath(), Scope.ENTRY);
      case UNLINK -> add(changes, ((Event.UnlinkEvent) event).getPath(), Scope.SUBTREE);
      case RENAME -> {
        add(changes, ((Event.RenameEvent) event).getSrcPath(), Scope.SUBTREE);
        add(changes, ((Event.RenameEvent) event).getDstPath(), Scope.SUBTREE);
      }
    }
  }

  private void add(Set<Change> changes, String path, Scope scope) {
    UfsLocation at = new UfsLocation(location.scheme(), location.authority(), path);
    changes.add(new Change(StorePlace.of(at), scope));
  }

  /** The name node forgets by its own rules. */
  @Override
  public void taken(Batch batch, StoreDeadline deadline) {
    // The journaled position is enough.
  }

  @Override
  public void close() {
    connection.close();
  }
}
