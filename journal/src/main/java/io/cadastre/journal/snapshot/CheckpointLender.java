package io.cadastre.journal.snapshot;

import io.cadastre.core.error.MetadataException;
import java.util.Optional;

/** Another member that may have a checkpoint to lend; its calls wait for it. Thread-safe. */
public interface CheckpointLender {
  /** Name of the member. */
  String node();

  /**
   * Asks for a checkpoint.
   *
   * @param leastIndex the entry of the log that it must hold
   * @return empty while one is being made: ask again
   * @throws MetadataException if it has none to lend
   */
  Optional<CheckpointManifest> borrow(long leastIndex);

  /** How far the checkpoint was when {@link #borrow} last returned empty; 0 if that is unknown. */
  default int preparedPercent() {
    return 0;
  }

  /**
   * Bytes of a file.
   *
   * @param checksum CRC-32C, as the lender sent it
   */
  record Part(byte[] data, int checksum) {}

  /**
   * Reads a part of a file.
   *
   * @throws MetadataException NOT_FOUND if the checkpoint is not lent any more
   */
  Part read(String checkpoint, String file, long offset, int length);

  /** Says that the checkpoint is not needed any more; never fails. */
  void giveBack(String checkpoint);
}
