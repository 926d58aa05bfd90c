package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.RestoreOutcome;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Checks whether a store still has the entries of a restore. Only reads the store, and opens it at
 * the first check. In an object store, one page of a listing answers for many names of a directory.
 * Used by one thread, for one step.
 */
final class StoreProbe implements AutoCloseable {
  /**
   * @param entry to be created, with the attributes that the store holds; empty if there is none
   * @param status what the entry has taken over from the store; empty if nothing
   */
  record Finding(
      RestoreOutcome outcome, Optional<RestoredEntry> entry, Optional<UfsStatus> status) {
    Finding(RestoreOutcome outcome, Optional<RestoredEntry> entry) {
      this(outcome, entry, Optional.empty());
    }
  }

  private static final Set<UfsException.Kind> UNREADABLE =
      EnumSet.of(UfsException.Kind.DENIED, UfsException.Kind.UNSUPPORTED);

  private final MountedFileSystems stores;
  private final MountPoint mount;
  private final Function<NamespacePath, Resolution> resolver;
  private final long callerDeadlineNanos;

  /** The last page of the current directory and of each ancestor, by store path. */
  private final Map<String, Page> pages = new HashMap<>();

  private UnderFileSystem store;

  /**
   * @param isComplete whether a name in its range that it lacks is absent
   */
  private record Page(NavigableMap<String, UfsStatus> entries, boolean isLast, boolean isComplete) {
    boolean reaches(String name) {
      return isLast || entries.ceilingKey(name) != null;
    }
  }

  StoreProbe(
      MountedFileSystems stores,
      MountPoint mount,
      Function<NamespacePath, Resolution> resolver,
      long callerDeadlineNanos) {
    this.stores = stores;
    this.mount = mount;
    this.resolver = resolver;
    this.callerDeadlineNanos = callerDeadlineNanos;
  }

  /**
   * Checks one entry. The names of one directory must ascend from call to call.
   *
   * @throws MetadataException if the store fails, which says nothing about the entry
   */
  Finding check(NamespacePath path, RestoredEntry entry) {
    return finding(find(path.relativeTo(mount.path())), entry);
  }

  /**
   * As {@link #check}, for a name that exists. Finds no entry if the existing one has an owner,
   * group or mode that no sync would have given it.
   */
  Finding checkExisting(NamespacePath path, RestoredEntry entry, InodeBody existing) {
    StoreLookup lookup = find(path.relativeTo(mount.path()));
    if (lookup instanceof StoreLookup.Present present
        && !hasLoadedOwnership(path, existing, present.status())) {
      return new Finding(RestoreOutcome.NAME_TAKEN, Optional.empty());
    }
    return finding(lookup, entry);
  }

  private boolean hasLoadedOwnership(NamespacePath path, InodeBody body, UfsStatus status) {
    if (store.supportsOwnership()) {
      return true;
    }
    List<InodeAccess> above =
        resolver.apply(path).directories().stream()
            .skip(mount.path().depth())
            .map(DirectoryEntry::access)
            .toList();
    if (LoadedOwnership.ofMountPoint(above.get(0), status.mode()).matches(body)) {
      return true;
    }
    // The restore may have changed the parent since the entry inherited from it, through reloaded
    // directories, the attributes of a higher one.
    return LoadedOwnership.isInherited(mount)
        && above.stream()
            .anyMatch(one -> LoadedOwnership.inherited(one, status.isDirectory()).matches(body));
  }

