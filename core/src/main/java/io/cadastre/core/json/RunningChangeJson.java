package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.RunningChange;

/** A rename or recursive delete that is running in a store, as JSON. */
public final class RunningChangeJson {
  private static final JsonMapping<RunningChange> CHANGE =
      JsonMapping.of(
              RunningChange.class,
              "RunningChange",
              "A rename or recursive delete that is running in a store.")
          .has("type", STRING, "`rename` or `delete`.")
          .from(change -> change.getDestination().isEmpty() ? "delete" : "rename")
          .has("path", STRING, "What is renamed or deleted.")
          .optional("destination", STRING, "The destination of a rename.")
          .has("user", STRING, "Who started it.")
          .time("started", "When it started.")
          .from(RunningChange::getStartMillis)
          .has("phase", STRING, "CHECKING, COPYING, DELETING or UNDOING.")
          .has("entries", INTEGER, "The entries that are done in this phase.")
          .has("copiedBytes", INTEGER, "The bytes that a rename has copied.")
          .has("progress", STRING, "The progress as text, with the reason if the change waits.")
          .optional("cancelledBy", STRING, "Who has asked to cancel it.");

  public static final Schema SCHEMA = CHANGE.schema();

  private RunningChangeJson() {}

  public static Json of(RunningChange change) {
    return CHANGE.toJson(change);
  }
}
