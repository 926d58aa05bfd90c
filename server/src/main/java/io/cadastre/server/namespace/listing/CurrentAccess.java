package io.cadastre.server.namespace.listing;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.function.Supplier;

/**
 * Checks a listing's caller against the newest state. A listing reads one view, which can be
 * minutes old and does not show that a directory has been closed meanwhile. Thread-safe.
 */
record CurrentAccess(Supplier<AppliedView> newest, PathResolver resolver, Caller caller) {
  /**
   * Checks that the caller may still list a directory, or could reach it if it still existed.
   *
   * @param checkedIndex the state in which the caller is known to have this permission
   * @throws MetadataException PERMISSION_DENIED
   */
  void checkListable(NamespacePath top, String relative, int permissions, long checkedIndex) {
    if (caller.superuser()) {
      return;
    }
    try (AppliedView view = newest.get()) {
      if (view.stateIndex() != checkedIndex) {
        NamespacePath directory = NamespacePath.of(top + "/" + relative);
        resolver
            .resolveUnlessBelowFile(view, directory, caller)
            .filter(found -> found.exists() && found.isDirectory())
            .map(Resolution::body)
            .ifPresent(
                body -> Permissions.check(caller, directory, InodeAccess.of(body), permissions));
      }
    } catch (MetadataException e) {
      // A rename can make a path too long to name. Its ancestors have been checked.
      if (e.code() != ErrorCode.INVALID_PATH) {
        throw e;
      }
    }
  }
}
