package io.cadastre.cli.quorum;

import io.cadastre.client.AdminClient;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.thread.Threads;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The warnings of several masters, taken from their reports. */
final class MasterWarnings {
  private record Warning(String master, String code, String text) {}

  private final List<Warning> warnings = new ArrayList<>();

  private final List<String> withoutBackups = new ArrayList<>();

  /** Why a master's report is missing, by its name. */
  private final Map<String, String> failures = new LinkedHashMap<>();

  private MasterWarnings() {}

  /**
   * Requests all reports concurrently, so that masters that hang cost one timeout in total.
   *
   * @param addresses the client address of each master, by name
   */
  static MasterWarnings of(AdminClient admin, Map<String, String> addresses) {
    Map<String, CompletableFuture<Report>> reports = new LinkedHashMap<>();
    addresses.forEach((name, address) ->
        reports.put(
            name,
            CompletableFuture.supplyAsync(
                () -> admin.report(address), task -> Threads.daemon("report", task).start())));
    MasterWarnings result = new MasterWarnings();
    reports.forEach(result::add);
    return result;
  }

  private void add(String master, CompletableFuture<Report> report) {
    try {
      for (ReportLine line : report.join().getLinesList()) {
        if (line.getSection().equals("warnings")) {
          warnings.add(new Warning(master, line.getCode(), line.getValue()));
        } else if (line.getSection().equals("backups") && line.getKey().equals("schedule")) {
          withoutBackups.add(master);
        }
      }
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof MetadataException failure)) {
        throw e;
      }
      failures.put(master, failure.getMessage());
    }
  }

  /** One line for each distinct text, such as {@code m1, m3: TEXT}. */
  List<String> lines() {
    Map<String, List<String>> masters = new LinkedHashMap<>();
    for (Warning warning : warnings) {
      masters.computeIfAbsent(warning.text(), text -> new ArrayList<>()).add(warning.master());
    }
    List<String> lines = new ArrayList<>();
    masters.forEach((text, names) -> lines.add(String.join(", ", names) + ": " + text));
    failures.forEach(
        (master, reason) -> lines.add(master + ": Cannot read this master's warnings: " + reason));
    return lines;
  }

  /** Names the masters that have no repository. That may be intended, so it is no warning. */
  Optional<String> backupsOff() {
    return withoutBackups.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Backups are off on "
                + String.join(", ", withoutBackups)
                + "; to turn them on, set "
                + ConfigKeys.BACKUP_REPOSITORY);
  }

  Json addTo(Json json) {
    return json.putAll(
            "warnings",
            warnings,
            warning ->
                Json.object()
                    .put("master", warning.master())
                    .putIfPresent("code", warning.code())
                    .put("text", warning.text()))
        .put("warningsUnknown", failures.keySet())
        .put("backupsOff", withoutBackups);
  }
}
