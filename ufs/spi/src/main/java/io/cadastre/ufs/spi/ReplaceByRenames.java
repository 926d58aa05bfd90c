package io.cadastre.ufs.spi;

import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.Optional;
import java.util.UUID;

/** The default of {@link UnderFileSystem#replace}, for a store whose renames never replace. */
record ReplaceByRenames(UnderFileSystem store, StoreDeadline deadline) {

  UfsStatus replace(String source, String destination, String expected, String replaced) {
    Optional<UfsStatus> from = store.status(source, deadline).orThrow();
    UfsStatus old = store.status(destination, deadline).orThrow().orElse(null);
    if (from.isEmpty() || old == null || destination.isEmpty() || source.equals(destination)) {
      return store.rename(source, destination, expected, deadline);
    }
    if (old.isDirectory() != from.get().isDirectory()
        || (replaced != null && !store.isSameContent(replaced, old.fingerprint()))
        || (old.isDirectory() && !isEmpty(destination))) {
      throw UfsException.notReplaced(store.uriOf(destination));
    }
    String aside =
        UfsPath.child(UfsPath.parent(destination), ".cadastre-replaced-" + UUID.randomUUID());
    store.rename(destination, aside, replaced, deadline);
    UfsStatus moved;
    try {
      moved = store.rename(source, destination, expected, deadline);
    } catch (UfsException e) {
      cleanUp(aside, () -> store.rename(aside, destination, null, deadline));
      throw e;
    }
    cleanUp(aside, () -> store.delete(aside, null, deadline));
    return moved;
  }

  private void cleanUp(String aside, Runnable request) {
    try {
      request.run();
    } catch (UfsException e) {
      throw new UfsException(
          Kind.UNKNOWN,
          e.getMessage() + "; the old destination may be at " + store.uriOf(aside),
          e);
    }
  }

  private boolean isEmpty(String directory) {
    try (UfsListing listing = store.list(directory, null, deadline)) {
      return listing.isEmpty(deadline);
    }
  }
}
