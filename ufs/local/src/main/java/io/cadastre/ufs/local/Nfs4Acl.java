package io.cadastre.ufs.local;

import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.core.inode.AclEntry.Scope;
import io.cadastre.core.inode.AclEntry.Tag;
import io.cadastre.ufs.local.AclReader.Permissions;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An NFSv4 ACL (RFC 7530, section 6), from the attribute {@code system.nfs4_acl}.
 *
 * <p>Its entries allow or deny rights in order, so not every such ACL has a POSIX equivalent. The
 * translation gives each principal the rights that it has whatever other groups it is in. That is
 * exact for an ACL that only repeats the mode, and for the POSIX ACLs that a Linux server exports.
 */
final class Nfs4Acl {
  private static final int ALLOW = 0;
  private static final int DENY = 1;

  private static final int FILE_INHERIT = 0x1;
  private static final int FILE_OR_DIRECTORY_INHERIT = FILE_INHERIT | 0x2;
  private static final int INHERIT_ONLY = 0x8;
  private static final int IDENTIFIER_GROUP = 0x40;

  private static final int READ_DATA = 0x1;
  private static final int WRITE_AND_APPEND_DATA = 0x2 | 0x4;
  private static final int EXECUTE = 0x20;
  private static final int DELETE_CHILD = 0x40;

  private static final Pattern ID = Pattern.compile("\\d{1,10}");

  private static final Who OWNER = new Who(Tag.USER, "");
  private static final Who GROUP = new Who(Tag.GROUP, "");
  private static final Who EVERYONE = new Who(Tag.OTHER, "");

  private record Who(Tag tag, String name) {}

  /**
   * @param local whether the principal has the name by which this host knows it. The host may know
   *     {@code carol@example.com} under any name
   */
  private record Ace(boolean allows, int flags, int mask, Who who, boolean local) {}

  private final List<Ace> effective;
  private final List<Ace> inheritable;

  private Nfs4Acl(List<Ace> aces) {
    effective = aces.stream().filter(ace -> (ace.flags & INHERIT_ONLY) == 0).toList();
    inheritable =
        aces.stream().filter(ace -> (ace.flags & FILE_OR_DIRECTORY_INHERIT) != 0).toList();
  }

