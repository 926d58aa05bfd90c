package io.cadastre.core.json;

import static io.cadastre.core.json.JsonMapping.setIf;
import static io.cadastre.core.json.Schema.Type.BOOLEAN;
import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;
import static io.cadastre.core.json.Schema.Type.STRING_MAP;

import io.cadastre.core.api.proto.CheckedMaster;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MountBalance;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.api.proto.MountComparisons;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.api.proto.MountState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A mount as JSON. */
public final class MountJson {
  private static final JsonMapping<MountEvents> EVENTS =
      JsonMapping.of(MountEvents.class, "MountEvents", "The state of a mount's event source.")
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
          .from(events -> setIf(events.getGaps() > 0, events.getGapMillis()))
          .optional("gapReason", STRING, "Why that last happened.")
          .from(events -> setIf(events.getGaps() > 0, events.getGapReason()));

  /**
   * The labels of the stores' {@code RequestCause}. {@code JsonExamples} checks that none is
   * missing.
   */
  private static final Schema SENT =
      Schema.object("SentRequests", "Requests to a store, by cause.")
          .optional("read", INTEGER, "For reads that found their paths due.")
          .optional("open", INTEGER, "Of the Python client, to check objects that it opens.")
          .optional("change", INTEGER, "For changes through the cluster.")
          .optional("event", INTEGER, "For the background sync of reported changes.")
          .optional("schedule", INTEGER, "For scheduled syncs.")
          .optional("audit", INTEGER, "For the comparison that finds lost events.")
          .optional(
              "command", INTEGER, "For loads, comparisons and checks that users have started.")
          .optional(
              "probe", INTEGER, "For the masters' checks that they can read the mount's root.");

  private static final JsonMapping<MountBalance> BALANCE =
      JsonMapping.of(
              MountBalance.class,
              "MountBalance",
              "What all masters have served from a mount and sent to its store.")
          .time("since", "The start of the period, at most `cadastre.master.balance.window` ago.")
          .has("listings", INTEGER, "Served listings, counts and pages of keys.")
          .from(balance -> balance.getTotal().getListings())
          .has("lookups", INTEGER, "Served lookups of one path.")
          .from(balance -> balance.getTotal().getLookups())
          .has(
              "saved",
              INTEGER,
              "Estimated requests that these reads would have sent to the bare store.")
          .from(balance -> balance.getTotal().getSaved())
          .has("sent", Schema.Type.of(SENT), "The requests to the store.")
          .from(balance -> new TreeMap<>(balance.getTotal().getSentMap()))
          .has("cost", INTEGER, "The sent requests without those for changes.")
          .has("periodMillis", INTEGER, "The time that each item of the next two fields covers.")
          .has("savedByPeriod", INTEGER.array(), "The saved requests, the newest last.")
          .has("costByPeriod", INTEGER.array(), "The cost, the newest last.")
          .optional(
              "warning",
              STRING,
              "Why a mount that caches has cost more than it saved, and what to do.");

  private static final JsonMapping<MountComparisons> COMPARISONS =
      JsonMapping.of(
              MountComparisons.class, "MountComparisons", "The syncs of a mount in the last day.")
          .time(
              "since",
              "The start of the period. It is less than a day ago if the mount or a master is younger.")
          .has("total", INTEGER, "Comparisons with the store.")
          .has("changed", INTEGER, "Those that found an unreported outside change.")
          .has(
              "avoidableRequests",
              INTEGER,
              "Requests that a cache without expiry would have saved.");

  private static final JsonMapping<MountState> STATE =
      JsonMapping.of(MountState.class, "MountState", "How a mount syncs, its size and its balance.")
          .has("exact", BOOLEAN, "Whether each read checks the store. Otherwise the mount caches.")
          .has(
              "sources",
              STRING.array(),
              "How it learns of outside changes. Empty if it never does.")
          .optional("files", INTEGER, "Loaded files. Absent if the caller may not count them.")
          .from(state -> setIf(state.hasSize(), state.getSize().getFiles()))
          .optional("directories", INTEGER, "Loaded directories.")
          .from(state -> setIf(state.hasSize(), state.getSize().getDirectories()))
          .optional("bytes", INTEGER, "The size of the loaded files.")
          .from(state -> setIf(state.hasSize(), state.getSize().getBytes()))
          .has("loaded", BOOLEAN, "Whether the whole mount has been loaded.")
          .time("synced", "When the whole mount was last compared with its store.")
          .optional(
              "lagMillis", INTEGER, "How long the oldest reported change has waited for its sync.")
          .optional("comparisons", COMPARISONS, "Absent if `balance` is.")
          .optional("balance", BALANCE, "Absent if the other masters responded too slowly.");

