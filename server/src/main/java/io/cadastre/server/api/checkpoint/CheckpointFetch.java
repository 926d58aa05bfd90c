package io.cadastre.server.api.checkpoint;

import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.snapshot.CheckpointFetcher;
import io.cadastre.journal.snapshot.CheckpointFiles;
import io.cadastre.journal.snapshot.CheckpointLender;
import io.cadastre.journal.snapshot.DirectoryTree;
import io.cadastre.journal.snapshot.StorePosition;
import io.cadastre.journal.snapshot.TransferRate;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.server.cluster.quorum.Dialer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a checkpoint when the leader has purged log entries that this master lacks. Meanwhile the
 * master keeps running, and reports its progress to the other members, so that they keep their
 * logs. When the checkpoint is complete, the master must be reopened. Thread-safe.
 */
public final class CheckpointFetch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointFetch.class);
  private static final long LOOK_MILLIS = 2_000;
  private static final long STOP_SECONDS = 10;

  /**
   * This master.
   *
   * @param storage its storage directory
   */
  public record Place(String node, String groupId, Path storage, RocksInodeStore store) {}

  private final Place place;
  private final JournalMember journal;
  private final TransferRate rate;
  private final CheckpointFiles.Room room;
  private final Dialer dialer;
  private final Runnable fetched;
  private final ScheduledExecutorService timer;
  private final Path incoming;
  private final long firstApplied;
  private final Map<String, MemberLender> lenders = new ConcurrentHashMap<>();
  private volatile long leastIndex;
  private volatile CheckpointFetcher fetcher;
  private Thread thread;
  private boolean closed;

  /**
   * @param fetched called once, on the fetching thread, when a checkpoint is ready to replace the
   *     store; must not wait for this master to close
   */
  public CheckpointFetch(
      Place place,
      JournalMember journal,
      TransferRate rate,
      CheckpointFiles.Room room,
      Dialer dialer,
      Runnable fetched) {
    this.place = place;
    this.journal = journal;
    this.rate = rate;
    this.room = room;
    this.dialer = dialer;
    this.fetched = fetched;
    this.incoming = new StorageDirectory(place.storage()).incoming().path();
    this.firstApplied = journal.appliedRaftIndex();
    this.timer = Threads.scheduler(1, Threads.named(place.node() + "-fetch-report"));
    timer.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Reports that the leader's log begins after the end of this master's log. Called repeatedly;
   * does not block.
   *
   * @param index the entry that the checkpoint must include
   */
  public synchronized void behind(long index) {
    leastIndex = index;
    if (thread == null && !closed) {
      LOG.warn(
          "The leader's log begins at {}, and this master has applied {}: fetching a checkpoint",
          index,
          journal.appliedRaftIndex());
      thread = Threads.daemon(place.node() + "-fetch", this::run);
      thread.start();
    }
  }

  private void run() {
    try {
      CheckpointFetcher running =
          new CheckpointFetcher(
              new CheckpointFiles(
                  place.storage(),
                  place.store().directory(),
                  StorePosition.of(place.store()),
                  rate,
                  room),
              this::lenders,
              () -> leastIndex,
              CheckpointFetcher.Timeouts.DEFAULT);
      fetcher = running;
      running.fetch();
      report();
      fetched.run();
    } catch (InterruptedException e) {
      LOG.info("The snapshot transfer was interrupted; the next attempt will resume it");
      ended();
    } catch (RuntimeException e) {
      LOG.error("The snapshot transfer failed; retrying when the leader requests it again", e);
      ended();
    }
  }

  private synchronized void ended() {
    fetcher = null;
    thread = null;
  }

  /**
   * Another leader's log may reach further back, so this master may catch up without a transfer.
   */
  private void look() {
    try {
      boolean served = journal.appliedRaftIndex() > Math.max(firstApplied, leastIndex - 1);
      Thread running;
      synchronized (this) {
        running = thread;
      }
      if (running == null && served && Files.exists(incoming)) {
        DirectoryTree.delete(incoming);
      } else if (running != null && served) {
        running.interrupt();
      } else if (running != null) {
        report();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("Cannot check the progress of the snapshot transfer", e);
    }
  }

  /** Followers come first, to spare the leader. */
  private synchronized List<CheckpointLender> lenders() {
    String leader = journal.leader();
    List<CheckpointLender> found = new ArrayList<>();
    journal.membership().all().stream()
        .filter(member -> !member.name().equals(place.node()))
        .filter(member -> member.clientAddress().isPresent())
        .sorted(
            Comparator.comparing((Membership.Member member) -> member.name().equals(leader))
                .thenComparing(Membership.Member::voter))
        .forEach(member -> found.add(lender(member)));
    return found;
  }

  private MemberLender lender(Membership.Member member) {
    return lenders.computeIfAbsent(
        member.raftId(),
        id ->
            new MemberLender(
                place.node(),
                place.groupId(),
                member.name(),
                member.clientAddress().orElseThrow(),
                dialer));
  }

  private void report() {
    CheckpointFetcher running = fetcher;
    if (running == null) {
      return;
    }
    CheckpointFetcher.Progress progress = running.progress();
    for (CheckpointLender lender : lenders()) {
      ((MemberLender) lender).report(Math.max(progress.index(), leastIndex), progress.percent());
    }
  }

  /** The progress as text, such as "fetching 43 %"; empty if no transfer is running. */
  public String state() {
    CheckpointFetcher running = fetcher;
    if (running == null) {
      return "";
    }
    CheckpointFetcher.Progress progress = running.progress();
    String activity = running.activity();
    return "fetching "
        + progress.percent()
        + " %"
        + (activity.isEmpty() ? "" : " (" + activity + ")")
        + (progress.problem().isEmpty() ? "" : ": " + progress.problem());
  }

  /** Why no member serves a checkpoint, and what to do; empty if one does, or none is needed. */
  public String problem() {
    CheckpointFetcher running = fetcher;
    Map<String, String> refusals = running == null ? Map.of() : running.refusals();
    if (refusals.isEmpty()) {
      return "";
    }
    String reasons =
        refusals.entrySet().stream()
            .map(refusal -> refusal.getKey() + ": " + refusal.getValue())
            .collect(Collectors.joining("; "));
    return "No master serves a checkpoint to "
        + place.node()
        + " ("
        + reasons
        + ")"
        + (firstApplied < 0
            ? ". Its cadastre.cluster.members must list all current masters; with TLS, they serve a"
                + " new master only during `quorum add` or `quorum replace`"
            : "");
  }

  /** Reports that this member is adding this master to the cluster. Does not block. */
  public void invitedBy(String member) {
    lenders.values().stream()
        .filter(lender -> lender.node().equals(member))
        .forEach(MemberLender::invited);
  }

  /** The bytes of this checkpoint that were received from other members. */
  public long receivedBytes() {
    CheckpointFetcher running = fetcher;
    return running == null ? 0 : running.progress().come();
  }

  /** Stops the transfer, and keeps the received data for the next start. */
  @Override
  public void close() {
    Thread running;
    synchronized (this) {
      closed = true;
      running = thread;
    }
    timer.shutdownNow();
    if (running != null) {
      running.interrupt();
      try {
        running.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    synchronized (this) {
      lenders.values().forEach(MemberLender::close);
    }
  }
}
