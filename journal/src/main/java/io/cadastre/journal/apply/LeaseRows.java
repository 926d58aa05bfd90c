package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.record.proto.RemoveKeyLease;
import io.cadastre.journal.record.proto.WriteLease;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.WriteLeaseRow;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The families `leases` and `key-leases`. The row of a path counts the uploads and the key leases
 * that hold it, so one writer never ends the lease of another. Only the apply thread writes them.
 */
public final class LeaseRows {
  private LeaseRows() {}

  /** Parses a row of `key-leases`. */
  public static PutKeyLease parse(byte[] row) {
    try {
      return PutKeyLease.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored key lease cannot be parsed", e);
    }
  }

  /** The paths that a key lease holds. */
  public static Set<NamespacePath> paths(PutKeyLease lease) {
    Set<NamespacePath> paths = new LinkedHashSet<>();
    for (int i = 0; i < lease.getPathsCount(); i++) {
      NamespacePath path = NamespacePath.of(lease.getMountPath() + "/" + lease.getPaths(i));
      for (int up = lease.getNewDirectories(i); up >= 0; up--) {
        paths.add(path.ancestor(path.depth() - up));
      }
    }
    return paths;
  }

  static void apply(StoreBatch batch, ClusterState state, WriteLease lease) {
    if (state.formatLevel
        < (lease.getUser().isEmpty() ? OldLevels.WRITE_LEASES : OldLevels.LEASE_WRITERS)) {
      throw new ApplyException("WriteLease is too new", state.stateIndex());
    }
    update(
        batch,
        state,
        NamespacePath.of(lease.getPath()),
        old ->
            switch (lease.getStep()) {
              case BEGIN ->
                  old.begun(
                      lease.getUser(), lease.getMode(), state.clusterMillis, state.stateIndex());
              case END -> old.ended(lease.getUser());
              case EXPIRE ->
                  state.pastMillis(old.begunMillis()) > lease.getExpiredMillis()
                      ? old
                      : old.expired();
              default -> throw new ApplyException("A write lease has an unknown step");
            });
  }

  /** A renewal that an expiry has overtaken takes the lease again. */
  static void apply(StoreBatch batch, ClusterState state, PutKeyLease lease) {
    if (stored(batch, state, lease.getId()).isEmpty()) {
      String owner = lease.getClaims() ? lease.getUser() : "";
      paths(lease).forEach(path -> update(batch, state, path, row -> row.plusKeyLeases(1, owner)));
    }
    batch.put(Family.KEY_LEASES, KeyLayout.id(lease.getId()), lease.toByteArray());
  }

  static void apply(StoreBatch batch, ClusterState state, RemoveKeyLease remove) {
    Optional<PutKeyLease> lease = stored(batch, state, remove.getId());
    if (lease.isPresent()
        && state.pastMillis(lease.get().getRenewedMillis())
            <= state.pastMillis(remove.getRenewedMillis())) {
      paths(lease.get())
          .forEach(path -> update(batch, state, path, row -> row.plusKeyLeases(-1, "")));
      batch.delete(Family.KEY_LEASES, KeyLayout.id(remove.getId()));
    }
  }

  private static Optional<PutKeyLease> stored(StoreBatch batch, ClusterState state, long id) {
    if (state.formatLevel < OldLevels.KEYS) {
      throw new ApplyException("A key lease is too new", state.stateIndex());
    }
    return Optional.ofNullable(batch.get(Family.KEY_LEASES, KeyLayout.id(id)))
        .map(LeaseRows::parse);
  }

  private static void update(
      StoreBatch batch,
      ClusterState state,
      NamespacePath path,
      UnaryOperator<WriteLeaseRow> change) {
    byte[] key = WriteLeaseRow.key(path);
    byte[] stored = batch.get(Family.LEASES, key);
    WriteLeaseRow row = change.apply(WriteLeaseRow.decode(stored));
    if (row.writers() > 0 || row.keyLeases() > 0) {
      batch.put(Family.LEASES, key, row.encode());
      state.leaseCount += stored == null ? 1 : 0;
    } else if (stored != null) {
      batch.delete(Family.LEASES, key);
      state.leaseCount--;
    }
  }
}
