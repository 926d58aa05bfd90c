package io.cadastre.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreException;
import io.cadastre.journal.testing.Rendezvous;
import io.cadastre.journal.testing.SyntheticRows;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParallelScanTest {
  private static RocksInodeStore store;

  @BeforeAll
  static void open(@TempDir Path directory) {
    store = SyntheticRows.store(directory, 1, 2_000);
  }

  @AfterAll
  static void close() {
    store.close();
  }

  /** Runs a hook before each scan of `children`. */
  private record Observed(Runnable hook) implements RowReader {
    @Override
    public byte[] get(Family family, byte[] key) {
      return store.get(family, key);
    }

    @Override
    public RowCursor scan(Family family, byte[] from, byte[] to) {
      if (family == Family.CHILDREN) {
        hook.run();
      }
      return store.scan(family, from, to);
    }

    @Override
    public byte[] firstKey(Family family, byte[] from, byte[] to) {
      return store.firstKey(family, from, to);
    }
  }

  /** The definition of the state hash, as earlier releases compute it. */
  private static byte[] sequentially() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    for (Family family : Family.values()) {
      byte[] name = family.storedName().getBytes(StandardCharsets.UTF_8);
      try (RowCursor rows = store.scan(family, new byte[0], null)) {
        for (; rows.valid() && family != Family.STATE; rows.next()) {
          for (byte[] part : List.of(name, rows.key(), rows.value())) {
            out.writeInt(part.length);
            out.write(part);
          }
        }
      }
    }
    return bytes.toByteArray();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "4, 1", "3, 2000", "8, 30000", "2, 100000000"})
  void everyRowArrivesOnceAndInOrder(int threads, int blockBytes) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Workers workers = new Workers("test", threads)) {
      new ParallelScan(store, workers, blockBytes)
          .run(block -> bytes.write(block.bytes(), 0, block.length()));
    }

    assertThat(Sha256.of(bytes.toByteArray())).isEqualTo(Sha256.of(sequentially()));
  }

  @Test
  void theHashIsTheSequentialOneAlthoughThreadsReadConcurrently() throws IOException {
    Rendezvous scans = new Rendezvous(4);

    StateHash hash = StateHash.of(new Observed(scans::arrive), 4, rows -> {});

    assertThat(scans.isComplete()).isTrue();
    assertThat(hash.hash()).isEqualTo(Sha256.of(sequentially()));
  }

  @Test
  void aRangeThatCannotBeReadFailsTheHash() {
    AtomicInteger scans = new AtomicInteger();
    RowReader failing =
        new Observed(() -> {
          if (scans.incrementAndGet() == 3) {
            throw new StoreException("a damaged block");
          }
        });

    assertThatThrownBy(() -> StateHash.of(failing, 4, rows -> {})).hasMessage("a damaged block");
  }
}
