package io.cadastre.server.state.cache;

import io.cadastre.journal.apply.AppliedChanges;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Tells whether a name may have left its directory since a state index. A directory's row says only
 * that some entry has. Names share slots by their hash, so a result may be true in error, but never
 * false in error. It is not stored. Only the apply thread adds; any thread may ask.
 */
public final class RemovedNames {
  /** 512 KB. After 1,000 removals, one name in 65 is suspected in error. */
  private static final int SLOT_BITS = 16;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private final AtomicLongArray indexes = new AtomicLongArray(1 << SLOT_BITS);

  /** Every removal after this state index is held. */
  private volatile long completeAfter = Long.MAX_VALUE;

  private long lastIndex = -1;

  /** Takes the removals of the batch between two state indexes, before it is published. */
  void add(List<AppliedChanges.Edge> edges, long beginIndex, long stateIndex) {
    if (beginIndex != lastIndex) {
      completeAfter = beginIndex;
    }
    lastIndex = stateIndex;
    edges.forEach(edge -> indexes.set(slot(edge.parentId(), edge.name()), stateIndex));
  }

  public boolean mayHaveLeft(long parentId, String name, long sinceIndex) {
    return sinceIndex < completeAfter
        || indexes.get(slot(parentId, name.getBytes(StandardCharsets.UTF_8))) > sinceIndex;
  }

  private static int slot(long parentId, byte[] name) {
    long hash = parentId * GOLDEN_RATIO;
    for (byte next : name) {
      hash = (hash ^ next) * GOLDEN_RATIO;
    }
    return (int) (hash >>> (Long.SIZE - SLOT_BITS));
  }
}
