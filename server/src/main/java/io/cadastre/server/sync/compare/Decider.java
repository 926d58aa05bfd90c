package io.cadastre.server.sync.compare;

import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Decides what a sync does with one name. Pure.
 *
 * <p>A sync removes an incomplete file only if nobody can complete it: the store has another kind
 * of entry at its path, or a file system has a file in place of an ancestor. It completes the file
 * if a bucket has the object, if a file system has another inode than the writer has reported, or
 * below a {@code _SUCCESS} that is not older than the file.
 */
public final class Decider {
  private Decider() {}

  /**
   * Returns the change; empty if nothing needs to change.
   *
   * @param ended whether to complete an incomplete file that the store has
   */
  public static Optional<SyncDecision> decide(
      NameStates.Entry entry, StoreRows.Holds holds, BooleanSupplier ended) {
    UfsStatus status = entry.status();
    return switch (entry.state()) {
      case NOT_LOADED -> Optional.of(new SyncDecision.Create(status));
      case PRESENT ->
          change(entry, () -> !StoreRows.isSame(status, entry.row(), entry.body(), holds));
      // The file may not be in the store yet, and has its own TTL.
      case INCOMPLETE -> status == null ? Optional.empty() : change(entry, ended);
      case ABSENT, EXCLUDED ->
          Optional.ofNullable(entry.body())
              .map(body ->
                  new SyncDecision.Delete(
                      entry.name(), body.getId(), body.getKind() == InodeKind.DIRECTORY));
      case KEPT, SKIPPED -> Optional.empty();
    };
  }

  /**
   * Another kind of entry replaces even an incomplete file, which its writer can no longer
   * complete.
   */
  private static Optional<SyncDecision> change(NameStates.Entry entry, BooleanSupplier updates) {
    InodeBody body = entry.body();
    if (body.getKind() != StoreRows.kind(entry.status())) {
      return Optional.of(
          new SyncDecision.Replace(
              entry.status(), body.getId(), body.getKind() == InodeKind.DIRECTORY));
    }
    return updates.getAsBoolean()
        ? Optional.of(new SyncDecision.Update(entry.status(), body.getId()))
        : Optional.empty();
  }
}
