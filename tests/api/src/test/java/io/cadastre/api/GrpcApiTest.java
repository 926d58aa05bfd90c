package io.cadastre.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.GeneratedFile;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients and masters of a release still understand this version's messages. */
class GrpcApiTest {
  private static final List<String> PACKAGES =
      List.of("io.cadastre.core.api.proto", "io.cadastre.core.inode.proto");

  /** An API to break. */
  private static final String SAMPLE =
      """
      name: "sample.proto" syntax: "proto3"
      service { name: "Files" method { name: "Stat" input_type: "Row" output_type: "Row" } }
      message_type {
        name: "Row"
        field { name: "size" number: 1 type: TYPE_INT64 }
        enum_type { name: "Kind" value { name: "FILE" number: 0 } value { name: "LINK" number: 2 } }
      }
      """;

  @Test
  void theServicesAndMessagesOfEveryReleaseAreKept() throws Exception {
    List<FileDescriptor> files = new ArrayList<>();
    for (Class<?> type : Packages.classesOf(PACKAGES)) {
      if (GeneratedFile.class.isAssignableFrom(type)) {
        files.add((FileDescriptor) type.getMethod("getDescriptor").invoke(null));
      }
    }
    Releases.assertCompatible("grpc", GrpcApi.of(files));
  }

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Stat        | Status                            | Files: rpc Stat(Row) returns (Row)
          output_type | server_streaming: true output_type | Files: rpc Stat(Row) returns (Row)
          size        | length                            | Row: int64 size = 1
          number: 1   | number: 3                         | Row: int64 size = 1
          TYPE_INT64  | TYPE_SINT64                       | Row: int64 size = 1
          TYPE_INT64  | TYPE_INT64 label: LABEL_REPEATED  | Row: int64 size = 1
          number: 2   | number: 3                         | Row.Kind: LINK = 2
          """)
  void aBreakIsReported(String old, String changed, String report) throws Exception {
    assertThat(describe(SAMPLE.replace(old, changed)).breaksOf(describe(SAMPLE)))
        .containsExactly("removed or changed: " + report);
  }

  @Test
  void aNewFieldIsAllowed() throws Exception {
    String changed =
        SAMPLE.replace("enum_type", "field { name: 'id' number: 2 type: TYPE_INT64 } enum_type");
    assertThat(describe(changed).breaksOf(describe(SAMPLE))).isEmpty();
  }

  private static Description describe(String file) throws Exception {
    FileDescriptorProto parsed = TextFormat.parse(file, FileDescriptorProto.class);
    return GrpcApi.of(List.of(FileDescriptor.buildFrom(parsed, new FileDescriptor[0])));
  }
}
