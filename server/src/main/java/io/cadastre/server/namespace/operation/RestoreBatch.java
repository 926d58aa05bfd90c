package io.cadastre.server.namespace.operation;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.PathPolicy;
import io.cadastre.core.api.proto.RestoreOutcome;
import io.cadastre.core.api.proto.RestoreSource;
import io.cadastre.core.api.proto.RestoreState;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.api.proto.RestoredHidden;
import io.cadastre.core.api.proto.RestoredMount;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.TaskCounts;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.server.transaction.InodeIdAllocator;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides the outcome of each entry in one step of a restore, and collects the records. All entries
 * lie in one mount, or in none. Used by one thread at a time, under the step's locks.
 *
 * <p>No record changes the times of a parent, so restored and existing directories keep theirs.
 */
final class RestoreBatch {
  /**
   * Where the children of an entry go.
   *
   * @param isNew whether this step creates it, so that it has no children yet
   * @param outcome of all its children, if there is no directory for them; else null
   */
  record Parent(NamespacePath path, long id, boolean isNew, RestoreOutcome outcome) {
    static Parent existing(NamespacePath path, long id) {
      return new Parent(path, id, false, null);
    }

    static Parent skipped(RestoreOutcome outcome) {
      return new Parent(null, 0, false, outcome);
    }

    boolean isSkipped() {
      return outcome != null;
    }
  }

  private final InodeIdAllocator ids;
  private final long nowMillis;
  private final PutTask task;
  private final NamespacePath top;
  private final RestoreSource source;
  private final long position;
  private final List<RestoreState.Level> levels;
  private final TaskCounts.Builder counts;
  private final Map<Integer, Parent> parentsByDepth = new HashMap<>();
  private final Parent firstParent;
  private final List<JournalRecord> records = new ArrayList<>();
  private final List<Discovery> discoveries = new ArrayList<>();
  private final Done.Builder done = Done.newBuilder();
  private boolean closed;

  /**
   * @param firstParent the parent of the first entry
   */
  RestoreBatch(PlanContext context, PutTask task, Parent firstParent) {
    RestoreState state = TaskRows.restoreState(task);
    this.ids = context.ids();
    this.nowMillis = context.nowMillis();
    this.task = task;
    this.top = NamespacePath.of(task.getPath());
    this.source = state.getSource();
    this.position = state.getPosition();
    this.levels = new ArrayList<>(state.getLevelsList());
    this.counts = task.getCounts().toBuilder();
    this.firstParent = firstParent;
  }

  /** Whether the last entry was a mount point: its children need a step of their own. */
  boolean isClosed() {
    return closed;
  }

  /**
   * Processes the next entry.
   *
   * @param store empty outside mounts, and if the store is not to be checked
   */
  void add(AppliedView view, RestoredEntry entry, Optional<StoreProbe> store) {
    Parent parent = parentsByDepth.getOrDefault(entry.getDepth() - 1, firstParent);
    parentsByDepth.remove(entry.getDepth());
    RestoreOutcome outcome =
        parent.isSkipped() ? parent.outcome() : restore(view, parent, entry, store);
    RestoreState.Level.Builder level = RestoreState.Level.newBuilder().setName(entry.getName());
    if (isDirectory(entry)) {
      Parent own = parentsByDepth.computeIfAbsent(entry.getDepth(), key -> Parent.skipped(outcome));
      level.setDirectoryId(own.id()).setSkippedValue(own.isSkipped() ? outcome.getNumber() : 0);
      counts.setDirectories(counts.getDirectories() + 1);
      if (!own.isSkipped()) {
        restoreHidden(view, own, entry);
      }
    } else {
      counts.setFiles(counts.getFiles() + 1);
    }
    levels.subList(entry.getDepth(), levels.size()).clear();
    levels.add(level.build());
    count(outcome);
    done.addOutcomes(outcome);
  }

