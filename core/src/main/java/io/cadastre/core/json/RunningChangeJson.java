package io.cadastre.core.json;

import io.cadastre.core.api.proto.RunningChange;

/** A rename or recursive delete that is running in a store, as JSON. */
public final class RunningChangeJson {
  private RunningChangeJson() {}

  public static Json of(RunningChange change) {
    return Json.object()
        .put("type", change.getDestination().isEmpty() ? "delete" : "rename")
        .put("path", change.getPath())
        .putIfPresent("destination", change.getDestination())
        .put("user", change.getUser())
        .time("started", change.getStartMillis())
        .put("phase", change.getPhase())
        .put("entries", change.getEntries())
        .put("copiedBytes", change.getCopiedBytes())
        .put("progress", change.getProgress())
        .putIfPresent("cancelledBy", change.getCancelledBy());
  }
}