  private Finding finding(StoreLookup lookup, RestoredEntry entry) {
    if (lookup instanceof StoreLookup.Unknown unknown) {
      if (UNREADABLE.contains(unknown.cause().kind())) {
        return new Finding(RestoreOutcome.UNREADABLE_IN_STORE, Optional.empty());
      }
      throw failure(unknown.cause().kind().errorCode(), unknown.cause());
    }
    InodeBody body = entry.getBody();
    if (!(lookup instanceof StoreLookup.Present present)
        || !present.status().kind().name().equals(body.getKind().name())) {
      return new Finding(RestoreOutcome.MISSING_IN_STORE, Optional.empty());
    }
    if (body.getIncomplete()) {
      // It is completed from the store when it expires.
      return new Finding(RestoreOutcome.RESTORED, Optional.of(entry));
    }
    UfsStatus status = present.status();
    boolean changed =
        !status.isDirectory()
            && (!status.fingerprint().equals(body.getFingerprint())
                || status.size() != body.getSize());
    return new Finding(
        changed ? RestoreOutcome.CHANGED_IN_STORE : RestoreOutcome.RESTORED,
        Optional.of(asInStore(entry, status)),
        Optional.of(status));
  }

  /** As in a sync, the store decides every attribute that it can hold. */
  private RestoredEntry asInStore(RestoredEntry entry, UfsStatus status) {
    byte[] row = InodeRow.encode(entry.getMtimeMillis(), entry.getCtimeMillis(), entry.getBody());
    StoreRows.Merged merged =
        StoreRows.merge(row, entry.getBody(), status, StoreRows.Holds.of(store));
    return entry.toBuilder().setBody(merged.body()).setMtimeMillis(merged.mtimeMillis()).build();
  }

  private StoreLookup find(String path) {
    if (store == null) {
      open();
    }
    if (StoreKinds.hasOnlyPrefixes(mount, store)) {
      String name = UfsPath.name(path);
      Page page = page(UfsPath.parent(path), name);
      if (page.entries().containsKey(name)) {
        return StoreLookup.present(page.entries().get(name));
      }
      if (page.isComplete() && page.reaches(name)) {
        return StoreLookup.ABSENT;
      }
    }
    return store.status(path, stores.deadline(callerDeadlineNanos));
  }

  private void open() {
    try {
      store = mount.inactive() ? stores.openInactive(mount) : stores.of(mount).store();
      // Without this, invalid credentials would make every entry count as unreadable.
      store.rootIdentity(stores.deadline(callerDeadlineNanos));
    } catch (UfsException e) {
      throw failure(e.kind().errorCode(), e);
    } catch (MetadataException e) {
      throw failure(e.code(), e);
    }
  }

  private Page page(String directory, String name) {
    Page page = pages.get(directory);
    if (page == null || !page.reaches(name)) {
      pages.keySet().removeIf(other -> !UfsPath.isPrefix(other, directory));
      page = list(directory, name);
      pages.put(directory, page);
    }
    return page;
  }

  /** One page that starts shortly before the name. */
  private Page list(String directory, String name) {
    String before = name.substring(0, name.offsetByCodePoints(name.length(), -1));
    NavigableMap<String, UfsStatus> entries = new TreeMap<>(NamespacePath::compareNames);
    StoreDeadline deadline = stores.deadline(callerDeadlineNanos);
    try (UfsListing listing = store.list(directory, before.isEmpty() ? null : before, deadline)) {
      UfsListing.Page page = listing.next(deadline);
      page.entries().forEach(status -> entries.put(status.name(), status));
      return new Page(entries, page.last(), page.unreadable().isEmpty());
    } catch (UfsException e) {
      if (e.retryable()) {
        throw failure(e.kind().errorCode(), e);
      }
      // Fall back to lookups, which distinguish an absent directory from a denied one.
      return new Page(entries, true, false);
    }
  }

  private MetadataException failure(ErrorCode code, RuntimeException cause) {
    return new MetadataException(
            code,
            "Cannot check the store of "
                + mount.path()
                + ": "
                + cause.getMessage()
                + (mount.inactive()
                    ? ". To restore its entries without the check, pass --skip-store-check"
                    : ""),
            cause)
        .with("store", mount.storeUri());
  }

  @Override
  public void close() {
    if (store != null && mount.inactive()) {
      store.close();
    }
  }
}
