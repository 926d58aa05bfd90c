package io.cadastre.server.cluster.quorum;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the free space of the storage directory's disk every few seconds. While it is below
 * `cadastre.master.disk.free.min`, this master serves reads, refuses writes before they are
 * journaled, and is unfit to lead.
 *
 * <p>Thread-safe. The checks run on a dedicated thread, because a failing disk may hang.
 */
public final class DiskWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
  private static final long PERIOD_MILLIS = 2_000;

  /** Hysteresis: writes resume only when the free space exceeds the minimum by 1/N. */
  private static final int MARGIN = 20;

  private final Path directory;
  private final LongSupplier minimum;
  private final LongSupplier space;
  private final Thread thread;
  private volatile long min;
  private volatile long free;
  private volatile long used;
  private volatile boolean low;

  /**
   * @param minimum the bytes that must stay free; 0 turns the watch off
   * @param space usable bytes of the disk
   */
  public DiskWatch(Path directory, LongSupplier minimum, LongSupplier space) {
    this.directory = directory;
    this.minimum = minimum;
    this.min = minimum.getAsLong();
    this.space = space;
    this.free = space.getAsLong();
    this.used = usedOf(directory);
    this.low = free < min;
    this.thread = Threads.daemon("disk-watch", this::run);
  }

  /**
   * The bytes that must stay free. Unless the key is set, they grow with the inode store, because
   * compactions write their output before they delete their input.
   */
  public static LongSupplier minimum(Configuration configuration, LongSupplier storeBytes) {
    long min = configuration.get(ConfigKeys.MASTER_DISK_FREE_MIN);
    return configuration.isSet(ConfigKeys.MASTER_DISK_FREE_MIN)
        ? () -> min
        : () -> Math.max(min, storeBytes.getAsLong() / 10);
  }

  /** Usable bytes of the disk that a directory is on. */
  public static LongSupplier spaceOf(Path directory) {
    return () -> {
      try {
        return Files.getFileStore(directory).getUsableSpace();
      } catch (IOException e) {
        // The fitness check `volume` judges such a disk.
        LOG.warn("Cannot determine the free space of {}", directory, e);
        return Long.MAX_VALUE;
      }
    };
  }

  private static long usedOf(Path directory) {
    try {
      FileStore disk = Files.getFileStore(directory);
      return disk.getTotalSpace() - disk.getUnallocatedSpace();
    } catch (IOException e) {
      LOG.warn("Cannot determine the disk usage of {}", directory, e);
      return 0;
    }
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        lookAgain();
        TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS);
      }
    } catch (InterruptedException e) {
      LOG.debug("Stopped monitoring the disk");
    }
  }

  /** A failed check must not stop the later ones. */
  private void lookAgain() {
    try {
      look();
    } catch (RuntimeException e) {
      LOG.error("The disk check failed; retrying", e);
    }
  }

  /** Checks once. Called by the watch's thread, and by tests before the thread is started. */
  void look() {
    min = minimum.getAsLong();
    free = space.getAsLong();
    used = usedOf(directory);
    boolean lowNow = low ? free < min + min / MARGIN : free < min;
    if (lowNow != low) {
      low = lowNow;
      if (low) {
        LOG.error(
            "{}; this master rejects writes, and gives up leadership if another master can lead",
            reason());
      } else {
        LOG.info("The disk of {} has {} bytes free again; accepting writes", directory, free);
      }
    }
  }

  /** Whether writes are refused. */
  public boolean isLow() {
    return low;
  }

  /** The usable bytes at the last check. */
  public long free() {
    return free;
  }

  /** The bytes that all programs used on the disk at the last check. */
  public long used() {
    return used;
  }

  /** Reads the current usable bytes from the disk. */
  public long freeNow() {
    return space.getAsLong();
  }

  public long min() {
    return min;
  }

  /** Describes the shortage; valid only while {@link #isLow}. */
  public String reason() {
    return "The disk of this master's storage directory "
        + directory
        + " has only "
        + free
        + " bytes free, less than cadastre.master.disk.free.min ("
        + min
        + ")";
  }

  /**
   * Admits a write.
   *
   * @throws MetadataException BUSY while the disk is nearly full. It is not UNAVAILABLE, because no
   *     other master can accept the write while this one leads
   */
  public void checkWrite() {
    if (low) {
      throw new MetadataException(
          ErrorCode.BUSY, reason() + "; nothing was done. Free disk space, then try again");
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
