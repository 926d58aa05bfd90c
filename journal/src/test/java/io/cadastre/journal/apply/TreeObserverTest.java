package io.cadastre.journal.apply;

import static io.cadastre.core.inode.InodeRow.ROOT_ID;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.DetachSubtree;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.ReclaimDetached;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an observer receives, and what it can read from the batch at that time. */
class TreeObserverTest {
  private static final long A = 2;
  private static final long DEEP = 3;
  private static final long FILE = 4;

  private final List<String> events = new ArrayList<>();
  private ApplyHarness harness;
  private StoreBatch batch;
  private TreeRows tree;

  /** Creates /a/deep/file. */
  @BeforeEach
  void createTree(@TempDir Path directory) throws Exception {
    harness = new ApplyHarness(directory);
    JournalEntry init =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(1)
            .addOperations(RandomJournal.initOperation("observed"))
            .build();
    harness.applyTogether(List.of(new LogEntry(1, 1, init)));
    batch = new StoreBatch(harness.store);
    ClusterState state = ClusterState.load(harness.store);
    SyncMarks marks = new SyncMarks(batch, state, AppliedChanges::new);
    tree = new TreeRows(batch, state, marks, List.of(new Recorder()), AppliedChanges::new);
    tree.create(Records.create(ROOT_ID, "a", row(A, "alice"), 0).getCreateInode());
    tree.create(Records.create(A, "deep", row(DEEP, "alice"), 0).getCreateInode());
    tree.create(Records.create(DEEP, "file", row(FILE, "alice"), 0).getCreateInode());
    assertThat(events).containsExactly("added /a", "added /a/deep", "added /a/deep/file");
    events.clear();
  }

  @AfterEach
  void close() {
    harness.close();
  }

  private static byte[] row(long id, String owner) {
    return RandomJournal.row(id, id != FILE, 0, owner);
  }

  @Test
  void anUpdateHasBothRows() {
    tree.update(Records.update(DEEP, "file", FILE, row(FILE, "bob")).getUpdateInode());
    assertThat(events).containsExactly("updated /a/deep/file from alice to bob");
  }

  @Test
  void theRenameOfADirectoryIsOneEvent() {
    tree.rename(
        Records.of(Records.rename(A, "deep", ROOT_ID, "top", DEEP, row(DEEP, "alice")))
            .getRenameInode());
    tree.delete(Records.delete(DEEP, "file", FILE, 0).getDeleteInode());
    assertThat(events).containsExactly("moved /a/deep to /top", "removed /top/file");
  }

  @Test
  void aRecursiveDeleteIsOneEventAndItsDirectoriesAreForgottenOneByOne() {
    tree.detach(
        DetachSubtree.newBuilder()
            .setParentId(ROOT_ID)
            .setName(ByteString.copyFromUtf8("a"))
            .setId(A)
            .build());
    tree.reclaim(ReclaimDetached.newBuilder().setId(A).addDetachedIds(DEEP).build());
    assertThat(events)
        .containsExactly("removed /a", "forgotten " + A, "flush", "forgotten " + DEEP);
  }

  private final class Recorder implements TreeObserver {
    @Override
    public void added(byte[] key, byte[] row) {
      assertThat(batch.get(Family.CHILDREN, key)).isEqualTo(row);
      events.add("added " + path(key));
    }

    @Override
    public void updated(byte[] key, byte[] oldRow, byte[] row) {
      assertThat(batch.get(Family.CHILDREN, key)).isEqualTo(row);
      events.add("updated " + path(key) + " from " + owner(oldRow) + " to " + owner(row));
    }

    @Override
    public void moved(byte[] oldKey, byte[] oldRow, byte[] key, byte[] row) {
      assertThat(batch.get(Family.CHILDREN, oldKey)).isNull();
      assertThat(keyOfDirectory(InodeRow.id(row))).isEqualTo(oldKey);
      events.add("moved " + path(oldKey) + " to " + path(key));
    }

    @Override
    public void removed(byte[] key, byte[] row) {
      assertThat(batch.get(Family.CHILDREN, key)).isNull();
      events.add("removed " + path(key));
    }

    @Override
    public void forgotten(long directoryId) {
      events.add("forgotten " + directoryId);
    }

    @Override
    public void flush() {
      events.add("flush");
    }

    private String path(byte[] key) {
      long parentId = KeyLayout.parentOf(key);
      return (parentId == ROOT_ID ? "" : path(keyOfDirectory(parentId)))
          + "/"
          + KeyLayout.nameOf(key);
    }

    private byte[] keyOfDirectory(long id) {
      DirectoryRow directory = DirectoryRow.decode(batch.get(Family.DIRECTORIES, KeyLayout.id(id)));
      return KeyLayout.child(directory.parentId(), directory.name());
    }

    private static String owner(byte[] row) {
      return InodeRow.body(row).getOwner();
    }
  }
}
