package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.namespace.operation.ChangeEntryOperation;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.RetainedAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The last part of a recursive change: the retained permissions of deleted names below its path.
 * Otherwise such a name would return with rights that the change has revoked. Used by one thread.
 */
final class RetainedChange {
  private static final int PAGE_ROWS = 1_000;

  private final Leadership leadership;
  private final Caller caller;
  private final ChangeEntryOperation change;

  /** The unfinished parts, one for each mount. */
  private final Deque<Range> ranges = new ArrayDeque<>();

  /** The rows that follow a name, as long as their keys have a prefix. */
  private record Range(RetainedRows.Name after, String prefix) {
    boolean contains(RetainedRows.Name name) {
      return name.mountId() == after.mountId() && name.key().startsWith(prefix);
    }
  }

  RetainedChange(
      Leadership leadership, Caller caller, NamespacePath top, ChangeEntryOperation change) {
    this.leadership = leadership;
    this.caller = caller;
    this.change = change;
    try (AppliedView view = leadership.view()) {
      view.mounts().resolve(top).ifPresent(on -> add(on.mount().mountId(), on.relativePath()));
      view.mounts().mountsBelow(top).forEach(mount -> add(mount.mountId(), ""));
    }
  }

  private void add(long mountId, String storePath) {
    String prefix = storePath.isEmpty() ? "" : storePath + "/";
    ranges.add(new Range(new RetainedRows.Name(mountId, prefix), prefix));
  }

  /** Changes the next rows, and returns whether all are done. */
  boolean step() throws InterruptedException {
    while (!ranges.isEmpty()) {
      Range range = ranges.element();
      List<JournalRecord> records = new ArrayList<>();
      RetainedRows.Name last = null;
      try (AppliedView view = leadership.view()) {
        for (RetainedRows.Row row : RetainedRows.after(view, range.after(), PAGE_ROWS)) {
          if (range.contains(row.name())) {
            last = row.name();
            InodeBody changed = changed(view, row.body());
            if (!changed.equals(row.body())) {
              records.add(RetainedRows.put(row.name(), changed));
            }
          }
        }
      }
      Journaling.appendInParts(leadership, records);
      ranges.remove();
      if (last != null) {
        ranges.addFirst(new Range(last, range.prefix()));
        return false;
      }
    }
    return true;
  }

  /** A name that the caller may not change is no failure, because it does not exist. */
  private InodeBody changed(AppliedView view, InodeBody retained) {
    try {
      return RetainedAttributes.hasPermissions(retained)
          ? change.ofSaved(view, caller, retained)
          : retained;
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return retained;
    }
  }
}
