package io.cadastre.server.sync.write;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.SyncFixture;
import io.cadastre.server.sync.buffer.SpillQueue;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes that do not fit in memory. */
class DeleteSpillTest {
  private static final SyncTarget ROOT = new SyncTarget(null, null, NamespacePath.of("/m"));

  @TempDir Path directory;

  private SpillQueue<Pending> spill(int inMemory) {
    return new SpillQueue<>(
        directory,
        new SpillQueue.Room(inMemory, 0, new MemoryPool(0)),
        "deletes",
        new DeleteCodec(ROOT));
  }

  private static Pending delete(int i) {
    SyncTarget parent = ROOT.at(NamespacePath.of("/m/d\u00e4" + i % 7));
    return new Pending(
        parent, i, new SyncDecision.Delete("\ud83d\ude00" + i, i + 1L, i % 2 == 0), 40L + i);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 10, 1_000})
  void deletesKeepTheirOrderWhenTheyAreTakenAndAddedAgain(int inMemory) {
    try (SpillQueue<Pending> spill = spill(inMemory)) {
      IntStream.range(0, 100).forEach(i -> spill.add(delete(i)));
      IntStream.range(0, 100).forEach(i -> spill.add(spill.poll()));
      IntStream.range(0, 100).forEach(i -> assertThat(spill.poll()).isEqualTo(delete(i)));
      assertThat(spill.poll()).isNull();
    }
  }

  @Test
  void aReplacementKeepsWhatTheStoreSaid() throws Exception {
    UfsStatus status =
        new UfsStatus("n", UfsStatus.Kind.SYMLINK, 5, -7, "o", "g", 0644, "print", "to")
            .withAcl(Acl.parse("user:carol:r--,group::---"));
    Pending replace = new Pending(ROOT, 3, new SyncDecision.Replace(status, 9, true), 4);
    try (SpillQueue<Pending> spill = spill(0)) {
      spill.add(replace);
      spill.add(delete(1));
      assertThat(spill.spilledBytes()).isPositive();
      assertThat(directory.toFile().listFiles(File::isFile)).as("the file has no name").isEmpty();
      assertThat(List.of(spill.poll(), spill.poll())).containsExactly(replace, delete(1));
    }
  }

  private SyncFixture fixture(String bytes) {
    SyncFixture sync =
        new SyncFixture(directory)
            .with("cadastre.master.metadata.sync.deletes.in.memory", "10")
            .with("cadastre.master.metadata.sync.deletes.spill.max", bytes);
    for (int d = 0; d < 10; d++) {
      for (int i = 0; i < 25; i++) {
        sync.store.write("d" + d + "/f" + i, 1);
      }
    }
    sync.start();
    sync.load("/m", ALL);
    return sync;
  }

  private static void removeHalf(SyncFixture sync) {
    for (int d = 0; d < 10; d++) {
      for (int i = 0; i < 12; i++) {
        sync.store.remove("d" + d + "/f" + i);
      }
    }
  }

  @Test
  void noneIsWrittenBeforeTheListingHasEnded() {
    try (SyncFixture sync = fixture("1MB")) {
      removeHalf(sync);
      // The last directory fails, when far more deletes than fit in memory have come together.
      sync.store.faults().on(StoreOperation.LIST).at("d9").fail(Kind.UNAVAILABLE);
      LoadMetadataProgress failed = sync.load("/m", ALL_AGAIN);
      assertThat(failed.getFailed()).isEqualTo(1);
      assertThat(failed.getDeleted()).isZero();
      assertThat(failed.getSkipped()).isEqualTo(9 * 12);
      assertThat(sync.knownFiles("/m")).isEqualTo(250);
      sync.store.faults().clear();
      assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isEqualTo(120);
      assertThat(sync.client.count("/m").value().getFiles()).isEqualTo(130);
      assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isZero();
    }
  }

  @Test
  void aRunWhoseDeletesDoNotFitDeletesNothingAndSaysSo() {
    try (SyncFixture sync = fixture("1KB")) {
      removeHalf(sync);
      LoadMetadataProgress failed = sync.load("/m", ALL_AGAIN);
      assertThat(failed.getFailed()).isPositive();
      assertThat(failed.getFailures(0).getMessage()).contains("do not fit");
      assertThat(failed.getDeleted()).isZero();
      assertThat(sync.knownFiles("/m")).isEqualTo(250);
    }
  }

  /** With 10 deletes in memory, a run remembers 5 replacements and 25 marks. */
  @Test
  void aRunWithMoreReplacementsAndMarksThanItRemembersLosesNoChange() {
    try (SyncFixture sync = fixture("1MB")) {
      for (int d = 0; d < 40; d++) {
        sync.store.write("many/" + d + "/gone", 1);
        sync.store.write("many/" + d + "/other", 1);
      }
      sync.load("/m", ALL_AGAIN);
      for (int d = 0; d < 40; d++) {
        sync.store.remove("many/" + d + "/gone");
        sync.store.remove("many/" + d + "/other");
        sync.store.write("many/" + d + "/other/inside", 1);
      }

      LoadMetadataProgress run = sync.load("/m", ALL_AGAIN);
      assertThat(List.of(run.getFailed(), run.getDeleted(), run.getReplaced()))
          .containsExactly(0L, 40L, 40L);
      for (int d = 0; d < 40; d++) {
        assertThat(sync.client.exists("/m/many/" + d + "/gone").value()).isFalse();
        assertThat(sync.client.exists("/m/many/" + d + "/other/inside").value()).isTrue();
      }
    }
  }
}
