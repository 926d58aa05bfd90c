package io.cadastre.server.http.routes;

import static io.cadastre.server.http.request.Schema.Type.BOOLEAN;
import static io.cadastre.server.http.request.Schema.Type.INTEGER;
import static io.cadastre.server.http.request.Schema.Type.NUMBER;
import static io.cadastre.server.http.request.Schema.Type.STRING;
import static io.cadastre.server.http.request.Schema.Type.STRING_MAP;

import io.cadastre.server.http.request.Schema;
import io.cadastre.server.http.request.Schema.Type;

/** The responses about masters. */
final class ClusterSchemas {
  private static final Schema MEMBER =
      Schema.object("Member", "A master of the cluster.")
          .has("name", STRING, "Its name.")
          .has("role", STRING, "Its Raft role, such as LEADER or FOLLOWER.")
          .has("voter", BOOLEAN, "False for a reader, which is a non-voting member.")
          .has("raftAddress", STRING, "The host:port of its Raft port.")
          .has("clientAddress", STRING, "The host:port of its gRPC port.")
          .has("matchIndex", INTEGER, "The last log index that it is known to have.")
          .has("commitIndex", INTEGER, "The last log index that it knows to be committed.")
          .has(
              "lastContactMillis",
              INTEGER,
              "The time since the leader last heard from it; 0 for the leader.")
          .has(
              "state",
              STRING,
              "Such as `serving`, `catching up`, `stalled`, `rolled back`, `away` or"
                  + " `fetching 43 %`.")
          .optional(
              "behindEntries",
              INTEGER,
              "The number of entries that the leader has applied and this member has not.")
          .optional("behindMillis", INTEGER, "The age of the oldest of those entries.")
          .optional(
              "diskFreeBytes",
              INTEGER,
              "The free space on its disk. Absent if the member did not respond.")
          .optional(
              "diskUsedBytes",
              INTEGER,
              "The used space on its disk. Absent if the member did not respond.")
          .optional("version", STRING, "Its version. Absent if the member did not respond.")
          .optional(
              "commit",
              STRING,
              "The commit that it was built from. Absent if the member did not respond.");

  static final Schema QUORUM =
      Schema.object("Quorum", "The members of the cluster.")
          .has("clusterId", STRING, "The UUID of the cluster.")
          .has("epoch", INTEGER, "The epoch of the cluster, which rises with each recovery.")
          .has(
              "conflicts",
              STRING.array(),
              "One message for each running master of another epoch or Raft group.")
          .has("term", INTEGER, "The current Raft term.")
          .has("leader", STRING, "The name of the leader; empty if there is none.")
          .has("members", Type.of(MEMBER).array(), "All members.")
          .has("answeredBy", STRING, "The name of the master that received the request.")
          .has("pages", STRING_MAP, "The HTTP address of each master, by name.");

  private static final Schema REPORT_LINE =
      Schema.object("ReportLine", "One fact about a master.")
          .has("section", STRING, "The heading under which `cadastre report` prints it.")
          .has("key", STRING, "Its label for people.")
          .has("value", STRING, "Its value as text.")
          .has("name", STRING, "The label in camelCase.")
          .nullable("number", INTEGER, "The value, if it is an integer.")
          .optional("code", STRING, "For a warning: its code, as in `/health`.");

  static final Schema REPORT =
      Schema.object("Report", "The state of one master.")
          .has("lines", Type.of(REPORT_LINE).array(), "The lines of the report.");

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
