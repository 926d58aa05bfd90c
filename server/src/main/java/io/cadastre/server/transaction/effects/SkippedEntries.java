package io.cadastre.server.transaction.effects;

import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.SkippedRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.journal.record.proto.SkippedRow;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
import java.util.List;

/**
 * The entries of stores that the namespace cannot hold: plans the record of what a listing has
 * skipped, and reports them to every read that lacks them. Stateless.
 */
public final class SkippedEntries {
  private SkippedEntries() {}

  /** The record of a listing; empty if the cluster already has what it says. */
  public static List<JournalRecord> ofListing(AppliedView view, PutSkipped listing) {
    long id = listing.getDirectoryId();
    if (listing.getCount() == 0 && !view.hasSkipped()) {
      return List.of();
    }
    byte[] directory = view.get(Family.DIRECTORIES, KeyLayout.id(id));
    if (directory == null) {
      return List.of();
    }
    PutSkipped known = SkippedRows.of(view, DirectoryRow.decode(directory).parentId(), id).getOwn();
    return known.getCount() == listing.getCount() && known.getName().equals(listing.getName())
        ? List.of()
        : List.of(Records.of(listing));
  }

  /** Whether the last listing of a directory has skipped some of its own entries. */
  public static boolean areIn(AppliedView view, long directoryId) {
    return rowOf(view, directoryId).hasOwn();
  }

  /** Whether the warning of a directory gives this entry as its example. */
  public static boolean isNamed(AppliedView view, long directoryId, String name) {
    return rowOf(view, directoryId).getOwn().getName().equals(name);
  }

  private static SkippedRow rowOf(AppliedView view, long directoryId) {
    byte[] directory =
        view.hasSkipped() ? view.get(Family.DIRECTORIES, KeyLayout.id(directoryId)) : null;
    return directory == null
        ? SkippedRow.getDefaultInstance()
        : SkippedRows.of(view, DirectoryRow.decode(directory).parentId(), directoryId);
  }

  /** Adds their number and a stale reason, if the directory or its subtree has any. */
  public static void report(
      AppliedView view,
      PathResolver resolver,
      NamespacePath path,
      boolean recursive,
      ServedAt.Builder served) {
    if (view.hasSkipped()) {
      resolver
          .resolveUnlessBelowFile(view, path, Caller.system("internal"))
          .filter(Resolution::isDirectory)
          .ifPresent(directory -> report(view, directory, recursive, served));
    }
  }

  private static void report(
      AppliedView view, Resolution directory, boolean recursive, ServedAt.Builder served) {
    long id = directory.id();
    SkippedRow row = SkippedRows.of(view, directory.parentId(), id);
    long count = recursive ? row.getTotal() : row.getOwn().getCount();
    if (count == 0) {
      return;
    }
    StringBuilder path =
        new StringBuilder(directory.path().isRoot() ? "" : directory.path().toString());
    while (!row.hasOwn()) {
      long parentId = id;
      id = SkippedRows.firstBelow(view, parentId);
      row = SkippedRows.of(view, parentId, id);
      byte[] name = DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(id))).name();
      path.append('/').append(KeyLayout.text(name));
    }
    // The example comes last, because the text is cut at a name that the caller may not list.
    String reason =
        (count == 1
                ? "1 entry of the store was skipped: "
                : count + " entries of the store were skipped, for example ")
            + path
            + "/"
            + row.getOwn().getName()
            + " ("
            + row.getOwn().getReason()
            + ")";
    String other = served.getStaleReason();
    served
        .setSkippedEntries(count)
        .setStaleReason(other.isEmpty() ? reason : other + "; " + reason);
  }
}
