package io.cadastre.journal.tools;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.snapshot.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The life that a backup begins: of a new cluster, or the next one of the cluster that was backed
 * up. Half of the id of its Raft group is random, the other half comes from what is restored: so
 * members that were restored from different backups do not hear each other.
 *
 * @param indexBase above all state indexes that the old cluster can have issued since
 * @param origin SHA-256 of the random half and what is restored
 */
record NewCluster(UUID id, UUID groupId, long epoch, long indexBase, byte[] origin) {
  /** By so many epochs the first member's storage may be ahead of the backups. */
  private static final int MAX_SKIPPED_EPOCHS = 1_000;

  /** The old cluster may be so far ahead of the backup: 92 days at 12,500 a second. */
  private static final long AHEAD_INDEXES = 100_000_000_000L;

  /** Of a UUID whose bits mean what its maker wants. */
  private static final long VERSION_8 = 0x8000L;

  private static final long VARIANT = 1L << 63;

  /**
   * @param restorePlan to what is restored
   * @param wanted what the first member's restore printed; null to begin a new cluster
   * @throws MetadataException INVALID_ARGUMENT if that was restored from something else
   */
  static NewCluster copy(RestorePlan restorePlan, UUID wanted) {
    NewCluster copy = of(restorePlan, wanted, 1, indexBase(restorePlan.stateIndex()), Set.of());
    if (wanted != null && !copy.groupId().equals(wanted)) {
      throw notFromThisBackup("cluster-id", wanted);
    }
    return copy;
  }

  /**
   * As above, but after all epochs of the cluster that have one of these backups.
   *
   * @param highestHere the highest epoch that the first member's storage knows; it may have no
   *     backup
   * @param revoked the ids of the tokens to remove, in order; all members must find the same
   */
  static NewCluster recovery(
      RestorePlan restorePlan,
      UUID wanted,
      List<Backup> backups,
      long highestHere,
      Set<String> revoked) {
    Manifest.Source from = restorePlan.backup().manifest().source();
    long epoch = from.epoch();
    long stateIndex = restorePlan.stateIndex();
    // The newest backup of each folder decides, so the result must not depend on a failed read.
    Map<String, Backup> newest = new HashMap<>();
    backups.forEach(backup -> newest.put(backup.folder(), backup));
    newest.values().forEach(Backup::requireReadable);
    for (Backup backup : backups) {
      Manifest.Source other = backup.manifest() == null ? from : backup.manifest().source();
      // Members that were restored before this one may have made a backup already.
      if (other.clusterId().equals(from.clusterId())
          && !other.groupId().equals(String.valueOf(wanted))) {
        epoch = Math.max(epoch, other.epoch());
        stateIndex = Math.max(stateIndex, other.stateIndex());
      }
    }
    long next = nextEpoch(epoch);
    long first = wanted == null ? Math.max(0, highestHere + 1 - next) : 0;
    // The other members find the epoch that the first one chose by the digest in the group id.
    for (long skipped = first; skipped <= first + MAX_SKIPPED_EPOCHS; skipped++) {
      long base = indexBase(stateIndex) + skipped * ClusterEpoch.INDEXES;
      NewCluster cluster = of(restorePlan, wanted, next + skipped, base, revoked);
      if (wanted == null || cluster.groupId().equals(wanted)) {
        return cluster;
      }
    }
    throw notFromThisBackup("group-id", wanted);
  }

  private static MetadataException notFromThisBackup(String field, UUID wanted) {
    return MetadataException.invalid(
        field,
        wanted
            + " was not restored from this backup, or was restored to another point, or the repository has other token revocations by now. Omit the"
            + " option for the first master; for the others, use the complete command that the"
            + " first restore printed");
  }

  private static NewCluster of(
      RestorePlan restorePlan, UUID wanted, long epoch, long base, Set<String> revoked) {
    long random = (wanted == null ? UUID.randomUUID() : wanted).getMostSignificantBits();
    long high = random & ~0xF000L | VERSION_8;

    String restored =
        high
            + " "
            + restorePlan.backup().manifest().hash().hash()
            + " "
            + base
            + (restorePlan.entries() == 0 ? "" : " " + restorePlan.stateIndex())
            + (epoch == 1 ? "" : " epoch " + epoch)
            + (revoked.isEmpty() ? "" : " without " + String.join(" ", revoked));
    byte[] origin = Sha256.digest().digest(restored.getBytes(StandardCharsets.US_ASCII));
    UUID id = new UUID(high, ByteBuffer.wrap(origin).getLong() >>> 2 | VARIANT);
    UUID cluster = epoch == 1 ? id : UUID.fromString(restorePlan.backup().clusterId());
    return new NewCluster(cluster, id, epoch, base, origin);
  }

  /** For a life that begins behind this state index. */
  static long indexBase(long stateIndex) {
    return ((stateIndex + AHEAD_INDEXES) / ClusterEpoch.INDEXES + 1) * ClusterEpoch.INDEXES;
  }

  /** A state that names no epoch is of the first one. */
  static long nextEpoch(long epoch) {
    return Math.max(1, epoch) + 1;
  }
}
