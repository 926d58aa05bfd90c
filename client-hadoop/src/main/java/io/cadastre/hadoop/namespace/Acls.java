package io.cadastre.hadoop.namespace;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclEntryScope;
import org.apache.hadoop.fs.permission.AclEntryType;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;

/** Converts the ACLs that the cluster mirrors to Hadoop's types. Stateless. */
public final class Acls {
  private static final String DEFAULT_PREFIX = "default:";

  private Acls() {}

  /** As in HDFS, the result leaves out the access entries that the mode holds. */
  public static AclStatus status(Entry entry) throws IOException {
    if (!entry.aclUnreadable().isEmpty()) {
      throw new IOException(
          "Cannot read the ACL of " + entry.path() + ": " + entry.aclUnreadable());
    }
    boolean hasMask = entry.acl().stream().anyMatch(text -> text.startsWith("mask:"));
    List<AclEntry> entries = new ArrayList<>();
    for (String text : entry.acl()) {
      AclEntry parsed = parse(text);
      boolean masked = parsed.getName() != null || parsed.getType() == AclEntryType.GROUP;
      if (parsed.getScope() == AclEntryScope.DEFAULT || (hasMask && masked)) {
        entries.add(parsed);
      }
    }
    return new AclStatus.Builder()
        .owner(entry.owner())
        .group(entry.group())
        .setPermission(entry.mode())
        .stickyBit(entry.mode().getStickyBit())
        .addEntries(entries)
        .build();
  }

  /** Unlike Hadoop's parser, this accepts colons in a name. */
  private static AclEntry parse(String text) {
    int first = text.indexOf(':', text.startsWith(DEFAULT_PREFIX) ? DEFAULT_PREFIX.length() : 0);
    int last = text.lastIndexOf(':');
    AclEntry unnamed =
        AclEntry.parseAclEntry(text.substring(0, first + 1) + text.substring(last), true);
    return new AclEntry.Builder()
        .setScope(unnamed.getScope())
        .setType(unnamed.getType())
        .setName(text.substring(first + 1, last))
        .setPermission(unnamed.getPermission())
        .build();
  }

  /**
   * The mode that has the same effect as setting this ACL. Spark's TRUNCATE TABLE sets such an ACL.
   *
   * @throws UnsupportedOperationException if a mode cannot express the change
   */
  public static FsPermission asMode(Path path, Entry entry, List<AclEntry> wanted)
      throws IOException {
    FsAction user = base(wanted, AclEntryType.USER);
    FsAction group = base(wanted, AclEntryType.GROUP);
    FsAction other = base(wanted, AclEntryType.OTHER);
    boolean extended =
        status(entry).getEntries().stream().anyMatch(e -> e.getScope() == AclEntryScope.ACCESS);
    if (extended || wanted.size() != 3 || user == null || group == null || other == null) {
      throw notEditable(path);
    }
    return new FsPermission(user, group, other, entry.mode().getStickyBit());
  }

  private static FsAction base(List<AclEntry> entries, AclEntryType type) {
    return entries.stream()
        .filter(e -> e.getScope() == AclEntryScope.ACCESS && e.getType() == type)
        .filter(e -> e.getName() == null)
        .findFirst()
        .map(AclEntry::getPermission)
        .orElse(null);
  }

  public static UnsupportedOperationException notEditable(Path path) {
    return new UnsupportedOperationException(
        "ACLs are edited in the store, not through Cadastre. Run setfacl on the location that"
            + " `cadastre fs stat` shows for "
            + path);
  }
}
