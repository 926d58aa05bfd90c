package io.cadastre.server.sync.keys;

import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.sync.plan.KnownChildren;
import io.cadastre.server.sync.plan.KnownChildren.Known;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.HiddenEntries;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks a caller's permissions for keys, in one view. An entry that is not loaded is judged by the
 * owner and mode that a sync would give it, which for an excluded entry are its saved ones. Each
 * check throws PERMISSION_DENIED.
 *
 * <p>The namespace cannot tell where a forwarded page ends. So if a closed directory may be below
 * the prefix, the gateway reports the page's last key in a second call, and the directories up to
 * that key are checked.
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

  /**
   * As {@link #resolve}, with the excluded entries. The result is only for checking permissions.
   */
  private Resolution withHidden(NamespacePath path) {
    return HiddenEntries.follow(view, resolve(path), caller);
  }

  /** Returns the key's file, if the namespace has it. */
  public Optional<Resolution> checkRead(KeyPath key) {
    NamespacePath path = key.entry();
    Resolution known = resolve(path);
    Resolution found = HiddenEntries.follow(view, known, caller);
    boolean isFile =
        key.isFile() && found.exists() && !found.isDirectory() && found.path().equals(path);
    if (isFile) {
      Permissions.check(caller, path, InodeAccess.of(found.body()), Permissions.READ);
    } else {
      checkInherited(key, found);
      RetainedAttributes.checkRead(view, known, path, !key.isFile(), caller);
    }
    // The object of an upload is readable before its commit, also in the place of a known file.
    if (key.isFile() && WriteLeases.isHeld(view, path)) {
      LeaseWriters.ofAnother(view, known, caller)
          .ifPresent(
              upload -> Permissions.check(caller, path, InodeAccess.of(upload), Permissions.READ));
    }
    return Optional.of(known).filter(file -> isFile && file.exists());
  }

  /** A write or delete needs the permissions of an upload that replaces a file. */
  public void checkWrite(KeyPath key) {
    Resolution found = withHidden(key.entry());
    checkDeepest(found, Permissions.WRITE | Permissions.EXECUTE);
    InodeAccess directory = deepest(found);
    checkHidesNoFile(key, found);
    RetainedAttributes.checkUpload(view, found, caller);
    if (key.isFile() && WriteLeases.isHeld(view, key.entry())) {
      LeaseWriters.checkMayJoin(view, resolve(key.entry()), caller);
    }
    if (found.exists()) {
      Permissions.checkSticky(caller, found.path(), directory, InodeAccess.of(found.body()));
    } else if (!key.isFile() && !key.rest().isEmpty()) {
      // Such a key never gets an entry, so it belongs to the directory's owner.
      Permissions.checkSticky(caller, key.directory(), directory, directory);
    }
  }

  /** A key below a file puts a directory in the place of its entry, although its object stays. */
  private void checkHidesNoFile(KeyPath key, Resolution found) {
    Resolution first =
        found.exists() ? found : withHidden(key.entry().ancestor(found.existingDepth() + 1));
    if (first.exists()
        && !first.isDirectory()
        && !(key.isFile() && first.path().equals(key.entry()))) {
      Permissions.checkMayOpen(
          caller, first.path(), InodeAccess.of(first.body()), "a key below its name");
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
    Resolution known = resolve(prefix.directory());
    Resolution found = HiddenEntries.follow(view, known, caller);
    if (found.isDirectory()) {
      Permissions.check(caller, found.path(), InodeAccess.of(found.body()), LIST);
      return Optional.of(known).filter(Resolution::exists);
    }
    checkInherited(prefix, found);
    RetainedAttributes.checkRead(view, known, prefix.directory(), true, caller);
    return Optional.empty();
  }

  void checkList(NamespacePath path, Known directory) {
    Permissions.check(caller, path, InodeAccess.of(directory.style().body()), LIST);
  }

  /** Whether a directory below this one may refuse a listing. */
  public boolean mayBeClosedBelow(long directoryId) {
    return !caller.superuser()
        && (view.hasHidden() || view.totals(directoryId).closedDirectories() > 0);
  }

  /** Whether an excluded or deleted directory may refuse a listing. No total counts those. */
  public boolean mayReachHidden() {
    return !caller.superuser() && (view.hasHidden() || view.hasRetained());
  }

  /**
   * Checks each known directory that can hold keys of a page.
   *
   * @param after the page has only greater keys; empty for the first page
   * @param last the page has no greater key; null for the last page
   */
  public void checkRange(KeyPath prefix, String after, String last) {
    KeyCursor.Range range = new KeyCursor.Range(prefix.directoryKey(), prefix.rest(), after);
    Optional<Resolution> known = checkList(prefix);
    if (mayReachHidden()) {
      checkRetained(prefix.mount(), range.directory() + range.namePrefix(), after, last);
    }
    if (known.isPresent()) {
      checkBelow(known.get().path(), known.get().id(), range, last);
    } else if (mayReachHidden()) {
      Resolution hidden = withHidden(prefix.directory());
      if (hidden.isDirectory()) {
        checkHiddenBelow(hidden.path(), hidden.id(), range, last);
      }
    }
  }

  /** Another program may have written keys below a deleted directory again. */
  private void checkRetained(MountPoint mount, String prefix, String after, String last) {
    String start = NamespacePath.compareNames(after, prefix) > 0 ? after : prefix;
    if (!start.startsWith(prefix)) {
      return;
    }
    Consumer<String> check =
        key -> {
          NamespacePath directory = KeyPath.of(view, mount, key).get(0).directory();
          RetainedAttributes.checkRead(view, resolve(directory), directory, true, caller);
        };
    check.accept(start);
    RetainedRows.Name from = new RetainedRows.Name(mount.mountId(), start);
    for (List<RetainedRows.Row> rows;
        !(rows = RetainedRows.after(view, from, KnownChildren.CHUNK_ROWS)).isEmpty(); ) {
      for (RetainedRows.Row row : rows) {
        from = row.name();
        if (from.mountId() != mount.mountId()
            || !from.key().startsWith(prefix)
            || (last != null && NamespacePath.compareNames(from.key(), last) > 0)) {
          return;
        }
        if (row.body().getKind() == InodeKind.DIRECTORY) {
          check.accept(from.key());
        }
      }
    }
  }

  private void checkBelow(NamespacePath path, long id, KeyCursor.Range range, String last) {
    if (!mayBeClosedBelow(id)) {
      return;
    }
    checkHiddenBelow(path, id, range, last);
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

  private void checkHiddenBelow(NamespacePath path, long id, KeyCursor.Range range, String last) {
    HiddenRows.forEach(
        view,
        id,
        (name, body) -> {
          String key = range.directory() + name + "/";
          if (body.getKind() == InodeKind.DIRECTORY
              && name.startsWith(range.namePrefix())
              && (range.after().startsWith(key)
                  || NamespacePath.compareNames(key, range.after()) > 0)
              && (last == null || NamespacePath.compareNames(key, last) <= 0)) {
            Permissions.check(caller, path.child(name), InodeAccess.of(body), LIST);
            checkHiddenBelow(path.child(name), body.getId(), range.below(key), last);
          }
        });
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
