package io.cadastre.core.memory;

import java.util.Locale;

/**
 * The structures that grow with use, each with its share of a {@link MemoryBudget}. A structure
 * that counts items also has the estimated heap of one item, with the names of a data lake.
 *
 * <p>A new structure also needs a gauge in {@code MemoryGauges}, a case in {@code FullStructures},
 * and a row in the manual's memory budget. If each sync, mount or event source has its own
 * instance, let the instances share a {@code MemoryPool}.
 */
public enum MemoryBound {
  LIST_CACHE(Area.HEAP, 15, 1),
  /** An item is a directory, its sync marks, and an eighth of a file's row. */
  DIRECTORY_CACHE(Area.HEAP, 12, 400),
  /** An item is one entry in each of the two indexes. */
  SUBDIRECTORY_INDEX(Area.HEAP, 2, 440),
  ABSENT_PATHS(Area.HEAP, 3, 250),
  KEY_HISTORY(Area.HEAP, 9, 1),
  PREFETCHED_ENTRIES(Area.HEAP, 8, 300),
  /** The bodies of listing responses that are being received and parsed. */
  STORE_PAGES(Area.HEAP, 4, 1),
  /** An item is one slot of a fixed table. */
  SPAN_DIGESTS(Area.HEAP, 1, 16, 16),
  /** An item is two entries and one response. */
  OBSERVATIONS(Area.HEAP, 5, 1_200),
  /** An item is one waiting mark and one retained mark. */
  SYNC_MARKS(Area.HEAP, 3, 390, 16),
  /** The queued directories and held deletes of all runs, which can spill. */
  SYNC_QUEUES(Area.HEAP, 2, 1),
  /** The deferred marks, unsettled directories and audit candidates of all runs. */
  SYNC_RUNS(Area.HEAP, 4, 1),
  UNREPORTED_CHANGES(Area.HEAP, 1, 640),
  WEBHOOK_CHANGES(Area.HEAP, 2, 1),
  LISTING_SORT(Area.HEAP, 3, 1, 64),
  /** An item is one encoded byte, also in {@link #APPLY_QUEUE}. */
  JOURNAL_QUEUE(Area.HEAP, 11, 1, 64),
  APPLY_QUEUE(Area.HEAP, 3, 1, 32),
  APPLY_ROWS(Area.HEAP, 2, 1, 16),
  HTTP_REQUESTS(Area.HEAP, 10, 1),
  /** Leaves the rest to Raft's buffers, to requests, and to the slack of the allocators. */
  UNREAD_RESPONSES(Area.DIRECT, 25, 1),
  /** Parsed documents take several times as much heap as their text. */
  GATEWAY_DOCUMENTS(Area.GATEWAY_HEAP, 12, 1),
  /** Leaves the rest to uploads, and to the slack of the allocator. */
  GATEWAY_DOWNLOADS(Area.GATEWAY_DIRECT, 60, 1);

  /** A directory in {@link #SYNC_QUEUES}. */
  public static final int QUEUED_DIRECTORY_BYTES = 360;

  /** A delete in {@link #SYNC_QUEUES}. */
  public static final int HELD_DELETE_BYTES = 300;

  /** The memory of which a bound gets a share. */
  public enum Area {
    /** {@link MemoryBudget#heapBudgetBytes} of a master. */
    HEAP,
    /** The direct memory of a master. */
    DIRECT,
    /** The heap of a gateway. */
    GATEWAY_HEAP,
    /** The direct memory of a gateway. */
    GATEWAY_DIRECT;

    public boolean isOfMaster() {
      return this == HEAP || this == DIRECT;
    }
  }

  private final Area area;
  private final int percent;
  private final int itemBytes;
  private final long maxBytes;

  MemoryBound(Area area, int percent, int itemBytes) {
    this(area, percent, itemBytes, Integer.MAX_VALUE);
  }

  /**
   * @param maxMb beyond this size, the structure only adds latency
   */
  MemoryBound(Area area, int percent, int itemBytes, int maxMb) {
    this.area = area;
    this.percent = percent;
    this.itemBytes = itemBytes;
    this.maxBytes = (long) maxMb << 20;
  }

  public Area area() {
    return area;
  }

  public int percent() {
    return percent;
  }

  /** 1 if the structure counts bytes. */
  public int itemBytes() {
    return itemBytes;
  }

  /** The estimated memory of this many items. */
  public long bytesOf(long items) {
    return countsEncodedBytes() ? items * 3 / 2 : items * itemBytes;
  }

  /** The number of items that fit into this much memory. */
  public long itemsIn(long bytes) {
    return countsEncodedBytes() ? bytes * 2 / 3 : bytes / itemBytes;
  }

  /** The objects of a record take half as much heap again as its encoding. */
  private boolean countsEncodedBytes() {
    return this == JOURNAL_QUEUE || this == APPLY_QUEUE;
  }

  long maxBytes() {
    return countsEncodedBytes() ? bytesOf(maxBytes) : maxBytes;
  }

  /** The name in metrics and in the manual. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The bound's size as the manual states it. */
  public String formula() {
    return percent
        + "% of the "
        + switch (area) {
          case HEAP -> "heap budget";
          case DIRECT -> "direct memory";
          case GATEWAY_HEAP -> "gateway's heap";
          case GATEWAY_DIRECT -> "gateway's direct memory";
        }
        + (itemBytes > 1 ? " / " + itemBytes + " bytes" : "")
        + (countsEncodedBytes() ? " / 1.5" : "")
        + (maxBytes < (long) Integer.MAX_VALUE << 20 ? ", at most " + (maxBytes >> 20) + "MB" : "");
  }
}
