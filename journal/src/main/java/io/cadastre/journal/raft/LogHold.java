package io.cadastre.journal.raft;

import io.cadastre.journal.raft.storage.LogSegments;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much log is retained for members that lack entries. An unreachable member gets a
 * limited size, which may grow with the inode store. A member that fetches a checkpoint gets all
 * that it needs, until it has caught up or has been silent for long. Beyond the configured size,
 * both get only what the disk can spare. Thread-safe.
 *
 * <p>The default limit also stops at one entry for each kilobyte of heap, because Ratis indexes
 * every entry in memory.
 */
final class LogHold {
  private static final Logger LOG = LoggerFactory.getLogger(LogHold.class);

  /** So close to this member's applied index a member has caught up. */
  private static final long NEAR_ENTRIES = 1_000;

  private static final long SILENT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A fetch says every few seconds how far it is. */
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final int ATTEMPTS = 5;

  /**
   * Ratis keeps an object for each retained entry on the heap. So the hold grows beyond the
   * configured size only up to one entry for each kilobyte of heap.
   */
  private static final long MAX_GROWN_ENTRIES = Runtime.getRuntime().maxMemory() >> 10;

  private final Path raftDirectory;
  private final UUID group;
  private final long bytes;
  private final Map<String, Fetch> fetches = new HashMap<>();
  private volatile LongSupplier wantedBytes = () -> 0;
  private volatile LongSupplier spareDiskBytes = () -> Long.MAX_VALUE;

  /**
   * A member that fetches a checkpoint, or catches up behind one.
   *
   * @param index it needs the log from here on
   * @param commit what it had when it was heard last
   */
  private record Fetch(long index, int percent, long saidNanos, long commit, long heardNanos) {}

  LogHold(Path raftDirectory, UUID group, long bytes) {
    this.raftDirectory = raftDirectory;
    this.group = group;
    this.bytes = bytes;
  }

  /** See {@link JournalMember#scaleLogHold}. */
  void scale(LongSupplier wanted, LongSupplier spareDisk) {
    wantedBytes = wanted;
    spareDiskBytes = spareDisk;
  }

  /** A member says that it needs the log from this entry on, and how much of its fetch is done. */
  synchronized void fetching(String member, long index, int percent) {
    long now = System.nanoTime();
    fetches.put(member, new Fetch(index, percent, now, RaftLog.INVALID_LOG_INDEX, now));
  }

  /** How far the member's fetch is; empty if none is under way. */
  synchronized OptionalInt percent(String member) {
    Fetch fetch = fetches.get(member);
    return fetch != null && System.nanoTime() - fetch.saidNanos() < RECENT_NANOS
        ? OptionalInt.of(fetch.percent())
        : OptionalInt.empty();
  }

  /**
   * The first entry that is retained for members that fetch a checkpoint.
   *
   * @return {@link Long#MAX_VALUE} if nobody does
   */
  long neededIndex(long applied, Collection<CommitInfoProto> reported) {
    long needed = neededByFetches(applied, reported);
    List<LogSegments.Segment> segments = segments();
    return Math.max(needed, startIndex(segments, Math.max(bytes, room(segments))));
  }

  private synchronized long neededByFetches(long applied, Collection<CommitInfoProto> reported) {
    long now = System.nanoTime();
    long needed = Long.MAX_VALUE;
    for (Map.Entry<String, Fetch> entry : List.copyOf(fetches.entrySet())) {
      String member = entry.getKey();
      Fetch fetch = entry.getValue();
      long commit = commitOf(member, reported);
      if (commit > fetch.commit()) {
        fetch = new Fetch(fetch.index(), fetch.percent(), fetch.saidNanos(), commit, now);
        fetches.put(member, fetch);
      }
      boolean caughtUp = commit >= fetch.index() && commit >= applied - NEAR_ENTRIES;
      if (caughtUp || now - fetch.heardNanos() > SILENT_NANOS) {
        fetches.remove(member);
      } else {
        needed = Math.min(needed, Math.max(fetch.index(), commit));
      }
    }
    return needed;
  }

  /** By name, because a master that is being added replays the log before it is a member. */
  private static long commitOf(String name, Collection<CommitInfoProto> reported) {
    return reported.stream()
        .filter(info -> Membership.nameOf(info.getServer().getId().toStringUtf8()).equals(name))
        .mapToLong(CommitInfoProto::getCommitIndex)
        .max()
        .orElse(RaftLog.INVALID_LOG_INDEX);
  }

  /** The first entry that is retained for unreachable members. */
  long startIndex() {
    List<LogSegments.Segment> segments = segments();
    long grown = startIndex(segments, Math.min(wantedBytes.getAsLong(), room(segments)));
    long newest = startIndex(segments, 0);
    return Math.min(startIndex(segments, bytes), Math.max(grown, newest - MAX_GROWN_ENTRIES));
  }

  /** The size that the disk allows the log. */
  private long room(List<LogSegments.Segment> segments) {
    long size = segments.stream().mapToLong(LogSegments.Segment::bytes).sum();
    return size + Math.min(spareDiskBytes.getAsLong(), Long.MAX_VALUE - size);
  }

  /** The first entry of the newest segments that are no larger than this. */
  long startIndex(long most) {
    return startIndex(segments(), most);
  }

  private static long startIndex(List<LogSegments.Segment> segments, long most) {
    long sum = 0;
    long start = 0;
    for (int i = segments.size() - 1; i >= 0; i--) {
      sum += segments.get(i).bytes();
      if (sum > most && start > 0) {
        return start;
      }
      start = segments.get(i).start();
    }
    return start;
  }

  /** Whether the log has outgrown its configured size by a segment. */
  boolean isFull(long segmentBytes) {
    return segments().stream().mapToLong(LogSegments.Segment::bytes).sum() > bytes + segmentBytes;
  }

  /** None if they cannot be told: then nothing is purged for the size of the log. */
  private List<LogSegments.Segment> segments() {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        return LogSegments.of(raftDirectory, group).segments();
      } catch (NoSuchFileException e) {
        LOG.debug("A log segment was purged or renamed while its size was being read", e);
      } catch (IOException e) {
        LOG.warn("Cannot determine the size of the Raft log", e);
        return List.of();
      }
    }
    return List.of();
  }
}
