package io.cadastre.journal.tools;

import com.google.protobuf.ByteString;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.CreateInode;
import io.cadastre.journal.record.proto.CreateInodes;
import io.cadastre.journal.record.proto.DeleteInode;
import io.cadastre.journal.record.proto.DetachSubtree;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.record.proto.UpdateInode;
import io.cadastre.journal.tools.PathEvent.Cause;
import io.cadastre.journal.tools.PathEvent.Change;
import io.cadastre.journal.tools.PathEvent.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Turns the operations of one pass over the log into the events of a path. Used by one thread. */
final class PathFollower {
  private record IntentId(long client, long sequence) {}

  /** An intent, and the entry that opened it. */
  private record Opened(OpenIntent intent, long index) {}

  private final NamespacePath path;
  private final boolean withChildren;
  private final WatchedTree tree;
  private final Consumer<PathEvent> events;
  private final Map<IntentId, Opened> intents = new LinkedHashMap<>();
  private final DeleteSeries series = new DeleteSeries();

  // Of the current operation.
  private final List<Change> changes = new ArrayList<>();
  private Opened closed;

  /**
   * @param firstIndex the state index after the backup; intents that are open there count as begun
   *     at it
   */
  PathFollower(PathSeeds seeds, boolean withChildren, long firstIndex, Consumer<PathEvent> events) {
    this.path = seeds.path();
    this.withChildren = withChildren;
    this.tree = new WatchedTree(seeds);
    this.events = events;
    seeds.intents().forEach(intent -> open(intent, firstIndex));
  }

  /** The id of the inode at the path; 0 if there is none. */
  long inodeId() {
    return exists(tree.chain()) ? InodeRow.id(tree.chain().get(path.depth())) : 0;
  }

  /** The depth of the longest prefix of the path that exists. */
  int existingDepth() {
    return tree.chain().size() - 1;
  }

  private boolean exists(List<byte[]> chain) {
    return chain.size() > path.depth();
  }

  /**
   * @throws MetadataException UNSUPPORTED if a later release wrote the operation
   */
  void apply(PlannedOperation operation, long index, long millis) {
    changes.clear();
    closed = null;
    long directoryId = inodeId();
    for (JournalRecord record : operation.getRecordsList()) {
      apply(record, index);
    }
    if (changes.isEmpty()) {
      addIndirectChanges(operation);
    }
    String user = (closed == null ? operation : closed.intent().getEffect()).getAnswer().getUser();
    long begun = closed == null ? index : closed.index();
    DeleteSeries.Span span =
        new DeleteSeries.Span(
            user, begun, closed == null ? millis : closed.intent().getOpenedMillis(), millis);
    operation.getRecordsList().forEach(record -> series.apply(record, span));
    if (changes.isEmpty()) {
      return;
    }
    Cause cause = cause(operation, user);
    for (Change change : changes) {
      long first =
          canContinueSeries(change) ? series.extended(directoryId, span).beginIndex() : begun;
      events.accept(new PathEvent(index, begun, first, millis, cause, user, change));
    }
  }

  private boolean canContinueSeries(Change change) {
    return change.kind() == Kind.DELETED
        && (!change.path().equals(path.toString())
            || change.details().contains(PathHistory.EMPTY_DIRECTORY));
  }

  /** The deletes and renames of the path that have begun and not ended. */
  List<PathEvent> running() {
    List<PathEvent> running = new ArrayList<>();
    for (Opened open : intents.values()) {
      OpenIntent intent = open.intent();
      if (removes(intent, path) && exists(tree.chain())) {
        running.add(
            new PathEvent(
                open.index(),
                open.index(),
                intent.getOpenedMillis(),
                Cause.CALL,
                intent.getEffect().getAnswer().getUser(),
                unfinished(Kind.RUNNING, intent)));
      }
    }
    return running;
  }

  private void apply(JournalRecord record, long index) {
    switch (record.getKindCase()) {
      case CREATE_INODE -> {
        CreateInode create = record.getCreateInode();
        create(new Edge(create.getParentId(), create.getName()), create.getRow());
      }
      case CREATE_INODES -> {
        CreateInodes create = record.getCreateInodes();
        for (int i = 0; i < create.getNamesCount(); i++) {
          create(new Edge(create.getParentId(), create.getNames(i)), create.getRows(i));
        }
      }
      case UPDATE_INODE -> update(record.getUpdateInode());
      case DELETE_INODE -> {
        DeleteInode delete = record.getDeleteInode();
        delete(new Edge(delete.getParentId(), delete.getName()), true);
      }
      case DETACH_SUBTREE -> {
        DetachSubtree detach = record.getDetachSubtree();
        delete(new Edge(detach.getParentId(), detach.getName()), false);
      }
      case RENAME_INODE -> rename(record.getRenameInode());
      case OPEN_INTENT -> open(record.getOpenIntent(), index);
      case CLOSE_INTENT ->
          closed =
              intents.remove(
                  new IntentId(
                      record.getCloseIntent().getClient(), record.getCloseIntent().getSequence()));
      case KIND_NOT_SET -> throw tooNew(index);
      default -> {
        // No other record changes what a path leads to.
      }
    }
  }

  static MetadataException tooNew(long index) {
    return new MetadataException(
        ErrorCode.UNSUPPORTED,
        "A later release wrote the archived entry at state index "
            + index
            + ". Run this command with the release of the masters");
  }

  private void open(OpenIntent intent, long index) {
    intents.put(new IntentId(intent.getClient(), intent.getSequence()), new Opened(intent, index));
  }

