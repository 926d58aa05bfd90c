package io.cadastre.server.state.mount;

import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.server.state.mount.StoreRows.Holds;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;

/**
 * The fields in which a row can differ from a store's status of the same name and kind. Syncs
 * compare them, and dry runs show them. Pure.
 */
public enum StatusField {
  SIZE("size"),
  MODIFIED("modified"),
  OWNER("owner"),
  GROUP("group"),
  MODE("mode"),
  ACL("ACL"),
  FINGERPRINT("fingerprint"),
  LINK_TARGET("link target");

  private static final StatusField[] ALL = values();

  /** A field's values as text. */
  public record Difference(String name, String inNamespace, String inStore) {}

  private final String label;

  StatusField(String label) {
    this.label = label;
  }

  static boolean anyDiffers(UfsStatus status, byte[] row, InodeBody body, Holds holds) {
    for (StatusField field : ALL) {
      if (field.differs(status, row, body, holds)) {
        return true;
      }
    }
    return false;
  }

  public static List<Difference> differences(UfsStatus status, byte[] row, Holds holds) {
    InodeBody body = InodeRow.body(row);
    return List.of(ALL).stream()
        .filter(field -> field.differs(status, row, body, holds))
        .map(field -> field.describe(status, row, body))
        .toList();
  }

  private boolean differs(UfsStatus status, byte[] row, InodeBody body, Holds holds) {
    return switch (this) {
      case SIZE -> body.getSize() != StoreRows.size(status);
      case MODIFIED -> StoreTimes.differ(status, row, body, holds.times());
      case OWNER -> holds.ownership() && namesOther(status.owner(), body.getOwner());
      case GROUP -> holds.ownership() && namesOther(status.group(), body.getGroup());
      case MODE -> holds.ownership() && body.getMode() != status.mode();
      case ACL -> holds.ownership() && !InodeAcls.has(body, status.acl());
      case FINGERPRINT -> !body.getFingerprint().equals(status.fingerprint());
      case LINK_TARGET -> !body.getLinkTarget().equals(status.linkTarget());
    };
  }

  private static boolean namesOther(String inStore, String inNamespace) {
    return !inStore.isEmpty() && !inStore.equals(inNamespace);
  }

  private Difference describe(UfsStatus status, byte[] row, InodeBody body) {
    return switch (this) {
      case SIZE -> between(body.getSize(), StoreRows.size(status));
      case MODIFIED -> between(InodeRow.mtimeMillis(row), status.mtimeMillis());
      case OWNER -> between(body.getOwner(), status.owner());
      case GROUP -> between(body.getGroup(), status.group());
      case MODE ->
          between(Integer.toOctalString(body.getMode()), Integer.toOctalString(status.mode()));
      case ACL -> between(InodeAcls.of(body), InodeAcls.of(InodeAcls.stored(status.acl())));
      case FINGERPRINT -> between(body.getFingerprint(), status.fingerprint());
      case LINK_TARGET -> between(body.getLinkTarget(), status.linkTarget());
    };
  }

  private Difference between(Object inNamespace, Object inStore) {
    return new Difference(label, inNamespace.toString(), inStore.toString());
  }
}
