package io.cadastre.journal.tools;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.apply.ReplicatedTable;
import io.cadastre.journal.apply.ReplicatedTables;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.DirectoryKeys;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutPolicy;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.SkippedRow;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.SyncRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Reads every row of an inode store and checks that the rows are consistent. Each row must parse.
 * Each directory must be at its recorded place, have its recorded number of entries, and be below
 * the root. Apart from directories, only subtrees that wait to be reclaimed may have entries.
 *
 * <p>The directories are checked on all cores, in batches. Memory use does not grow with the store.
 */
final class StoreVerify {
  private static final byte[] FIRST = new byte[0];
  private static final byte[] ROOT_NAME = new byte[0];
  private static final String ADVICE = JournalVerify.REBUILD;

  private static final int BATCH_DIRECTORIES = 16;
  private static final int PROGRESS_ROWS = 1 << 14;

  /** A row of `directories`. */
  private record Directory(long id, byte[] row) {}

  private final RowReader store;
  private final StoredState state;
  private final Findings findings;
  private final TotalsVerify totals;
  private final LongConsumer checked;
  private long files;
  private long directories;
  private long detachedEntries;
  private long largestId;
  private long staleNames;

  /**
   * @param checked gets the number of entries that were checked since its last call, on any thread
   */
  StoreVerify(RowReader store, StoredState state, Findings findings, LongConsumer checked) {
    this.store = store;
    this.state = state;
    this.findings = findings;
    this.checked = checked;
    this.totals = new TotalsVerify(store, state, findings);
  }

  /** Checks one batch of directories, with its own counters. */
  private StoreVerify(StoreVerify whole) {
    this.store = whole.store;
    this.state = whole.state;
    this.findings = whole.findings;
    this.checked = whole.checked;
    this.totals = new TotalsVerify(whole.totals);
  }

  /** Checks all directories and their entries. Call it first. */
  void verifyDirectories() throws IOException, InterruptedException {
    try (RowCursor rows = store.scan(Family.DIRECTORIES, FIRST, null)) {
      Workers.drain(
          "verify",
          Workers.allCores(),
          () -> nextBatch(rows),
          batch -> add(new StoreVerify(this).verifyBatch(batch)));
    }
    if (directories > 0 && store.get(Family.DIRECTORIES, KeyLayout.id(InodeRow.ROOT_ID)) == null) {
      findings.error("The root directory is missing", ADVICE);
    }
  }

  /** Checks everything else. */
  void verifyRest() {
    verifyParents();
    verifyOperations();
    verifyAll(Family.MOUNTS, PutMount.parser());
    verifyAll(Family.POLICIES, PutPolicy.parser());
    verifyAll(Family.INTENTS, OpenIntent.parser());
    verifyAll(Family.TASKS, PutTask.parser());
    verifyAll(Family.CHANGES, StoreChanged.parser());
    verifyAll(Family.PEERS, Peer.parser());

    verifyAll(Family.KEYS, DirectoryKeys.parser());
    verifyAll(Family.KEY_LEASES, PutKeyLease.parser());
    verifyAll(Family.SKIPPED, SkippedRow.parser());
    verifyAll(Family.HIDDEN, InodeBody.parser());
    for (ReplicatedTable<?> table : ReplicatedTables.ALL) {
      // The family `state` has rows of many types.
      if (table.family() != Family.STATE) {
        verifyAll(table.family(), table.rowParser());
      }
    }
    verifyMarks();
    new FeedVerify(store, findings).verify();
    totals.finish();
    if (largestId >= state.nextInodeId()) {
      findings.error(
          "Inode " + largestId + " exists, but the next id is " + state.nextInodeId(), ADVICE);
    }
    if (state.formatLevel() > FormatVersion.LEVEL) {
      findings.error(
          "The inode store's format level " + state.formatLevel() + " is too new for this release",
          "use the release that wrote it");
    }
    findings.figure("directories", directories);
    findings.figure("files and links", files);
    findings.figure("entries to reclaim", detachedEntries);
  }

