package io.cadastre.server.api.http.routes;

import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.NUMBER;
import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.core.json.Schema.Type.STRING_MAP;

import io.cadastre.core.json.QuorumJson;
import io.cadastre.core.json.ReportJson;
import io.cadastre.core.json.Schema;
import io.cadastre.core.json.Schema.Type;

/** The responses about masters. */
final class ClusterSchemas {
  static final Schema QUORUM =
      QuorumJson.SCHEMA
          .has("answeredBy", STRING, "The name of the master that received the request.")
          .has("pages", STRING_MAP, "The HTTP address of each master, by name.");

  static final Schema REPORT =
      Schema.object("Report", "The state of one master.")
          .has("lines", Type.of(ReportJson.LINE_SCHEMA).array(), "The lines of the report.");

  private static final Schema WARNING =
      Schema.object("Warning", "A condition that needs an operator's attention.")
          .has("masters", STRING.array(), "The masters that report it.")
          .optional("code", STRING, "Its code, as in `/health`.")
          .has("text", STRING, "The cause, and what to do.");

  static final Schema WARNINGS =
      Schema.object("Warnings", "The warnings of all masters.")
          .has("warnings", Type.of(WARNING).array(), "One item for each distinct warning.")
          .has("unknown", STRING_MAP, "Why a master's warnings could not be read, by its name.");

  static final Schema RECENT =
      Schema.object(
              "Recent",
              "Time series of the last hour. Each array has one value per period, the"
                  + " newest last.")
          .time("newest", "The time of the newest sample.")
          .has("periodMillis", INTEGER, "The time between two samples.")
          .has("readsPerSecond", NUMBER.array(), "Reads.")
          .has("changesPerSecond", NUMBER.array(), "Changes.")
          .has("listedEntriesPerSecond", NUMBER.array(), "Entries returned by listings.")
          .has("comparedEntriesPerSecond", NUMBER.array(), "Entries that syncs compared.")
          .has("errorsPerSecond", NUMBER.array(), "Failed calls.")
          .has("readMicrosP99", NUMBER.array(), "The p99 latency of the slowest kind of read.")
          .has("changeMicrosP99", NUMBER.array(), "The p99 latency of the slowest kind of change.")
          .has("callsInProgress", NUMBER.array(), "Calls in progress.")
          .has("heapBytes", NUMBER.array(), "Heap in use.");

  static final Schema HEALTH =
      Schema.object("Health", "The health of one master.")
          .has("node", STRING, "Its name.")
          .has("clusterId", STRING, "The UUID of its cluster; empty until it is known.")
          .has("version", STRING, "Its version.")
          .has("commit", STRING, "The commit that it was built from, or `unknown`.")
          .has("live", BOOLEAN, "False if it must be restarted.")
          .has("ready", BOOLEAN, "True if it serves as the leader or follows one.")
          .has("leader", BOOLEAN, "True if it is the leader and accepts writes.")
          .has("role", STRING, "LEADER, LEADER_STARTING, FOLLOWER, CANDIDATE or STOPPED.")
          .has(
              "state",
              STRING,
              "Such as `serving`, `waiting for a leader`, `rolled back` or `stalled`.")
          .optional("epoch", INTEGER, "The epoch of the cluster. Absent until it is known.")
          .has("term", INTEGER, "The latest Raft term that it knows.")
          .has("appliedIndex", INTEGER, "The state index of the last entry that it has applied.")
          .has(
              "leaderAddress",
              STRING,
              "The host:port of the leader's gRPC port; empty if it knows no leader.")
          .has(
              "backupAgeSeconds", INTEGER, "The value of the metric `cadastre_backup_age_seconds`.")
          .has(
              "warnings",
              STRING.array(),
              "Messages about conditions that need an operator's attention. A caller without"
                  + " credentials gets their codes instead.")
          .has(
              "warningCodes",
              STRING.array(),
              "The code of each warning, such as DISK_LOW, in the same order.");

  private ClusterSchemas() {}
}
