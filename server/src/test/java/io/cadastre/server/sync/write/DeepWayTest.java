package io.cadastre.server.sync.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a run looks up for a directory does not grow with the directories above it. */
class DeepWayTest {
  private static final long LISTED = 5_000;

  /** Rows of directories that were last renamed at the index that is their id. */
  private static final class CountedRows implements RowReader {
    private int read;

    @Override
    public byte[] get(Family family, byte[] key) {
      assertThat(family).isEqualTo(Family.DIRECTORIES);
      read++;
      for (long id = 1; ; id++) {
        if (Arrays.equals(KeyLayout.id(id), key)) {
          return new DirectoryRow(0, id, 1, new byte[] {'d'}).encode();
        }
      }
    }

    @Override
    public RowCursor scan(Family family, byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] firstKey(Family family, byte[] from, byte[] to) {
      throw new UnsupportedOperationException();
    }
  }

  private static DirectoryEntry directory(long id, long readIndex) {
    return new DirectoryEntry(id, new InodeAccess("o", "g", 0755), readIndex);
  }

  private static List<DirectoryEntry> way(int depth) {
    List<DirectoryEntry> way = new ArrayList<>();
    for (int i = 1; i <= depth; i++) {
      way.add(directory(i, LISTED - 1));
    }
    // Found by the run itself a moment ago.
    way.add(directory(depth + 1, LISTED + 1));
    return way;
  }

  @Test
  void aDirectoryBelowAThousandOthersTakesOneLookupAsOneBelowTwo() {
    for (int depth : new int[] {2, 1_000}) {
      CountedRows rows = new CountedRows();
      assertThat(PlaceCheck.stayed(rows, way(depth), LISTED)).isTrue();
      assertThat(rows.read).isEqualTo(1);
    }
  }

  @Test
  void oneThatWasRenamedSinceIsNoticed() {
    List<DirectoryEntry> way = way(3);
    way.set(1, directory(LISTED + 2, LISTED + 3));
    assertThat(PlaceCheck.stayed(new CountedRows(), way, LISTED)).isFalse();
  }
}
