package io.cadastre.core.json;

import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MountBalance;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.core.api.proto.MountCheckReport;
import io.cadastre.core.api.proto.MountComparisons;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.api.proto.MountState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A mount as JSON. */
public final class MountJson {
  private MountJson() {}

  public static Json of(MountEntry mount) {
    Map<String, String> options = new LinkedHashMap<>();
    for (MountOption option : mount.getOptionsList()) {
      options.put(option.getName(), option.getValue());
    }
    Json json =
        Json.object()
            .put("path", mount.getPath())
            .put("storeUri", mount.getStoreUri())
            .put("storeType", mount.getStoreType())
            .putIfPresent("storeKind", name(mount.getStoreKind()))
            .put("writable", mount.getWritable())
            .put("shared", mount.getShared())
            .put("options", options)
            .put("mountId", mount.getMountId())
            .putIfPresent("rootIdentity", mount.getRootIdentity())
            .putIfPresent("storePlace", mount.getStorePlace())
            .putIfPresent("condition", mount.getCondition());
    if (mount.hasEvents()) {
      json.put("events", of(mount.getEvents()));
    }
    if (mount.hasState()) {
      json.put("state", of(mount.getState()));
    }
    return json;
  }

  private static String name(MountEntry.StoreKind kind) {
    return switch (kind) {
      case FILE_SYSTEM -> "file-system";
      case OBJECT_STORE -> "object-store";
      default -> "";
    };
  }

  public static Json of(GatewayInfo gateway) {
    return Json.object()
        .put("url", gateway.getUrl())
        .put("user", gateway.getUser())
        .put("version", gateway.getVersion())
        .put("store", gateway.getStore())
        .time("started", gateway.getStartedMillis())
        .time("seen", gateway.getSeenMillis())
        .put("requests", gateway.getRequests())
        .put("pagesServed", gateway.getPagesServed())
        .put("pagesForwarded", gateway.getPagesForwarded());
  }

  private static Json of(MountState state) {
    Json json = Json.object().put("exact", state.getExact()).put("sources", state.getSourcesList());
    if (state.hasSize()) {
      json.put("files", state.getSize().getFiles())
          .put("directories", state.getSize().getDirectories())
          .put("bytes", state.getSize().getBytes());
    }
    json.put("loaded", state.getLoaded()).time("synced", state.getSyncedMillis());
    if (state.hasLagMillis()) {
      json.put("lagMillis", state.getLagMillis());
    }
    if (state.hasComparisons()) {
      json.put("comparisons", of(state.getComparisons()));
    }
    return state.hasBalance() ? json.put("balance", of(state.getBalance())) : json;
  }

  private static Json of(MountComparisons comparisons) {
    return Json.object()
        .time("since", comparisons.getSinceMillis())
        .put("total", comparisons.getTotal())
        .put("changed", comparisons.getChanged())
        .put("avoidableRequests", comparisons.getAvoidableRequests());
  }

  private static Json of(MountBalance balance) {
    MountRequests total = balance.getTotal();
    return Json.object()
        .time("since", balance.getSinceMillis())
        .put("listings", total.getListings())
        .put("lookups", total.getLookups())
        .put("saved", total.getSaved())
        .put("sent", new TreeMap<>(total.getSentMap()))
        .put("cost", balance.getCost())
        .put("periodMillis", balance.getPeriodMillis())
        .put("savedByPeriod", balance.getSavedByPeriodList())
        .put("costByPeriod", balance.getCostByPeriodList())
        .putIfPresent("warning", balance.getWarning());
  }

  /** The checks of a mount, or its policy if only that was requested. */
  public static Json of(MountCheckReport report) {
    Json json = Json.object().put("storeUri", report.getStoreUri());
    return report.getPolicy().isEmpty()
        ? json.put("passed", report.getPassed())
            .putAll("checks", report.getChecksList(), MountJson::check)
            .putAll(
                "masters",
                report.getMastersList(),
                master ->
                    Json.object().put("name", master.getName()).put("status", master.getStatus()))
        : json.put("policy", report.getPolicy());
  }

  private static Json check(MountCheck check) {
    return Json.object()
        .put("name", check.getName())
        .put("status", check.getStatus())
        .put("detail", check.getDetail())
        .putIfPresent("remedy", check.getRemedy())
        .putIfPresent("master", check.getMaster());
  }

  private static Json of(MountEvents events) {
    Json json =
        Json.object()
            .put("source", events.getSource())
            .putIfPresent("state", events.getState())
            .time("read", events.getReadMillis())
            .time("delivered", events.getDeliveredMillis())
            .put("changes", events.getChanges())
            .put("missed", events.getMissed())
            .put("gaps", events.getGaps());
    return events.getGaps() == 0
        ? json
        : json.time("lastGap", events.getGapMillis()).put("gapReason", events.getGapReason());
  }
}
