package io.cadastre.server.sync.keys;

import io.cadastre.core.inode.InodeAccess;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.mount.LoadedOwnership;
import io.cadastre.server.sync.plan.KnownChildren;
import io.cadastre.server.sync.plan.KnownChildren.Known;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.PathResolver;
import io.cadastre.server.transaction.Permissions;
import io.cadastre.server.transaction.Resolution;
import java.util.Optional;

/**
 * Checks a caller's permissions for keys, in one view. An entry that is not loaded is judged by the
 * owner and mode that a sync would give it. Each check throws PERMISSION_DENIED.
 */
public record KeyAccess(AppliedView view, PathResolver resolver, Caller caller) {
  static final int LIST = Permissions.READ | Permissions.EXECUTE;

  /** Resolves a path, or else the file above it. Checks that the caller may reach it. */
  public Resolution resolve(NamespacePath path) {
    for (NamespacePath next = path; ; next = next.parent()) {
      Optional<Resolution> found = resolver.resolveUnlessBelowFile(view, next, caller);
      if (found.isPresent()) {
        return found.get();
      }
    }
  }

  /** Returns the key's file, if the namespace has it. */
  public Optional<Resolution> checkRead(KeyPath key) {
    NamespacePath path = key.entry();
    Resolution found = resolve(path);
    if (key.isFile() && found.exists() && !found.isDirectory() && found.path().equals(path)) {
      Permissions.check(caller, path, InodeAccess.of(found.body()), Permissions.READ);
      return Optional.of(found);
    }
    checkInherited(key, found);
    return Optional.empty();
  }

  /** A write or delete needs the permissions of an upload that replaces a file. */
  public void checkWrite(KeyPath key) {
    Resolution found = resolve(key.entry());
    checkDeepest(found, Permissions.WRITE | Permissions.EXECUTE);
    InodeAccess directory = deepest(found);
    if (found.exists()) {
      Permissions.checkSticky(caller, found.path(), directory, InodeAccess.of(found.body()));
    } else if (!key.isFile() && !key.rest().isEmpty()) {
      // Such a key never gets an entry, so it belongs to the directory's owner.
      Permissions.checkSticky(caller, key.directory(), directory, directory);
    }
  }

  /** The number of directories above a key that the namespace lacks. */
  public int missingDirectories(KeyPath key) {
    return key.entry().depth() - resolve(key.entry()).directories().size();
  }

  /**
   * Whether the caller could not change a key again once a sync has loaded it with the usual owner.
   */
  public boolean needsOwnership(KeyPath key) {
    if (caller.superuser()) {
      return false;
    }
    Resolution found = resolve(key.entry());
    InodeAccess mountPoint = found.directories().get(key.mount().path().depth()).access();
    return !found.exists()
        && (Permissions.isSticky(caller, deepest(found))
            || (!found.parentExists()
                && !LoadedOwnership.isInherited(key.mount())
                && !caller.user().equals(mountPoint.owner())));
  }

  /** Returns the directory of a prefix, if the namespace has it. */
  public Optional<Resolution> checkList(KeyPath prefix) {
    Resolution found = resolve(prefix.directory());
    if (found.isDirectory()) {
      Permissions.check(caller, found.path(), InodeAccess.of(found.body()), LIST);
      return Optional.of(found);
    }
    checkInherited(prefix, found);
    return Optional.empty();
  }

  void checkList(NamespacePath path, Known directory) {
    Permissions.check(caller, path, InodeAccess.of(directory.style().body()), LIST);
  }

  /** Whether a directory below this one may refuse a listing. */
  public boolean mayBeClosedBelow(long directoryId) {
    return !caller.superuser()
        && (!view.hasTotals() || view.totals(directoryId).closedDirectories() > 0);
  }

  /**
   * Checks each known directory that can hold keys of a page.
   *
   * @param after the page has only greater keys; empty for the first page
   * @param last the page has no greater key; null for the last page
   */
  public void checkRange(KeyPath prefix, String after, String last) {
    String key = prefix.directoryKey();
    checkList(prefix)
        .ifPresent(
            top ->
                checkBelow(
                    top.path(), top.id(), new KeyCursor.Range(key, prefix.rest(), after), last));
  }

  private void checkBelow(NamespacePath path, long id, KeyCursor.Range range, String last) {
    if (!mayBeClosedBelow(id)) {
      return;
    }
    KeyCursor entries = new KeyCursor(this, id, range, KnownChildren.CHUNK_ROWS);
    for (Known entry = entries.next(); entry != null; entry = entries.next()) {
      String key = range.directory() + entry.key();
      if (last != null && NamespacePath.compareNames(key, last) > 0) {
        return;
      }
      if (entry.directory()) {
        NamespacePath child = path.child(entry.name());
        checkList(child, entry);
        checkBelow(child, entry.id(), range.below(key), last);
      }
    }
  }

  /** On a mount that does not inherit, every user may read a new entry. */
  private void checkInherited(KeyPath key, Resolution found) {
    if (LoadedOwnership.isInherited(key.mount())) {
      checkDeepest(found, Permissions.READ);
    }
  }

  private void checkDeepest(Resolution found, int wanted) {
    Permissions.check(
        caller, found.path().ancestor(found.directories().size() - 1), deepest(found), wanted);
  }

  private static InodeAccess deepest(Resolution found) {
    return found.directories().get(found.directories().size() - 1).access();
  }
}
