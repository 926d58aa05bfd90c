package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.json.LoadJson;
import io.cadastre.core.json.RunningChangeJson;
import io.cadastre.core.json.Schema;
import io.cadastre.core.json.Schema.Type;

/** The responses about loads, schedules and differences. */
final class SyncSchemas {
  static final Schema LOADS =
      Schema.object("Loads", "The state of all syncs.")
          .has(
              "loads",
              Type.of(LoadJson.LOAD_SCHEMA).array(),
              "Waiting, running and finished loads.")
          .has("suspects", Type.of(LoadJson.SUSPECT_SCHEMA).array(), "Mounts that need attention.")
          .has("schedules", Type.of(LoadJson.SCHEDULE_SCHEMA).array(), "The scheduled syncs.")
          .has(
              "changes", Type.of(RunningChangeJson.SCHEMA).array(), "Running renames and deletes.");

  static final Schema LOAD_STARTED =
      Schema.object("LoadStarted", "The new background load.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The requested path.")
          .has("taskId", INTEGER, "The id of the load.");

  static final Schema LOAD_CANCELLED =
      Schema.object("LoadCancelled", "The result of a cancellation.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("taskId", INTEGER, "The id of the load.")
          .has("cancelled", BOOLEAN, "False if the load had already ended or been cancelled.");

  static final Schema DIFF_END =
      Schema.object("DiffEnd", "The last line of a complete comparison.")
          .has("end", BOOLEAN, "Always true.")
          .has("path", STRING, "The requested path.")
          .has("differences", INTEGER, "The number of differences.")
          .has("directories", INTEGER, "The number of directories that were compared.")
          .has("files", INTEGER, "The number of files that were compared.")
          .has("failed", INTEGER, "The number of paths that could not be compared.")
          .has("elapsedMillis", INTEGER, "The running time.")
          .has("failures", Type.of(LoadJson.FAILURE_SCHEMA).array(), "Up to 1,000 failures.");

  private SyncSchemas() {}
}