  private RestoreOutcome restore(
      AppliedView view, Parent parent, RestoredEntry entry, Optional<StoreProbe> store) {
    NamespacePath path;
    try {
      path = entry.getDepth() == 0 ? top : parent.path().child(entry.getName());
    } catch (MetadataException e) {
      return RestoreOutcome.PATH_TOO_LONG;
    }
    byte[] existing =
        parent.isNew()
            ? null
            : view.get(Family.CHILDREN, KeyLayout.child(parent.id(), path.name()));
    if (entry.hasMount() && canMount(view, path, existing)) {
      mount(view, parent, path, entry, existing);
      return RestoreOutcome.RESTORED;
    }
    if (existing != null) {
      return store
          .flatMap(probe -> restoreAttributes(view, parent, path, entry, existing, probe))
          .orElseGet(() -> keep(view, path, entry, existing));
    }
    if (store.isEmpty()) {
      create(view, parent, path, entry);
      return view.mounts().resolve(path).isPresent()
          ? RestoreOutcome.UNCHECKED
          : RestoreOutcome.RESTORED;
    }
    StoreProbe.Finding finding = store.get().check(path, entry);
    finding.entry().ifPresent(found -> create(view, parent, path, found));
    if (finding.status().isPresent() && !parent.isNew()) {
      discoveries.add(Discovery.unlistedEntry(parent.id(), path.name()));
    }
    return finding.outcome();
  }

  /** Empty unless the existing entry is a {@link ReloadedEntry} that the store still has. */
  private Optional<RestoreOutcome> restoreAttributes(
      AppliedView view,
      Parent parent,
      NamespacePath path,
      RestoredEntry entry,
      byte[] existing,
      StoreProbe store) {
    InodeBody body = InodeRow.body(existing);
    ReloadedEntry reloaded = new ReloadedEntry(existing);
    if (entry.hasMount()
        || view.mounts().isMountPoint(path)
        || body.getKind() != entry.getBody().getKind()
        || !reloaded.succeeds(entry.getBody(), view, parent.id())) {
      return Optional.empty();
    }
    StoreProbe.Finding finding = store.checkExisting(path, entry, body);
    if (finding.entry().isEmpty()) {
      return Optional.empty();
    }
    records.add(
        Records.update(
            parent.id(), path.name(), body.getId(), reloaded.with(finding.entry().get())));
    finding
        .status()
        .ifPresent(status ->
            discoveries.add(Discovery.status(parent.id(), path.name(), existing, status)));
    if (isDirectory(entry)) {
      parentsByDepth.put(entry.getDepth(), Parent.existing(path, body.getId()));
    }
    restorePolicies(view, path, entry);
    return Optional.of(finding.outcome());
  }

  private RestoreOutcome keep(
      AppliedView view, NamespacePath path, RestoredEntry entry, byte[] existing) {
    InodeBody body = InodeRow.body(existing);
    if (body.getKind() != entry.getBody().getKind()) {
      return RestoreOutcome.NAME_TAKEN;
    }
    if (!isDirectory(entry)) {
      // A restore gives an entry a new id, but keeps its creation time.
      return body.getCreatedMillis() == entry.getBody().getCreatedMillis()
          ? RestoreOutcome.KEPT
          : RestoreOutcome.NAME_TAKEN;
    }
    Optional<String> mounted = view.mounts().at(path).map(MountPoint::storeUri);
    boolean fits =
        entry.hasMount()
            ? mounted.equals(Optional.of(entry.getMount().getStoreUri()))
            : mounted.isEmpty() || (entry.getDepth() == 0 && source.getInMount());
    if (!fits) {
      return RestoreOutcome.NAME_TAKEN;
    }
    closed = mounted.isPresent();
    parentsByDepth.put(entry.getDepth(), Parent.existing(path, body.getId()));
    return RestoreOutcome.KEPT;
  }

  private void create(AppliedView view, Parent parent, NamespacePath path, RestoredEntry entry) {
    InodeBody body = entry.getBody().toBuilder().setId(ids.next()).build();
    byte[] row = InodeRow.encode(entry.getMtimeMillis(), entry.getCtimeMillis(), body);
    records.add(Records.create(parent.id(), path.name(), row, 0));
    if (isDirectory(entry)) {

      parentsByDepth.put(entry.getDepth(), new Parent(path, body.getId(), true, null));
    }
    restorePolicies(view, path, entry);
  }

