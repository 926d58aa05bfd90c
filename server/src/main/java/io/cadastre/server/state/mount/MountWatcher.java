package io.cadastre.server.state.mount;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountTable;
import io.cadastre.journal.apply.AppliedChanges;
import io.cadastre.journal.apply.AppliedListener;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Journal;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports each new mount table, off the apply thread. */
public final class MountWatcher implements AppliedListener {
  private static final Logger LOG = LoggerFactory.getLogger(MountWatcher.class);
  private static final long POLL_MILLIS = 20;

  private final Journal journal;
  private final Consumer<MountTable> listener;
  private final ScheduledExecutorService timer;
  private final Executor closer;

  /**
   * @param closer runs the listener, which may take a while to close stores
   */
  public MountWatcher(
      Journal journal,
      Consumer<MountTable> listener,
      ScheduledExecutorService timer,
      Executor closer) {
    this.journal = journal;
    this.listener = listener;
    this.timer = timer;
    this.closer = closer;
  }

  @Override
  public void applied(AppliedChanges changes, long stateIndex) {
    if (changes.areMountsChanged()) {
      later(stateIndex);
    }
  }

  private void later(long stateIndex) {
    try {
      timer.schedule(() -> retain(stateIndex), POLL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("The shutdown in progress closes the stores", e);
    }
  }

  /** Listeners are told before the index is published: the view may still be the older one. */
  private void retain(long stateIndex) {
    try (AppliedView view = journal.view()) {
      if (view.stateIndex() < stateIndex) {
        later(stateIndex);
      } else {
        MountTable mounts = view.mounts();
        closer.execute(() -> listener.accept(mounts));
      }
    } catch (RuntimeException e) {
      if (isShutdown(e)) {
        LOG.debug("The shutdown in progress closes the stores", e);
      } else {
        LOG.error("Cannot close the stores of removed mounts", e);
      }
    }
  }

  /** The journal closes before the timer stops. */
  private static boolean isShutdown(RuntimeException failure) {
    return failure instanceof MetadataException error && error.code() == ErrorCode.UNAVAILABLE;
  }
}
