package io.cadastre.journal.tools;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.journal.store.UncountedRows;
import java.util.Arrays;

/**
 * Checks the families `totals` and `incomplete` while {@link StoreVerify} reads the directories.
 * Each directory is compared with its own entries and with the stored totals of its subdirectories.
 * By induction, that proves all totals without a walk, in constant memory, also during the count
 * that follows an upgrade.
 *
 * <p>The applier does not halt on an implausible total, because all replicas would halt for data
 * that is only derived.
 */
final class TotalsVerify {
  private static final byte[] FIRST = new byte[0];
  private static final String ADVICE = JournalVerify.REBUILD;

  private final RowReader store;
  private final Findings findings;
  private final boolean active;
  private UncountedRows uncounted = UncountedRows.NONE;
  private TotalsRow expected = TotalsRow.EMPTY;
  private long incompleteFiles;

  TotalsVerify(RowReader store, StoredState state, Findings findings) {
    this.store = store;
    this.findings = findings;
    this.active = state.formatLevel() >= OldLevels.TOTALS;
    try {
      uncounted = UncountedRows.of(store);
    } catch (MetadataException e) {
      findings.error(e.getMessage(), ADVICE);
    }
  }

  /** Checks some of the directories on another thread; {@link #add} takes its result. */
  TotalsVerify(TotalsVerify whole) {
    this.store = whole.store;
    this.findings = whole.findings;
    this.active = whole.active;
    this.uncounted = whole.uncounted;
  }

  void add(TotalsVerify part) {
    incompleteFiles += part.incompleteFiles;
  }

  /** Takes one entry of the current directory. */
  void entry(byte[] key, byte[] row) {
    if (!active) {
      return;
    }
    if (InodeRow.isDirectory(row)) {
      expected = expected.plus(stored(InodeRow.id(row)));
    }
    if (uncounted.contains(key)) {
      return;
    }
    TotalsRow inode = TotalsRow.ofInode(row, 0);
    expected = expected.plus(inode);
    if (inode.incompleteFiles() > 0) {
      incompleteFiles++;
      byte[] created = KeyLayout.id(InodeRow.body(row).getCreatedMillis());
      if (!Arrays.equals(store.get(Family.INCOMPLETE, key), created)) {
        findings.error(
            "Incomplete file " + InodeRow.id(row) + " is missing from the index of such files",
            ADVICE);
      }
    }
  }

  /** Checks the current directory, after all its entries. */
  void directory(long id) {
    TotalsRow actual = expected;
    expected = TotalsRow.EMPTY;
    TotalsRow stored = stored(id);
    if (active && !stored.covers(actual)) {
      findings.error(
          "Directory " + id + " records " + stored + ", but its entries add up to " + actual,
          ADVICE);
    }
  }

  /** Checks for rows that belong to nothing, after all directories. */
  void finish() {
    try (RowCursor rows = store.scan(Family.TOTALS, FIRST, null)) {
      for (; rows.valid(); rows.next()) {
        if (store.get(Family.DIRECTORIES, rows.key()) == null) {
          long id = KeyLayout.idOf(rows.key());
          findings.error("There are totals for directory " + id + ", which does not exist", ADVICE);
        }
      }
    }
    long indexed = 0;
    try (RowCursor rows = store.scan(Family.INCOMPLETE, FIRST, null)) {
      for (; rows.valid(); rows.next()) {
        indexed++;
      }
    }
    if (active && indexed != incompleteFiles) {
      findings.error(
          "The index lists "
              + indexed
              + " incomplete files, but the actual number is "
              + incompleteFiles,
          ADVICE);
    }
    if (active) {
      findings.figure("incomplete files", incompleteFiles);
      findings.figure(
          "directory totals",
          uncounted.isEmpty()
              ? "complete"
              : "counting, " + uncounted.countedRows() + " entries done");
    }
  }

  private TotalsRow stored(long id) {
    return TotalsRow.decode(store.get(Family.TOTALS, KeyLayout.id(id)));
  }
}
