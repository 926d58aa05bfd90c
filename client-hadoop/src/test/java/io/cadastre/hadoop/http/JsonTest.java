package io.cadastre.hadoop.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  @Test
  void valuesKeepTheirTypesAndNullMembersAreLeftOut() throws IOException {
    Map<String, ?> members =
        Map.of("text", "\"\n", "size", 1L, "rate", 0.5, "all", List.of(true, Map.of("a", "b")));

    assertThat(Json.read(Json.write(members))).isEqualTo(members);
    assertThat(Json.write(Collections.singletonMap("owner", null))).isEqualTo("{}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "<html>", "{\"a\":1", "{\"a\":[1", "{\"a\":", "{}{}"})
  void anythingButOneWholeObjectIsQuotedInAnError(String text) {
    assertThatThrownBy(() -> Json.read(text))
        .isInstanceOf(IOException.class)
        .hasMessage("Expected a JSON object, got: " + text);
  }
}
