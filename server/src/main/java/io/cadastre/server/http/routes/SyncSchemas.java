package io.cadastre.server.http.routes;

import static io.cadastre.server.http.request.Schema.Type.BOOLEAN;
import static io.cadastre.server.http.request.Schema.Type.INTEGER;
import static io.cadastre.server.http.request.Schema.Type.NUMBER;
import static io.cadastre.server.http.request.Schema.Type.STRING;

import io.cadastre.server.http.request.Schema;
import io.cadastre.server.http.request.Schema.Type;

/** The responses about loads, schedules and differences. */
final class SyncSchemas {
  private static final Schema FAILURE =
      Schema.object("SyncFailure", "A path that could not be compared.")
          .has("path", STRING, "The path.")
          .has("code", STRING, "The error code.")
          .has("message", STRING, "An explanation for people.");

  private static final Schema REQUESTS =
      Schema.object("RequestCount", "The requests of one kind that were sent to an object store.")
          .has("kind", STRING, "The kind of request, such as LIST or HEAD.")
          .has("count", INTEGER, "The number of requests.");

  private static final Schema LOAD_ERROR =
      Schema.object("LoadError", "Why a load failed.")
          .has("code", STRING, "The error code.")
          .has("message", STRING, "An explanation for people.");

  private static final Schema LOAD =
      Schema.object("Load", "A recursive sync or another background task, with its progress.")
          .has("type", STRING, "Always `load`.")
          .has(
              "operation",
              STRING,
              "`load`, `restore`, or `change_tree` for a recursive `chmod` or `chown`.")
          .nullable(
              "taskId",
              INTEGER,
              "The id of the task; null for a load that is not a background task.")
          .has("origin", STRING, "What started it: `task`, `call` or `schedule`.")
          .has("state", STRING, "WAITING, RUNNING, DONE, FAILED or CANCELLED.")
          .has("path", STRING, "The path that is loaded.")
          .has("recursive", BOOLEAN, "As in the request.")
          .has(
              "force",
              BOOLEAN,
              "Whether the load also updates and deletes entries, as every new one does.")
          .nullable("user", STRING, "The user who started it, if any.")
          .time("asked", "When it was requested.")
          .time("ended", "When it ended; null until then.")
          .optional("cancelledBy", STRING, "The user who cancelled it.")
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
          .nullable("remainingMillis", INTEGER, "The estimated time left; null if it is unknown.")
          .optional("retryReason", STRING, "The store's error, while the load retries a request.")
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
          .has(
              "requests",
              Type.of(REQUESTS).array(),
              "All requests to the mount's object store during the load, including those of"
                  + " other callers.")
          .nullable(
              "priceDollars",
              NUMBER,
              "The estimated cost of those requests; null if it is unknown.")
          .optional("condition", STRING, "Why a recursive change may have missed entries.")
          .optional("error", Type.of(LOAD_ERROR), "Set in the state FAILED.")
          .has(
              "failures",
              Type.of(FAILURE).array(),
              "Up to 100 failures. Empty unless the request has an `id`.");

  private static final Schema SUSPECT =
      Schema.object(
              "SuspectMount",
              "A mount whose deletes are blocked, or whose store cannot be trusted.")
          .has("type", STRING, "Always `suspect`.")
          .has("path", STRING, "The mount point.")
          .has("condition", STRING, "The condition, such as INACTIVE, and its reason.");

  private static final Schema SCHEDULE =
      Schema.object("Schedule", "A path that is synced by schedule.")
          .has("type", STRING, "Always `schedule`.")
          .has("path", STRING, "The path.")
          .has("intervalMillis", INTEGER, "The maximum age of its metadata.")
          .time("compared", "When all of it was last compared; null if never.")
          .time("next", "When it will be compared next; null during a comparison.")
          .optional(
              "lastResult",
              STRING,
              "The result of this leader's last run: OK, PARTIAL or an error code.")
          .has("origin", STRING, "Where the schedule is set.");

  private static final Schema RUNNING_CHANGE =
      Schema.object("RunningChange", "A rename or recursive delete that is running in a store.")
          .has("type", STRING, "`rename` or `delete`.")
          .has("path", STRING, "What is renamed or deleted.")
          .optional("destination", STRING, "The destination of a rename.")
          .has("user", STRING, "Who started it.")
          .time("started", "When it started.")
          .has("phase", STRING, "CHECKING, COPYING, DELETING or UNDOING.")
          .has("entries", INTEGER, "The entries that are done in this phase.")
          .has("copiedBytes", INTEGER, "The bytes that a rename has copied.")
          .has("progress", STRING, "The progress as text, with the reason if the change waits.")
          .optional("cancelledBy", STRING, "Who has asked to cancel it.");

  static final Schema LOADS =
      Schema.object("Loads", "The state of all syncs.")
          .has("loads", Type.of(LOAD).array(), "Waiting, running and finished loads.")
          .has("suspects", Type.of(SUSPECT).array(), "Mounts that need attention.")
          .has("schedules", Type.of(SCHEDULE).array(), "The scheduled syncs.")
          .has("changes", Type.of(RUNNING_CHANGE).array(), "Running renames and deletes.");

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

  private static final Schema DIFFERENT_FIELD =
      Schema.object("DifferentField", "An attribute that differs.")
          .has(
              "name",
              STRING,
              "The attribute: size, modified, owner, group, mode, fingerprint or link" + " target.")
          .has("inNamespace", STRING, "Its value in the namespace.")
          .has("inStore", STRING, "Its value in the store.");

  static final Schema DIFFERENCE =
      Schema.object("Difference", "A path that differs between the namespace and the store.")
          .has("difference", STRING, "ONLY_IN_STORE, ONLY_IN_NAMESPACE, CHANGED or OTHER_KIND.")
          .has("path", STRING, "The path.")
          .nullable("inNamespace", STRING, "Its type in the namespace; null if it is not there.")
          .nullable("inStore", STRING, "Its type in the store; null if it is not there.")
          .has(
              "fields",
              Type.of(DIFFERENT_FIELD).array(),
              "For CHANGED: the attributes that differ.");

  static final Schema DIFF_END =
      Schema.object("DiffEnd", "The last line of a complete comparison.")
          .has("end", BOOLEAN, "Always true.")
          .has("path", STRING, "The requested path.")
          .has("differences", INTEGER, "The number of differences.")
          .has("directories", INTEGER, "The number of directories that were compared.")
          .has("files", INTEGER, "The number of files that were compared.")
          .has("failed", INTEGER, "The number of paths that could not be compared.")
          .has("elapsedMillis", INTEGER, "The running time.")
          .has("failures", Type.of(FAILURE).array(), "Up to 1,000 failures.");

  private SyncSchemas() {}
}
