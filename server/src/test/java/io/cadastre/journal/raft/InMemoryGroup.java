package io.cadastre.journal.raft;

import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.store.RocksInodeStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A Raft group whose logs are in memory. Logs and votes survive the restart of a member for as long
 * as this object lives. In this package because it uses the product's lease and role manager.
 * Thread-safe.
 */
public final class InMemoryGroup {
  /** Carries messages between members. It may delay, reorder and lose them. */
  public interface Transport {
    void send(String from, String to, Runnable delivery);
  }

  private final Transport transport;
  private final Map<Path, InMemoryRaft.Disk> disks = new ConcurrentHashMap<>();
  private final Map<String, InMemoryRaft> running = new ConcurrentHashMap<>();

  public InMemoryGroup(Transport transport) {
    this.transport = transport;
  }

  /** A group of one member, which sends no messages. */
  public static InMemoryGroup ofOne() {
    return new InMemoryGroup((from, to, delivery) -> {
      throw new IllegalStateException("This group has only one member, not " + to);
    });
  }

  public boolean hasLog(Path directory) {
    return disks.containsKey(directory);
  }

  /** A member that is not started yet; the parameters are those of {@link RaftJournal}. */
  public JournalMember open(
      RaftSettings settings,
      RocksInodeStore store,
      ApplyMetrics metrics,
      LeadershipListener listener,
      FatalHandler fatal,
      TermFence fence) {
    return new InMemoryJournal(this, settings, store, metrics, listener, fatal, fence);
  }

  InMemoryRaft.Disk disk(Path directory) {
    return disks.computeIfAbsent(directory, unused -> new InMemoryRaft.Disk());
  }

  void joined(String name, InMemoryRaft member) {
    running.put(name, member);
  }

  void left(String name) {
    running.remove(name);
  }

  void send(String from, String to, Consumer<InMemoryRaft> message) {
    transport.send(
        from,
        to,
        () -> {
          InMemoryRaft target = running.get(to);
          if (target != null) {
            message.accept(target);
          }
        });
  }
}
