package io.cadastre.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.api.proto.SyncSchedule;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.json.DifferenceJson;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.LoadJson;
import io.cadastre.core.json.MountJson;
import io.cadastre.core.json.QuorumJson;
import io.cadastre.core.json.RunningChangeJson;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.json.TopJson;
import io.cadastre.ufs.spi.RequestCause;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes the objects inside HTTP responses from messages in which every field is set. This
 * covers the fields that a healthy master omits, such as the error of a load.
 */
final class JsonExamples {
  /** The schemas that describe each example in the OpenAPI document. */
  private static final Map<String, List<String>> SCHEMAS =
      Map.of(
          "status", List.of("Entry", "Status"),
          "load", List.of("Load"),
          "running change", List.of("RunningChange"),
          "schedule", List.of("Schedule"),
          "suspect", List.of("SuspectMount"),
          "mount", List.of("Mount"),
          "quorum", List.of("Quorum"),
          "top", List.of("Top"),
          "difference", List.of("Difference"),
          "diff summary", List.of("DiffEnd"));

  private JsonExamples() {}

  static void addTo(HttpApi api, ResponseSchemas schemas) {
    Map<String, Json> objects =
        Map.of(
            "status", StatusJson.of(full(FileStatus.newBuilder()).build(), "/path"),
            "load", LoadJson.of(full(LoadTask.newBuilder()).build()),
            "running change", RunningChangeJson.of(full(RunningChange.newBuilder()).build()),
            "schedule", LoadJson.of(full(SyncSchedule.newBuilder()).build()),
            "suspect", LoadJson.suspect(full(MountEntry.newBuilder()).build()),
            "mount", MountJson.of(mount()),
            "quorum", QuorumJson.of(full(QuorumInfo.newBuilder()).build()),
            "top", TopJson.of(full(TopReport.newBuilder()).build()),
            "difference",
                DifferenceJson.of(
                    full(Difference.newBuilder()).setKind(Difference.Kind.CHANGED).build()),
            "diff summary",
                DifferenceJson.summary(
                    "/path", 1, full(LoadMetadataProgress.newBuilder()).build()));
    objects.forEach((name, json) -> api.addFields("object " + name, "has ", json.toString()));
    objects.forEach((name, json) ->
        SCHEMAS.get(name).forEach(schema -> schemas.checkPart(schema, json.toString())));
    addStatusWithAcl(api, schemas);
    String gateway = MountJson.of(full(GatewayInfo.newBuilder()).build()).toString();
    api.addFields("object gateway", "has ", gateway);
    schemas.checkPart("Gateway", gateway);
  }

  private static MountEntry mount() {
    MountEntry.Builder mount = full(MountEntry.newBuilder());
    MountRequests.Builder requests =
        mount.getStateBuilder().getBalanceBuilder().getTotalBuilder().clearSent();
    Stream.of(RequestCause.values()).forEach(cause -> requests.putSent(cause.label(), 1));
    return mount.build();
  }

  /** A status has either an ACL or the reason why it has none, so this is a second example. */
  private static void addStatusWithAcl(HttpApi api, ResponseSchemas schemas) {
    InodeAcl acl =
        InodeAcl.newBuilder().addEntries("user:carol:r-x").addEntries("group::---").build();
    String json =
        StatusJson.of(full(FileStatus.newBuilder()).setAcl(acl).build(), "/path").toString();
    api.addFields("object status", "has ", json);
    SCHEMAS.get("status").forEach(schema -> schemas.checkPart(schema, json));
  }

  private static <B extends Message.Builder> B full(B message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.isRepeated()) {
        message.addRepeatedField(field, value(message, field));
      } else {
        message.setField(field, value(message, field));
      }
    }
    return message;
  }

  private static Object value(Message.Builder message, FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> true;
      case INT -> 1;
      case LONG -> 1L;
      case FLOAT -> 0.5f;
      case DOUBLE -> 0.5;
      case STRING -> "example";
      case BYTE_STRING -> ByteString.copyFromUtf8("example");
      case ENUM -> field.getEnumType().getValues().get(1);
      case MESSAGE -> full(message.newBuilderForField(field)).build();
    };
  }
}
