package io.cadastre.core.json;

import static io.cadastre.core.json.Schema.Type.INTEGER;
import static io.cadastre.core.json.Schema.Type.STRING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.QuorumMember;
import org.junit.jupiter.api.Test;

final class JsonMappingTest {
  private final JsonMapping<QuorumMember> mapping = JsonMapping.part(QuorumMember.class);

  @Test
  void zeroAndEmptyAreUnsetUnlessTheFieldIsAlwaysPresent() {
    mapping
        .has("matchIndex", INTEGER, "")
        .nullable("commitIndex", INTEGER, "")
        .optional("version", STRING, "");

    assertThat(mapping.toJson(QuorumMember.getDefaultInstance()))
        .hasToString("{\"matchIndex\":0,\"commitIndex\":null}");
  }

  @Test
  void aFieldWithExplicitPresenceCanBeZero() {
    mapping.optional("behindEntries", INTEGER, "").optional("behindMillis", INTEGER, "");

    assertThat(mapping.toJson(QuorumMember.newBuilder().setBehindEntries(0).build()))
        .hasToString("{\"behindEntries\":0}");
  }

  @Test
  void aFieldWithoutAGetterNeedsASource() {
    QuorumMember member = QuorumMember.newBuilder().setNode("m1").build();
    mapping.has("name", STRING, "");

    assertThatThrownBy(() -> mapping.toJson(member)).hasMessageContaining("no getter for name");
    assertThat(mapping.from(QuorumMember::getNode).toJson(member)).hasToString("{\"name\":\"m1\"}");
  }
}
