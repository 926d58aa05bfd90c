package io.cadastre.cli.readonly;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.ReadOnlyControl;
import io.cadastre.core.api.proto.ReadOnlyStatus;
import io.cadastre.core.json.Json;

/** Prints the state of the read-only switch, as text or as JSON. */
record StatusPrinter(CliContext context) {
  void waiting(ReadOnlyStatus status) {
    if (!context.json()) {
      context
          .output()
          .progressAnywhere("Waiting for changes in progress: " + status.getFinishingChanges());
    }
  }

  void print(ReadOnlyControl.Switched switched) {
    if (context.json()) {
      context.output().json(json(switched.status()).put("changed", switched.changed()));
    } else {
      context.output().clearProgress();
      text(switched.status(), switched.changed() ? "is now" : "was already");
    }
  }

  void print(ReadOnlyStatus status) {
    if (context.json()) {
      context.output().json(json(status));
    } else {
      text(status, "is");
    }
  }

  private static Json json(ReadOnlyStatus status) {
    Json json = Json.object().put("readOnly", status.getOn());
    if (status.getChangedMillis() != 0) {
      json.put("user", status.getUser()).time("since", status.getChangedMillis());
    }
    return json.putIfPresent("reason", status.getReason())
        .put("finishingChanges", status.getFinishingChanges())
        .put("pausedChanges", status.getPausedChanges());
  }

  private void text(ReadOnlyStatus status, String verb) {
    Output output = context.output();
    output.line("The cluster " + verb + (status.getOn() ? " read-only." : " writable."));
    if (status.getChangedMillis() != 0) {
      output.line(
          "Since:   " + TimeText.full(status.getChangedMillis(), context.environment().zone()));
      output.line("Set by:  " + ListingFormat.field(status.getUser()));
    }
    if (!status.getReason().isEmpty()) {
      output.line("Reason:  " + ListingFormat.field(status.getReason()));
    }
    if (status.getFinishingChanges() > 0) {
      output.line("Earlier changes that may still commit: " + status.getFinishingChanges());
    }
    if (status.getPausedChanges() > 0) {
      output.line(
          "Paused renames and deletes: "
              + status.getPausedChanges()
              + ". They resume with `cadastre read-only off`. List them with `cadastre fs tasks`,"
              + " and stop one with `cadastre fs cancel PATH`.");
    }
  }
}
