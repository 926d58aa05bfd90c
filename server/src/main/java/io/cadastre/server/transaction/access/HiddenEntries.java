package io.cadastre.server.transaction.access;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies the permissions that were saved for excluded entries. Such an entry has no row until a
 * sync has loaded it again, but its object exists.
 */
public final class HiddenEntries {
  private HiddenEntries() {}

  /**
   * Continues a resolution through the hidden entries. Use the result only to check permissions.
   *
   * @throws MetadataException PERMISSION_DENIED if the caller may not traverse a hidden directory
   */
  public static Resolution follow(AppliedView view, Resolution known, Caller caller) {
    if (known.exists() || !view.hasHidden()) {
      return known;
    }
    NamespacePath path = known.path();
    List<DirectoryEntry> way = new ArrayList<>(known.directories());
    while (true) {
      int depth = way.size();
      InodeBody next =
          HiddenRows.find(view, way.get(depth - 1).id(), path.component(depth - 1)).orElse(null);
      if (next != null && depth == path.depth()) {
        return new Resolution(path, way, InodeRow.encode(0, 0, next));
      }
      if (next == null || next.getKind() != InodeKind.DIRECTORY) {
        return new Resolution(path, way, null);
      }
      Permissions.check(caller, path.ancestor(depth), InodeAccess.of(next), Permissions.EXECUTE);
      way.add(new DirectoryEntry(next.getId(), InodeAccess.of(next), view.stateIndex()));
    }
  }

  /** The hidden entry at the first component of a path that the namespace lacks. */
  public static Optional<InodeBody> first(AppliedView view, Resolution known) {
    int depth = known.existingDepth();
    return known.exists()
        ? Optional.empty()
        : HiddenRows.find(view, known.directories().get(depth).id(), known.path().component(depth));
  }

  /**
   * Refuses a new entry that would take the place of a hidden directory, and so open it.
   *
   * @throws MetadataException OUT_OF_SYNC
   */
  public static void checkNoDirectory(AppliedView view, Resolution known) {
    if (first(view, known).filter(hidden -> hidden.getKind() == InodeKind.DIRECTORY).isPresent()) {
      NamespacePath path = known.path().ancestor(known.existingDepth() + 1);
      throw new MetadataException(
              ErrorCode.OUT_OF_SYNC,
              "The directory was excluded, and has not been loaded since; try again: " + path)
          .with("path", path)
          .with(ErrorInfos.STALE, path);
    }
  }
}
