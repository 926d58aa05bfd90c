package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.NUMBER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.ErrorInfo;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.api.proto.SyncSchedule;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Loads, schedules, and what is held back, as JSON; `type` tells them apart. */
public final class LoadJson {
  private record RequestCount(String kind, long count) {}

  private static final JsonMapping<SyncFailure> FAILURE =
      JsonMapping.of(SyncFailure.class, "SyncFailure", "A path that could not be compared.")
          .has("path", STRING, "The path.")
          .has("code", STRING, "The error code.")
          .has("message", STRING, "An explanation for people.");

  private static final JsonMapping<RequestCount> REQUESTS =
      JsonMapping.of(
              RequestCount.class,
              "RequestCount",
              "The requests of one kind that were sent to an object store.")
          .has("kind", STRING, "The kind of request, such as LIST or HEAD.")
          .from(RequestCount::kind)
          .has("count", INTEGER, "The number of requests.")
          .from(RequestCount::count);

  private static final JsonMapping<ErrorInfo> LOAD_ERROR =
      JsonMapping.of(ErrorInfo.class, "LoadError", "Why a load failed.")
          .has("code", STRING, "The error code.")
          .has("message", STRING, "An explanation for people.");

  private static final JsonMapping<LoadMetadataProgress> COUNTS =
      JsonMapping.part(LoadMetadataProgress.class)
          .has("directories", INTEGER, "Directories processed so far.")
          .has("files", INTEGER, "Files processed so far.")
          .has("created", INTEGER, "Entries that were created.")
          .has("updated", INTEGER, "Entries that were updated.")
          .has("replaced", INTEGER, "Entries that were replaced with one of another type.")
          .has("deleted", INTEGER, "Entries that were deleted.")
          .has("unchanged", INTEGER, "Entries that were left unchanged.")
          .has(
              "notCompared",
              INTEGER,
              "The entries that a restore has added without a check of the store.")
          .has("skipped", INTEGER, "Entries that were skipped because they changed concurrently.")
          .has("failed", INTEGER, "Paths that could not be compared.")
          .has("storeListings", INTEGER, "Listing requests to the store.")
          .has("storeLookups", INTEGER, "Lookups of single paths in the store.")
          .has("elapsedMillis", INTEGER, "The running time.")
          .array(
              "requests",
              REQUESTS,
              "All requests to the mount's object store during the load, including those of"
                  + " other callers.")
          .from(LoadJson::requests)
          .nullable(
              "priceDollars",
              NUMBER,
              "The estimated cost of those requests; null if it is unknown.");

  private static final JsonMapping<LoadMetadataProgress> PROGRESS =
      JsonMapping.part(LoadMetadataProgress.class)
          .has("queuedDirectories", INTEGER, "Directories that wait to be compared.")
          .nullable(
              "expectedDirectories",
              INTEGER,
              "The number of directories in the previous such load; null if it is unknown.")
          .nullable("expectedFiles", INTEGER, "The same for files.")
          .nullable(
              "percent",
              INTEGER,
              "How far a running load is, from 0 to 99; null if it is unknown, as in a first load.")
          .from(progress -> LoadEstimate.of(progress).map(LoadEstimate::percent))
          .nullable("remainingMillis", INTEGER, "The estimated time left; null if it is unknown.")
          .from(progress -> LoadEstimate.of(progress).flatMap(LoadEstimate::remainingMillis))
          .optional("retryReason", STRING, "The store's error, while the load retries a request.")
          .inline(COUNTS, progress -> progress)
          .optional("condition", STRING, "Why a recursive change may have missed entries.");

  private static final JsonMapping<LoadTask> LOAD =
      JsonMapping.of(
              LoadTask.class,
              "Load",
              "A recursive sync or another background task, with its progress.")
          .has("type", STRING, "Always `load`.")
          .from(_ -> "load")
          .has(
              "operation",
              STRING,
              "`load`, `restore`, or `change_tree` for a recursive `chmod` or `chown`.")
          .from(LoadJson::operation)
          .nullable(
              "taskId",
              INTEGER,
              "The id of the task; null for a load that is not a background task.")
          .has("origin", STRING, "What started it: `task`, `call` or `schedule`.")
          .from(task -> task.getOrigin().toLowerCase(Locale.ROOT))
          .has("state", STRING, "WAITING, RUNNING, DONE, FAILED or CANCELLED.")
          .has("path", STRING, "The path that is loaded.")
          .has("recursive", BOOLEAN, "As in the request.")
          .has(
              "force",
              BOOLEAN,
              "Whether the load also updates and deletes entries, as every new one does.")
          .nullable("user", STRING, "The user who started it, if any.")
          .time("asked", "When it was requested.")
          .from(LoadTask::getStartMillis)
          .time("ended", "When it ended; null until then.")
          .optional("cancelledBy", STRING, "The user who cancelled it.")
          .inline(PROGRESS, LoadTask::getProgress)
          .optional("error", LOAD_ERROR, "Set in the state FAILED.")
          .array("failures", FAILURE, "Up to 100 failures. Empty unless the request has an `id`.")
          .from(task -> task.getProgress().getFailuresList());

  private static final JsonMapping<MountEntry> SUSPECT =
      JsonMapping.of(
              MountEntry.class,
              "SuspectMount",
              "A mount whose deletes are blocked, or whose store cannot be trusted.")
          .has("type", STRING, "Always `suspect`.")
          .from(_ -> "suspect")
          .has("path", STRING, "The mount point.")
          .has("condition", STRING, "The condition, such as INACTIVE, and its reason.");

  private static final JsonMapping<SyncSchedule> SCHEDULE =
      JsonMapping.of(SyncSchedule.class, "Schedule", "A path that is synced by schedule.")
          .has("type", STRING, "Always `schedule`.")
          .from(_ -> "schedule")
          .has("path", STRING, "The path.")
          .has("intervalMillis", INTEGER, "The maximum age of its metadata.")
          .time("compared", "When all of it was last compared; null if never.")
          .time("next", "When it will be compared next; null during a comparison.")
          .optional(
              "lastResult",
              STRING,
              "The result of this leader's last run: OK, PARTIAL or an error code.")
          .has("origin", STRING, "Where the schedule is set.");

  public static final Schema LOAD_SCHEMA = LOAD.schema();
  public static final Schema SUSPECT_SCHEMA = SUSPECT.schema();
  public static final Schema SCHEDULE_SCHEMA = SCHEDULE.schema();
  public static final Schema FAILURE_SCHEMA = FAILURE.schema();

  private LoadJson() {}

  public static Json of(LoadTask task) {
    return LOAD.toJson(task);
  }

  /** What a task does: `load`, `change_tree` or `restore`. */
  public static String operation(LoadTask task) {
    if (task.hasRestore()) {
      return "restore";
    }
    return task.hasChange() ? "change_tree" : "load";
  }

  public static Json of(SyncSchedule schedule) {
    return SCHEDULE.toJson(schedule);
  }

  /** A mount whose deletes are held back, or whose store cannot be trusted. */
  public static Json suspect(MountEntry mount) {
    return SUSPECT.toJson(mount);
  }

  /** Adds the counts. */
  public static Json counts(Json json, LoadMetadataProgress end) {
    return COUNTS.addTo(json, end);
  }

  public static Json of(SyncFailure failure) {
    return FAILURE.toJson(failure);
  }

  private static List<RequestCount> requests(LoadMetadataProgress progress) {
    return new TreeMap<>(progress.getRequestsMap())
        .entrySet().stream().map(kind -> new RequestCount(kind.getKey(), kind.getValue())).toList();
  }
}
