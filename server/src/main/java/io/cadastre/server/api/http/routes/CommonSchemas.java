package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.core.json.Schema.Type.STRING_MAP;

import io.cadastre.core.json.Schema;
import io.cadastre.core.json.Schema.Type;

/** The parts that many responses share. */
public final class CommonSchemas {
  static final Schema READ_INFO =
      Schema.object("ReadInfo", "Where and in which state a read was served.")
          .has(
              "stateIndex",
              INTEGER,
              "The index of the namespace state that was read. It never decreases within an"
                  + " epoch.")
          .has("node", STRING, "The name of the master that served the read.")
          .has("epoch", INTEGER, "The epoch of the cluster, which rises with each recovery.")
          .nullable(
              "ageMillis",
              INTEGER,
              "The time by which the response may lag behind the latest state. 0 for a"
                  + " linearizable read; null if the master has not heard from a leader since it"
                  + " started.")
          .optional(
              "staleReason",
              STRING,
              "Why the response may lag behind the store: the store was unreachable,"
                  + " or entries were skipped.")
          .optional(
              "skippedEntries",
              INTEGER,
              "How many entries of the stores a listing, count or feed leaves out, because the"
                  + " namespace cannot hold them. `staleReason` names one.");

  static final Schema CHANGE_INFO =
      Schema.object("ChangeInfo", "The fields that the response to every change has.")
          .has(
              "repeated",
              BOOLEAN,
              "True if this is the stored response of an earlier attempt with the same"
                  + " operation id.")
          .has("stateIndex", INTEGER, "The index of a namespace state that includes the change.");

  private static final Schema ERROR =
      Schema.object("Error", "The cause of a failure, and whether to retry.")
          .has("code", STRING, "The error code, such as NOT_FOUND. Programs should branch on it.")
          .has("message", STRING, "An explanation for people. Its wording may change.")
          .has(
              "context",
              STRING_MAP,
              "Details by name, such as `path` or `field`. If it has `stale`, the namespace"
                  + " lags behind the store at that path, and a sync resolves the error.")
          .has(
              "retry",
              STRING,
              "Whether to send the request again: `never`, `elsewhere`, `later` or" + " `limited`.")
          .has(
              "outcome",
              STRING,
              "Whether a change may have taken effect: `failed`, `attempt_failed` or"
                  + " `unknown`.");

  public static final Schema ERROR_RESPONSE =
      Schema.object(
              "ErrorResponse",
              "The body of a failed request, or the last line of a stream that failed.")
          .has("error", Type.of(ERROR), "The error.");

  private CommonSchemas() {}
}
