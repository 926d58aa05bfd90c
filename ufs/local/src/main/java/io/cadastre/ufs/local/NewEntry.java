package io.cadastre.ufs.local;

import static io.cadastre.ufs.local.FileAttributes.PERMISSIONS;
import static io.cadastre.ufs.local.FileAttributes.SETGID;
import static io.cadastre.ufs.local.FileAttributes.STICKY;

import io.cadastre.core.file.Libc;
import io.cadastre.core.inode.Acl;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsCaller;
import java.io.IOException;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The owner, group and mode that a new entry would get if its caller created it, and the calls that
 * turn the master's new entry into that one. The master's umask does not count.
 *
 * <p>The entry is never more open than it ends. If its group or its sticky bit must be set, and the
 * mode makes that matter, it starts closed to all but the master. Below a default ACL, the chmod
 * that opens it sets exactly the entries that the kernel derives from the requested mode.
 */
final class NewEntry {
  private static final int OWNER_BITS = 0700;

  private final UfsAttributes wanted;
  private final FileAttributes parent;
  private final Optional<UserPrincipal> owner;
  private final Optional<GroupPrincipal> group;

  /** Whether the group is the caller's own, so that the caller could set the setgid bit. */
  private final boolean mayRequestSetgid;

  /** Empty if the file system decides. */
  private final OptionalInt permissions;

  private final OptionalInt initialMode;

  /**
   * Looks up all names, before anything is changed.
   *
   * @param inheritance as {@link AclReader#inheritance} returns it for the parent
   */
  NewEntry(UfsAttributes wanted, FileAttributes parent, Optional<Acl> inheritance, String uri) {
    this.wanted = wanted;
    this.parent = parent;
    Optional<UfsCaller> caller = wanted.caller();
    boolean byMaster = caller.isPresent() && caller.get().user().equals(ProcessRights.user());
    owner = wanted.owner().filter(name -> !byMaster).map(name -> Principals.user(name, uri));
    // On BSD and macOS, every directory passes on its group.
    boolean inheritsGroup = (parent.mode() & SETGID) != 0 || !Libc.IS_LINUX;
    boolean keepsGroup = caller.isPresent() && (inheritsGroup || owner.isEmpty());
    Optional<GroupPrincipal> primary =
        keepsGroup ? Optional.empty() : caller.flatMap(Principals::primaryGroup);
    group =
        keepsGroup
            ? Optional.empty()
            : primary.or(() -> wanted.group().map(name -> Principals.group(name, uri)));
    mayRequestSetgid =
        byMaster || primary.isPresent() || caller.map(UfsCaller::superuser).orElse(true);

    if (wanted.mode().isEmpty() || inheritance.isEmpty()) {
      permissions = OptionalInt.empty();
      initialMode = wanted.mode();
      return;
    }
    int mode = wanted.mode().getAsInt();
    int unmasked = wanted.unmaskedMode().orElse(mode);
    boolean defaultAcl = !inheritance.get().defaults().isEmpty();
    int inherited = inheritance.get().inheritedMode(mode, unmasked) & PERMISSIONS;
    boolean groupMatters = defaultAcl || ((inherited >> 3) & 7) != (inherited & 7);
    permissions = OptionalInt.of(inherited);
    boolean startsClosed = (group.isPresent() && groupMatters) || (mode & STICKY) != 0;
    initialMode = OptionalInt.of(startsClosed ? inherited & OWNER_BITS : inherited);
  }

  /** The system call that creates the entry. */
  interface Creation {
    void run(FileAttribute<?>... attributes) throws IOException;
  }

  void create(Creation creation) throws IOException {
    if (initialMode.isEmpty()) {
      creation.run();
    } else if (permissions.isPresent()) {
      creation.run(asAttribute(initialMode.getAsInt()));
    } else {
      int mode = initialMode.getAsInt();
      try (CallerUmask umask = new CallerUmask(mode, wanted.unmaskedMode().orElse(mode))) {
        creation.run(asAttribute(umask.mode()));
      }
    }
  }

  private static FileAttribute<?> asAttribute(int mode) {
    Set<PosixFilePermission> bits = EnumSet.noneOf(PosixFilePermission.class);
    PosixFilePermission[] fromHighest = PosixFilePermission.values();
    for (int i = 0; i < fromHighest.length; i++) {
      if ((mode & (0400 >> i)) != 0) {
        bits.add(fromHighest[i]);
      }
    }
    return PosixFilePermissions.asFileAttribute(bits);
  }

  /** Whether an entry that was created with these attributes needs {@link #finish}. */
  boolean isUnfinished(FileAttributes created) {
    return owner.isPresent()
        || group.isPresent()
        || wanted.mtimeMillis().isPresent()
        || modeToSet(created).isPresent();
  }

  /**
   * A directory gets its owner last, so it is finished if it has its owner, and the master needs
   * only CAP_CHOWN. A file gets it first, because chown clears a file's setuid and setgid bits.
   */
  void finish(PinnedEntry entry, FileAttributes created) throws IOException {
    if (owner.isPresent() && !created.isDirectory()) {
      entry.view().setOwner(owner.get());
    }
    // A file system that is mounted with grpid passes on the group without a setgid bit.
    boolean grpid = created.gid() == parent.gid() && !ProcessRights.isInGroup(created.gid());
    if (group.isPresent() && !(grpid && wanted.caller().isPresent())) {
      entry.view().setGroup(group.get());
    }
    OptionalInt mode = modeToSet(created);
    if (mode.isPresent()) {
      AttributeWriter.setMode(entry, mode.getAsInt());
    }
    if (wanted.mtimeMillis().isPresent()) {
      AttributeWriter.setModified(entry, wanted.mtimeMillis().getAsLong());
    }
    if (owner.isPresent() && created.isDirectory()) {
      entry.view().setOwner(owner.get());
    }
  }

  private OptionalInt modeToSet(FileAttributes created) {
    if (wanted.mode().isEmpty()) {
      return OptionalInt.empty();
    }
    int special = wanted.mode().getAsInt() & ~PERMISSIONS & ~(mayRequestSetgid ? 0 : SETGID);
    int inheritedSetgid = created.mode() & SETGID;
    int mode = permissions.orElse(created.mode() & PERMISSIONS) | special | inheritedSetgid;
    // The inherited bit matters more than the permissions that the master's umask has removed.
    boolean dropsSetgid =
        inheritedSetgid != 0 && group.isEmpty() && !ProcessRights.keepsSetgid(created.gid());
    return mode == (created.mode() & 07777) || (dropsSetgid && (special & STICKY) == 0)
        ? OptionalInt.empty()
        : OptionalInt.of(mode);
  }
}
