package io.cadastre.journal.raft;

import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StoreSwap;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.metrics.LeaderElectionMetrics;
import org.apache.ratis.server.raftlog.segmented.LogAlarm;

/** One member, as a master wires it: store, journal, and a writer while it leads. */
final class TestNode implements AutoCloseable {
  static {
    LogAlarm.set();
  }

  static final JournalWriter.Settings WRITER =
      new JournalWriter.Settings(64 << 10, 64, 4, 8 << 20, 2000);

  final RaftSettings settings;
  final Path storage;
  final RocksInodeStore store;
  final RaftJournal journal;
  final List<String> fatal = Collections.synchronizedList(new ArrayList<>());
  final List<String> roles = Collections.synchronizedList(new ArrayList<>());

  /** What a checkpoint must hold, once the log of the leader does not reach back; else -1. */
  volatile long behind = -1;

  private volatile JournalWriter writer;

  TestNode(RaftSettings settings) {
    this.settings = settings;
    this.storage = settings.storageDirectory().getParent();
    StoreSwap.complete(new StorageDirectory(storage), UUID.fromString(settings.groupId()));
    this.store =
        RocksInodeStore.open(
            storage.resolve("store"), new StoreSettings(8 << 20, 4 << 20, 16 << 20));
    try {
      this.journal = new RaftJournal(settings, store, ApplyMetrics.NONE, new Roles(), this::halt);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
    journal.onBehind(index -> behind = index);
    try {
      journal.start();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private final class Roles implements LeadershipListener {
    @Override
    public void leading(long term) {
      roles.add("leading " + term);
      long lastMillis;
      try (AppliedView view = journal.view()) {
        lastMillis = view.clusterMillis();
      }
      writer =
          new JournalWriter(
              journal,
              term,
              new ClusterClock(TimeSource.system(), lastMillis),
              WRITER,
              JournalMetrics.NONE,
              TestNode.this::halt);
    }

    @Override
    public void notLeading() {
      roles.add("not leading");
      JournalWriter old = writer;
      writer = null;
      if (old != null) {
        old.close();
      }
    }

    @Override
    public void leaderChanged(String node) {}
  }

  String name() {
    return settings.nodeName();
  }

  /** The writer while this node leads, else null. */
  JournalWriter writer() {
    return writer;
  }

  boolean leads() {
    return writer != null && journal.leadingTerm() != 0;
  }

  /** On the leader: tells the others what is committed, ahead of the next heartbeat. */
  void announceCommit() {
    journal.membership().all().forEach(member -> journal.tellCommit(member.raftId(), applied()));
  }

  /**
   * Counts the elections that it has won or lost. Neither term nor role would do: Ratis holds a
   * pre-vote before it raises its term, and is a candidate for a millisecond.
   */
  long elections() {
    return LeaderElectionMetrics.createRegistry(
            RaftGroupMemberId.valueOf(
                RaftPeerId.valueOf(journal.raftId()),
                RaftGroupId.valueOf(UUID.fromString(settings.groupId()))))
        .counter(LeaderElectionMetrics.LEADER_ELECTION_COUNT_METRIC)
        .getCount();
  }

  long applied() {
    return journal.appliedRaftIndex();
  }

  StateHash hash() {
    try (AppliedView view = journal.view()) {
      return StateHash.of(view);
    }
  }

  @Override
  public void close() {
    journal.close();
    store.close();
  }

  void halt(String reason, Throwable cause) {
    fatal.add(reason + " / " + cause);
  }
}
