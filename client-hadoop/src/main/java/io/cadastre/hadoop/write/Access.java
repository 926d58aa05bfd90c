package io.cadastre.hadoop.write;

import io.cadastre.hadoop.namespace.Acls;
import io.cadastre.hadoop.namespace.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclEntryScope;

/**
 * Who may use a file or directory, and which modes let no more users use a copy of it. The rights
 * of an owner are never limited, because an owner can change them.
 */
final class Access {
  private static final int PERMISSIONS = 0777;
  private static final int OWNER = 0700;
  private static final int ALL = 7;

  final String owner;
  final String group;
  final int mode;

  /** The access entries that the mode does not hold. Null for an ACL that cannot be read. */
  final List<AclEntry> acl;

  Access(String owner, String group, int mode, List<AclEntry> acl) {
    this.owner = owner;
    this.group = group;
    this.mode = mode;
    this.acl = acl;
  }

  static Access of(Entry entry) throws IOException {
    List<AclEntry> acl = null;
    if (entry.aclUnreadable().isEmpty()) {
      acl = new ArrayList<>(Acls.status(entry).getEntries());
      acl.removeIf(line -> line.getScope() == AclEntryScope.DEFAULT);
    }
    return new Access(entry.owner(), entry.group(), entry.mode().toShort(), acl);
  }

  boolean hasAcl() {
    return acl == null || !acl.isEmpty();
  }

  boolean hasAclOf(Access other) {
    return acl != null && acl.equals(other.acl);
  }

  /** The part of a mode that grants no more than this, whatever the copy's group and ACL are. */
  int limit(int wanted) {
    return limit(wanted, new Access("", "", 0, null));
  }

  /** The part of a mode that grants no more than this, with the copy's group and ACL. */
  int limit(int wanted, Access copy) {
    boolean sameGroup = !group.isEmpty() && group.equals(copy.group);
    if (sameGroup && hasAclOf(copy)) {
      return wanted & (mode | OWNER | ~PERMISSIONS);
    }
    int mask = acl == null ? 0 : (mode >> 3) & ALL;
    int others = mode & ALL;
    int members = mask;
    int named = acl == null ? 0 : ALL;
    for (AclEntry entry : acl == null ? Collections.<AclEntry>emptyList() : acl) {
      int rights = entry.getPermission().ordinal() & mask;
      if (entry.getName() == null) {
        members = rights;
      } else {
        named &= rights;
      }
    }
    // Each class of the copy gets the least that any of its users had.
    int forGroup = members & named & (sameGroup && !copy.hasAcl() ? ALL : others);
    int forOthers = others & named & (sameGroup ? ALL : members);
    return wanted & (OWNER | ~PERMISSIONS | forGroup << 3 | forOthers);
  }
}
