package io.cadastre.server.state.cache;

import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeBody;
import java.util.Objects;

/**
 * The attributes of an inode that decide who may access it. Permission checks take this value, and
 * the directory cache keeps it.
 *
 * <p>Directory totals skip the checks below a directory if {@code TotalsRow.isClosed} is false for
 * its whole subtree. A new attribute that can deny a listing must therefore also close the
 * directory.
 *
 * @param mode POSIX permission bits, 0 to 07777
 * @param acl what the ACL adds to the mode
 */
public record InodeAccess(String owner, String group, int mode, Acl acl) {
  public InodeAccess {
    Objects.requireNonNull(owner, "owner");
    Objects.requireNonNull(group, "group");
    Objects.requireNonNull(acl, "acl");
  }

  /** The access of an inode without an ACL. */
  public InodeAccess(String owner, String group, int mode) {
    this(owner, group, mode, Acl.NONE);
  }

  public static InodeAccess of(InodeBody body) {
    return new InodeAccess(body.getOwner(), body.getGroup(), body.getMode(), InodeAcls.of(body));
  }

  /** An equal value with shared strings, for a cache: few users own many directories. */
  public InodeAccess interned() {
    return new InodeAccess(owner.intern(), group.intern(), mode, acl);
  }
}
