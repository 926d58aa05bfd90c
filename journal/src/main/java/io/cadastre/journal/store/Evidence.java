package io.cadastre.journal.store;

import java.nio.ByteBuffer;

/**
 * The part of a {@link SyncRow} that says where the cluster has learned that older marks do not
 * cover a directory. Each field is a state index, and 0 means never. Unlike an invalidation,
 * evidence starts no background sync, and is ignored by load type NEVER.
 *
 * @param listingIndex since when the directory's listing is outdated
 * @param subtreeIndex since when the directory and all below it are outdated
 * @param belowIndex the newest of those two, here or anywhere below
 * @param arrivalIndex when a directory last arrived below this one, or a subtree here became
 *     outdated
 * @param completeIndex the directory's ALL mark covers the arrivals up to this index
 */
public record Evidence(
    long listingIndex, long subtreeIndex, long belowIndex, long arrivalIndex, long completeIndex) {
  public static final Evidence NONE = new Evidence(0, 0, 0, 0, 0);

  static final int BYTES = 5 * Long.BYTES;

  static Evidence read(ByteBuffer in) {
    return new Evidence(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  void write(ByteBuffer out) {
    out.putLong(listingIndex)
        .putLong(subtreeIndex)
        .putLong(belowIndex)
        .putLong(arrivalIndex)
        .putLong(completeIndex);
  }

  /** The larger value of each field. */
  public Evidence and(Evidence other) {
    return new Evidence(
        Math.max(listingIndex, other.listingIndex),
        Math.max(subtreeIndex, other.subtreeIndex),
        Math.max(belowIndex, other.belowIndex),
        Math.max(arrivalIndex, other.arrivalIndex),
        Math.max(completeIndex, other.completeIndex));
  }

  Evidence withComplete(long index) {
    return new Evidence(listingIndex, subtreeIndex, belowIndex, arrivalIndex, index);
  }
}