  private static Optional<List<Directory>> nextBatch(RowCursor rows) {
    List<Directory> batch = new ArrayList<>();
    for (; rows.valid() && batch.size() < BATCH_DIRECTORIES; rows.next()) {
      batch.add(new Directory(KeyLayout.idOf(rows.key()), rows.value()));
    }
    return batch.isEmpty() ? Optional.empty() : Optional.of(batch);
  }

  private StoreVerify verifyBatch(List<Directory> batch) {
    for (Directory directory : batch) {
      directories++;
      try {
        verifyDirectory(directory.id(), DirectoryRow.decode(directory.row()));
      } catch (MetadataException e) {
        findings.error("Directory " + directory.id() + ": " + e.getMessage(), ADVICE);
      }
    }
    return this;
  }

  private synchronized void add(StoreVerify part) {
    directories += part.directories;
    files += part.files;
    largestId = Math.max(largestId, part.largestId);
    totals.add(part.totals);
  }

  private void verifyDirectory(long id, DirectoryRow directory) {
    byte[] row =
        store.get(Family.CHILDREN, KeyLayout.child(directory.parentId(), directory.name()));
    if (row == null || InodeRow.id(InodeRow.check(row)) != id || !InodeRow.isDirectory(row)) {
      findings.error(
          "Directory " + id + " was not found under its recorded parent " + directory.parentId(),
          ADVICE);
      return;
    }
    long entries = verifyEntries(id, false);
    totals.directory(id);
    if (InodeRow.childCount(row) != entries) {
      findings.error(
          "Directory "
              + id
              + " has a child count of "
              + InodeRow.childCount(row)
              + ", but the actual number is "
              + entries,
          ADVICE);
    }
  }

  /** Checks the entries of a directory and counts them. */
  private long verifyEntries(long id, boolean detached) {
    long entries = 0;
    try (RowCursor rows = store.children(id)) {
      for (; rows.valid(); rows.next()) {
        if (++entries % PROGRESS_ROWS == 0 && !detached) {
          checked.accept(PROGRESS_ROWS);
        }
        try {
          byte[] key = rows.key();
          byte[] row = InodeRow.check(rows.value());
          verifyEntry(id, key, row);
          if (!detached) {
            totals.entry(key, row);
          }
        } catch (MetadataException e) {
          findings.error("An entry of directory " + id + ": " + e.getMessage(), ADVICE);
        }
      }
    }
    if (detached) {
      detachedEntries += entries;
    } else {
      checked.accept(entries % PROGRESS_ROWS);
    }
    return entries;
  }

  private void verifyEntry(long parent, byte[] key, byte[] row) {
    long id = InodeRow.id(row);
    byte[] name = KeyLayout.nameBytesOf(key);
    // Parses the whole body.
    boolean sane = InodeRow.body(row).getId() == id && id > 0 && name.length > 0;
    if (!sane) {
      findings.error("An entry of directory " + parent + " has no id or no name", ADVICE);
    }
    largestId = Math.max(largestId, id);
    if (!InodeRow.isDirectory(row)) {
      files++;
      return;
    }
    byte[] wayUp = store.get(Family.DIRECTORIES, KeyLayout.id(id));
    if (wayUp == null) {
      findings.error("Directory " + id + " below " + parent + " has no parent row", ADVICE);
      return;
    }
    DirectoryRow directory = DirectoryRow.decode(wayUp);
    if (directory.parentId() != parent || !Arrays.equals(directory.name(), name)) {
      findings.error("Directory " + id + " is linked in two places", ADVICE);
    }
  }

  /**
   * Checks each parent id once: it must belong to a directory, or to a subtree that waits to be
   * reclaimed.
   */
  private void verifyParents() {
    try (RowCursor rows = store.scan(Family.CHILDREN, FIRST, null)) {
      while (rows.valid()) {
        long parent = KeyLayout.parentOf(rows.key());
        if (parent == InodeRow.ROOT_PARENT_ID) {
          verifyRoot(rows.key(), rows.value());
        } else if (store.get(Family.DIRECTORIES, KeyLayout.id(parent)) == null) {
          if (store.get(Family.DETACHED, KeyLayout.id(parent)) == null) {
            findings.error(
                "There are entries of directory " + parent + ", which does not exist", ADVICE);
          } else {
            verifyEntries(parent, true);
          }
        }
        rows.seek(KeyLayout.afterChildren(parent));
      }
    }
  }

