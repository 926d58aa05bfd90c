package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallRequest.OpCase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CallSpecsTest {
  @Test
  void anOperationWithoutADeclarationIsNamed() {
    List<CallSpec> specs = new ArrayList<>(CallSpecs.all());
    specs.removeIf(spec -> spec.op() == OpCase.RENAME);
    assertThatThrownBy(() -> CallSpecs.index(specs))
        .hasMessage("RENAME needs a declaration in CallSpecs");
  }

  @Test
  void anOperationWithTwoDeclarationsIsNamed() {
    List<CallSpec> specs = new ArrayList<>(CallSpecs.all());
    specs.add(CallSpecs.of(OpCase.DELETE));
    assertThatThrownBy(() -> CallSpecs.index(specs))
        .hasMessage("DELETE is declared twice in CallSpecs");
  }

  /** A declaration that was copied from another operation would read an empty message. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OP_NOT_SET")
  void anOperationIsAuditedUnderItsOwnNameAndPath(OpCase op) {
    FieldDescriptor field = CallRequest.getDescriptor().findFieldByNumber(op.getNumber());
    assertThat(CallSpecs.of(op).name()).isEqualTo(field.getName());
    FieldDescriptor path = field.getMessageType().findFieldByName("path");
    if (path != null) {
      CallRequest.Builder request = CallRequest.newBuilder();
      Message message = request.newBuilderForField(field).setField(path, "/a").build();
      assertThat(CallSpecs.of(op).subject(request.setField(field, message).build()))
          .isEqualTo("/a");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          rename { source: '/a' destination: '/b' }         | /a                | /b
          cancel_task { task_id: 7 }                        | task=7            |
          create_token { id: 't1' user: 'bob' digest: 'd' } | token=t1,user=bob |
          revoke_token { id: 't1' }                         | token=t1          |
          set_read_only { on: true }                        | read-only=on      |
          set_read_only { }                                 | read-only=off     |
          list_mounts { }                                   | ""                |
          """)
  void otherOperationsAreAuditedWithTheirSubject(String text, String subject, String destination)
      throws TextFormat.ParseException {
    CallRequest request = TextFormat.parse(text, CallRequest.class);
    assertThat(CallSpecs.of(request).subject(request)).isEqualTo(subject);
    assertThat(CallSpecs.of(request).destination(request)).isEqualTo(destination);
  }

  @Test
  void workOnFilesNeverUsesTheShareOfAdministration() {
    assertThat(Stream.of(OpCase.GET_STATUS, OpCase.COUNT, OpCase.DELETE, OpCase.START_LOAD))
        .noneMatch(op -> CallSpecs.of(op).has(CallSpec.Trait.ADMINISTRATIVE));
    assertThat(Stream.of(OpCase.CANCEL_TASK, OpCase.REVOKE_TOKEN, OpCase.SET_READ_ONLY))
        .allMatch(op -> CallSpecs.of(op).has(CallSpec.Trait.ADMINISTRATIVE));
  }
}
