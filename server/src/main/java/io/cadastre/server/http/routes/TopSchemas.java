package io.cadastre.server.http.routes;

import static io.cadastre.server.http.request.Schema.Type.BOOLEAN;
import static io.cadastre.server.http.request.Schema.Type.INTEGER;
import static io.cadastre.server.http.request.Schema.Type.NUMBER;
import static io.cadastre.server.http.request.Schema.Type.STRING;

import io.cadastre.server.http.request.Schema;
import io.cadastre.server.http.request.Schema.Type;

/** The responses of {@link TopRoutes}. */
final class TopSchemas {
  private static final Schema MASTER =
      Schema.object("TopMaster", "What one master has contributed.")
          .has("name", STRING, "Its name.")
          .has("windowMillis", INTEGER, "The period that its rates cover; 0 if it has sent none.")
          .has("callsPerSecond", NUMBER, "All of its calls.")
          .has("sampled", BOOLEAN, "Whether its rates are estimated from a sample.")
          .optional("problem", STRING, "Why some or all of its data is missing.");

  private static final Schema ROW =
      Schema.object("TopRow", "The recent calls of one user, client, operation or path.")
          .optional("user", STRING, "The user, in `users` and `clients`.")
          .optional("host", STRING, "The client's IP address, in `clients`.")
          .optional("operation", STRING, "The operation, in `operations`.")
          .optional("path", STRING, "The path or its first components, in `paths`.")
          .has("callsPerSecond", NUMBER, "All calls, including failed and refused ones.")
          .has("errorsPerSecond", NUMBER, "The calls that failed, except with BUSY or NOT_LEADER.")
          .has("refusedPerSecond", NUMBER, "The calls that were refused with BUSY.")
          .has("secondsPerSecond", NUMBER, "The sum of the calls' durations, per second.")
          .has("meanMicros", INTEGER, "The mean duration.")
          .has("maxMicros", INTEGER, "The longest duration.")
          .optional("lastOperation", STRING, "The operation of one recent call of this caller.")
          .optional("lastPath", STRING, "The path of that call.")
          .optional("lastAddress", STRING, "The host:port that sent that call.");

  private static final Schema WORK =
      Schema.object("RunningWork", "A call or a background task that has not ended.")
          .optional("id", STRING, "The id for `/v1/cancel`. A scheduled load has none.")
          .has(
              "operation",
              STRING,
              "`list`, `diff`, `load`, `change_tree`, `restore`, `rename` or `delete`.")
          .has("state", STRING, "RUNNING, WAITING, CANCELLING, or the phase of a rename or delete.")
          .has("master", STRING, "The master that runs it.")
          .optional("user", STRING, "Who started it. A scheduled load has no user.")
          .optional("address", STRING, "The client's host:port, if it is a call.")
          .has("path", STRING, "Its path.")
          .optional("destination", STRING, "The destination of a rename.")
          .has("elapsedMillis", INTEGER, "The time since it started.")
          .has("entries", INTEGER, "The entries that it has sent, compared or changed.");

  static final Schema TOP =
      Schema.object("Top", "The load on the cluster in the last 10 to 12 seconds.")
          .has("masters", Type.of(MASTER).array(), "Each member, whether it has answered or not.")
          .has("total", Type.of(ROW), "All calls.")
          .has("users", Type.of(ROW).array(), "The heaviest users.")
          .has("clients", Type.of(ROW).array(), "The heaviest pairs of user and host.")
          .has("operations", Type.of(ROW).array(), "The heaviest operations.")
          .has("paths", Type.of(ROW).array(), "The heaviest paths.")
          .has("running", Type.of(WORK).array(), "The running work, oldest first.")
          .has("runningTotal", INTEGER, "The length that `running` would have without `limit`.");

  static final Schema CANCELLED =
      Schema.object("Cancelled", "The result of a cancellation.")
          .has("id", STRING, "The id from the request.")
          .has("cancelled", BOOLEAN, "False if the task or change had ended or been cancelled.")
          .optional("notice", STRING, "Why a rename may run to its end nevertheless.");

  private TopSchemas() {}
}
