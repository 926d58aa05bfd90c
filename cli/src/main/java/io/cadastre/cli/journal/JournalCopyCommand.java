package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.repository.ObjectLock;
import io.cadastre.core.repository.RepositoryUris;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "copy",
    description = {
      "Copy new backups and archived log to a second repository, and delete its expired backups.",
      "Needs no master, and only reads the source. Verifies each file that it copies, and resumes"
          + " after an interruption. Run one at a time for each copy.",
      "Exit code: 0 if the copy is up to date, 1 if it is older than --max-age, 5 if a request"
          + " failed, 7 if the source is empty or another one, a file is damaged, or the newest log has a gap."
    })
final class JournalCopyCommand extends CliCommand {
  @Option(
      names = "--from",
      paramLabel = "REPOSITORY",
      description =
          "Source repository, to which --option applies: a directory or a store URI. Default:"
              + " cadastre.master.backup.repository in the configuration file.")
  private String from;

  @Mixin private RepositoryPlace place;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "REPOSITORY",
      description = "The copy: an existing directory or a store URI.")
  private String to;

  @Option(
      names = "--to-option",
      paramLabel = "NAME=VALUE",
      description = "Store option for the copy, in the form of --option; may be repeated.")
  private Map<String, String> toOptions = Map.of();

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      defaultValue = "14d",
      description = "Delete a backup when three later ones have been in the copy for this long.")
  private String keep;

  @Option(
      names = "--lock",
      paramLabel = "TIME",
      description =
          "Keep every file of the copy locked for at least this long from now, such as 7d."
              + " Needs an S3 bucket with Object Lock.")
  private String lock;

  @Option(
      names = "--lock-mode",
      paramLabel = "MODE",
      description =
          "Retention mode of --lock: compliance, which nobody can lift, or governance."
              + " Default: compliance.")
  private ObjectLock.Mode lockMode;

  @Option(
      names = "--max-age",
      paramLabel = "TIME",
      description =
          "Exit with 1 if the latest time to which the copy can restore a cluster is longer ago"
              + " than this, such as 1h.")
  private String maxAge;

  @Option(
      names = "--retired",
      paramLabel = "UUID",
      description = "Id of a cluster to which --max-age does not apply; may be repeated.")
  private List<UUID> retired = List.of();

  @Option(
      names = "--verify",
      description =
          "Also read every file that the copy already has, replace damaged ones from the source,"
              + " and report all gaps in the log.")
  private boolean verify;

  @Option(
      names = "--init",
      description =
          "Accept a source or a directory for the copy that is not that of the earlier runs. Pass it"
              + " once, and never in a schedule.")
  private boolean init;

  @Override
  protected ExitCodes run() {
    if (lock == null && lockMode != null) {
      throw CliFailure.usage("--lock-mode needs --lock with a period, such as --lock 7d");
    }
    Optional<Duration> limit =
        Optional.ofNullable(maxAge).map(text -> DurationType.read(text, "--max-age"));
    BackupTools.CopySettings settings =
        new BackupTools.CopySettings(
            retention(keep, "--keep"),
            Optional.ofNullable(lock).map(text -> retention(text, "--lock")),
            lockMode == null ? ObjectLock.Mode.COMPLIANCE : lockMode,
            verify,
            init,
            stateDirectory());
    BackupTools.Place source = place.of(context(), from);
    BackupTools.Place copy = RepositoryPlace.ofCopy(context(), to, toOptions);
    requireSeparate(source, copy);
    BackupTools.Copied copied =
        context().journalTools().backups().copy(source, copy, settings, output()::progressAnywhere);
    List<String> tooOld = limit.map(age -> olderThan(age, copied)).orElse(List.of());
    copied.report().json().put("tooOld", tooOld);
    JournalRestoreCommand.print(output(), json(), copied.report());
    for (String cluster : tooOld) {
      output()
          .warn(
              "The copy of cluster "
                  + cluster
                  + " is older than "
                  + maxAge
                  + ". Check its backups with `cadastre report`, or pass --retired if it no longer runs");
    }
    return tooOld.isEmpty() ? copied.exit() : ExitCodes.NO;
  }

  private Path stateDirectory() {
    CliEnvironment environment = context().environment();
    return environment
        .variable("XDG_STATE_HOME")
        .map(Path::of)
        .orElse(environment.home().resolve(".local/state"))
        .resolve("cadastre");
  }

  private List<String> olderThan(Duration age, BackupTools.Copied copied) {
    Map<String, Long> points = new TreeMap<>(copied.recoveryPoints());
    retired.forEach(cluster -> points.remove(cluster.toString()));
    points.values().removeIf(millis -> millis >= System.currentTimeMillis() - age.toMillis());
    return List.copyOf(points.keySet());
  }

  private static Duration retention(String text, String option) {
    Duration period = DurationType.readRetention(text, option);
    if (period.toSeconds() < 1) {
      throw CliFailure.usage(option + ": got '" + text + "'; expected at least 1s, such as 7d");
    }
    return period;
  }

  /** Two sites may have buckets of the same name. */
  private static void requireSeparate(BackupTools.Place source, BackupTools.Place copy) {
    if (RepositoryUris.isWithin(withoutLinks(copy.uri()), withoutLinks(source.uri()))
        && endpoint(source).equalsIgnoreCase(endpoint(copy))) {
      throw CliFailure.usage(
          "--to: "
              + copy.uri()
              + " is part of the source; choose a place that the masters cannot write");
    }
  }

  private static String endpoint(BackupTools.Place place) {
    return place.options().getOrDefault("s3.endpoint", "").strip().replaceAll("/+$", "");
  }

  private static String withoutLinks(String uri) {
    try {
      return uri.startsWith("/") ? Path.of(uri).toRealPath().toString() : uri;
    } catch (IOException e) {
      // The run reports a directory that it cannot read.
      return uri;
    }
  }
}
