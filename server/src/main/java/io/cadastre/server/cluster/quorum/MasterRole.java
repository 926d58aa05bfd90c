package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.LeadershipListener;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.namespace.LeadershipSource;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.LeaderTasks;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this master is at the moment: opens a leadership when it has won and caught up, closes it
 * when it leads no more. Events come on the role manager's thread; the current leadership may be
 * asked for by any thread.
 */
public final class MasterRole implements LeadershipListener, LeadershipSource {
  private static final Logger LOG = LoggerFactory.getLogger(MasterRole.class);

  /** Clients beyond these are answered at once, and ask again. */
  static final int MAX_WAITING = 4_096;

  private volatile LongFunction<Leadership> opener;
  private volatile BiConsumer<Leadership, Runnable> migration;
  private volatile List<LeaderTask> tasks = List.of();
  private volatile JournalMember journal;
  private volatile Leadership current;
  private final LongAdder leaderChanges = new LongAdder();
  private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();
  private String lastLeader = "";

  // Guarded by this. A leadership is opened before the migration, and is current after it.
  private Leadership opened;
  private LeaderTasks running;

  /**
   * Wires what needs the journal, which needs this first. Before the journal is started.
   *
   * @param leaderMigration runs its second argument, on any thread, once the leader may serve
   */
  public void wire(
      LongFunction<Leadership> leadershipOpener,
      BiConsumer<Leadership, Runnable> leaderMigration,
      List<LeaderTask> leaderTasks,
      JournalMember raftJournal) {
    opener = leadershipOpener;
    migration = leaderMigration;
    tasks = List.copyOf(leaderTasks);
    journal = raftJournal;
  }

  @Override
  public void leading(long term) {
    long start = System.nanoTime();
    Leadership leadership = opener.apply(term);
    synchronized (this) {
      opened = leadership;
    }
    migration.accept(leadership, () -> serve(leadership, start));
  }

  private void serve(Leadership leadership, long startNanos) {
    synchronized (this) {
      if (opened != leadership) {
        return;
      }
      // Before the tasks start: the first backup asks for the current leadership immediately.
      current = leadership;
      running = new LeaderTasks(leadership, tasks);
    }
    wake();
    LOG.info(
        "This master is the leader in term {} (accepting writes after {} ms)",
        leadership.term(),
        (System.nanoTime() - startNanos) / 1_000_000);
  }

  @Override
  public void notLeading() {
    Leadership ended;
    synchronized (this) {
      ended = opened;
      opened = null;
      current = null;
      if (running != null) {
        running.close();
        running = null;
      }
    }
    if (ended != null) {
      ended.close();
      LOG.info("This master is no longer the leader (term {})", ended.term());
    }
  }

  @Override
  public void leaderChanged(String node) {
    if (!node.equals(lastLeader)) {
      leaderChanges.increment();
      lastLeader = node;
      wake();
    }
  }

  /** Completes when this master leads, hears of another leader than before, or after this long. */
  public CompletableFuture<Void> news(long millis) {
    CompletableFuture<Void> news = new CompletableFuture<>();
    waiting.add(news);
    news.thenRun(() -> waiting.remove(news));
    if (current != null || waiting.size() > MAX_WAITING) {
      news.complete(null);
    }
    return news.completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
  }

  private void wake() {
    waiting.forEach(news -> news.complete(null));
  }

  /** How often this master has seen another leader than before. */
  public long leaderChanges() {
    return leaderChanges.sum();
  }

  @Override
  public Leadership require() {
    Leadership leadership = current;
    if (leadership == null) {
      MetadataException notLeader =
          new MetadataException(ErrorCode.NOT_LEADER, "This master is not the leader");
      String address = leaderAddress();
      throw address.isEmpty() ? notLeader : notLeader.with(ErrorInfos.LEADER, address);
    }
    return leadership;
  }

  /** The leadership, or null. */
  public Leadership current() {
    return current;
  }

  /**
   * Name of the member that leads by what is known now, which may be this one; empty if none is.
   */
  public String leaderName() {
    JournalMember wired = journal;
    return wired == null ? "" : wired.leader();
  }

  /** host:port of the leader's client port; empty if unknown. */
  public String leaderAddress() {
    JournalMember wired = journal;
    return wired == null
        ? ""
        : wired
            .membership()
            .byName(leaderName())
            .flatMap(Membership.Member::clientAddress)
            .map(Object::toString)
            .orElse("");
  }
}
