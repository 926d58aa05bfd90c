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
import io.cadastre.client.AdminClient;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.tools.JournalRestore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Backups while files change: the manifest, the other members and the tools of the system give one
 * hash. Then the master that writes one, or the leader, is killed at random moments: what is listed
 * is whole.
 */
@Command(name = "killed-backups")
public final class KilledBackupsCheck extends Proof {

  /** As in docs/operating/backup.md. */
  private static final String BY_HAND =
      "jq -r '.chunkLists[] | \"chunks2/\\(.id[:2])/\\(.id)\"' backups/%s/*.json"
          + " | xargs jq -r '.chunks[] | \"chunks2/\\(.id[:2])/\\(.id)\"'"
          + " | xargs -n 1 lz4 -dc | sha256sum | cut -d ' ' -f 1";

  private final Path place;
  private final Random random = new Random(11);
  private final Set<String> verified = new HashSet<>();

  private KilledBackupsCheck() throws IOException {
    super("killed-backups");
    place = Files.createTempDirectory("cadastre-backups");
  }

  /** Exit code 0 if the check passes. */
  public static void main(String[] arguments) throws IOException {
    System.exit(new CommandLine(new KilledBackupsCheck()).execute(arguments));
  }

  /** So slow that it takes some seconds, and a kill comes in its middle. */
  @Override
  protected Map<String, String> configuration() {
    return Map.of("cadastre.master.backup.rate", small() ? "500KB" : "3MB");
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    long files = small() ? 10_000 : 100_000;
    Workspace workspace = session.workspace((int) (files / 100));
    AsyncLoad.run(session.client(), workspace.createFiles(files), 16, 100, UNLIMITED).orThrow();
    AtomicBoolean done = new AtomicBoolean();
    OperationSource changes = workspace.setAttributes(files);
    CompletableFuture<LoadResult> load =
        CompletableFuture.supplyAsync(() -> {
          try {
            return AsyncLoad.run(
                session.client(), () -> done.get() ? null : changes.next(), 4, 1, UNLIMITED);
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    try {
      oneHash(session, verdict);
      kills(session, verdict);
    } finally {
      done.set(true);
      LoadResult result = load.join();
      verdict.note("%,d changes meanwhile, %d refused", result.operations(), result.errors());
      ProcessCluster.deleteTree(place);
    }
  }

  private static AdminClient admin(BenchSession session) {
    return session.client().admin();
  }

  private void oneHash(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    int wanted = small() ? 2 : 20;
    int equal = 0;
    for (int i = 0; i < wanted; i++) {
      String writer = writer(session);
      BackupStatus made =
          MemberBackups.make(admin(session), session.cluster().address(writer), place);
      Backup listed = new Repository(new DirectoryFiles(place)).find(made.getId());
      String byHand = byHand(listed);
      if (made.getConfirmedByCount() >= 2
          && listed.manifest().hash().hash().equals(made.getStateHash())
          && byHand.equals(made.getStateHash())) {
        equal++;
      } else {
        verdict.note(
            "%s: %s, confirmed by %s; by hand %s",
            made.getId(), made.getStateHash(), made.getConfirmedByList(), byHand);
      }
    }
    verdict.claim(
        equal == wanted,
        "%d of %d backups: manifest, a majority, and jq, lz4 and sha256sum have one hash",
        equal,
        wanted);
  }

  private String byHand(Backup backup) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("bash", "-o", "pipefail", "-c", BY_HAND.formatted(backup.id()))
            .directory(place.resolve(backup.clusterId()).toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String hash = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
    return shell.waitFor() == 0 ? hash : "exit code " + shell.exitValue();
  }

  /** A follower, once all masters answer. */
  private static String writer(BenchSession session) throws InterruptedException {
    while (true) {
      List<NodeInfo> infos =
          admin(session).nodeInfos().stream().flatMap(answer -> answer.info().stream()).toList();
      List<NodeInfo> followers =
          infos.stream().filter(info -> info.getRole().equals("FOLLOWER")).toList();
      if (infos.size() == session.cluster().names().size()
          && followers.size() == infos.size() - 1) {
        return followers.get(0).getNode();
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  private void kills(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    ProcessCluster cluster = session.cluster();
    int kills = small() ? 4 : 40;
    int broken = 0;
    int done = 0;
    for (int kill = 0; kill < kills; kill++) {
      String writer = writer(session);
      CompletableFuture<BackupStatus> backup =
          CompletableFuture.supplyAsync(
              () -> MemberBackups.make(admin(session), cluster.address(writer), place));
      TimeUnit.MILLISECONDS.sleep(random.nextInt(small() ? 2_000 : 5_000));
      String victim = kill % 2 == 0 ? writer : cluster.leader(session.client());
      cluster.restart(victim);
      try {
        done += backup.join().getState().equals("DONE") ? 1 : 0;
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof MetadataException)) {
          throw e;
        }
        verdict.note("kill %d, of %s: %s", kill + 1, victim, e.getCause().getMessage());
      }
      broken += broken(verdict);
    }
    verdict.claim(
        broken == 0,
        "%d kills of the writing master or the leader, %d backups came to their end all the same;"
            + " %d of %d that are listed are not whole",
        kills,
        done,
        broken,
        verified.size());
    String writer = writer(session);
    BackupStatus last = MemberBackups.make(admin(session), cluster.address(writer), place);
    verdict.claim(
        last.getState().equals("DONE") && last.getConfirmedByCount() >= 2,
        "the next one is %s and confirmed by %s",
        last.getState(),
        last.getConfirmedByList());
  }

  /** Reads all of each backup that is new in the list. */
  private int broken(Verdict verdict) {
    int broken = 0;
    for (Backup backup : new Repository(new DirectoryFiles(place)).backups()) {
      if (verified.add(backup.id())) {
        try {
          new JournalRestore(place, Progress.NONE).verify(backup.id());
        } catch (MetadataException e) {
          verdict.note("%s: %s", backup.id(), e.getMessage());
          broken++;
        }
      }
    }
    return broken;
  }
}