  private void create(Edge edge, ByteString row) {
    List<byte[]> before = tree.chain();
    if (tree.create(edge, row.toByteArray()) && !exists(before) && exists(tree.chain())) {
      add(Kind.CREATED, path.depth(), "", List.of(kind(tree.chain())));
    }
  }

  private void update(UpdateInode update) {
    List<byte[]> before = tree.chain();
    byte[] row = update.getRow().toByteArray();
    if (tree.put(new Edge(update.getParentId(), update.getName()), row)
        && update.getId() == inodeId()) {
      add(Kind.CHANGED, path.depth(), "", InodeDifferences.between(before.get(path.depth()), row));
    }
  }

  private void delete(Edge edge, boolean isEmpty) {
    List<byte[]> before = tree.chain();
    if (tree.delete(edge) && exists(before) && !exists(tree.chain())) {
      boolean isEmptyDirectory = isEmpty && InodeRow.isDirectory(before.get(path.depth()));
      String kind = isEmptyDirectory ? PathHistory.EMPTY_DIRECTORY : kind(before);
      add(Kind.DELETED, tree.chain().size(), "", List.of(kind));
    } else if (isChild(edge)) {
      changes.add(new Change(Kind.DELETED, tree.pathOf(edge), "", "", List.of()));
    }
  }

  private void rename(RenameInode rename) {
    Edge from = new Edge(rename.getFromParentId(), rename.getFromName());
    Edge to = new Edge(rename.getToParentId(), rename.getToName());
    List<byte[]> before = tree.chain();
    tree.unlink(from);
    int depth = tree.chain().size();
    tree.put(to, rename.getRow().toByteArray());
    if (exists(before) && !exists(tree.chain())) {
      add(Kind.RENAMED_AWAY, depth, below(tree.pathOf(to), depth), List.of(kind(before)));
    } else if (!exists(before) && exists(tree.chain())) {
      add(Kind.RENAMED_HERE, depth, below(tree.pathOf(from), depth), List.of(kind(tree.chain())));
    } else if (isChild(from)) {
      changes.add(new Change(Kind.RENAMED_AWAY, tree.pathOf(from), "", tree.pathOf(to), List.of()));
    }
  }

  private boolean isChild(Edge edge) {
    return withChildren && edge.parentId() == inodeId();
  }

  /** Where the path is if its ancestor at this depth is at {@code top}. */
  private String below(String top, int depth) {
    return depth == path.depth() ? top : top + "/" + path.relativeTo(path.ancestor(depth));
  }

  /** Adds what an operation did to the path without changing its inode. */
  private void addIndirectChanges(PlannedOperation operation) {
    if (!exists(tree.chain())) {
      return;
    }
    // An intent that failed without touching the store is closed with no other record.
    if (closed != null && operation.getRecordsCount() > 1 && removes(closed.intent(), path)) {
      changes.add(unfinished(Kind.INTERRUPTED, closed.intent()));
    }
    if (!operation.hasAnswer()) {
      return;
    }
    String text = path.toString();
    for (JournalRecord record : operation.getRecordsList()) {
      if (record.getPutPolicy().getPath().equals(text)
          || record.getRemovePolicy().getPath().equals(text)) {
        add(Kind.CHANGED, path.depth(), "", List.of("policy"));
      } else if (record.getPutMount().getPath().equals(text)) {
        add(Kind.CHANGED, path.depth(), "", List.of("mount settings"));
      }
    }
  }

  /** Whether an intent can take the path out of its store in many requests. */
  static boolean removes(OpenIntent intent, NamespacePath path) {
    return (intent.getKind().equals("DELETE_RECURSIVE") || intent.getKind().equals("RENAME"))
        && NamespacePath.of(intent.getPaths(0)).isPrefixOf(path);
  }

  private Change unfinished(Kind kind, OpenIntent intent) {
    int depth = NamespacePath.of(intent.getPaths(0)).depth();
    boolean isRename = intent.getPathsCount() > 1;
    return change(
        kind,
        depth,
        isRename ? below(intent.getPaths(1), depth) : "",
        List.of(isRename ? "rename" : "recursive delete"));
  }

  private void add(Kind kind, int depth, String otherPath, List<String> details) {
    changes.add(change(kind, depth, otherPath, details));
  }

  /**
   * @param depth of the inode that the operation addressed
   */
  private Change change(Kind kind, int depth, String otherPath, List<String> details) {
    String ancestor = depth < path.depth() ? path.ancestor(depth).toString() : "";
    return new Change(kind, path.toString(), ancestor, otherPath, details);
  }

  private String kind(List<byte[]> chain) {
    return InodeRow.body(chain.get(path.depth())).getKind().name().toLowerCase(Locale.ROOT);
  }

  /** Every call stores its response, which names the user, with its records. */
  private static Cause cause(PlannedOperation operation, String user) {
    List<JournalRecord> records = operation.getRecordsList();
    if (records.stream().anyMatch(JournalRecord::hasRemoveMount)) {
      return Cause.UNMOUNT;
    }
    if (records.stream().anyMatch(JournalRecord::hasPutMount)
        && records.stream().anyMatch(JournalRecord::hasCreateInode)) {
      return Cause.MOUNT;
    }
    if (!user.isEmpty()) {
      return Cause.CALL;
    }
    // A sync leaves the time of the parent directory to the store.
    return records.stream().anyMatch(record -> record.getDeleteInode().getParentMillis() != 0)
        ? Cause.EXPIRY
        : Cause.SYNC;
  }
}
