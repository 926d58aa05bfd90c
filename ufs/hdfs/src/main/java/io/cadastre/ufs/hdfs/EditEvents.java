package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.EventBarrier;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.hadoop.hdfs.inotify.Event;
import org.apache.hadoop.hdfs.inotify.EventBatch;
import org.apache.hadoop.hdfs.inotify.EventBatchList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The edits of a whole HDFS, which its NameNode reports to superusers. The NameNode keeps old edits
 * only for a while. They are numbered in order, so they can serve as a barrier.
 */
final class EditEvents implements StoreEvents, EventBarrier {
  private static final Logger LOG = LoggerFactory.getLogger(EditEvents.class);
  private static final long RELIST_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final UfsLocation location;
  private final HdfsConnection connection;
  private final EditPace pace;
  // The last transaction that was returned; -1 before the first request.
  private long at = -1;
  private long backlog;
  private List<EventBatch> returned = List.of();
  private volatile Optional<OpenFiles> openFiles = Optional.empty();
  private long nextListingNanos = System.nanoTime();
  private boolean hasReadNewest;

  /**
   * @param interval see {@link EditPace}
   */
  EditEvents(UfsLocation location, HdfsConnection connection, Duration interval) {
    this.location = location;
    this.connection = connection;
    this.pace = new EditPace(interval);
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
      connection.nameNode().getEditsFromTxid(newestTxid());
    } catch (IOException e) {
      throw failed(e);
    }
  }

  @Override
  public Optional<EventBarrier> barrier() {
    return Optional.of(this);
  }

  @Override
  public long newest() {
    try {
      return newestTxid();
    } catch (IOException e) {
      throw failed(e);
    }
  }

  @Override
  public CompletableFuture<Boolean> reach(long position, Duration timeout) {
    return openFiles
        .map(files -> pace.reach(Math.max(position, files.listedTxid()), timeout))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  /** No event reports that a snapshot was created or deleted. */
  @Override
  public Optional<List<String>> unreported(String path, int max) {
    return openFiles
        .filter(files -> files.listedTxid() <= pace.takenTxid())
        .filter(_ -> !("/" + path + "/").contains("/.snapshot/"))
        .flatMap(files -> files.within(path, max));
  }

  private long newestTxid() throws IOException {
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
      pace.taken(-1);
      throw failed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(UfsException.Kind.UNAVAILABLE, "Reading the edits was interrupted", e);
    }
  }

  /** Resumes after a position. If that is impossible, says why and begins now. */
  private Optional<String> open(String position) throws IOException {
    long newest = newestTxid();
    long from = position.isEmpty() ? newest : Long.parseLong(position);
    String gap = position.isEmpty() ? "the edit log is being read for the first time" : "";
    if (from > newest) {
      gap = "the NameNode is at transaction " + newest + ", but was at " + from + " before";
      from = newest;
    }
    at = from;
    returned = List.of();
    hasReadNewest = false;
    pace.noPause();
    if (gap.isEmpty()) {
      pace.taken(at);
    } else {
      forgetOpenFiles();
    }
    return Optional.of(gap).filter(why -> !why.isEmpty());
  }

  private void forgetOpenFiles() {
    openFiles = Optional.empty();
    nextListingNanos = System.nanoTime();
    pace.taken(-1);
  }

  /** The changes of one answer, which has about 1,000 events at most. */
  private Batch read(StoreDeadline deadline) throws IOException, InterruptedException {
    Set<Change> changes = new LinkedHashSet<>();
    while (changes.isEmpty() && awaitTurn(deadline)) {
      long begin = System.nanoTime();
      EventBatchList edits = connection.nameNode().getEditsFromTxid(at + 1);
      if (edits.getLastTxid() < 0) {
        backlog = Math.max(0, edits.getSyncTxid() - at);
        hasReadNewest = backlog == 0;
        pace.afterNoEdits();
      } else if (edits.getFirstTxid() != at + 1) {
        String gap =
            "the NameNode no longer has the edits from transaction " + (at + 1) + " onward";
        at = edits.getFirstTxid() - 1;
        forgetOpenFiles();
        return new Batch(List.of(), Long.toString(at), Optional.of(gap), List.of());
      } else {
        boolean wasTaken = pace.takenTxid() == at;
        returned = edits.getBatches();
        returned.forEach(edit -> Stream.of(edit.getEvents()).forEach(event -> add(changes, event)));
        at = edits.getLastTxid();
        backlog = Math.max(0, edits.getSyncTxid() - at);
        // A name node that has written nothing since its start says 0: more edits may follow.
        hasReadNewest = backlog == 0 && edits.getSyncTxid() > 0;
        if (hasReadNewest) {
          pace.afterNewestEdits(System.nanoTime() - begin);
        } else {
          pace.noPause();
        }
        if (changes.isEmpty() && wasTaken) {
          pace.taken(at);
        }
      }
      if (deadline.expired()) {
        break;
      }
    }
    return new Batch(List.copyOf(changes), Long.toString(at), Optional.empty(), List.of());
  }

  /** Lists the open files first, if they are unknown and few edits are waiting. */
  private boolean awaitTurn(StoreDeadline deadline) throws InterruptedException {
    if (openFiles.isEmpty() && hasReadNewest && System.nanoTime() - nextListingNanos >= 0) {
      nextListingNanos = System.nanoTime() + RELIST_NANOS;
      try {
        openFiles = OpenFiles.list(connection.nameNode());
      } catch (IOException e) {
        LOG.warn("Cannot list the open files of {}, so each read syncs: {}", name(), e.toString());
      }
    }
    return pace.awaitTurn(deadline);
  }

  @Override
  public OptionalLong backlog() {
    return OptionalLong.of(backlog);
  }

  private void add(Set<Change> changes, Event event) {
    switch (event.getEventType()) {
      case CREATE -> addName(changes, ((Event.CreateEvent) event).getPath(), Scope.ENTRY);
      case CLOSE -> add(changes, ((Event.CloseEvent) event).getPath(), Scope.ENTRY);
      case APPEND -> add(changes, ((Event.AppendEvent) event).getPath(), Scope.ENTRY);
      case TRUNCATE -> add(changes, ((Event.TruncateEvent) event).getPath(), Scope.ENTRY);
      case METADATA -> add(changes, ((Event.MetadataUpdateEvent) event).getPath(), Scope.ENTRY);
      case UNLINK -> addName(changes, ((Event.UnlinkEvent) event).getPath(), Scope.SUBTREE);
      case RENAME -> {
        addName(changes, ((Event.RenameEvent) event).getSrcPath(), Scope.SUBTREE);
        addName(changes, ((Event.RenameEvent) event).getDstPath(), Scope.SUBTREE);
      }
    }
  }

  /** A name that comes or goes also changes the time of its directory. */
  private void addName(Set<Change> changes, String path, Scope scope) {
    add(changes, path, scope);
    add(changes, "/" + UfsPath.parent(StorePlace.trimmed(path)), Scope.ENTRY);
  }

  private void add(Set<Change> changes, String path, Scope scope) {
    UfsLocation at = new UfsLocation(location.scheme(), location.authority(), path);
    changes.add(new Change(StorePlace.of(at), scope));
  }

  @Override
  public void taken(Batch batch, StoreDeadline deadline) {
    openFiles.ifPresent(files -> returned.forEach(files::apply));
    openFiles = openFiles.filter(files -> !files.isTooLarge());
    returned = List.of();
    pace.taken(at);
  }

  @Override
  public void close() {
    pace.taken(-1);
    connection.close();
  }
}
