package io.cadastre.cli.tools;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.SizeText;
import io.cadastre.core.json.Json;
import io.cadastre.core.repository.ObjectLock;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RepositoryCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs a {@link RepositoryCopy}, and reports its result. Stateless. */
final class CopyTools {
  private CopyTools() {}

  static BackupTools.Copied copy(
      RepositoryFiles source,
      RepositoryFiles copy,
      BackupTools.CopySettings settings,
      Progress progress) {
    long now = System.currentTimeMillis();
    Optional<ObjectLock> lock =
        settings.lock().map(period -> RepositoryCopy.lockFor(settings.lockMode(), period, now));
    KnownCopy known = new KnownCopy(copy, settings.stateDirectory());
    if (!settings.initializes()) {
      known.require();
    }
    RepositoryCopy run =
        new RepositoryCopy(
            source,
            copy,
            new RepositoryCopy.Settings(
                settings.keep(), lock, settings.verifies(), settings.initializes()),
            progress);
    RepositoryCopy.Result result = run.run(now);
    List<String> warnings = new ArrayList<>(result.warnings());
    known.remember().ifPresent(warnings::add);
    if (lock.isEmpty() && run.wasLocked()) {
      warnings.add(
          "The copy was locked. Without --lock, new files get no lock, and the old locks expire");
    }
    ExitCodes failure = result.requestFailed() ? ExitCodes.UNAVAILABLE : ExitCodes.PARTIAL;
    return new BackupTools.Copied(
        new BackupTools.Report(lines(result, lock, warnings), json(result, lock, warnings)),
        result.recoveryPoints(),
        result.problems().isEmpty() ? ExitCodes.OK : failure);
  }

  private static List<String> lines(
      RepositoryCopy.Result result, Optional<ObjectLock> lock, List<String> warnings) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Copied "
            + SizeText.human(result.bytes())
            + ". New backups: "
            + SizeText.count(result.backups())
            + ", chunks: "
            + SizeText.count(result.chunks())
            + ", log files: "
            + SizeText.count(result.logFiles()));
    if (result.repairedFiles() > 0) {
      lines.add("Damaged files replaced: " + SizeText.count(result.repairedFiles()));
    }
    result.deleted().forEach(id -> lines.add("Deleted the expired backup " + id));
    lock.ifPresent(
        it -> lines.add("All files are locked until " + it.until() + " (" + it.mode() + ")"));
    result
        .recoveryPoints()
        .forEach(
            (id, millis) -> lines.add("The copy has cluster " + id + " up to " + Json.utc(millis)));
    warnings.forEach(warning -> lines.add("WARNING: " + warning));
    result.problems().forEach(problem -> lines.add("PROBLEM: " + problem));
    return lines;
  }

  private static Json json(
      RepositoryCopy.Result result, Optional<ObjectLock> lock, List<String> warnings) {
    return Json.object()
        .put("backups", result.backups())
        .put("chunks", result.chunks())
        .put("logFiles", result.logFiles())
        .put("bytes", result.bytes())
        .put("repairedFiles", result.repairedFiles())
        .put("deleted", result.deleted())
        .put("extendedLocks", result.extendedLocks())
        .time("lockedUntil", lock.map(it -> it.until().toEpochMilli()).orElse(0L))
        .putAll(
            "clusters",
            List.copyOf(result.recoveryPoints().entrySet()),
            point ->
                Json.object()
                    .put("clusterId", point.getKey())
                    .time("recoveryPoint", point.getValue()))
        .put("warnings", warnings)
        .put("problems", result.problems());
  }
}
