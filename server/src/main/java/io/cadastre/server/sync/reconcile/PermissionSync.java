package io.cadastre.server.sync.reconcile;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.freshness.ComparedDirectories;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.StoreLookup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Compares only the permissions of one directory with its store. A directory's modification time
 * changes with its entries, and updating that would lock the whole subtree again and again.
 *
 * <p>A caller's access depends on the path's ancestors, so the due ones are compared concurrently
 * and without locks. An ordinary sync follows if they differ. Superusers and stores without owners
 * need no comparison.
 */
public record PermissionSync(SyncContext context, SyncTarget target) {
  /**
   * Looks the directory up, without a lock, and remembers the comparison if nothing differs. A
   * failed lookup is reported in the progress.
   *
   * @return whether the store has other permissions, or no such directory
   */
  public boolean differs(ComparedDirectories compared) throws InterruptedException {
    long millis = context.leadership().clock().millis();
    long index = context.stateIndex();
    StoreLookup lookup = context.lookupWithRetries(target);
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(target.path(), unknown);
      return false;
    }
    Optional<InodeBody> known = known().map(Resolution::body);
    if (known.isEmpty()) {
      return false;
    }
    if (!isDirectory(lookup) || changed(known.get(), lookup).isPresent()) {
      return true;
    }
    InodeAccess access = InodeAccess.of(known.get()).interned();
    compared.put(new ComparedDirectories.Comparison(known.get().getId(), access, millis, index));
    return false;
  }

  /**
   * Updates the permissions of a mount point, or of a directory above one. A sync changes nothing
   * else of such a directory.
   *
   * @param seen the result of a lookup without the lock
   */
  void update(StoreLookup seen) throws InterruptedException {
    if (!context.mode().writes()
        || known().flatMap(directory -> changed(directory.body(), seen)).isEmpty()
        || context.skipsForLengthyChange(target.path())) {
      return;
    }
    long until =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(context.settings().busyWaitMillis());
    try (LockedPaths unused =
        context.leadership().locks().await(LockRequest.forWrite(target.path()), until)) {
      writeUnderLock();
    } catch (ExecutionException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.checkLeading(cause);
      context.progress().fail(target.path(), cause.code(), cause.getMessage());
    }
  }

  /** Only a lookup under the lock is certainly newer than the row. */
  private void writeUnderLock() throws InterruptedException, ExecutionException {
    StoreLookup lookup = context.lookup(target);
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(target.path(), unknown);
      return;
    }
    Optional<Resolution> known = known();
    Optional<InodeBody> body = known.flatMap(directory -> changed(directory.body(), lookup));
    if (body.isPresent()) {
      Resolution directory = known.orElseThrow();
      long now = context.leadership().clock().millis();
      byte[] row =
          InodeRow.withBody(
              directory.row(), InodeRow.mtimeMillis(directory.row()), now, body.get());
      JournalRecord update =
          Records.update(directory.parentId(), target.path().name(), directory.id(), row);
      context.leadership().appendBlocking(List.of(update)).get();
    }
  }

  /** Empty unless the path is still a directory of the run's mount. */
  private Optional<Resolution> known() {
    try (AppliedView view = context.leadership().view()) {
      return context.directory(view, target.path()).filter(found -> target.isOn(view.mounts()));
    }
  }

  private static boolean isDirectory(StoreLookup lookup) {
    return lookup instanceof StoreLookup.Present present && present.status().isDirectory();
  }

  /** The body with the store's permissions; empty if it has them already. */
  private Optional<InodeBody> changed(InodeBody known, StoreLookup lookup) {
    return lookup
        .orThrow()
        .filter(status -> status.isDirectory() && target.store().supportsOwnership())
        .map(status -> StoreRows.withOwnership(known.toBuilder(), status))
        .filter(merged -> !InodeAccess.of(merged).equals(InodeAccess.of(known)));
  }
}
