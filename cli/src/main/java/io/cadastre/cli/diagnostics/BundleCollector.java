package io.cadastre.cli.diagnostics;

import io.cadastre.client.AdminClient;
import io.cadastre.core.api.BundleFile;
import io.cadastre.core.api.proto.BundleFileRequest;
import io.cadastre.core.api.proto.MasterSettings;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Copies the masters' files into an archive, one at a time. A file that fails is noted, and does
 * not stop the others. Used by one thread.
 */
final class BundleCollector {
  /** Stands for every file of a master. */
  static final String ALL_FILES = "*";

  private static final String SETTINGS = "settings.txt";
  private static final String LOG_LEVELS = "log-levels.json";

  /**
   * A file that is not in the archive.
   *
   * @param truncated whether its beginning is there
   */
  record Missing(Master master, String file, boolean truncated, MetadataException error) {}

  private interface Step {
    void run() throws IOException;
  }

  private final AdminClient admin;
  private final BundleArchive archive;
  private final Consumer<String> progress;
  private final List<Missing> missing = new ArrayList<>();
  private int collected;

  BundleCollector(AdminClient admin, BundleArchive archive, Consumer<String> progress) {
    this.admin = admin;
    this.archive = archive;
    this.progress = progress;
  }

  List<Missing> missing() {
    return List.copyOf(missing);
  }

  /** Whether any master has delivered a file. */
  boolean hasCollected() {
    return collected > 0;
  }

  /** Collects each file from all masters before the next, so that their contents are comparable. */
  void collect(MasterSurvey survey, List<BundleFile> files, long logBytes) throws IOException {
    for (BundleFile file : files) {
      BundleFileRequest request =
          BundleFileRequest.newBuilder().setName(file.fileName()).setMaxBytes(logBytes).build();
      for (Master master : survey.responding()) {
        copy(master, request);
      }
    }
    Map<Master, MasterSettings> settings = new LinkedHashMap<>();
    for (Master master : survey.responding()) {
      attempt(
          master,
          SETTINGS,
          () -> settings.put(master, admin.diagnostics().settings(master.address())));
      attempt(master, LOG_LEVELS, () -> logLevels(master));
    }
    List<String> names = settings.keySet().stream().map(Master::name).toList();
    archive.add(SETTINGS, SettingsText.lines(SettingComparison.of(settings), names));
    for (Map.Entry<Master, MetadataException> failure : survey.failed().entrySet()) {
      missing.add(new Missing(failure.getKey(), ALL_FILES, false, failure.getValue()));
    }
  }

  private void copy(Master master, BundleFileRequest request) throws IOException {
    BundleArchive.File file = archive.open(BundleArchive.path(master, request.getName()));
    attempt(
        master,
        request.getName(),
        file,
        () -> admin.diagnostics().readBundleFile(master.address(), request, file));
  }

  private void logLevels(Master master) throws IOException {
    archive.add(
        BundleArchive.path(master, LOG_LEVELS),
        admin.diagnostics().logLevels(master.address()).getLoggersList().stream()
            .map(level -> LogLevelsOutput.json(master, level).toString())
            .toList());
  }

  private void attempt(Master master, String name, Step step) throws IOException {
    attempt(master, name, null, step);
  }

  /**
   * @param streamed the file that the step writes in pieces; null if it writes all or nothing
   */
  private void attempt(Master master, String name, BundleArchive.File streamed, Step step)
      throws IOException {
    progress.accept("Collecting " + BundleArchive.path(master, name));
    try {
      step.run();
      collected++;
    } catch (MetadataException e) {
      missing.add(new Missing(master, name, streamed != null && streamed.isStarted(), e));
    }
  }
}
