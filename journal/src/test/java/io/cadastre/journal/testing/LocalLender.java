package io.cadastre.journal.testing;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.snapshot.CheckpointLender;
import io.cadastre.journal.snapshot.CheckpointManifest;
import io.cadastre.journal.snapshot.CheckpointSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/** Lends the checkpoints of a source in this process, and plays what a network may do to them. */
public final class LocalLender implements CheckpointLender {
  private static final String BORROWER = "borrower";

  private final String node;
  private final Supplier<CheckpointSource> source;
  private final AtomicInteger reads = new AtomicInteger();
  private final Set<String> sentParts = ConcurrentHashMap.newKeySet();
  private final AtomicInteger repeats = new AtomicInteger();
  private volatile int breaksAfter = Integer.MAX_VALUE;
  private volatile UnaryOperator<byte[]> wire = UnaryOperator.identity();

  public LocalLender(String node, Supplier<CheckpointSource> source) {
    this.node = node;
    this.source = source;
  }

  /** Does not answer any more after so many parts. */
  public void breakAfter(int parts) {
    breaksAfter = parts;
  }

  /** What happens to the bytes on their way. */
  public void onTheWire(UnaryOperator<byte[]> change) {
    wire = change;
  }

  /** Parts that were sent. */
  public int reads() {
    return reads.get();
  }

  /** Parts that were sent again, by the file's name and the offset. */
  public int repeats() {
    return repeats.get();
  }

  private void requireAlive() {
    if (reads.get() >= breaksAfter) {
      throw new MetadataException(ErrorCode.UNAVAILABLE, "This member has died");
    }
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public Optional<CheckpointManifest> borrow(long leastIndex) {
    requireAlive();
    return source.get().borrow(BORROWER, leastIndex);
  }

  @Override
  public int preparedPercent() {
    return source.get().preparedPercent();
  }

  @Override
  public Part read(String checkpoint, String file, long offset, int length) {
    synchronized (this) {
      requireAlive();
      reads.incrementAndGet();
    }
    byte[] data = source.get().read(checkpoint, file, offset, length);
    if (!sentParts.add(file + "@" + offset)) {
      repeats.incrementAndGet();
    }
    CRC32C checksum = new CRC32C();
    checksum.update(data);
    return new Part(wire.apply(data.clone()), (int) checksum.getValue());
  }

  @Override
  public void giveBack(String checkpoint) {
    source.get().giveBack(checkpoint, BORROWER);
  }
}