  private static final JsonMapping<GatewayInfo> GATEWAY =
      JsonMapping.of(
              GatewayInfo.class,
              "Gateway",
              "An S3 gateway that has announced itself in the last 5 minutes.")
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

  private static final JsonMapping<MountEntry> MOUNT =
      JsonMapping.of(MountEntry.class, "Mount", "A mounted store.")
          .has("path", STRING, "The mount point.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("storeType", STRING, "The scheme of the store's URI.")
          .optional("storeKind", STRING, "`object-store` or `file-system`.")
          .from(mount -> name(mount.getStoreKind()))
          .has("writable", BOOLEAN, "Whether operations may change the store.")
          .has("shared", BOOLEAN, "Whether the store path may overlap another mount's.")
          .has("options", STRING_MAP, "The mount options. Secrets are masked.")
          .from(MountJson::options)
          .has("mountId", INTEGER, "The id of the mount.")
          .optional(
              "rootIdentity",
              STRING,
              "What identifies the store's root, so that a replaced root is detected.")
          .optional(
              "storePlace",
              STRING,
              "The location of the store's root, by a name that is the same in all clusters.")
          .optional(
              "condition",
              STRING,
              "What is wrong, such as INACTIVE, and why. Absent for a healthy mount.")
          .optional("events", EVENTS, "Set if the mount receives store events.")
          .optional("state", STATE, "With `state`.");

  private static final JsonMapping<MountCheck> CHECK =
      JsonMapping.of(MountCheck.class, "MountCheck", "One check of a store.")
          .has("name", STRING, "What was checked, such as `listing` or `s3:PutObject`.")
          .has("status", STRING, "`OK`, `WARNING`, `FAILED` or `SKIPPED`.")
          .has("detail", STRING, "What the check has seen, or why it did not run.")
          .optional("remedy", STRING, "What to do.")
          .optional("master", STRING, "The master that the check is about.");

  private static final JsonMapping<CheckedMaster> CHECKED_MASTER =
      JsonMapping.of(CheckedMaster.class, "CheckedMaster", "The result of one master.")
          .has("name", STRING, "The master's name.")
          .has(
              "status",
              STRING,
              "The worst status of its checks, or `SKIPPED` if it was not checked.");

  private static final JsonMapping<MountCheckReport> CHECKED =
      JsonMapping.of(MountCheckReport.class, "MountChecks", "The response without `policyOnly`.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("passed", BOOLEAN, "Whether no check has failed.")
          .array(
              "checks",
              CHECK,
              "The leader's checks in order, and then the other masters' warnings and failures that differ.")
          .array("masters", CHECKED_MASTER, "Every master, the leader first.");

  private static final JsonMapping<MountCheckReport> ACCESS_POLICY =
      JsonMapping.of(MountCheckReport.class, "MountAccessPolicy", "The response with `policyOnly`.")
          .has("storeUri", STRING, "The URI of the store.")
          .has("policy", STRING, "The IAM policy, as JSON text.");

  public static final Schema MOUNT_SCHEMA = MOUNT.schema();
  public static final Schema GATEWAY_SCHEMA = GATEWAY.schema();
  public static final Schema CHECKED_SCHEMA = CHECKED.schema();
  public static final Schema ACCESS_POLICY_SCHEMA = ACCESS_POLICY.schema();

  private MountJson() {}

  public static Json of(MountEntry mount) {
    return MOUNT.toJson(mount);
  }

  public static Json of(GatewayInfo gateway) {
    return GATEWAY.toJson(gateway);
  }

  /** The checks of a mount, or its policy if only that was requested. */
  public static Json of(MountCheckReport report) {
    return (report.getPolicy().isEmpty() ? CHECKED : ACCESS_POLICY).toJson(report);
  }

  private static Map<String, String> options(MountEntry mount) {
    Map<String, String> options = new LinkedHashMap<>();
    mount.getOptionsList().forEach(option -> options.put(option.getName(), option.getValue()));
    return options;
  }

  private static String name(MountEntry.StoreKind kind) {
    return switch (kind) {
      case FILE_SYSTEM -> "file-system";
      case OBJECT_STORE -> "object-store";
      default -> "";
    };
  }
}
