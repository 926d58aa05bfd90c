package io.cadastre.core.json;

import static io.cadastre.core.json.JsonMapping.setIf;
import static io.cadastre.core.json.Schema.Type.STRING;

import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.inode.proto.InodeKind;
import java.util.Locale;

/** What differs between the namespace and a store, as JSON. */
public final class DifferenceJson {
  private static final JsonMapping<Difference.Field> DIFFERENT_FIELD =
      JsonMapping.of(Difference.Field.class, "DifferentField", "An attribute that differs.")
          .has(
              "name",
              STRING,
              "The attribute: size, modified, owner, group, mode, fingerprint or link target.")
          .has("inNamespace", STRING, "Its value in the namespace.")
          .has("inStore", STRING, "Its value in the store.");

  private static final JsonMapping<Difference> DIFFERENCE =
      JsonMapping.of(
              Difference.class,
              "Difference",
              "A path that differs between the namespace and the store.")
          .has("difference", STRING, "ONLY_IN_STORE, ONLY_IN_NAMESPACE, CHANGED or OTHER_KIND.")
          .from(Difference::getKind)
          .has("path", STRING, "The path.")
          .nullable("inNamespace", STRING, "Its type in the namespace; null if it is not there.")
          .from(
              it -> setIf(it.getKind() != Difference.Kind.ONLY_IN_STORE, kind(it.getInNamespace())))
          .nullable("inStore", STRING, "Its type in the store; null if it is not there.")
          .from(
              it -> setIf(it.getKind() != Difference.Kind.ONLY_IN_NAMESPACE, kind(it.getInStore())))
          .array("fields", DIFFERENT_FIELD, "For CHANGED: the attributes that differ.");

  public static final Schema SCHEMA = DIFFERENCE.schema();

  private DifferenceJson() {}

  public static Json of(Difference difference) {
    return DIFFERENCE.toJson(difference);
  }

  /** The line after all differences. */
  public static Json summary(String path, long count, LoadMetadataProgress end) {
    return Json.object()
        .put("path", path)
        .put("differences", count)
        .put("directories", end.getDirectories())
        .put("files", end.getFiles())
        .put("failed", end.getFailed())
        .put("elapsedMillis", end.getElapsedMillis())
        .putAll("failures", end.getFailuresList(), LoadJson::of);
  }

  private static String kind(InodeKind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