  /**
   * @throws IllegalArgumentException if the value has another format
   */
  static Nfs4Acl decode(byte[] value, PrincipalNames names) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(value);
    List<Ace> aces = new ArrayList<>();
    try {
      for (int left = in.getInt(); left != 0; left--) {
        int type = in.getInt();
        int flags = in.getInt();
        int mask = in.getInt();
        String who = string(in);
        // The other types, audit and alarm, do not control access.
        if (type == ALLOW || type == DENY) {
          boolean local = ID.matcher(who).matches();
          Who principal = who(who, (flags & IDENTIFIER_GROUP) != 0, local, names);
          aces.add(
              new Ace(type == ALLOW, flags, mask, principal, local || principal.name.isEmpty()));
        }
      }
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it has an unknown format", e);
    }
    return new Nfs4Acl(aces);
  }

  private static String string(ByteBuffer in) {
    int length = in.getInt();
    if (length <= 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] padded = new byte[(length + 3) & ~3];
    in.get(padded);
    return new String(padded, 0, length, StandardCharsets.UTF_8);
  }

  private static Who who(String text, boolean group, boolean numeric, PrincipalNames names)
      throws IOException {
    if (numeric) {
      int id = Integer.parseUnsignedInt(text);
      return group ? new Who(Tag.GROUP, names.group(id)) : new Who(Tag.USER, names.user(id));
    }
    return switch (text) {
      case "OWNER@" -> OWNER;
      case "GROUP@" -> GROUP;
      case "EVERYONE@" -> EVERYONE;
      default -> new Who(group ? Tag.GROUP : Tag.USER, text);
    };
  }

  /** Whether a new child inherits entries (section 6.4.3.1). */
  boolean isInheritedBy(boolean directory) {
    return inheritable.stream().anyMatch(ace -> directory || (ace.flags & FILE_INHERIT) != 0);
  }

  /**
   * Returns a mode and a POSIX ACL that together grant nobody more than this ACL does.
   *
   * <p>The group bits of a POSIX mode are the mask of all named entries. Linux's server reports
   * them that way, but section 6.3.2 computes them from {@code GROUP@} and {@code EVERYONE@} alone.
   * The returned group bits therefore include the rights of the named entries, unless the server's
   * bits lack a right of {@code GROUP@}, and so do act as a mask.
   *
   * @throws IllegalArgumentException if there is none
   */
  Permissions toPosix(int mode, boolean directory) {
    // Some servers report an empty ACL for an entry that has only a mode.
    if (effective.isEmpty() && inheritable.isEmpty()) {
      return new Permissions(mode, Acl.NONE);
    }
    for (Ace ace : effective) {
      if (!ace.allows && !ace.local) {
        throw new IllegalArgumentException(
            "it is an NFSv4 ACL that denies rights to " + ace.who.name);
      }
    }
    if ((mode & 7 & ~permissions(effective, EVERYONE, directory)) != 0) {
      throw new IllegalArgumentException("it is an NFSv4 ACL that grants less than the mode");
    }
    List<AclEntry> entries = groupClass(effective, Scope.ACCESS, directory);
    int groupBits = (mode >> 3) & 7;
    int owningGroup = entries.get(0).permissions();
    int mask = (owningGroup & ~groupBits) == 0 ? groupBits | union(entries) : groupBits;
    if (entries.size() == 1 && (groupBits & ~owningGroup) == 0) {
      entries.clear();
    }
    if (directory && !inheritable.isEmpty()) {
      entries.addAll(defaults());
    }
    return new Permissions(mode | (mask << 3), Acl.of(entries));
  }

  private static int union(List<AclEntry> entries) {
    return entries.stream().mapToInt(AclEntry::permissions).reduce(0, (a, b) -> a | b);
  }

  private List<AclEntry> defaults() {
    List<AclEntry> entries = groupClass(inheritable, Scope.DEFAULT, true);
    if (entries.size() > 1) {
      entries.add(new AclEntry(Scope.DEFAULT, Tag.MASK, "", union(entries)));
    }
    for (Who who : List.of(OWNER, EVERYONE)) {
      entries.add(new AclEntry(Scope.DEFAULT, who.tag, "", permissions(inheritable, who, true)));
    }
    return entries;
  }

  /** The entries of the owning group, and of all named users and groups. */
  private static List<AclEntry> groupClass(List<Ace> aces, Scope scope, boolean directory) {
    List<Who> principals = new ArrayList<>(List.of(GROUP));
    aces.stream().map(Ace::who).filter(w -> !w.name.isEmpty()).distinct().forEach(principals::add);
    List<AclEntry> entries = new ArrayList<>();
    for (Who who : principals) {
      entries.add(new AclEntry(scope, who.tag, who.name, permissions(aces, who, directory)));
    }
    return entries;
  }

  /** A denial to any group counts, except for others, who are in none of the ACL's groups. */
  private static int permissions(List<Ace> aces, Who who, boolean directory) {
    int allowed = 0;
    int denied = 0;
    for (Ace ace : aces) {
      boolean applies = ace.who.equals(who) || ace.who.equals(EVERYONE);
      if (ace.allows) {
        allowed |= applies ? ace.mask & ~denied : 0;
      } else if (applies || (ace.who.tag == Tag.GROUP && who.tag != Tag.OTHER)) {
        denied |= ace.mask & ~allowed;
      }
    }
    // Write permission implies DELETE_CHILD unless that is denied (section 6.2.1.3.2).
    boolean writes =
        (allowed & WRITE_AND_APPEND_DATA) == WRITE_AND_APPEND_DATA
            && !(directory && (denied & DELETE_CHILD) != 0);
    return ((allowed & READ_DATA) != 0 ? 4 : 0)
        | (writes ? 2 : 0)
        | ((allowed & EXECUTE) != 0 ? 1 : 0);
  }
}
