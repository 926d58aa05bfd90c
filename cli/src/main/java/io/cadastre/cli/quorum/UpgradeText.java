package io.cadastre.cli.quorum;

import io.cadastre.cli.format.TimeText;
import io.cadastre.core.api.proto.UpgradeStatus;
import io.cadastre.core.json.Json;
import java.util.List;

/** Says to which release a cluster can return, and for how long. */
final class UpgradeText {
  private UpgradeText() {}

  static boolean isPending(UpgradeStatus status) {
    return status.getLevel() < status.getSupportedLevel();
  }

  /** Empty unless the upgrade can be undone. */
  static List<String> lines(UpgradeStatus status) {
    if (!isPending(status)) {
      return List.of();
    }
    String rise =
        status.getRaiseInMillis() == 0
            ? "within seconds"
            : "in " + TimeText.elapsed(status.getRaiseInMillis());
    return List.of(
        "The cluster can still return to release "
            + status.getOldestRelease()
            + ". Its format level "
            + status.getLevel()
            + (status.hasRaiseInMillis()
                ? " rises " + rise
                : " stays while " + status.getObstacle())
            + ".",
        "Some features and fixes wait for level "
            + status.getSupportedLevel()
            + "; see the changelog. `cadastre quorum finalize-upgrade` raises the level.");
  }

  static Json json(UpgradeStatus status) {
    return Json.object()
        .put("formatLevel", status.getLevel())
        .put("supportedFormatLevel", status.getSupportedLevel())
        .put("oldestRelease", status.getOldestRelease())
        .put("raiseInMillis", status.hasRaiseInMillis() ? status.getRaiseInMillis() : null)
        .putIfPresent("obstacle", status.getObstacle());
  }
}
