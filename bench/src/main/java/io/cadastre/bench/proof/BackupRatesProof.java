package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.Workspace;
import io.cadastre.client.AdminClient;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeLoader;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.journal.tools.JournalRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * What a backup costs the writers of a running cluster, and how fast a stopped master is backed up
 * and restored, beside only reading and hashing, and one thread that only writes RocksDB's files.
 */
@Command(name = "backup-rates")
public final class BackupRatesProof extends Proof {
  private static final int WRITERS = 64;
  private static final double SHARE_OF_YARDSTICK = 0.6;
  private static final double SHARE_OF_WRITES = 0.8;
  private static final long MORE_MEMORY = 64L << 20;
  private static final int ROWS_IN_MEMORY = 100_000;

  private final Path place;

  private BackupRatesProof() throws IOException {
    super("backup-rates");
    place = Files.createTempDirectory("cadastre-backups");
  }

  /** Exit code 0 unless a result is wrong. */
  public static void main(String[] arguments) throws IOException {
    System.exit(new CommandLine(new BackupRatesProof()).execute(arguments));
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    try {
      long files = small ? 200_000 : 2_000_000;
      Workspace workspace = session.workspace((int) (files / 1_000));
      session.measure("create", workspace.createFiles(files), 16, 100, UNLIMITED);
      besideWriters(session, workspace.setAttributes(files), verdict);
      session.cluster().killAll();
      stopped(session.cluster().storage("m1"), verdict);
    } finally {
      ProcessCluster.deleteTree(place);
    }
  }

  private void besideWriters(BenchSession session, OperationSource changes, Verdict verdict)
      throws IOException, InterruptedException {
    ProcessCluster cluster = session.cluster();
    AdminClient admin = session.client().admin();
    String leader = cluster.leader(session.client());
    String writer =
        cluster.names().stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
    Duration time = Duration.ofSeconds(small ? 5 : 30);
    AsyncLoad.run(session.client(), changes, WRITERS, 1, time);
    double before = AsyncLoad.run(session.client(), changes, WRITERS, 1, time).perSecond();
    long memory = ProcessUsage.peakResidentBytes(cluster.pid(writer));

    Path online = Files.createDirectory(place.resolve("online"));
    CompletableFuture<BackupStatus> backup =
        CompletableFuture.supplyAsync(
            () -> MemberBackups.make(admin, cluster.address(writer), online));
    LoadResult beside =
        AsyncLoad.run(
            session.client(), () -> backup.isDone() ? null : changes.next(), WRITERS, 1, UNLIMITED);
    BackupStatus made = backup.join();
    long more = ProcessUsage.peakResidentBytes(cluster.pid(writer)) - memory;
    double after = AsyncLoad.run(session.client(), changes, WRITERS, 1, time).perSecond();

    double plain = (before + after) / 2;
    verdict.claim(
        made.getState().equals("DONE") && made.getConfirmedByCount() >= 2,
        "%s, %,d rows, confirmed by %s",
        made.getState(),
        made.getRows(),
        made.getConfirmedByList());
    verdict.claim(beside.errors() == 0, "%d writes failed", beside.errors());
    verdict.target(
        beside.perSecond() >= SHARE_OF_WRITES * plain,
        "%d writers beside it: %,.0f/s for %.1f s, %.0f %% of %,.0f/s (at least %.0f %%)",
        WRITERS,
        beside.perSecond(),
        beside.nanos() / 1e9,
        100 * beside.perSecond() / plain,
        plain,
        100 * SHARE_OF_WRITES);
    verdict.target(
        more <= MORE_MEMORY,
        "%d MiB more memory at the most (at most %d MiB)",
        more >> 20,
        MORE_MEMORY >> 20);
  }

  /** Everything twice: the first time the code is cold, and the page cache too. */
  private void stopped(Path storage, Verdict verdict) throws IOException, InterruptedException {
    Rate scan = null;
    Rate write = null;
    Rate backup = null;
    Rate restore = null;
    for (int round = 0; round < 2; round++) {
      try (RocksInodeStore store =
          RocksInodeStore.openReadOnly(storage.resolve("store"), StoreSettings.defaults())) {
        long start = System.nanoTime();
        scan = new Rate(StateHash.of(store).rows(), System.nanoTime() - start);
        write = write(store, place.resolve("written-" + round));
      }
      Path repository = place.resolve("offline-" + round);
      long start = System.nanoTime();
      long rows =
          JournalBackup.make(storage, repository, "proof", Progress.NONE)
              .backup()
              .manifest()
              .hash()
              .rows();
      backup = new Rate(rows, System.nanoTime() - start);

      JournalRestore restoring = new JournalRestore(new DirectoryFiles(repository), Progress.NONE);
      start = System.nanoTime();
      restoring.restore(
          restoring.preview(
              "", new JournalRestore.Target(place.resolve("restored-" + round), "m1", null)));
      restore = new Rate(rows, System.nanoTime() - start);
    }
    compare(verdict, "backup of a stopped master", backup, "reading and hashing alone", scan);
    compare(verdict, "restore", restore, "RocksDB's writer of files alone", write);
  }

  private record Rate(long rows, long nanos) {
    double perSecond() {
      return rows * 1e9 / nanos;
    }
  }

  private static void compare(
      Verdict verdict, String what, Rate rate, String yardstick, Rate alone) {
    verdict.target(
        rate.perSecond() >= SHARE_OF_YARDSTICK * alone.perSecond(),
        "%s: %,.0f rows/s, %.0f %% of %s, %,.0f (at least %.0f %%)",
        what,
        rate.perSecond(),
        100 * rate.perSecond() / alone.perSecond(),
        yardstick,
        alone.perSecond(),
        100 * SHARE_OF_YARDSTICK);
  }

  /** Only the time in RocksDB's writer counts, not that of reading the rows. */
  private static Rate write(RocksInodeStore store, Path directory) throws IOException {
    RocksInodeLoader loader =
        new RocksInodeLoader(directory, StoreSettings.defaults(), FormatVersion.LEVEL);
    long rows = 0;
    long nanos = 0;
    try (RocksInodeLoader.SortedFile file = loader.file(Family.CHILDREN);
        RowCursor cursor = store.scan(Family.CHILDREN, new byte[0], null)) {
      byte[][] keys = new byte[ROWS_IN_MEMORY][];
      byte[][] values = new byte[ROWS_IN_MEMORY][];
      while (cursor.valid()) {
        int read = 0;
        for (; cursor.valid() && read < ROWS_IN_MEMORY; cursor.next()) {
          keys[read] = cursor.key();
          values[read++] = cursor.value();
        }
        long start = System.nanoTime();
        for (int i = 0; i < read; i++) {
          file.put(keys[i], values[i]);
        }
        nanos += System.nanoTime() - start;
        rows += read;
      }
      long start = System.nanoTime();
      file.finish();
      nanos += System.nanoTime() - start;
    }
    loader.finish().close();
    return new Rate(rows, nanos);
  }
}
