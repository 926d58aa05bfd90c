package io.cadastre.cli.drill;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClientFactory;
import io.cadastre.cli.base.ClusterAddress;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.TimeText;
import io.cadastre.cli.journal.RepositoryView;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.journal.snapshot.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description = {
      "Test a restore: load the latest backup and the archived log into a scratch directory, and verify the result. Reports how long"
          + " that took, and which changes of the running cluster it lacks. Changes neither the cluster nor a store.",
      "Exit code: 0 if the drill passed, 1 if there is no backup, 4 if the backup is of another cluster or epoch,"
          + " 5 if the cluster does not respond, 7 if the loss exceeds"
          + " --max-loss, 8 if the backup is damaged, the archived log has a gap after it, or the disk is too small."
    })
final class DrillRestoreCommand extends CliCommand {
  private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(10);

  @Option(
      names = "--from",
      paramLabel = "REPOSITORY",
      description =
          "Backup repository: a directory or a store URI. Default: cadastre.master.backup.repository in the configuration file, or else of the leader.")
  private String repository;

  @Mixin private RepositoryView place;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "Backup to start from, as listed by `journal backups`. Default: the newest.")
  private String backup;

  @Option(
      names = "--in",
      paramLabel = "DIR",
      description =
          "Local directory in which the drill creates, and then removes, its scratch directory. For a realistic time, use a disk like the masters'. Default: the temporary directory.")
  private Path parent;

  @Option(
      names = "--max-loss",
      paramLabel = "DURATION",
      description = "Fail if the restored state lacks a change that is older than this.")
  private String maxLoss;

  @Option(
      names = "--offline",
      description = "Do not contact the cluster. The loss is then the age of the restored state.")
  private boolean offline;

  private final Interruption interruption = new Interruption();

  @Override
  protected ExitCodes run() throws Exception {
    for (OptionSpec option : spec().parent().options()) {
      if (!option.inherited() && !option.originalStringValues().isEmpty()) {
        throw CliFailure.usage(
            option.longestName()
                + " before `restore` is an option of the failover drill; put the options of"
                + " `drill restore` after it");
      }
    }
    Optional<Duration> limit =
        Optional.ofNullable(maxLoss).map(text -> DurationType.read(text, "--max-loss"));
    if (offline) {
      return inScratch(place.existing(context(), repository), Optional.empty(), limit);
    }
    ClusterAddress address =
        new ClusterLocator(context().options(), context().environment()).locate();
    try (MetadataClient client = ClientFactory.open(context(), address)) {
      MetadataClient brief =
          context().options().timeout() == null ? client.withTimeout(CLUSTER_TIMEOUT) : client;
      BackupTools.Place from = place.existing(context(), repository, brief.admin());
      LiveCluster live = new LiveCluster(brief, address.masters().toString());
      if (backup == null) {
        from = context().journalTools().backups().folder(from, live.groupId());
      }
      return inScratch(from, Optional.of(live), limit);
    }
  }

  private ExitCodes inScratch(
      BackupTools.Place from, Optional<LiveCluster> live, Optional<Duration> limit)
      throws Exception {
    return interruption.guard(
        output(),
        () -> {
          Path scratch = scratch();
          try {
            return rehearse(from, scratch.resolve("master"), live, limit);
          } finally {
            remove(scratch);
          }
        });
  }

  /** Negative if the time from which it is measured is in the future. */
  private long lossMillis(BackupTools.Rehearsal plan, Optional<LiveCluster> live) {
    if (live.isPresent()) {
      try {
        return live.get().lossMillis(plan);
      } catch (MetadataException e) {
        output()
            .warn(
                "The leader has not dated the first missing change, so the loss is the age of the restored state: "
                    + e.getMessage());
      }
    }
    return System.currentTimeMillis() - plan.millis();
  }

  private Path scratch() {
    Path directory =
        parent != null
            ? parent
            : Path.of(
                context()
                    .environment()
                    .variable("TMPDIR")
                    .orElse(System.getProperty("java.io.tmpdir")));
    try {
      return Files.createTempDirectory(directory, "cadastre-drill-").toAbsolutePath();
    } catch (IOException e) {
      throw CliFailure.usage(
          "Cannot create a directory in "
              + directory
              + ": "
              + IoErrors.text(e)
              + ". Pass --in with a writable directory.");
    }
  }

  private void remove(Path scratch) {
    try {
      DirectoryTree.delete(scratch);
    } catch (IOException e) {
      output().warn("Cannot remove " + scratch + ": " + IoErrors.text(e));
    }
  }

  private ExitCodes rehearse(
      BackupTools.Place from, Path storage, Optional<LiveCluster> live, Optional<Duration> limit)
      throws InterruptedException {
    long began = System.nanoTime();
    JournalTools tools = context().journalTools();
    BackupTools.Rehearsal plan =
        tools.backups().rehearse(from, backup == null ? "" : backup, storage, this::progress);
    live.ifPresent(cluster -> cluster.requireOwn(plan));
    long ageMillis = lossMillis(plan, live);
    tools.backups().futureDate(plan.backup()).ifPresent(output()::warn);
    plan.restore().run();
    long restoreMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    JournalTools.Verification verified = tools.verify(storage, this::progress);
    interruption.check();
    output().clearProgress();
    Optional<Long> lostEntries = live.map(cluster -> cluster.lostEntries(plan));
    long lossMillis = Math.max(0, ageMillis);
    DrillEnded end = judge(plan, verified, ageMillis, limit);
    Verdict verdict = end.verdict;
    String reason = end.getMessage();
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("verdict", verdict)
                  .put("exitCode", verdict.exit.code())
                  .put("reason", reason)
                  .put("backup", plan.backup())
                  .put("clusterId", plan.clusterId())
                  .put("rows", plan.rows())
                  .put("replayedEntries", plan.replayedEntries())
                  .put("restoredIndex", plan.stateIndex())
                  .time("restoredTime", plan.millis())
                  .put("restoreMillis", restoreMillis)
                  .put("lostEntries", lostEntries.orElse(null))
                  .put("lossMillis", lossMillis));
    } else {
      line("Backup", plan.backup() + ", " + SizeText.count(plan.rows()) + " rows");
      line("Archived log", SizeText.count(plan.replayedEntries()) + " entries replayed");
      line(
          "Restored state",
          "index " + SizeText.count(plan.stateIndex()) + " of " + Json.utc(plan.millis()));
      line("Restore took", TimeText.elapsed(restoreMillis));
      line("Would be lost", ageMillis < 0 ? "unknown" : loss(lostEntries, lossMillis));
      output().line(verdict.text() + ": " + reason);
    }
    return verdict.exit;
  }

  private void progress(String text) {
    interruption.check();
    output().progressAnywhere(text);
  }

  private DrillEnded judge(
      BackupTools.Rehearsal plan,
      JournalTools.Verification verified,
      long lossMillis,
      Optional<Duration> limit) {
    if (!verified.ok()) {
      return new DrillEnded(
          Verdict.GUARANTEE_BROKEN,
          "The restored storage is damaged. " + String.join(" ", verified.problems()));
    }
    if (plan.endsAtGap().getAsBoolean()) {
      String gap =
          "The archived log has a gap after index "
              + SizeText.count(plan.stateIndex())
              + ", so its later entries cannot be restored from this backup.";
      if (backup == null) {
        return new DrillEnded(Verdict.GUARANTEE_BROKEN, gap + " Take a new backup.");
      }
      // A newer backup may lie beyond the gap.
      output().warn(gap);
    }
    if (limit.isPresent() && -lossMillis > limit.get().toMillis()) {
      return new DrillEnded(
          Verdict.LIMIT_EXCEEDED,
          "The backup is intact, but its state has a date in the future, so the loss is unknown."
              + " Check the clocks, and take a new backup.");
    }
    if (limit.isPresent() && lossMillis > limit.get().toMillis()) {
      return new DrillEnded(
          Verdict.LIMIT_EXCEEDED,
          "The backup is intact, but the period of the loss is "
              + TimeText.elapsed(lossMillis)
              + ", and --max-loss is "
              + TimeText.elapsed(limit.get().toMillis())
              + ".");
    }
    return new DrillEnded(Verdict.PASSED, "The backup was restored and verified.");
  }

  private static String loss(Optional<Long> entries, long millis) {
    String period = " of the last " + TimeText.elapsed(millis);
    return entries
        .map(count ->
            count == 0
                ? "nothing"
                : SizeText.count(count)
                    + (count == 1 ? " journal entry" : " journal entries")
                    + (millis == 0 ? " without changes" : period))
        .orElse("any changes" + period);
  }

  private void line(String name, String value) {
    output().line(String.format(Locale.ROOT, "%-16s%s", name, value));
  }
}
