package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.Optional;

/**
 * Decides whether the caller of one delete may remove a directory's subtree.
 *
 * <p>A store with owners is judged by its own listing, because the namespace may lack entries or
 * have old permissions. Everything else is judged by its rows. The listing, and rows beyond a
 * limit, are read in an {@link Inspection} without locks. The next plan then checks only the rows
 * that have changed since that inspection began.
 */
final class SubtreePermission {
  /** Doubles with each inspection, so that a subtree that keeps changing passes in the end. */
  private static final long ROWS_UNDER_LOCKS = 10_000;

  private final Delete request;
  private final StoreAccess stores;

  /** The directory of the last inspection, and the state index at which that began. */
  private long inspectedId;

  private long inspectedIndex;
  private int inspections;

  SubtreePermission(Delete request, StoreAccess stores) {
    this.request = request;
    this.stores = stores;
  }

  /**
   * Checks as much as is cheap under the locks.
   *
   * @param writable the mount whose store the delete changes
   * @return the rest of the check; empty if the caller may delete the subtree
   * @throws io.cadastre.core.error.MetadataException PERMISSION_DENIED
   */
  Optional<Inspection> check(
      PlanContext context, Resolution top, Optional<MountResolution> writable) {
    if (context.caller().superuser() || !top.isDirectory()) {
      return Optional.empty();
    }
    AppliedView view = context.view();
    boolean mounted = view.mounts().resolve(top.path()).isPresent();
    // Without a store to refuse it, such a delete can drop a directory that was never listed.
    if (!request.getRecursive()
        && !(mounted && request.getCadastreOnly())
        && !HiddenRows.areIn(view, top.id())) {
      return Optional.empty();
    }
    RemovalRule rule = RemovalRule.of(context, top.path(), request);
    long checkedIndex = top.id() == inspectedId ? inspectedIndex : 0;
    inspectedId = top.id();
    inspectedIndex = view.stateIndex();
    if (checkedIndex == 0 && writable.filter(stores::hasOwners).isPresent()) {
      return Optional.of(stores.inspectRemoval(writable.get(), top.path(), rule));
    }
    RowInspection rows = new RowInspection(view, rule, top, wantedIfEmpty(mounted), checkedIndex);
    long maxRows = ROWS_UNDER_LOCKS << inspections++;
    return rows.advance(view, maxRows) ? Optional.empty() : Optional.of(rows);
  }

  /**
   * On a mount, a directory without rows may have entries in the store. A checked delete refuses
   * those and names the first one, so its caller only has to be allowed to list the directory.
   */
  private int wantedIfEmpty(boolean mounted) {
    if (!mounted) {
      return 0;
    }
    return request.getUnchecked() || request.getCadastreOnly()
        ? RemovalRule.ALL
        : Permissions.READ | Permissions.EXECUTE;
  }
}
