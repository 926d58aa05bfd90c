package io.cadastre.core.json;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.api.proto.SyncSchedule;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Loads, schedules, and what is held back, as JSON; `type` tells them apart. */
public final class LoadJson {
  private LoadJson() {}

  public static Json of(LoadTask task) {
    LoadMetadataProgress progress = task.getProgress();
    Optional<LoadEstimate> estimate = LoadEstimate.of(progress);
    Json json =
        Json.object()
            .put("type", "load")
            .put("taskId", task.getTaskId() == 0 ? null : task.getTaskId())
            .put("origin", task.getOrigin().toLowerCase(Locale.ROOT))
            .put("state", task.getState())
            .put("path", task.getPath())
            .put("operation", operation(task))
            .put("recursive", task.getRecursive())
            .put("force", task.getForce())
            .put("user", task.getUser().isEmpty() ? null : task.getUser())
            .time("asked", task.getStartMillis())
            .time("ended", task.getEndedMillis())
            .putIfPresent("cancelledBy", task.getCancelledBy())
            .put("queuedDirectories", progress.getQueuedDirectories())
            .put(
                "expectedDirectories",
                progress.getExpectedDirectories() == 0 ? null : progress.getExpectedDirectories())
            .put(
                "expectedFiles",
                progress.getExpectedFiles() == 0 ? null : progress.getExpectedFiles())
            .put("percent", estimate.map(LoadEstimate::percent).orElse(null))
            .put("remainingMillis", estimate.flatMap(LoadEstimate::remainingMillis).orElse(null))
            .putIfPresent("retryReason", progress.getRetryReason());
    counts(json, progress).putIfPresent("condition", progress.getCondition());
    if (task.hasError()) {
      json.put(
          "error",
          Json.object()
              .put("code", task.getError().getCode())
              .put("message", task.getError().getMessage()));
    }
    return json.putAll("failures", progress.getFailuresList(), LoadJson::of);
  }

  /** What a task does: `load`, `change_tree` or `restore`. */
  public static String operation(LoadTask task) {
    if (task.hasRestore()) {
      return "restore";
    }
    return task.hasChange() ? "change_tree" : "load";
  }

  public static Json of(SyncSchedule schedule) {
    return Json.object()
        .put("type", "schedule")
        .put("path", schedule.getPath())
        .put("intervalMillis", schedule.getIntervalMillis())
        .time("compared", schedule.getComparedMillis())
        .time("next", schedule.getNextMillis())
        .putIfPresent("lastResult", schedule.getLastResult())
        .put("origin", schedule.getOrigin());
  }

  /** A mount whose deletes are held back, or whose store cannot be trusted. */
  public static Json suspect(MountEntry mount) {
    return Json.object()
        .put("type", "suspect")
        .put("path", mount.getPath())
        .put("condition", mount.getCondition());
  }

  /** Adds the counts. */
  public static Json counts(Json json, LoadMetadataProgress end) {
    return json.put("directories", end.getDirectories())
        .put("files", end.getFiles())
        .put("created", end.getCreated())
        .put("updated", end.getUpdated())
        .put("replaced", end.getReplaced())
        .put("deleted", end.getDeleted())
        .put("unchanged", end.getUnchanged())
        .put("notCompared", end.getNotCompared())
        .put("skipped", end.getSkipped())
        .put("failed", end.getFailed())
        .put("storeListings", end.getStoreListings())
        .put("storeLookups", end.getStoreLookups())
        .put("elapsedMillis", end.getElapsedMillis())
        .putAll("requests", new TreeMap<>(end.getRequestsMap()).entrySet(), LoadJson::of)
        .put("priceDollars", end.getPriceDollars() == 0 ? null : end.getPriceDollars());
  }

  private static Json of(Map.Entry<String, Long> requests) {
    return Json.object().put("kind", requests.getKey()).put("count", requests.getValue());
  }

  public static Json of(SyncFailure failure) {
    return Json.object()
        .put("path", failure.getPath())
        .put("code", failure.getCode())
        .put("message", failure.getMessage());
  }
}
