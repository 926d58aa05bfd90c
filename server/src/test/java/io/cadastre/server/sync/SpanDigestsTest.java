package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.server.sync.run.SpanDigests;
import io.cadastre.server.sync.run.SpanDigests.Digest;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStatus.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpanDigestsTest {
  private static final UfsStatus FILE = new UfsStatus("n", Kind.FILE, 1, 2, "o", "g", 3, "f", "");

  @Test
  void aDigestDependsOnItsSpanAndOnTheBoundariesOfFields() {
    UfsStatus shifted = new UfsStatus("n", Kind.FILE, 1, 2, "og", "", 3, "f", "");
    Stream<Digest> places =
        Stream.of(
            SpanDigests.of(1, 2, "", null, "x", List.of(FILE)),
            SpanDigests.of(9, 2, "", null, "", List.of(FILE)),
            SpanDigests.of(1, 9, "", null, "", List.of(FILE)),
            SpanDigests.of(1, 2, "a", null, "", List.of(FILE)),
            SpanDigests.of(1, 2, "", "z", "", List.of(FILE)),
            SpanDigests.of(1, 2, "", null, "", List.of(FILE, FILE)));
    Stream<Digest> entries =
        Stream.of(FILE, shifted).map(entry -> SpanDigests.of(1, 2, "", null, "", List.of(entry)));

    assertThat(Stream.concat(places, entries).map(Digest::high)).doesNotHaveDuplicates();
  }

  @Test
  void aFullTableForgetsOldSpansAndRecognizesNoChangedOne() {
    SpanDigests digests = new SpanDigests();
    int slots = MemoryBudget.ofProcess().items(MemoryBound.SPAN_DIGESTS);
    Random random = new Random(1);
    List<Digest> all =
        Stream.generate(() -> new Digest(random.nextInt(), random.nextLong(), random.nextLong()))
            .limit(3L * slots)
            .toList();

    all.forEach(digests::add);

    assertThat(all.stream().filter(digests::contains).count())
        .isBetween(slots * 9L / 10, (long) slots);
    assertThat(digests.contains(all.get(all.size() - 1))).isTrue();
    assertThat(all).noneMatch(old -> digests.contains(new Digest(old.span(), old.high(), 0)));
    assertThat(digests.bytes()).isEqualTo(MemoryBound.SPAN_DIGESTS.bytesOf(slots));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnchangedDirectoryIsRecognizedAndAChangeOnEitherSideIsFound(
      boolean bucket, @TempDir Path directory) {
    try (SyncFixture sync = new SyncFixture(directory)) {
      sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
      sync.store.write("t/a", 1);
      sync.store.write("t/b", 2);
      sync.master.withHttp();
      sync.start(MountOptions.DEFAULT.withWritable(true));
      sync.load("/m", ALL_AGAIN);
      LoadMetadataProgress compared = sync.load("/m", ALL_AGAIN);
      assertThat(sync.load("/m", ALL_AGAIN).getUnchanged()).isEqualTo(compared.getUnchanged());

      sync.store.write("t/a", 5);
      assertThat(sync.load("/m", ALL_AGAIN).getUpdated()).isPositive();
      assertThat(sync.master.http("/metrics")).contains("\ncadastre_sync_recognized_total 2");
      sync.load("/m", ALL_AGAIN);

      // Afterwards the store lists what it listed before, but the namespace lacks a row.
      sync.client.rename("/m/t/b", "/m/b", false);
      sync.store.move("b", "t/b");
      sync.load("/m", ALL_AGAIN);
      assertThat(sync.names("/m/t")).containsExactly("a", "b");
    }
  }
}
