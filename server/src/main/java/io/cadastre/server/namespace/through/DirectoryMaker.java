package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.server.namespace.operation.RequestedMode;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsCaller;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Optional;
import java.util.Set;

/**
 * Creates directories in a store for their owner. If the store does not let the master change the
 * owner, a directory stays the master's, and {@link #checkUsable} decides whether that is
 * acceptable. Used by one thread.
 */
final class DirectoryMaker {
  private final FencedStore store;
  private final long mountId;
  private final Set<Long> ownersDenied;
  private final Caller caller;

  /** The store's reason for refusing the owner of the last directory. */
  private Optional<String> refusal = Optional.empty();

  /**
   * @param ownersDenied mounts whose store has denied a change of owner; added to. Thread-safe if
   *     it is shared. It saves requests only for superusers, whose access does not depend on it
   */
  DirectoryMaker(FencedStore store, long mountId, Set<Long> ownersDenied, Caller caller) {
    this.store = store;
    this.mountId = mountId;
    this.ownersDenied = ownersDenied;
    this.caller = caller;
  }

  static UfsCaller forStore(Caller caller) {
    return new UfsCaller(caller.user(), caller.groups(), caller.superuser());
  }

  UfsStatus make(String directory, InodeBody body, RequestedMode mode) {
    refusal = Optional.empty();
    if (!store.raw().supportsOwnership()) {
      return store.createDirectory(directory, UfsAttributes.NONE);
    }
    UfsAttributes own = mode.forStore().withCaller(forStore(caller));
    if (caller.superuser() && ownersDenied.contains(mountId)) {
      return store.createDirectory(directory, own);
    }
    try {
      return store.createDirectory(
          directory, own.withOwner(body.getOwner()).withGroup(body.getGroup()));
    } catch (UfsException e) {
      if (e.kind() != Kind.DENIED && e.kind() != Kind.REFUSED) {
        throw e;
      }
      UfsStatus made = store.createDirectory(directory, own);
      refusal = Optional.of(e.getMessage());
      if (e.kind() == Kind.DENIED) {
        ownersDenied.add(mountId);
      }
      return made;
    }
  }

  /**
   * Checks the last directory that {@link #make} has returned.
   *
   * @throws UfsException REFUSED if the caller neither owns it nor may write to it
   */
  void checkUsable(String directory, InodeBody body, UfsStatus made) {
    InodeBody stored =
        store.raw().supportsOwnership() ? StoreRows.withOwnership(body.toBuilder(), made) : body;
    if (stored.getOwner().equals(caller.user())
        || Permissions.allows(
            caller, InodeAccess.of(stored), Permissions.WRITE | Permissions.EXECUTE)) {
      return;
    }
    throw new UfsException(
        Kind.REFUSED,
        "Cannot create "
            + store.raw().uriOf(directory)
            + ": it would belong to "
            + stored.getOwner()
            + ", and "
            + caller.user()
            + " could not write to it. "
            + store.raw().ownerRemedy()
            + refusal.map(reason -> ". The store's error: " + reason).orElse(""));
  }
}
