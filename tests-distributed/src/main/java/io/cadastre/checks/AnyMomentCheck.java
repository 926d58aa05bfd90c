package io.cadastre.checks;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.Workspace;
import io.cadastre.bench.proof.MemberBackups;
import io.cadastre.bench.proof.Proof;
import io.cadastre.bench.proof.Verdict;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashResult;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.tools.JournalRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Any moment can be restored: while files are made and renamed and leaders are killed, the masters
 * hash their state at random moments; each is restored to the same hash. Then all storages are
 * deleted under load, again and again: everything that was archived is back.
 */
@Command(name = "any-moment")
public final class AnyMomentCheck extends Proof {
  private static final Duration HANG = Duration.ofMinutes(10);
  private static final int RENAMED_BEHIND = 4_000;

  private final Path place;
  private final Random random = new Random(7);

  private AnyMomentCheck() throws IOException {
    super("any-moment");
    place = Files.createTempDirectory("cadastre-backups");
  }

  /** Exit code 0 if the check passes. */
  public static void main(String[] arguments) throws IOException {
    System.exit(new CommandLine(new AnyMomentCheck()).execute(arguments));
  }

  @Override
  protected Map<String, String> configuration() {
    return Map.of(
        "cadastre.master.backup.repository", place.toString(),
        "cadastre.master.backup.interval", "1m",
        // Purging has to wait for the archive all the time.
        "cadastre.master.snapshot.entries", "500",
        "cadastre.master.raft.segment.size", "1MB");
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    try {
      awaitBackup(clusterId(session.cluster()));
      moments(session, verdict);
      deletions(session, verdict);
    } finally {
      ProcessCluster.deleteTree(place);
    }
  }

  private Repository repository(String clusterId) {
    return new Repository(new DirectoryFiles(place), clusterId);
  }

  private void awaitBackup(String clusterId) throws InterruptedException {
    await("a backup", () -> repository(clusterId).backups().stream().anyMatch(Backup::isWhole));
  }

