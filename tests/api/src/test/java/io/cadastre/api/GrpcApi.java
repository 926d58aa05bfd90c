package io.cadastre.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.util.Collection;
import java.util.Locale;

/**
 * Describes protobuf files. Names count as well as numbers, because the generated classes are part
 * of the Java API.
 */
final class GrpcApi {
  private final Description description = new Description();

  private GrpcApi() {}

  static Description of(Collection<FileDescriptor> files) {
    GrpcApi api = new GrpcApi();
    for (FileDescriptor file : files) {
      file.getServices().forEach(api::describeService);
      file.getMessageTypes().forEach(api::describeMessage);
      file.getEnumTypes().forEach(api::describeEnum);
    }
    return api.description;
  }

  private void describeService(ServiceDescriptor service) {
    for (MethodDescriptor method : service.getMethods()) {
      description.offer(
          service.getFullName(),
          "rpc %s(%s%s) returns (%s%s)"
              .formatted(
                  method.getName(),
                  method.isClientStreaming() ? "stream " : "",
                  method.getInputType().getFullName(),
                  method.isServerStreaming() ? "stream " : "",
                  method.getOutputType().getFullName()));
    }
  }

  private void describeMessage(Descriptor message) {
    String subject = message.getFullName();
    description.offer(subject, "message in " + message.getFile().getOptions().getJavaPackage());
    for (FieldDescriptor field : message.getFields()) {
      description.offer(
          subject, label(field) + type(field) + " " + field.getName() + " = " + field.getNumber());
    }
    message.getNestedTypes().forEach(this::describeMessage);
    message.getEnumTypes().forEach(this::describeEnum);
  }

  private void describeEnum(EnumDescriptor type) {
    String subject = type.getFullName();
    description.offer(subject, "enum in " + type.getFile().getOptions().getJavaPackage());
    for (EnumValueDescriptor value : type.getValues()) {
      description.offer(subject, value.getName() + " = " + value.getNumber());
    }
  }

  private static String label(FieldDescriptor field) {
    if (field.getRealContainingOneof() != null) {
      return "oneof " + field.getRealContainingOneof().getName() + " ";
    }
    if (field.isRepeated()) {
      return "repeated ";
    }
    return field.hasPresence() ? "optional " : "";
  }

  private static String type(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> field.getMessageType().getFullName();
      case ENUM -> field.getEnumType().getFullName();
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }
}
