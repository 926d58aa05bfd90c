package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.Count;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.ByteSums;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.namespace.listing.ReadableTotals;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Counts a subtree in one view. It uses the totals of each directory that has {@link
 * ReadableTotals}, and reads the entries of the others. Runs on a thread that may be busy for a
 * while.
 */
final class SubtreeCounter {
  private static final int ROWS_PER_DEADLINE_CHECK = 4096;

  private final AppliedView view;
  private final Count request;
  private final Caller caller;
  private final ReadableTotals totals;
  private final InodeBody top;
  private final long deadlineNanos;
  private long rows;

  /**
   * @param top the inode at the request's path
   * @param deadlineNanos when to give up with DEADLINE_EXCEEDED
   */
  SubtreeCounter(
      AppliedView view, Count request, InodeBody top, Caller caller, long deadlineNanos) {
    this.view = view;
    this.request = request;
    this.top = top;
    this.caller = caller;
    this.totals = new ReadableTotals(view, caller);
    this.deadlineNanos = deadlineNanos;
  }

  /**
   * @throws MetadataException PERMISSION_DENIED with the first directory that the caller may not
   *     list, as for a recursive listing
   */
  CountResult count() {
    if (top.getKind() != InodeKind.DIRECTORY) {
      return count(top);
    }
    checkListable(top);
    return request.getLargest() == 0 ? count(top) : countWithLargest();
  }

  private CountResult countWithLargest() {
    CountResult.Builder sum = CountResult.newBuilder().setDirectories(1);
    LargestEntries largest = new LargestEntries(request.getLargest());
    try (RowCursor entries = view.children(top.getId())) {
      for (; entries.valid(); entries.next()) {
        InodeBody entry = read(entries);
        CountResult count = count(entry);
        add(sum, count).setEntries(sum.getEntries() + 1);
        largest.offer(entries.key(), entry.getKind(), count);
      }
    }
    return sum.addAllLargest(largest.sorted()).build();
  }

  private CountResult count(InodeBody inode) {
    CountResult.Builder sum = CountResult.newBuilder();
    ArrayDeque<Long> pending = new ArrayDeque<>();
    visit(inode, sum, pending);
    while (!pending.isEmpty()) {
      try (RowCursor entries = view.children(pending.removeLast())) {
        for (; entries.valid(); entries.next()) {
          visit(read(entries), sum, pending);
        }
      }
    }
    return sum.build();
  }

  /** Adds an inode with its subtree, or adds only the directory and queues its entries. */
  private void visit(InodeBody inode, CountResult.Builder sum, ArrayDeque<Long> pending) {
    Optional<CountResult> known = totals.count(inode);
    if (known.isPresent()) {
      add(sum, known.get());
      return;
    }
    sum.setDirectories(sum.getDirectories() + 1);
    if (request.getSkipUnreadable() && !totals.mayList(inode)) {
      sum.setUnreadable(sum.getUnreadable() + 1);
    } else {
      checkListable(inode);
      pending.add(inode.getId());
    }
  }

  private static CountResult.Builder add(CountResult.Builder sum, CountResult part) {
    return sum.setFiles(sum.getFiles() + part.getFiles())
        .setDirectories(sum.getDirectories() + part.getDirectories())
        .setBytes(ByteSums.add(sum.getBytes(), part.getBytes()))
        .setUnreadable(sum.getUnreadable() + part.getUnreadable());
  }

  private InodeBody read(RowCursor entries) {
    if (++rows % ROWS_PER_DEADLINE_CHECK == 0 && System.nanoTime() - deadlineNanos >= 0) {
      throw new MetadataException(
          ErrorCode.DEADLINE_EXCEEDED,
          "The subtree is too large to count before the deadline; use a longer timeout");
    }
    return InodeRow.body(entries.value());
  }

  private void checkListable(InodeBody directory) {
    if (!totals.mayList(directory)) {
      Permissions.check(
          caller, path(directory.getId()), InodeAccess.of(directory), ReadableTotals.LIST);
    }
  }

  /** The walk keeps only ids, so a refusal has to look up the path. */
  private NamespacePath path(long id) {
    if (id == top.getId()) {
      return NamespacePath.of(request.getPath());
    }
    DirectoryRow up = DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(id)));
    return path(up.parentId()).child(KeyLayout.text(up.name()));
  }
}
