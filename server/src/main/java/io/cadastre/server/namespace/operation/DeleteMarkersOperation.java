package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.transaction.KnownMarkers;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Deletes Cadastre's markers above entries of one bucket that have just got their objects. The
 * locks keep those objects, and with them the directories. Done by the master itself.
 */
public record DeleteMarkersOperation(
    List<NamespacePath> entries, KnownMarkers markers, StoreAccess stores) implements Operation {
  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrites(entries);
  }

  @Override
  public Plan plan(PlanContext context) {
    AppliedView view = context.view();
    List<NamespacePath> directories =
        entries.stream()
            .filter(entry -> hasObject(context, entry))
            .flatMap(entry -> ImpliedDirectories.above(view, entry).stream())
            .filter(directory -> markers.take(directory.id()))
            .map(ImpliedDirectories.Directory::path)
            .toList();
    return MountRules.writable(view.mounts(), entries.get(0))
        .flatMap(on -> stores.deleteMarkers(on.mount(), entries, directories))
        .<Plan>map(Plan.ThroughStore::new)
        .orElseGet(() -> new Plan.Nothing(Done.getDefaultInstance()));
  }

  private static boolean hasObject(PlanContext context, NamespacePath entry) {
    return context
        .resolver()
        .resolveUnlessBelowFile(context.view(), entry, Caller.system("internal"))
        .filter(
            found -> found.exists() && ImpliedDirectories.hasObject(context.view(), found.row()))
        .isPresent();
  }
}
