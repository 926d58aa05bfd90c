package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsCaller;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Sets the attributes of existing entries: owner and group (which may clear bits of the mode), then
 * the mode, then the time. It has the master's rights, so it first limits the change to what the
 * kernel would let the caller do to that inode. Thread-safe.
 */
final class AttributeWriter {
  /** Covers a client's clock skew and retries, when the client asks for the current time. */
  private static final long NOW_TOLERANCE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  private final StoreTree tree;
  private final AclReader acls;

  AttributeWriter(StoreTree tree, AclReader acls) {
    this.tree = tree;
    this.acls = acls;
  }

  void set(String path, UfsAttributes requested) {
    String uri = tree.uriOf(path);
    boolean changed = false;
    try (PinnedEntry entry = PinnedEntry.open(tree, path)) {
      FileAttributes now = entry.attributes();
      if (now.isSymlink() || now.isSpecial()) {
        throw new UfsException(
            Kind.UNSUPPORTED,
            "Cannot set attributes of " + uri + ": it is neither a file nor a directory");
      }
      UfsAttributes wanted = permitted(requested, entry, uri);
      Optional<UserPrincipal> owner = wanted.owner().map(name -> Principals.user(name, uri));
      Optional<GroupPrincipal> group = wanted.group().map(name -> Principals.group(name, uri));
      // The root may be a link.
      Path file = path.isEmpty() ? tree.root().toRealPath() : tree.pathOf(path);
      OptionalInt mode =
          wanted.mode().isEmpty()
              ? wanted.mode()
              : modeToSet(wanted.mode().getAsInt(), now.mode(), acls.read(file, now).mode());
      if (owner.isPresent()) {
        entry.view().setOwner(owner.get());
        changed = true;
      }
      if (group.isPresent()) {
        entry.view().setGroup(group.get());
        changed = true;
      }
      if (mode.isPresent()) {
        setMode(entry, mode.getAsInt());
        changed = true;
      }
      if (wanted.mtimeMillis().isPresent()) {
        setModified(entry, wanted.mtimeMillis().getAsLong());
      }
    } catch (IOException e) {
      throw changed
          ? StoreErrors.unknown("set all attributes of", uri, e)
          : tree.explain("set attributes of", path, e);
    }
  }

  /**
   * Callers derive a new mode from the one that they see, as {@code chmod o+r} does. If that shows
   * the mask of an NFSv4 ACL, the server must not get the mask's extra bits, because it would grant
   * them to the owning group.
   *
   * @param stored the mode that the file system reports
   * @param shown the mode in the entry's status
   * @return empty if the entry should keep its mode and ACL
   */
  static OptionalInt modeToSet(int wanted, int stored, int shown) {
    return shown != stored && wanted == (shown & 07777)
        ? OptionalInt.empty()
        : OptionalInt.of(wanted & ~(shown & ~stored));
  }

  /**
   * Applies the rules of chmod(2), chown(2) and utimensat(2). The namespace has checked the owner
   * that it knows, but a user may have put another user's file at the path since then.
   */
  private static UfsAttributes permitted(UfsAttributes wanted, PinnedEntry entry, String uri)
      throws IOException {
    if (wanted.caller().map(UfsCaller::superuser).orElse(true) || wanted.isEmpty()) {
      return wanted;
    }
    UfsCaller caller = wanted.caller().orElseThrow();
    PosixFileAttributes now = entry.view().readAttributes();
    if (Principals.nameOf(now.owner()).equals(caller.user())) {
      boolean member =
          caller.groups().contains(wanted.group().orElse(Principals.nameOf(now.group())));
      return member || wanted.mode().isEmpty()
          ? wanted
          : wanted.withMode(wanted.mode().getAsInt() & ~FileAttributes.SETGID);
    }
    String belongs = uri + " belongs to " + Principals.nameOf(now.owner());
    if (wanted.owner().isPresent() || wanted.group().isPresent() || wanted.mode().isPresent()) {
      throw UfsException.deniedToUser(
          "Permission denied: " + belongs + ", and only the owner may change its attributes", null);
    }
    long millis = System.currentTimeMillis();
    if (Math.abs(wanted.mtimeMillis().orElseThrow() - millis) > NOW_TOLERANCE_MILLIS) {
      throw UfsException.deniedToUser(
          "Permission denied: " + belongs + ", and other users may set only the current time",
          null);
    }
    return wanted.withMtimeMillis(millis);
  }

  static void setModified(PinnedEntry entry, long millis) throws IOException {
    // NIO passes 64-bit nanoseconds, and silently turns a later time into the year 2262.
    if (millis <= Long.MAX_VALUE / 1_000_000 || entry.attributes().isSymlink()) {
      entry.view().setTimes(FileTime.fromMillis(millis), null, null);
    } else if (!entry.path().toFile().setLastModified(millis)) {
      throw new FileSystemException(entry.path().toString(), null, "the time could not be set");
    }
  }

  static void setMode(PinnedEntry entry, int mode) throws IOException {
    try {
      Files.setAttribute(entry.path(), "unix:mode", mode, entry.options());
    } catch (AccessDeniedException e) {
      // To avoid following a link, the JDK opens the file, which its owner may not be allowed to.
      Files.setAttribute(entry.path(), "unix:mode", mode);
    }
  }
}
