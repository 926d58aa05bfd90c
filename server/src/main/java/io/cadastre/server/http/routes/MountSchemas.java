package io.cadastre.server.http.routes;

import static io.cadastre.server.http.request.Schema.Type.BOOLEAN;
import static io.cadastre.server.http.request.Schema.Type.INTEGER;
import static io.cadastre.server.http.request.Schema.Type.STRING;
import static io.cadastre.server.http.request.Schema.Type.STRING_MAP;

import io.cadastre.server.http.request.Schema;
import io.cadastre.server.http.request.Schema.Type;
import io.cadastre.ufs.spi.RequestCause;

/** The responses about mounts and path policies. */
final class MountSchemas {
  private static final Schema EVENTS =
      Schema.object("MountEvents", "The state of a mount's event source.")
          .has("source", STRING, "The queue, name service or directory.")
          .has(
              "state",
              STRING,
              "`working`, `failing`, or `unproven` until the first event has arrived.")
          .time("read", "The time up to which events have been read.")
          .time("delivered", "When the last event for a mount arrived; null if that is unknown.")
          .has("changes", INTEGER, "Changes that events have reported.")
          .has("missed", INTEGER, "Changes that a comparison found and that no event had reported.")
          .has("gaps", INTEGER, "How often events may have been lost.")
          .time("lastGap", Schema.Presence.OPTIONAL, "When that last happened.")
          .optional("gapReason", STRING, "Why that last happened.");

  private static final Schema SENT = sent();

  private static final Schema BALANCE =
      Schema.object(
              "MountBalance", "What all masters have served from a mount and sent to its store.")
          .time("since", "The start of the period, at most `cadastre.master.balance.window` ago.")
          .has("listings", INTEGER, "Served listings, counts and pages of keys.")
          .has("lookups", INTEGER, "Served lookups of one path.")
          .has(
              "saved",
              INTEGER,
              "Estimated requests that these reads would have sent to the bare store.")
          .has("sent", Type.of(SENT), "The requests to the store.")
          .has("cost", INTEGER, "The sent requests without those for changes.")
          .has("periodMillis", INTEGER, "The time that each item of the next two fields covers.")
          .has("savedByPeriod", INTEGER.array(), "The saved requests, the newest last.")
          .has("costByPeriod", INTEGER.array(), "The cost, the newest last.")
          .optional(
              "warning",
              STRING,
              "Why a mount that caches has cost more than it saved, and what to do.");

  private static final Schema COMPARISONS =
      Schema.object("MountComparisons", "The syncs of a mount in the last day.")
          .time(
              "since",
              "The start of the period. It is less than a day ago if the mount or a master is younger.")
          .has("total", INTEGER, "Comparisons with the store.")
          .has("changed", INTEGER, "Those that found an unreported outside change.")
          .has(
              "avoidableRequests",
              INTEGER,
              "Requests that a cache without expiry would have saved.");

  private static final Schema STATE =
      Schema.object("MountState", "How a mount syncs, its size and its balance.")
          .has("exact", BOOLEAN, "Whether each read checks the store. Otherwise the mount caches.")
          .has(
              "sources",
              STRING.array(),
              "How it learns of outside changes. Empty if it never does.")
          .optional("files", INTEGER, "Loaded files. Absent if the caller may not count them.")
          .optional("directories", INTEGER, "Loaded directories.")
          .optional("bytes", INTEGER, "The size of the loaded files.")
          .has("loaded", BOOLEAN, "Whether the whole mount has been loaded.")
          .time("synced", "When the whole mount was last compared with its store.")
          .optional(
              "lagMillis", INTEGER, "How long the oldest reported change has waited for its sync.")
          .optional("comparisons", Type.of(COMPARISONS), "Absent if `balance` is.")
          .optional(
              "balance", Type.of(BALANCE), "Absent if the other masters responded too slowly.");

  private static final Schema GATEWAY =
      Schema.object("Gateway", "An S3 gateway that has announced itself in the last 5 minutes.")
          .has("url", STRING, "Its address.")
          .has("user", STRING, "The user that it runs as in the cluster.")
          .has("version", STRING, "Its release.")
          .has("store", STRING, "The host and port of its store, or `aws`.")
          .time("started", "When it started.")
          .time("seen", "Its last announcement. It sends one every 5 seconds.")
          .has("requests", INTEGER, "S3 requests since its start.")
          .has("pagesServed", INTEGER, "Pages of listings that the cluster has served.")
          .has(
              "pagesForwarded", INTEGER, "Pages of listings that it has requested from the store.");

