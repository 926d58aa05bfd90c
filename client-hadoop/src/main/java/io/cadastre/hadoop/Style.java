package io.cadastre.hadoop;

import java.util.Map;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/** The attributes that most entries of a directory share: all but the path, size and time. */
final class Style {
  /** The fields that a style and a status need. Listings request no others. */
  static final String LISTED_FIELDS =
      "path,type,size,mode,owner,group,modifiedMillis,linkTarget,incomplete,acl,aclUnreadable";

  /** The host of every block, so that an engine prefers no worker for its locality. */
  private static final String[] NOWHERE = {"localhost"};

  /** A copy costs a twentieth of a new location, which interns its strings. */
  private static final BlockLocation LOCATION = new BlockLocation(NOWHERE, NOWHERE, 0, 0);

  final boolean directory;
  final boolean incomplete;
  private final FsPermission mode;
  private final String owner;
  private final String group;
  private final Path linkTarget;
  private final boolean hasAcl;

  Style(Map<String, Object> members) {
    Entry entry = new Entry(members);
    directory = entry.isDirectory();
    incomplete = entry.isIncomplete();
    mode = entry.mode();
    owner = entry.owner();
    group = entry.group();
    linkTarget = entry.linkTarget().isEmpty() ? null : new Path(null, null, entry.linkTarget());
    hasAcl = members.containsKey("acl") || members.containsKey("aclUnreadable");
  }

  /** Returns a status with block locations, so that engines need no further request for them. */
  LocatedFileStatus status(Path path, long size, long modifiedMillis) {
    return new LocatedFileStatus(
        directory ? 0 : size,
        directory,
        directory ? 0 : 1,
        directory ? 0 : Entry.BLOCK_SIZE,
        modifiedMillis,
        0,
        new FsPermission(mode),
        owner,
        group,
        linkTarget,
        path,
        hasAcl,
        false,
        false,
        directory ? null : locations(size));
  }

  private static BlockLocation[] locations(long size) {
    if (size == 0) {
      return new BlockLocation[0];
    }
    BlockLocation whole = new BlockLocation(LOCATION);
    whole.setLength(size);
    return new BlockLocation[] {whole};
  }
}