  private void verifyRoot(byte[] key, byte[] row) {
    if (!Arrays.equals(KeyLayout.nameBytesOf(key), ROOT_NAME)
        || InodeRow.id(InodeRow.check(row)) != InodeRow.ROOT_ID) {
      findings.error("There is an unexpected entry at the level of the root", ADVICE);
    }
  }

  private void verifyOperations() {
    long answers = 0;
    try (RowCursor rows = store.scan(Family.OPERATIONS, FIRST, null)) {
      for (; rows.valid(); rows.next()) {
        if (KeyLayout.sequenceOf(rows.key()) == KeyLayout.WATERMARK) {
          continue;
        }
        answers++;
        parse(Family.OPERATIONS, OperationAnswer.parser(), rows.value());
      }
    }
    findings.figure("stored answers", answers);
    if (answers != state.operationCount()) {
      findings.warning(
          "The inode store's count of stored answers is "
              + state.operationCount()
              + ", but the actual number is "
              + answers,
          "no data is lost; report this as a bug");
    }
  }

  private void verifyAll(Family family, Parser<?> parser) {
    long rows = 0;
    try (RowCursor cursor = store.scan(family, FIRST, null)) {
      for (; cursor.valid(); cursor.next()) {
        rows++;
        parse(family, parser, cursor.value());
      }
    }
    findings.figure(family.storedName(), rows);
  }

  private void parse(Family family, Parser<?> parser, byte[] value) {
    try {
      parser.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      findings.error(
          "A row of " + family.storedName() + " cannot be parsed (" + e.getMessage() + ")", ADVICE);
    }
  }

  private void verifyMarks() {
    try (RowCursor rows = store.scan(Family.SYNC, FIRST, null)) {
      for (; rows.valid(); rows.next()) {
        long id = KeyLayout.idOf(rows.key());
        try {
          verifyMarks(id, SyncRow.decode(rows.value()));
        } catch (MetadataException e) {
          findings.error("The sync mark of directory " + id + ": " + e.getMessage(), ADVICE);
        }
        if (store.get(Family.DIRECTORIES, KeyLayout.id(id)) == null) {
          findings.error(
              "There is a sync mark for directory " + id + ", which does not exist", ADVICE);
        }
      }
    }
    try (RowCursor rows = store.scan(Family.STALE, FIRST, null)) {
      long stale = 0;
      for (; rows.valid(); rows.next()) {
        stale++;
      }
      findings.figure("entries that may differ from their store", stale);
      if (stale != staleNames) {
        findings.error(
            "The directories record "
                + staleNames
                + " invalidated entries, but the actual number is "
                + stale,
            ADVICE);
      }
    }
  }

  /** Invalidations must be counted in their directory, and recorded in its parent. */
  private void verifyMarks(long id, SyncRow row) {
    long names = 0;
    try (RowCursor rows =
        store.scan(Family.STALE, KeyLayout.firstChild(id), KeyLayout.afterChildren(id))) {
      for (; rows.valid(); rows.next()) {
        names++;
      }
    }
    staleNames += names;
    if (names != row.names()) {
      findings.error(
          "Directory "
              + id
              + " records "
              + row.names()
              + " invalidated entries, but the actual number is "
              + names,
          ADVICE);
    }
    byte[] directory = store.get(Family.DIRECTORIES, KeyLayout.id(id));
    if (directory != null && row.belowIndex() > 0) {
      long parent = DirectoryRow.decode(directory).parentId();
      boolean isBelow = store.get(Family.DIRECTORIES, KeyLayout.id(parent)) != null;
      SyncRow above = SyncRow.decode(store.get(Family.SYNC, KeyLayout.id(parent)));
      if (isBelow && above.belowIndex() < row.belowIndex()) {
        findings.error(
            "Directory " + parent + " does not record the invalidations below it", ADVICE);
      }
    }
  }
}
