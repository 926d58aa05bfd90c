package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.NUMBER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRow;

/** The report of `top` as JSON. */
public final class TopJson {
  private static final JsonMapping<TopMaster> MASTER =
      JsonMapping.of(TopMaster.class, "TopMaster", "What one master has contributed.")
          .has("name", STRING, "Its name.")
          .from(TopMaster::getNode)
          .has("windowMillis", INTEGER, "The period that its rates cover; 0 if it has sent none.")
          .has("callsPerSecond", NUMBER, "All of its calls.")
          .from(master -> rounded(master.getCallsPerSecond()))
          .has("sampled", BOOLEAN, "Whether its rates are estimated from a sample.")
          .optional("problem", STRING, "Why some or all of its data is missing.");

  private static final JsonMapping<TopRow> ROW =
      JsonMapping.of(
              TopRow.class, "TopRow", "The recent calls of one user, client, operation or path.")
          .optional("user", STRING, "The user, in `users` and `clients`.")
          .optional("host", STRING, "The client's IP address, in `clients`.")
          .optional("operation", STRING, "The operation, in `operations`.")
          .optional("path", STRING, "The path or its first components, in `paths`.")
          .has("callsPerSecond", NUMBER, "All calls, including failed and refused ones.")
          .from(row -> rounded(row.getCallsPerSecond()))
          .has("errorsPerSecond", NUMBER, "The calls that failed, except with BUSY or NOT_LEADER.")
          .from(row -> rounded(row.getErrorsPerSecond()))
          .has("refusedPerSecond", NUMBER, "The calls that were refused with BUSY.")
          .from(row -> rounded(row.getRefusedPerSecond()))
          .has("secondsPerSecond", NUMBER, "The sum of the calls' durations, per second.")
          .from(row -> Math.round(row.getSecondsPerSecond() * 1e6) / 1e6)
          .has("meanMicros", INTEGER, "The mean duration.")
          .has("maxMicros", INTEGER, "The longest duration.")
          .optional("lastOperation", STRING, "The operation of one recent call of this caller.")
          .optional("lastPath", STRING, "The path of that call.")
          .optional("lastAddress", STRING, "The host:port that sent that call.");

  private static final JsonMapping<RunningWork> WORK =
      JsonMapping.of(
              RunningWork.class, "RunningWork", "A call or a background task that has not ended.")
          .optional("id", STRING, "The id for `/v1/cancel`. A scheduled load has none.")
          .has(
              "operation",
              STRING,
              "`list`, `diff`, `load`, `change_tree`, `restore`, `rename` or `delete`.")
          .has("state", STRING, "RUNNING, WAITING, CANCELLING, or the phase of a rename or delete.")
          .has("master", STRING, "The master that runs it.")
          .from(RunningWork::getNode)
          .optional("user", STRING, "Who started it. A scheduled load has no user.")
          .optional("address", STRING, "The client's host:port, if it is a call.")
          .has("path", STRING, "Its path.")
          .optional("destination", STRING, "The destination of a rename.")
          .has("elapsedMillis", INTEGER, "The time since it started.")
          .has("entries", INTEGER, "The entries that it has sent, compared or changed.");

  private static final JsonMapping<TopReport> TOP =
      JsonMapping.of(
              TopReport.class, "Top", "The load on the cluster in the last 10 to 12 seconds.")
          .array("masters", MASTER, "Each member, whether it has answered or not.")
          .has("total", ROW, "All calls.")
          .array("users", ROW, "The heaviest users.")
          .array("clients", ROW, "The heaviest pairs of user and host.")
          .array("operations", ROW, "The heaviest operations.")
          .array("paths", ROW, "The heaviest paths.")
          .array("running", WORK, "The running work, oldest first.")
          .has("runningTotal", INTEGER, "The length that `running` would have without `limit`.");

  public static final Schema SCHEMA = TOP.schema();

  private TopJson() {}

  public static Json of(TopReport report) {
    return TOP.toJson(report);
  }

  private static double rounded(double value) {
    return Math.round(value * 1e3) / 1e3;
  }
}
