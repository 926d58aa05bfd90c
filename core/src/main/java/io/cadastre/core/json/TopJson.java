package io.cadastre.core.json;

import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRow;

/** The report of `top` as JSON. */
public final class TopJson {
  private TopJson() {}

  public static Json of(TopReport report) {
    return Json.object()
        .putAll("masters", report.getMastersList(), TopJson::master)
        .put("total", row(report.getTotal()))
        .putAll("users", report.getUsersList(), TopJson::row)
        .putAll("clients", report.getClientsList(), TopJson::row)
        .putAll("operations", report.getOperationsList(), TopJson::row)
        .putAll("paths", report.getPathsList(), TopJson::row)
        .putAll("running", report.getRunningList(), TopJson::work)
        .put("runningTotal", report.getRunningTotal());
  }

  private static Json master(TopMaster master) {
    return Json.object()
        .put("name", master.getNode())
        .put("windowMillis", master.getWindowMillis())
        .put("callsPerSecond", rounded(master.getCallsPerSecond()))
        .put("sampled", master.getSampled())
        .putIfPresent("problem", master.getProblem());
  }

  private static Json row(TopRow row) {
    return Json.object()
        .putIfPresent("user", row.getUser())
        .putIfPresent("host", row.getHost())
        .putIfPresent("operation", row.getOperation())
        .putIfPresent("path", row.getPath())
        .put("callsPerSecond", rounded(row.getCallsPerSecond()))
        .put("errorsPerSecond", rounded(row.getErrorsPerSecond()))
        .put("refusedPerSecond", rounded(row.getRefusedPerSecond()))
        .put("secondsPerSecond", Math.round(row.getSecondsPerSecond() * 1e6) / 1e6)
        .put("meanMicros", row.getMeanMicros())
        .put("maxMicros", row.getMaxMicros())
        .putIfPresent("lastOperation", row.getLastOperation())
        .putIfPresent("lastPath", row.getLastPath())
        .putIfPresent("lastAddress", row.getLastAddress());
  }

  private static Json work(RunningWork work) {
    return Json.object()
        .putIfPresent("id", work.getId())
        .put("operation", work.getOperation())
        .put("state", work.getState())
        .put("master", work.getNode())
        .putIfPresent("user", work.getUser())
        .putIfPresent("address", work.getAddress())
        .put("path", work.getPath())
        .putIfPresent("destination", work.getDestination())
        .put("elapsedMillis", work.getElapsedMillis())
        .put("entries", work.getEntries());
  }

  private static double rounded(double value) {
    return Math.round(value * 1e3) / 1e3;
  }
}
