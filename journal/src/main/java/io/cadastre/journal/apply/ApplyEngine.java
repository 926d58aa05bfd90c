package io.cadastre.journal.apply;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries in log order, on one thread. It drains the queue into one write batch,
 * which also holds the new applied term-index. It then writes the batch, notifies the listeners,
 * publishes the new view, and completes the waiting futures. The same code runs on every replica.
 * On the leader, an entry comes with its {@link PendingEntry}.
 *
 * <p>The queue is bounded, so a slow inode store blocks the log's updater thread. Any failure ends
 * the process through {@code fatal}, because a replica that cannot apply must not continue.
 */
public final class ApplyEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyEngine.class);
  private static final int QUEUE_ENTRIES = 256;
  private static final int BATCH_ENTRIES = 64;
  private static final long BATCH_BYTES = 8L << 20;

  /** Also ends a batch, because a small entry can derive many rows for a feed. */
  private static final long BATCH_ROW_BYTES = 16L << 20;

  private static final int QUEUE_BYTES = MemoryBudget.ofProcess().items(MemoryBound.APPLY_QUEUE);
  private static final long WAIT_MILLIS = 100;
  private static final long STOP_MILLIS = 30_000;

  private final RocksInodeStore store;
  private final ClusterState state;
  private final StoreBatch batch;
  private final RecordApplier applier;
  private final AnswerWindows answers;
  private final ReplicatedTables tables;
  private final BlockingQueue<Item> queue = new ArrayBlockingQueue<>(QUEUE_ENTRIES);
  private final Semaphore room = new Semaphore(QUEUE_BYTES);
  private final IndexWaiters waiters = new IndexWaiters();
  private final List<AppliedListener> listeners = new CopyOnWriteArrayList<>();
  private final Consumer<Throwable> fatal;
  private final ApplyMetrics metrics;
  private final TermFence fence;
  private final Thread thread;
  private PolicyTable policies;
  private StoredMounts mounts = new StoredMounts(MountTable.empty());
  private ReplicatedTables.Images images;
  private volatile AppliedView current;
  private volatile Consumer<AppliedView> stateCheck = AppliedView::close;
  private volatile Applied applied;
  private volatile boolean running = true;
  private volatile boolean closed;

  /**
   * Term and Raft index of the last entry whose effects readers can see; index -1 in a new store.
   */
  public record Applied(long term, long index) {}

  private sealed interface Item {}

  private record Entry(
      long term,
      long index,
      JournalEntry entry,
      int bytes,
      PendingEntry pending,
      CompletableFuture<Void> done)
      implements Item {}

  private record Marker(long term, long index, byte[] configuration) implements Item {}

  private record Barrier(Runnable action) implements Item {}

  /**
   * @param fatal receives the first failure, on the apply thread. Nothing is applied afterwards
   */
  public ApplyEngine(
      RocksInodeStore store, String name, ApplyMetrics metrics, Consumer<Throwable> fatal) {
    this(store, name, metrics, fatal, new TermFence());
  }

  /** Like the other constructor, with this term fence. */
  public ApplyEngine(
      RocksInodeStore store,
      String name,
      ApplyMetrics metrics,
      Consumer<Throwable> fatal,
      TermFence fence) {
    this.store = store;
    this.fence = fence;
    this.fatal = fatal;
    this.metrics = metrics;
    this.state = ClusterState.load(store);
    // The store may have reached this level under a release that did not know one of the families.
    store.provide(state.formatLevel);
    this.batch = new StoreBatch(store);
    this.answers = new AnswerWindows(store);
    this.tables = new ReplicatedTables(batch, state);
    this.applier = new RecordApplier(batch, state, answers, tables, Tables.mounts(store));
    this.policies = Tables.policies(store);
    this.images = tables.images(store);
    publish();
    this.thread = Threads.daemon(name + "-apply", this::run);
    this.thread.start();
  }

  /** The size of the entries that are queued or being applied. */
  public long queuedBytes() {
    return (long) QUEUE_BYTES - room.availablePermits();
  }

  /** See {@link StoreBatch#rememberedBytes}. */
  public long rememberedBytes() {
    return batch.rememberedBytes();
  }

  /** Registers a listener. Call it before entries are applied. */
  public void addListener(AppliedListener listener) {
    listeners.add(listener);
  }

  /**
   * Sets the handler that receives a view immediately after each CheckState record. It runs on the
   * apply thread, so it must only pass the view on. The receiver closes the view.
   */
  public void onStateCheck(Consumer<AppliedView> handler) {
    stateCheck = handler;
  }

  /**
   * Queues a committed entry, and blocks while the queue is full. The futures complete in log
   * order, once readers can see the entry. A future never completes if the applier fails or is
   * closed first.
   *
   * @param pending the leader's state for this entry, or null
   * @throws IllegalStateException if the applier has failed or is closed
   */
  public CompletableFuture<Void> apply(
      long term, long index, JournalEntry entry, PendingEntry pending) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    int bytes = Math.min(entry.getSerializedSize(), QUEUE_BYTES);
    try {
      while (!room.tryAcquire(bytes, WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
        checkRunning();
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    put(new Entry(term, index, entry, bytes, pending, done));
    return done;
  }

  /** Queues one of Raft's own entries, which only advances the applied index. */
  public void advance(long term, long index) {
    put(new Marker(term, index, null));
  }

  /**
   * Queues a configuration entry.
   *
   * @param configuration the entry. It is stored, so that a copy of the store names the members
   */
  public void configure(long term, long index, byte[] configuration) {
    put(new Marker(term, index, configuration));
  }

  /** Runs the action on the apply thread once everything queued earlier has been published. */
  public void afterAll(Runnable action) {
    put(new Barrier(action));
  }

  private void put(Item item) {
    try {
      do {
        checkRunning();
      } while (!queue.offer(item, WAIT_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private void checkRunning() {
    if (!running) {
      throw new IllegalStateException("The applier has stopped");
    }
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while handing an entry to the applier", cause);
  }

  /** Whether the engine accepts entries; false once it has failed or is closed. */
  public boolean isRunning() {
    return running;
  }

  /**
   * Returns a view of the newest published state. The caller must close it.
   *
   * @throws MetadataException UNAVAILABLE once the applier is closed
   */
  public AppliedView view() {
    while (!closed) {
      AppliedView view = current;
      if (view.retain()) {
        return view;
      }
    }
    throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
  }

  /** The state index and the Raft index of the newest published view. */
  public record Published(long stateIndex, long raftIndex) {}

  /** Reads only memory, and does not retain the view. */
  public Published published() {
    AppliedView view = current;
    return new Published(view.stateIndex(), view.raftIndex());
  }

  /**
   * Completes once a view has this state index. It completes on the apply thread, so dependent work
   * must move to another thread immediately. A caller that stops waiting must cancel the future.
   */
  public CompletableFuture<Void> await(long stateIndex) {
    return waiters.await(stateIndex);
  }

  /** The cluster's recovery epoch. */
  public long epoch() {
    return current.recoveryEpoch();
  }

  /** The cluster's format level in the newest published view. */
  public long formatLevel() {
    return current.formatLevel();
  }

  /** The repairs of cluster time in the newest published view. */
  public TimeRepairs timeRepairs() {
    return current.timeRepairs();
  }

  /** The image of a table in the newest published view. */
  public <T> T image(ReplicatedTable<T> table) {
    return current.image(table);
  }

  public Applied applied() {
    return applied;
  }

  /** Items waiting to be applied. */
  public int queued() {
    return queue.size();
  }

  private void run() {
    List<Item> items = new ArrayList<>(BATCH_ENTRIES);
    List<Entry> entries = new ArrayList<>(BATCH_ENTRIES);
    List<Boolean> fenced = new ArrayList<>(BATCH_ENTRIES);
    Item held = null;
    try {
      while (running) {
        Item first = held != null ? held : queue.take();
        held = null;
        if (first instanceof Barrier barrier) {
          barrier.action().run();
          continue;
        }
        items.clear();
        items.add(first);
        boolean cut = endsBatch(first);
        while (!cut && items.size() < BATCH_ENTRIES && batchBytes(items) < BATCH_BYTES) {
          Item next = queue.poll();
          if (next == null) {
            break;
          }
          if (next instanceof Barrier) {
            held = next;
            break;
          }
          items.add(next);
          cut = endsBatch(next);
        }
        for (int done = 0; done < items.size(); ) {
          done += applyBatch(items.subList(done, items.size()), entries, fenced);
        }
      }
    } catch (Throwable e) {
      running = false;
      LOG.error(
          "Cannot apply the journal at term {} index {}", state.appliedTerm, state.appliedIndex, e);
      fatal.accept(e);
    }
  }

  /**
   * The Raft index of the last entry that the engine started to apply. For the handler of a fatal
   * error, which runs on the apply thread.
   */
  public long stoppedAt() {
    return state.appliedIndex;
  }

  private static long batchBytes(List<Item> items) {
    long bytes = 0;
    for (Item item : items) {
      if (item instanceof Entry entry) {
        bytes += entry.bytes();
      }
    }
    return bytes;
  }

  /**
   * A CheckState record must be in the last entry of its batch, because its snapshot is taken
   * immediately after it.
   */
  private static boolean endsBatch(Item item) {
    return item instanceof Entry entry && entry.entry().getChecksState();
  }

  /** Applies the first items as one batch, and returns their number. */
  private int applyBatch(List<Item> items, List<Entry> entries, List<Boolean> fenced) {
    long start = System.nanoTime();
    entries.clear();
    fenced.clear();
    int operations = 0;
    int taken = 0;
    while (taken < items.size() && batch.bytes() < BATCH_ROW_BYTES) {
      Item item = items.get(taken);
      if (taken > 0 && state.timeRepairs.isDue(term(item))) {
        // A repair of cluster time reads committed rows, so it begins a batch.
        break;
      }
      taken++;
      if (item instanceof Entry entry) {
        boolean stale = fence.isStale(entry.entry().getPlannedTerm(), entry.term());
        moveTo(entry.term(), entry.index());
        if (!stale) {
          operations += applyEntry(entry.entry());
        }
        if (stale) {
          metrics.fenced();
        }
        entries.add(entry);
        fenced.add(stale);
      } else if (item instanceof Marker marker) {
        moveTo(marker.term(), marker.index());
        if (marker.configuration() != null) {
          batch.put(Family.STATE, StateKeys.CONFIGURATION, marker.configuration());
        }
      }
    }
    AppliedChanges changes = applier.finish();
    store.provide(state.formatLevel);
    state.save(batch);
    long bytes = batch.bytes();
    batch.commit();
    answers.trim();
    if (changes.arePoliciesChanged()) {
      policies = Tables.policies(store);
    }
    images = tables.images(store);
    changes.beginsAfter(current.stateIndex());
    for (AppliedListener listener : listeners) {
      listener.applied(changes, state.stateIndex());
    }
    publish();
    if (changes.checkStateIndex() >= 0) {
      stateCheck.accept(view());
    }
    metrics.batch(entries.size(), operations, bytes, System.nanoTime() - start);
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      room.release(entry.bytes());
      if (entry.pending() != null) {
        if (fenced.get(i)) {
          entry.pending().fenced();
        } else {
          entry.pending().applied(state.indexBase + entry.index(), entry.term());
        }
      }
      entry.done().complete(null);
    }
    return taken;
  }

  private static long term(Item item) {
    return item instanceof Entry entry ? entry.term() : ((Marker) item).term();
  }

  private void moveTo(long term, long index) {
    if (index <= state.appliedIndex || term < state.appliedTerm) {
      throw new ApplyException(
          "entry "
              + term
              + ":"
              + index
              + " comes after "
              + state.appliedTerm
              + ":"
              + state.appliedIndex);
    }
    state.appliedTerm = term;
    state.appliedIndex = index;
    if (state.timeRepairs.isDue(term)) {
      applier.setTimeBack();
    }
  }

  private int applyEntry(JournalEntry entry) {
    if (entry.getFormat() > FormatVersion.ENTRY) {
      throw new ApplyException(
          "The journal contains an entry of format "
              + entry.getFormat()
              + ", but this release reads only up to format "
              + FormatVersion.ENTRY
              + ". Start this master with the release that the leader runs");
    }
    state.clusterMillis = Math.max(state.clusterMillis, entry.getClusterMillis());
    for (PlannedOperation operation : entry.getOperationsList()) {
      applier.apply(operation, entry.getChecksState());
    }
    return entry.getOperationsCount();
  }

  private void publish() {
    AppliedView previous = current;
    mounts = mounts.next(applier.mounts());
    current = new AppliedView(new StoreView(store), state, mounts, policies, images, answers);
    applied = new Applied(state.appliedTerm, state.appliedIndex);
    waiters.published(state.stateIndex());
    if (previous != null) {
      previous.close();
    }
  }

  /**
   * Stops the thread after its current batch. Queued entries are not applied, but remain in the
   * log. Open views stay valid until they are closed.
   */
  @Override
  public void close() {
    running = false;
    // Wakes the thread if it is waiting for work. If the queue is full, the thread is not waiting.
    queue.offer(new Barrier(() -> {}));
    if (Thread.currentThread() != thread) {
      try {
        thread.join(STOP_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (thread.isAlive()) {
        throw new IllegalStateException(
            "The applier did not stop, so the inode store cannot be closed");
      }
    }
    if (!closed) {
      closed = true;
      current.close();
    }
  }
}
