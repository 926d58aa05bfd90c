package io.cadastre.cli.format;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.json.StatusJson;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One inode as text. */
public final class StatusText {
  private StatusText() {}

  /** As in `ls -l`: d, l, or - for a file. */
  public static char typeLetter(FileStatus status) {
    return switch (status.getKind()) {
      case DIRECTORY -> 'd';
      case SYMLINK -> 'l';
      default -> '-';
    };
  }

  /** Every field on a line, for `stat`. */
  public static List<String> lines(FileStatus status, String path, ZoneId zone) {
    List<String> lines = new ArrayList<>();
    add(lines, "path", path);
    add(
        lines,
        "type",
        StatusJson.type(status)
            + (status.getIncomplete() ? " (incomplete)" : "")
            + (status.getAbandoned() ? " (abandoned by its writer)" : ""));
    add(lines, "id", status.getId());
    add(lines, "size", status.getSize());
    if (typeLetter(status) == 'd' && status.getChildCount() >= 0) {
      add(lines, "children", status.getChildCount());
    }
    add(lines, "owner", status.getOwner());
    add(lines, "group", status.getGroup());
    String mode = ModeText.of(typeLetter(status), status.getMode());
    add(
        lines,
        "mode",
        ModeText.octal(status.getMode()) + " (" + mode + (status.hasAcl() ? "+)" : ")"));
    if (!status.getAcl().getUnreadable().isEmpty()) {
      add(lines, "acl", "unreadable: " + status.getAcl().getUnreadable());
    } else if (status.hasAcl()) {
      add(lines, "acl", String.join(",", StatusJson.aclEntries(status.getAcl(), status.getMode())));
    }
    add(
        lines,
        "modified",
        status.hasMtimeMillis() ? TimeText.moment(status.getMtimeMillis(), zone) : "not known");
    add(lines, "changed", TimeText.full(status.getCtimeMillis(), zone));
    add(lines, "created", TimeText.full(status.getCreatedMillis(), zone));
    addIfPresent(lines, "link target", status.getLinkTarget());
    addIfPresent(lines, "store", status.getStoreUri());
    if (status.getMountPoint()) {
      add(lines, "mount point", "yes");
    }
    addIfPresent(lines, "fingerprint", status.getFingerprint());
    if (!status.getStoreUri().isEmpty()) {
      add(lines, "synced", TimeText.full(status.getSyncedMillis(), zone));
      if (typeLetter(status) == 'd') {
        add(lines, "last listing", TimeText.full(status.getChildrenSyncedMillis(), zone));
      }
    }
    addIfPresent(lines, "sync due", status.getDue());
    add(lines, "change index", status.getChangeIndex());
    for (Xattr xattr : status.getXattrsList()) {
      add(lines, "xattr", xattr.getName() + "=" + valueText(xattr.getValue()));
    }
    return lines;
  }

  /** The value as it is if it is printable UTF-8, else `base64:...`. */
  public static String valueText(ByteString value) {
    return StatusJson.utf8(value)
        .filter(text -> text.chars().noneMatch(Character::isISOControl))
        .orElseGet(() -> "base64:" + StatusJson.base64(value));
  }

  private static void addIfPresent(List<String> lines, String name, String value) {
    if (!value.isEmpty()) {
      add(lines, name, value);
    }
  }

  private static void add(List<String> lines, String name, Object value) {
    lines.add(
        String.format(
            Locale.ROOT, "%-13s %s", name + ":", ListingFormat.field(String.valueOf(value))));
  }
}