  private static void await(String what, BooleanSupplier isThere) throws InterruptedException {
    long begin = System.nanoTime();
    while (!isThere.getAsBoolean()) {
      if (System.nanoTime() - begin > HANG.toNanos()) {
        throw new IllegalStateException(
            "Waited " + HANG.toMinutes() + " minutes for " + what + " in the repository");
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  /** Makes files, and renames those that are there for sure. */
  private static OperationSource changes(Workspace workspace, long limit) {
    AtomicLong next = new AtomicLong();
    OperationSource creates = workspace.createFiles(Long.MAX_VALUE);
    return () -> {
      long number = next.getAndIncrement();
      if (number >= limit) {
        return null;
      }
      long old = number - RENAMED_BEHIND;
      return number % 4 == 3 && old >= 0
          ? Operation.rename(
              workspace.file(old / 2), workspace.directory(0) + "/renamed-" + old, false)
          : creates.next();
    };
  }

  private void moments(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    int operations = small() ? 12_000 : 200_000;
    int wanted = small() ? 4 : 30;
    Workspace workspace = session.workspace(100);
    CompletableFuture<LoadResult> load =
        CompletableFuture.supplyAsync(() -> {
          try {
            return AsyncLoad.run(
                session.client(), changes(workspace, operations), 16, small() ? 1 : 4, UNLIMITED);
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    List<StateHashResult> live = new ArrayList<>();
    int kills = 0;
    while (!load.isDone() || live.size() < wanted) {
      TimeUnit.MILLISECONDS.sleep(random.nextInt(small() ? 500 : 1_500));
      moment(session.client()).ifPresent(live::add);
      if (live.size() % 4 == 2 && !load.isDone()) {
        session.cluster().restart(session.cluster().leader(session.client()));
        kills++;
      }
    }
    LoadResult result = load.join();
    verdict.note(
        "%,d operations, %d refused, %d kills of the leader",
        result.operations(), result.errors(), kills);
    result.firstError().ifPresent(error -> verdict.note("the first refusal: %s", error));
    awaitArchived(clusterId(session.cluster()), live.get(live.size() - 1).getIndex());
    int equal = 0;
    long entries = 0;
    for (int i = 0; i < wanted; i++) {
      StateHashResult moment = live.get(random.nextInt(live.size()));
      JournalRestore restore = new JournalRestore(place, Progress.NONE);
      Path target = place.resolveSibling(place.getFileName() + "-restored");
      JournalRestore.Preview preview =
          restore.preview(
              "",
              new RestorePoint(RestorePoint.Kind.INDEX, moment.getIndex()),
              new JournalRestore.Target(target, "m1", null));
      String hash = restore.restore(preview).hash().orElseThrow().hash();
      if (hash.equals(moment.getHash())) {
        equal++;
      } else {
        verdict.note("index %d: %s instead of %s", moment.getIndex(), hash, moment.getHash());
      }
      entries += preview.restorePlan().entries();
      ProcessCluster.deleteTree(target);
    }
    verdict.claim(
        equal == wanted,
        "%d of %d moments were restored to the hash that the masters had, by %,d entries each",
        equal,
        wanted,
        entries / wanted);
  }

  /** The hash of a member that has it: one that was killed may not. */
  private static Optional<StateHashResult> moment(MetadataClient client) {
    CheckStateResult check = client.admin().checkState();
    return check.getMembersList().stream()
        .filter(member -> member.getState().equals("READY"))
        .findFirst()
        .map(member -> member.toBuilder().setIndex(check.getIndex()).build());
  }

  private void awaitArchived(String clusterId, long index) throws InterruptedException {
    await("index " + index, () -> archivedIndex(clusterId) >= index);
  }

  private long archivedIndex(String clusterId) {
    return RecoveryWindow.of(repository(clusterId)).stream()
        .mapToLong(RecoveryWindow::toIndex)
        .max()
        .orElse(0);
  }

  /** What a caller was told, and when. */
  private record Acknowledged(long nanos, long stateIndex) {}

  private void deletions(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    for (int round = 0; round < (small() ? 1 : 10); round++) {
      deleteAndRestore(session.cluster(), "/round-" + round, verdict);
    }
  }

  private void deleteAndRestore(ProcessCluster cluster, String top, Verdict verdict)
      throws IOException, InterruptedException {
    String clusterId = clusterId(cluster);
    List<Acknowledged> acknowledged = new ArrayList<>();
    long archived;
    try (MetadataClient client = BenchSession.client(cluster)) {
      client.createDirectory(top);
      // Until the archive has some of these directories, and then for a random time.
      do {
        createFor(Duration.ofSeconds(3), client, top, acknowledged);
        archived = archivedIndex(clusterId);
      } while (archived < acknowledged.get(0).stateIndex());
      createFor(Duration.ofMillis(random.nextInt(8_000)), client, top, acknowledged);
      archived = archivedIndex(clusterId);
    }
    cluster.killAll();
    long killed = System.nanoTime();
    for (String name : cluster.names()) {
      ProcessCluster.deleteTree(cluster.storage(name));
    }
    long restored = restore(cluster, clusterId).stateIndex();
    verdict.claim(
        restored >= archived,
        "all storages deleted: restored to index %d; %d was archived",
        restored,
        archived);
    int kept = (int) acknowledged.stream().filter(one -> one.stateIndex() <= restored).count();
    long lostNanos = kept == acknowledged.size() ? 0 : killed - acknowledged.get(kept).nanos();
    verdict.note("the last %.1f s were lost", lostNanos / 1e9);
    cluster.start();
    try (MetadataClient client = BenchSession.client(cluster)) {
      cluster.awaitServing(client);
      long there = client.getStatus(top).value().getChildCount();
      verdict.claim(
          there == kept,
          "it serves %,d directories; %,d of %,d were acknowledged up to that index",
          there,
          kept,
          acknowledged.size());
      // A clone writes to its original's repository only after a manual backup.
      MemberBackups.make(client.admin(), cluster.address("m1"), place);
    }
    awaitBackup(clusterId(cluster));
  }

  /** Creates at least one directory. */
  private static void createFor(
      Duration time, MetadataClient client, String top, List<Acknowledged> acknowledged) {
    long end = System.nanoTime() + time.toNanos();
    do {
      long index = client.createDirectory(top + "/" + acknowledged.size()).served().stateIndex();
      acknowledged.add(new Acknowledged(System.nanoTime(), index));
    } while (System.nanoTime() - end < 0);
  }

  private static String clusterId(ProcessCluster cluster) {
    return NodeIdentity.read(cluster.storage("m1")).clusterId().toString();
  }

  /** All masters from what the cluster has archived; what that leads to. */
  private RestorePlan restore(ProcessCluster cluster, String folder) throws InterruptedException {
    UUID id = null;
    RestorePlan restorePlan = null;
    for (String name : cluster.names()) {
      JournalRestore restore =
          new JournalRestore(new DirectoryFiles(place.resolve(folder)), Progress.NONE);
      JournalRestore.Preview preview =
          restore.preview(
              "",
              restorePlan == null
                  ? RestorePoint.END
                  : new RestorePoint(RestorePoint.Kind.INDEX, restorePlan.stateIndex()),
              new JournalRestore.Target(cluster.storage(name), name, id));
      restorePlan = preview.restorePlan();
      id = restore.restore(preview).identity().clusterId();
    }
    return restorePlan;
  }
}
