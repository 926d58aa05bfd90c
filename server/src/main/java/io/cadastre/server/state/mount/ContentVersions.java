package io.cadastre.server.state.mount;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;

/**
 * Derives the content version of a file, which identifies the file and its contents. A file system
 * has such an identity in its fingerprints. In a bucket the key is part of it, so a rename stores
 * the old version in the inode. Users store versions, so their derivation must never change.
 * Thread-safe.
 */
public record ContentVersions(MountedFileSystems stores) {
  private static final int BYTES = 16;

  /** The version of the file at a path. */
  public ByteString of(AppliedView view, NamespacePath path, InodeBody file, long mtimeMillis) {
    return view.mounts()
        .resolve(path)
        .map(on -> of(on.mount(), on.relativePath(), file, mtimeMillis))
        .orElseGet(() -> digest("inode " + file.getId() + " " + file.getSize()));
  }

  private ByteString of(MountPoint mount, String storePath, InodeBody file, long mtimeMillis) {
    if (!file.getContentVersion().isEmpty()) {
      return file.getContentVersion();
    }
    return digest(
        content(mount, file)
            .orElseGet(() ->
                String.join(
                    "\0",
                    mount.storeUri(),
                    storePath,
                    file.getFingerprint(),
                    file.getSize() + " " + mtimeMillis)));
  }

  private Optional<String> content(MountPoint mount, InodeBody file) {
    return file.getFingerprint().isEmpty()
        ? Optional.empty()
        : stores.contentOf(mount, file.getFingerprint());
  }

  /**
   * The body with which the entry of a row keeps its version through a rename.
   *
   * @param storePath before the rename
   */
  public InodeBody kept(MountPoint mount, String storePath, byte[] row) {
    InodeBody body = InodeRow.body(row);
    return body.getKind() != InodeKind.FILE
            || body.getIncomplete()
            || content(mount, body).isPresent()
        ? body
        : body.toBuilder()
            .setContentVersion(of(mount, storePath, body, InodeRow.mtimeMillis(row)))
            .build();
  }

  /**
   * The body with which a sync updates a row. If only metadata has changed, it keeps the version.
   *
   * @param merged the row's body with the store's status
   */
  public InodeBody updated(
      AppliedView view, NamespacePath path, byte[] row, InodeBody merged, UfsStatus status) {
    if (status.contentId().isEmpty()) {
      return merged;
    }
    InodeBody known = InodeRow.body(row);
    InodeBody.Builder body = withContentId(merged, status).toBuilder().clearContentVersion();
    return hasSameContents(known, status)
        ? body.setContentVersion(of(view, path, known, InodeRow.mtimeMillis(row))).build()
        : body.build();
  }

  /** In a row without a content id, the fingerprint decides, unless the file is an empty marker. */
  private static boolean hasSameContents(InodeBody known, UfsStatus status) {
    return NameStates.describesStore(known)
        && known.getSize() == status.size()
        && (known.getContentId() == 0
            ? status.size() > 0
                && !status.fingerprint().isEmpty()
                && known.getFingerprint().equals(status.fingerprint())
            : known.getContentId() == contentId(status));
  }

  /** Whether the content ids prove that a file was replaced. */
  public static boolean isReplaced(InodeBody known, UfsStatus status) {
    return known.getContentId() != 0
        && !status.contentId().isEmpty()
        && known.getContentId() != contentId(status);
  }

  /** Records the store's content id, if it has one. */
  public static InodeBody withContentId(InodeBody body, UfsStatus status) {
    return status.contentId().isEmpty()
        ? body
        : body.toBuilder().setContentId(contentId(status)).build();
  }

  /** Records the file that the writer of an incomplete entry has opened, if the store has ids. */
  public static InodeBody withOpenedFile(InodeBody entry, UnderFileSystem store, UfsStatus file) {
    return entry.toBuilder().setContentId(fileId(store, file)).build();
  }

  /** Whether the store has another file than the writer of an incomplete entry has opened. */
  public static boolean isAnotherFile(InodeBody entry, UnderFileSystem store, UfsStatus file) {
    return entry.getContentId() != 0 && entry.getContentId() != fileId(store, file);
  }

  private static long fileId(UnderFileSystem store, UfsStatus file) {
    return store.fileIdOf(file.fingerprint()).map(ContentVersions::number).orElse(0L);
  }

  private static long contentId(UfsStatus status) {
    return number(status.contentId());
  }

  private static long number(String id) {
    return digest(id).asReadOnlyByteBuffer().getLong();
  }

  /** Sets the fingerprint that a store reports. A stored version ends with its fingerprint. */
  public static InodeBody.Builder setFingerprint(InodeBody.Builder body, String fingerprint) {
    return body.getIncomplete() || body.getFingerprint().equals(fingerprint)
        ? body.setFingerprint(fingerprint)
        : body.clearContentVersion().clearContentId().setFingerprint(fingerprint);
  }

  private static ByteString digest(String identity) {
    try {
      return ByteString.copyFrom(
          MessageDigest.getInstance("SHA-256").digest(identity.getBytes(StandardCharsets.UTF_8)),
          0,
          BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
