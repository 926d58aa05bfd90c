package io.cadastre.server.state.cache;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.testing.TestBlocks;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Compares each block that it returns, as a client decodes it, with the rows of the same view. */
public final class CheckedBlocks extends BlockCache {
  /** The scans of the inode store that the comparison adds to each block. */
  public static final int OWN_SCANS = 1;

  private final Consumer<String> differences;
  private final BlockCache cache;

  public CheckedBlocks(BlockCache cache, Consumer<String> differences) {
    super(0);
    this.cache = cache;
    this.differences = differences;
  }

  /** A cache with a bug: only a change of a directory's names makes its blocks invalid. */
  public static BlockCache stale() {
    return new BlockCache(1 << 20) {
      @Override
      long changeIndex(AppliedView view, long directoryId) {
        long names = 0;
        try (RowCursor rows = view.children(directoryId)) {
          for (; rows.valid(); rows.next()) {
            names = 31 * names + Arrays.hashCode(rows.key());
          }
        }
        return names;
      }
    };
  }

  @Override
  public EntryBlock get(AppliedView view, long directoryId, String after, long wanted) {
    EntryBlock block = cache.get(view, directoryId, after, wanted);
    List<FileStatus> decoded =
        block.count() == 0
            ? List.of()
            : TestBlocks.decoded(new BlockSlice(block, 0, block.count()));
    List<FileStatus> stored = new ArrayList<>();
    byte[] from = KeyLayout.after(KeyLayout.child(directoryId, after));
    try (RowCursor rows = view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(directoryId))) {
      for (; rows.valid() && stored.size() < block.count(); rows.next()) {
        stored.add(TestBlocks.status(KeyLayout.nameOf(rows.key()), rows.value()));
      }
      if (!decoded.equals(stored) || block.isLast() == rows.valid()) {
        differences.accept(
            "At index " + view.stateIndex() + ", a block has " + decoded + " for " + stored);
      }
    }
    return block;
  }

  @Override
  void marked(long directoryId, long stateIndex) {
    cache.marked(directoryId, stateIndex);
  }

  @Override
  public long bytes() {
    return cache.bytes();
  }

  @Override
  public LongAdder hits() {
    return cache.hits();
  }

  @Override
  public LongAdder misses() {
    return cache.misses();
  }
}