  /**
   * Restores the permissions of excluded entries, except for names that the directory has by now.
   */
  private void restoreHidden(AppliedView view, Parent directory, RestoredEntry entry) {
    List<Long> parents = new ArrayList<>(List.of(directory.id()));
    boolean isTaken = false;
    for (RestoredHidden hidden : entry.getHiddenList()) {
      if (hidden.getDepth() == 0) {
        isTaken =
            view.get(Family.CHILDREN, KeyLayout.child(directory.id(), hidden.getName())) != null
                || HiddenRows.find(view, directory.id(), hidden.getName()).isPresent();
      }
      if (!isTaken) {
        InodeBody saved = hidden.getBody();
        long id = saved.getKind() == InodeKind.DIRECTORY ? ids.next() : 0;
        parents.subList(hidden.getDepth() + 1, parents.size()).clear();
        records.add(
            Records.hide(
                parents.get(hidden.getDepth()),
                hidden.getName(),
                saved.toBuilder().setId(id).build()));
        parents.add(id);
      }
    }
  }

  private void restorePolicies(AppliedView view, NamespacePath path, RestoredEntry entry) {
    for (PathPolicy policy : entry.getPoliciesList()) {
      NamespacePath at = NamespacePath.of(policy.getPath()).moved(NamespacePath.ROOT, path);
      if (view.policies().on(at).isEmpty()) {
        Map<String, String> properties =
            SetPolicyOperation.restored(at, policy.getPropertiesList());
        records.add(Records.of(SetPolicyOperation.row(at, properties)));
      }
    }
  }

  /** Like any mount, this one may cover an empty directory, which an unmount often leaves. */
  private static boolean canMount(AppliedView view, NamespacePath path, byte[] existing) {
    return existing == null
        || (!path.isRoot()
            && !view.mounts().isMountPoint(path)
            && InodeRow.isDirectory(existing)
            && DeleteOperation.isEmpty(view, InodeRow.id(existing))
            && !HiddenRows.areIn(view, InodeRow.id(existing)));
  }

  private void mount(
      AppliedView view, Parent parent, NamespacePath path, RestoredEntry entry, byte[] covered) {
    RestoredMount restored = entry.getMount();
    PutMount.Builder mount =
        PutMount.newBuilder()
            .setMountId(ids.next())
            .setPath(path.toString())
            .setStoreUri(restored.getStoreUri())
            .setShared(restored.getShared())
            .setRootIdentity(restored.getRootIdentity())
            .setMountedMillis(nowMillis)
            .setInactive(true)
            .setOwnQueue(restored.getOwnQueue() && source.getClusterId().equals(view.clusterId()));
    restored
        .getOptionsList()
        .forEach(option ->
            mount.addOptionsBuilder().setName(option.getName()).setValue(option.getValue()));
    if (covered != null) {
      records.add(Records.delete(parent.id(), path.name(), InodeRow.id(covered), 0));
      mount.setCoveredRow(ByteString.copyFrom(covered));
    }
    // The inode's id is higher than the mount's, so applying it reserves both.
    create(view, parent, path, entry);
    records.add(Records.of(mount.build()));
  }

  private static boolean isDirectory(RestoredEntry entry) {
    return entry.getBody().getKind() == InodeKind.DIRECTORY;
  }

  private void count(RestoreOutcome outcome) {
    switch (outcome) {
      case RESTORED -> counts.setCreated(counts.getCreated() + 1);
      case CHANGED_IN_STORE -> counts.setUpdated(counts.getUpdated() + 1);
      case UNCHECKED -> counts.setNotCompared(counts.getNotCompared() + 1);
      case KEPT -> counts.setUnchanged(counts.getUnchanged() + 1);
      case MISSING_IN_STORE -> counts.setSkipped(counts.getSkipped() + 1);
      default -> counts.setFailed(counts.getFailed() + 1);
    }
  }

  /** What the store has shown of the entries processed so far. */
  Conclusion conclusion() {
    return Conclusion.of(Ending.OBSERVED).and(discoveries);
  }

  /** The records of the entries processed so far, and the task advanced past them. */
  StoreChange.Effect finish() {
    RestoreState.Builder state =
        RestoreState.newBuilder().setSource(source).setPosition(position + done.getOutcomesCount());
    PutTask.Builder row = task.toBuilder();
    if (state.getPosition() == source.getEntries()) {
      row.setState(PutTask.State.DONE).setEndedMillis(nowMillis);
    } else {
      state.addAllLevels(levels);
    }
    counts.setElapsedMillis(nowMillis - task.getStartMillis());
    done.setTaskId(task.getTaskId()).setChanged(!records.isEmpty());
    records.add(Records.of(row.setCounts(counts).setRestore(state.build().toByteString()).build()));
    return new StoreChange.Effect(records, done.build());
  }
}
