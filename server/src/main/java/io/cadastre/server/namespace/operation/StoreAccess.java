package io.cadastre.server.namespace.operation;

import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.UfsAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes the store's side of operations on writable mounts. Only plans: nothing is asked of a store
 * before {@code execute}.
 */
public interface StoreAccess {
  /**
   * Makes the missing directories above a path, and the directory itself unless `target` is a file.
   *
   * @param withParents whether the caller has asked for missing parents
   * @param lasting whether the directory keeps its marker in a bucket, also beside files
   */
  StoreChange create(
      PlanContext context,
      MountResolution mount,
      Resolution resolution,
      List<JournalRecord> parents,
      long parentId,
      InodeBody target,
      RequestedMode mode,
      boolean withParents,
      boolean lasting);

  /** Whether the store publishes a file whole, when its upload ends, over whatever is there. */
  boolean isObjectStore(MountResolution mount);

  /** Whether the store holds owner, group and mode. */
  boolean hasOwners(MountResolution mount);

  PermissionRules permissionRules(MountResolution mount);

  /** Whether two fingerprints of a file in this store stand for the same contents. */
  boolean isSameContent(MountResolution mount, String known, String now);

  /**
   * Makes the missing directories above a file that is about to be uploaded, and no entry for it.
   *
   * @param mayReplaceUnknown whether the store may have an object there that the namespace lacks
   */
  StoreChange prepareUpload(
      PlanContext context,
      MountResolution mount,
      Resolution file,
      List<JournalRecord> parents,
      List<JournalRecord> lease,
      boolean mayReplaceUnknown);

  /** Whether the store handles many files with few requests. */
  boolean supportsBatches(MountResolution mount);

  /**
   * As {@link #prepareUpload}, for many files.
   *
   * @param directories the paths of the missing parents
   * @param records they create those parents, and begin the leases
   * @param mayReplaceUnknown whether the store may have objects there that the namespace lacks
   */
  StoreChange prepareUploads(
      PlanContext context,
      MountPoint mount,
      List<Resolution> files,
      List<NamespacePath> directories,
      List<JournalRecord> records,
      boolean mayReplaceUnknown);

  /**
   * Gives an existing directory a marker, so that it outlasts the uploads for which it exists.
   *
   * @param lasting as for {@link #create}
   * @return empty if the directory does not depend on uploads
   */
  Optional<StoreChange> keepDirectory(
      PlanContext context, MountResolution mount, Resolution directory, boolean lasting);

  /**
   * Deletes Cadastre's markers of these directories.
   *
   * @param entries locked, and each directory is above one of them
   * @return empty if the store needs the markers
   */
  Optional<StoreChange> deleteMarkers(
      MountPoint mount, List<NamespacePath> entries, List<NamespacePath> directories);

  /** Takes the sizes and fingerprints of uploaded objects from the store. Changes nothing there. */
  StoreChange commitObjects(MountPoint mount, List<ObjectCommit> commits);

  /** Deletes files that have these fingerprints, in a store that {@link #supportsBatches}. */
  StoreChange deleteFiles(
      MountPoint mount, Map<NamespacePath, String> fingerprints, List<JournalRecord> records);

  /** Takes a file's size and fingerprint from the store. Changes nothing there. */
  StoreChange complete(PlanContext context, MountResolution mount, Resolution file);

  /**
   * Records which file the writer of an incomplete file has opened. Changes nothing in the store.
   */
  StoreChange noteOpened(MountResolution mount, Resolution file);

  /**
   * Asks what became of a file that was never completed: completes it if its bytes are there, else
   * removes it here. Changes nothing in the store.
   *
   * @param ifAbsent what removes it
   */
  StoreChange expire(
      PlanContext context, MountResolution mount, Resolution file, List<JournalRecord> ifAbsent);

  /** Checks the permissions of a recursive delete against the store's own listing. */
  Inspection inspectRemoval(MountResolution mount, NamespacePath path, RemovalRule rule);

  /** Passes on those of these paths that the store certainly lacks. */
  Inspection inspectAbsence(
      MountPoint mount, List<NamespacePath> paths, Consumer<List<NamespacePath>> absent);

  /** Removes a file or a directory with everything in it. */
  StoreChange delete(
      PlanContext context,
      MountResolution mount,
      Resolution target,
      boolean recursive,
      boolean unchecked,
      List<JournalRecord> records);

  /** Renames within one mount. */
  StoreChange rename(
      PlanContext context,
      MountResolution from,
      MountResolution to,
      Resolution source,
      Resolution destination,
      RenameRecords records);

  /** Sets what the store can hold of these attributes. */
  StoreChange setAttributes(
      PlanContext context,
      MountResolution mount,
      Resolution target,
      UfsAttributes attributes,
      InodeBody body);

  /** Records of a rename, made once the row of the moved inode is final. */
  interface RenameRecords {
    List<JournalRecord> withRow(byte[] row);
  }
}
