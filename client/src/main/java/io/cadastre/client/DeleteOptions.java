package io.cadastre.client;

/**
 * The options for deleting a path.
 *
 * @param recursive whether to delete a directory with its subtree
 * @param cadastreOnly whether to remove the path only from the namespace, and not from its store
 * @param unchecked whether to skip the comparison of a subtree with its store
 * @param inodeId the id that the inode at the path must have, or the call fails with INODE_CHANGED;
 *     0 accepts any
 * @param fingerprint the file must still have the contents that it had when its status showed this
 *     fingerprint, or the call fails with INODE_CHANGED; empty accepts any
 */
public record DeleteOptions(
    boolean recursive, boolean cadastreOnly, boolean unchecked, long inodeId, String fingerprint) {
  public static final DeleteOptions DEFAULT = new DeleteOptions(false, false, false, 0, "");

  public DeleteOptions withRecursive(boolean newRecursive) {
    return new DeleteOptions(newRecursive, cadastreOnly, unchecked, inodeId, fingerprint);
  }

  public DeleteOptions withCadastreOnly(boolean newCadastreOnly) {
    return new DeleteOptions(recursive, newCadastreOnly, unchecked, inodeId, fingerprint);
  }

  public DeleteOptions withUnchecked(boolean newUnchecked) {
    return new DeleteOptions(recursive, cadastreOnly, newUnchecked, inodeId, fingerprint);
  }

  public DeleteOptions withInodeId(long newInodeId) {
    return new DeleteOptions(recursive, cadastreOnly, unchecked, newInodeId, fingerprint);
  }

  public DeleteOptions withFingerprint(String newFingerprint) {
    return new DeleteOptions(recursive, cadastreOnly, unchecked, inodeId, newFingerprint);
  }
}
