package io.cadastre.server.state.mount;

import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;

/** Turns a store's status into a row, and compares the two. Pure. */
public final class StoreRows {
  private StoreRows() {}

  /**
   * The attributes that a store can hold. The others belong to the namespace, and no status changes
   * them.
   *
   * @param ownership owner, group, mode and ACL
   * @param times modification times that a caller has set
   */
  public record Holds(boolean ownership, boolean times) {
    public static Holds of(UnderFileSystem store) {
      return new Holds(store.supportsOwnership(), store.supportsModificationTimes());
    }
  }

  /** What a row has after a {@link #merge}. */
  public record Merged(InodeBody body, long mtimeMillis) {
    /** Returns a copy of a row with these values, and with its own ctime. */
    public byte[] into(byte[] row) {
      return InodeRow.withBody(row, mtimeMillis, InodeRow.ctimeMillis(row), body);
    }
  }

  /**
   * Takes over everything that the store holds. An incomplete file keeps its size, and a time that
   * a user has set stays until the contents change. If the store has another kind of entry, only
   * the permissions are taken, and the next sync replaces the entry.
   *
   * @param row supplies the times
   * @param known the row's body, or the one that is planned for it
   */
  public static Merged merge(byte[] row, InodeBody known, UfsStatus status, Holds holds) {
    InodeBody.Builder body = known.toBuilder();
    long mtimeMillis = InodeRow.mtimeMillis(row);
    if (known.getKind() == kind(status)) {
      boolean takesTime =
          isRewritten(known, status) || StoreTimes.differ(status, row, known, holds.times());
      mtimeMillis = takesTime ? status.mtimeMillis() : mtimeMillis;
      setContents(body, status, takesTime || holds.times());
    }
    return new Merged(holds.ownership() ? withOwnership(body, status) : body.build(), mtimeMillis);
  }

  /**
   * As {@link #merge}, for a renamed entry. A file takes the time of its copy, and keeps its
   * content version if the size is the same.
   */
  public static byte[] moved(byte[] row, UfsStatus status, Holds holds) {
    InodeBody known = InodeRow.body(row);
    Merged merged = merge(row, known, status, holds);
    InodeBody.Builder body = merged.body().toBuilder();
    if (known.getSize() == status.size()) {
      body.setContentVersion(known.getContentVersion());
    }
    return status.isDirectory()
        ? new Merged(body.build(), merged.mtimeMillis()).into(row)
        : new Merged(body.setMtimeFromStore(true).build(), status.mtimeMillis()).into(row);
  }

  /** Builds the body of a new inode, which has nothing to keep. Its time is that of the status. */
  public static InodeBody created(InodeBody.Builder body, UfsStatus status) {
    setContents(body.setKind(kind(status)), status, true);
    return withOwnership(body, status);
  }

  /** Takes over only owner, group, mode and ACL. */
  public static InodeBody withOwnership(InodeBody.Builder body, UfsStatus status) {
    InodeAcls.set(body, status.acl()).setMode(status.mode());
    if (!status.owner().isEmpty()) {
      body.setOwner(status.owner());
    }
    if (!status.group().isEmpty()) {
      body.setGroup(status.group());
    }
    return body.build();
  }

  /** A directory without a fingerprint is only a prefix of keys, which has no time to take. */
  private static boolean isRewritten(InodeBody known, UfsStatus status) {
    boolean otherFingerprint = !known.getFingerprint().equals(status.fingerprint());
    return status.isDirectory()
        ? otherFingerprint && !status.fingerprint().isEmpty()
        : otherFingerprint || known.getSize() != status.size();
  }

  private static void setContents(InodeBody.Builder body, UfsStatus status, boolean hasItsTime) {
    ContentVersions.setFingerprint(body, status.fingerprint()).setLinkTarget(status.linkTarget());
    if (!body.getIncomplete()) {
      body.setSize(size(status));
    }
    if (hasItsTime && !status.isDirectory()) {
      body.setMtimeFromStore(true);
    }
  }

  /**
   * Whether the row matches the store in all attributes that the store can hold. A row without an
   * owner, which old data may have, never matches, so an update gives it the mount point's owner.
   */
  public static boolean isSame(UfsStatus status, byte[] row, InodeBody body, Holds holds) {
    return body.getKind() == kind(status)
        && !body.getIncomplete()
        && !body.getOwner().isEmpty()
        && !StatusField.anyDiffers(status, row, body, holds);
  }

  public static InodeKind kind(UfsStatus status) {
    return switch (status.kind()) {
      case FILE -> InodeKind.FILE;
      case DIRECTORY -> InodeKind.DIRECTORY;
      case SYMLINK -> InodeKind.SYMLINK;
    };
  }

  public static long size(UfsStatus status) {
    return status.isDirectory() ? 0 : status.size();
  }
}
