package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Does what {@link CreateFileOperation} does with {@code overwrite} and {@code parents}, for all
 * files of a batch or for none. The store gets one lookup for all of them.
 */
public final class BeginUploadsOperation implements Operation {
  private final FileBatch files;
  private final PathResolver resolver;
  private final StoreAccess stores;
  private List<NamespacePath> locked;

  public BeginUploadsOperation(FilePaths request, PathResolver resolver, StoreAccess stores) {
    this.files = FileBatch.of(request);
    this.resolver = resolver;
    this.stores = stores;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return files.parents();
  }

  @Override
  public boolean storeChecksNewPath(NamespacePath path) {
    return true;
  }

  @Override
  public LockRequest locks(AppliedView view) {
    locked = files.lockedPaths(resolver, view);
    return LockRequest.forWrites(locked);
  }

  @Override
  public Plan plan(PlanContext context) {
    MountPoint mount =
        files.mount(stores, path -> MountRules.creatable(context.view().mounts(), path));
    Map<NamespacePath, Long> directories = new LinkedHashMap<>();
    List<JournalRecord> records = new ArrayList<>();
    List<Resolution> targets = new ArrayList<>();
    for (NamespacePath path : files.paths()) {
      Resolution file = context.resolve(path);
      if (!ParentDirectories.covered(locked.get(targets.size()), file, true)) {
        return new Plan.LockAgain();
      }
      if (file.isDirectory()) {
        throw new MetadataException(ErrorCode.ALREADY_EXISTS, "File exists: " + path);
      }
      if (file.exists()) {
        DeleteOperation.checkMayRemove(context, path, file.parent(), file.body());
      }
      records.addAll(ParentDirectories.make(context, file, directories).records());
      targets.add(file);
    }
    targets.forEach(file ->
        records.addAll(
            WriteLeases.begin(context.view(), file, context.caller(), NewInode.FILE_MODE)));
    boolean mayReplaceUnknown =
        targets.stream()
            .allMatch(file -> CreateFileOperation.mayReplaceUnknown(mount, file, context.caller()));
    return new Plan.ThroughStore(
        stores.prepareUploads(
            context,
            mount,
            targets,
            List.copyOf(directories.keySet()),
            records,
            mayReplaceUnknown));
  }
}