  private static final Schema MOUNT =
      Schema.object("Mount", "A mounted store.")
          .has("path", STRING, "The mount point.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("storeType", STRING, "The scheme of the store's URI.")
          .optional("storeKind", STRING, "`object-store` or `file-system`.")
          .has("writable", BOOLEAN, "Whether operations may change the store.")
          .has("shared", BOOLEAN, "Whether the store path may overlap another mount's.")
          .has("options", STRING_MAP, "The mount options. Secrets are masked.")
          .has("mountId", INTEGER, "The id of the mount.")
          .optional(
              "rootIdentity",
              STRING,
              "What identifies the store's root, so that a replaced root is detected.")
          .optional(
              "storePlace",
              STRING,
              "The location of the store's root, by a name that is the same in all" + " clusters.")
          .optional(
              "condition",
              STRING,
              "What is wrong, such as INACTIVE, and why. Absent for a healthy mount.")
          .optional("events", Type.of(EVENTS), "Set if the mount receives store events.")
          .optional("state", Type.of(STATE), "With `state`.");

  static final Schema MOUNTS =
      Schema.object("Mounts", "The mount table.")
          .has("mounts", Type.of(MOUNT).array(), "All mounts.")
          .optional("gateways", Type.of(GATEWAY).array(), "With `state`.")
          .optional(
              "missingMasters",
              STRING.array(),
              "With `state`: the masters whose counts the balances lack.");

  static final Schema MOUNTED =
      Schema.object("Mounted", "The new mount.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The mount point.")
          .has("storeUri", STRING, "The URI from the request.")
          .optional("notice", STRING, "A warning about the store, which did not prevent the mount.")
          .optional(
              "access",
              STRING,
              "For a store without owners: a sentence that says who can list the mount point.");

  static final Schema UNMOUNTED =
      Schema.object("Unmounted", "The removed mount.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The former mount point.")
          .has("unmounted", BOOLEAN, "Always true.");

  static final Schema UPDATED =
      Schema.object("Updated", "The result of a change of settings.")
          .including(CommonSchemas.CHANGE_INFO)
          .has("path", STRING, "The requested path.")
          .has("changed", BOOLEAN, "False if there was nothing to change.")
          .optional(
              "notice",
              STRING,
              "A warning about a mount's store, which did not prevent the change.");

  private static final Schema CHECK =
      Schema.object("MountCheck", "One check of a store.")
          .has("name", STRING, "What was checked, such as `listing` or `s3:PutObject`.")
          .has("status", STRING, "`OK`, `WARNING`, `FAILED` or `SKIPPED`.")
          .has("detail", STRING, "What the check has seen, or why it did not run.")
          .optional("remedy", STRING, "What to do.")
          .optional("master", STRING, "The master that the check is about.");

  private static final Schema CHECKED_MASTER =
      Schema.object("CheckedMaster", "The result of one master.")
          .has("name", STRING, "The master's name.")
          .has(
              "status",
              STRING,
              "The worst status of its checks, or `SKIPPED` if it was not checked.");

  static final Schema CHECKED =
      Schema.object("MountChecks", "The response without `policyOnly`.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("passed", BOOLEAN, "Whether no check has failed.")
          .has(
              "checks",
              Type.of(CHECK).array(),
              "The leader's checks in order, and then the other masters' warnings and failures that differ.")
          .has("masters", Type.of(CHECKED_MASTER).array(), "Every master, the leader first.");

  static final Schema ACCESS_POLICY =
      Schema.object("MountAccessPolicy", "The response with `policyOnly`.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("policy", STRING, "The IAM policy, as JSON text.");

  private static final Schema POLICY =
      Schema.object("Policy", "The settings of a subtree.")
          .has("path", STRING, "The root of the subtree.")
          .has("properties", STRING_MAP, "The values by key.");

  static final Schema POLICIES =
      Schema.object("Policies", "The response without `effective`.")
          .has("policies", Type.of(POLICY).array(), "The policies at or below the path.");

  private static final Schema EFFECTIVE_VALUE =
      Schema.object("EffectiveValue", "A setting that applies to a path.")
          .has("key", STRING, "The configuration key.")
          .has("value", STRING, "Its value.")
          .has(
              "origin",
              STRING,
              "Where it is set: `policy PATH`, `master configuration` or `default`.");

  static final Schema EFFECTIVE =
      Schema.object("EffectivePolicy", "The response with `effective`.")
          .has("path", STRING, "The requested path.")
          .has(
              "properties",
              Type.of(EFFECTIVE_VALUE).array(),
              "One item for each key that a policy can set.");

  private MountSchemas() {}

  private static Schema sent() {
    Schema sent = Schema.object("SentRequests", "Requests to a store, by cause.");
    for (RequestCause cause : RequestCause.values()) {
      String text =
          switch (cause) {
            case READ -> "For reads that found their paths due.";
            case OPEN -> "Of the Python client, to check objects that it opens.";
            case CHANGE -> "For changes through the cluster.";
            case EVENT -> "For the background sync of reported changes.";
            case SCHEDULE -> "For scheduled syncs.";
            case AUDIT -> "For the comparison that finds lost events.";
            case COMMAND -> "For loads, comparisons and checks that users have started.";
            case PROBE -> "For the masters' checks that they can read the mount's root.";
          };
      sent = sent.optional(cause.label(), INTEGER, text);
    }
    return sent;
  }
}
