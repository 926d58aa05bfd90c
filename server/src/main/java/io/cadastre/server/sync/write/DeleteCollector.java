package io.cadastre.server.sync.write;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.server.sync.buffer.SpillQueue;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.run.SyncTarget;
import java.util.function.Predicate;

/**
 * Holds a run's deletes until the listing has finished without errors. Deletes that do not fit in
 * memory are spilled to disk. All threads of a run add deletes; the run's own thread writes them
 * after the others have finished.
 */
public final class DeleteCollector implements AutoCloseable {
  private final SyncContext context;
  private final SyncTarget target;
  private final SpillQueue<Pending> deletes;

  /**
   * @param target what the run compares
   */
  public DeleteCollector(SyncContext context, SyncTarget target) {
    this.context = context;
    this.target = target;
    SyncSettings settings = context.settings();
    this.deletes =
        new SpillQueue<>(
            settings.spillDirectory(),
            new SpillQueue.Room(
                settings.deletesInMemory(), MemoryBound.HELD_DELETE_BYTES, settings.queueMemory()),
            "deletes",
            new DeleteCodec(target));
  }

  /**
   * Holds a delete.
   *
   * @throws MetadataException UNAVAILABLE if there is no room for it
   */
  public synchronized void add(Pending delete) {
    if (deletes.spilledBytes() > context.settings().deletesSpillBytes()) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "The store lacks so many entries that the pending deletes do not fit in their spill"
                  + " file; sync the mount in parts")
          .with("bytes", context.settings().deletesSpillBytes());
    }
    deletes.add(delete);
  }

  /** Drops the deletes that another held delete includes. Those that stay keep their order. */
  public synchronized void forget(Predicate<Pending> matches) {
    for (long left = deletes.size(); left > 0; left--) {
      Pending delete = deletes.poll();
      if (!matches.test(delete)) {
        deletes.add(delete);
      }
    }
  }

  /** Drops the deletes that may be wrong. Their directories get no mark. */
  public synchronized void drop(Predicate<Pending> matches) {
    forget(delete -> {
      boolean dropped = matches.test(delete);
      if (dropped) {
        context.progress().add(Count.SKIPPED);
        context.unsettled().add(delete.directoryId());
      }
      return dropped;
    });
  }

  /** Writes the held deletes, except those of a file system that is only unmounted. */
  public void finish(Decisions writer) throws InterruptedException {
    if (!target.mount().isBucket()) {
      drop(new NestedFileSystems(context)::isBelowMissing);
    }
    while (deletes.size() > 0) {
      writer.write(deletes.poll());
    }
  }

  @Override
  public void close() {
    deletes.close();
  }
}
