package io.cadastre.server.bootstrap;

import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.FatalHandler;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the {@link MasterServer} of a process, and restarts it within the process after a snapshot
 * transfer or when its Raft role has changed. Thread-safe.
 */
final class MasterLifecycle implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MasterLifecycle.class);

  private final Supplier<MasterServer> opener;
  private final FatalHandler fatal;
  private volatile MasterServer current;
  private boolean closed;

  /**
   * Opens the first master.
   *
   * @param opener creates a master on the current state of the storage
   * @param fatal called if a restart fails
   */
  MasterLifecycle(Supplier<MasterServer> opener, FatalHandler fatal) {
    this.opener = opener;
    this.fatal = fatal;
    this.current = open();
  }

  private MasterServer open() {
    MasterServer master = opener.get();
    master.onAgain(reason -> {
      Thread next = Threads.vital("next-life", () -> next(master, reason), fatal::halt);
      // Otherwise all threads of the new master would be daemons, and the process would exit.
      next.setDaemon(false);
      next.start();
    });
    return master;
  }

  /** The current master. */
  MasterServer current() {
    return current;
  }

  /** A concurrent {@link #close} waits for the start. After a close, this does nothing. */
  synchronized void start() {
    if (!closed) {
      current.start();
    }
  }

  private synchronized void next(MasterServer ended, String reason) {
    if (closed || current != ended) {
      return;
    }
    LOG.info("Reopening this master: {}", reason);
    long start = System.nanoTime();
    try {
      ended.close();
      current = open();
      current.start();
      LOG.info("Reopened after {} ms", (System.nanoTime() - start) / 1_000_000);
    } catch (RuntimeException e) {
      fatal.halt("The master could not reopen after " + reason + ". Restart it to resume", e);
    }
  }

  private synchronized void end(Consumer<MasterServer> how) {
    closed = true;
    how.accept(current);
  }

  @Override
  public void close() {
    end(MasterServer::close);
  }

  /** Closes without a graceful shutdown, as similar to a kill as possible. */
  void closeAtOnce() {
    end(MasterServer::closeAtOnce);
  }
}
