package io.cadastre.server.namespace.listing;

import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.inode.ByteSums;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.Optional;

/**
 * The totals that can replace a caller's walk of a subtree. They can only if the walk would not be
 * refused anywhere, so totals never reveal what a listing would not.
 */
public record ReadableTotals(AppliedView view, Caller caller) {
  /** The permission bits that a walk needs on each directory. */
  public static final int LIST = Permissions.READ | Permissions.EXECUTE;

  /**
   * The totals below a directory, whose own permissions are not checked. Empty if a directory below
   * may refuse the caller.
   */
  public Optional<TotalsRow> below(long directoryId) {
    return Optional.of(view.totals(directoryId))
        .filter(totals -> caller.superuser() || totals.closedDirectories() == 0);
  }

  /** The count of an inode, itself included; empty if that needs a walk, or is not permitted. */
  public Optional<CountResult> count(InodeBody inode) {
    if (inode.getKind() != InodeKind.DIRECTORY) {
      return Optional.of(CountResult.newBuilder().setFiles(1).setBytes(inode.getSize()).build());
    }
    if (!mayList(inode)) {
      return Optional.empty();
    }
    return below(inode.getId())
        .map(totals ->
            CountResult.newBuilder()
                .setFiles(totals.files())
                .setDirectories(totals.directories() + 1)
                .setBytes(ByteSums.ofUnsigned(totals.bytes()))
                .build());
  }

  public boolean mayList(InodeBody directory) {
    return Permissions.allows(caller, InodeAccess.of(directory), LIST);
  }
}
