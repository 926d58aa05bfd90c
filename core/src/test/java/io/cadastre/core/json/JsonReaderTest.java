package io.cadastre.core.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonReaderTest {
  @Test
  void itReadsWhatJsonWrites() {
    Json json =
        Json.object()
            .put("text", "a \"b\"\\\n\u0001\u202e é 𝄞")
            .put("number", -9_007_199_254_740_993L)
            .put("list", Arrays.asList(1L, null, true, List.of(), Map.of("a", 1.5)))
            .put("none", Json.object());
    Map<String, Object> expected = new java.util.LinkedHashMap<>();
    expected.put("text", "a \"b\"\\\n\u0001\u202e é 𝄞");
    expected.put("number", -9_007_199_254_740_993L);
    expected.put("list", Arrays.asList(1L, null, true, List.of(), Map.of("a", 1.5)));
    expected.put("none", Map.of());
    assertThat(JsonReader.read(json.toString())).isEqualTo(expected);
    assertThat(JsonReader.read(" { \"a\" : [ 1 , 2e2 ] } \n"))
        .isEqualTo(Map.of("a", List.of(1L, 200.0)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "{\"a\"}",
        "{\"a\":1,}",
        "{\"a\":1,\"a\":2}",
        "[1 2]",
        "[1,]",
        "tru",
        "01",
        "1.",
        "-",
        "\"a",
        "\"\\x\"",
        "\"\\u12\"",
        "\"a\nb\"",
        "1 1",
        "TRUE",
        "'a'",
        "{a:1}",
        "[1;2]",
        "[,1]",
        "1 // comment",
        "\"\\'\"",
        "\ufeff{}",
        "{\"a\":null,\"a\":null}",
        "NaN",
        "\"Jos\\udce9\"",
        "[\"x\\ud83dy\"]",
        "\"\\ude00\\ud83d\"",
        "{\"\\udce9\":1}",
        "[+1]",
        "[1}"
      })
  void whatIsNoJsonIsRefused(String text) {
    assertThatThrownBy(() -> JsonReader.read(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("invalid JSON at character")
        .hasMessageNotContainingAny("Feature", "Source");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"path":          | 9
          [1 2]             | 4
          [12               | 4
          [12x]             | 4
          [1,]              | 4
          [0, 0123]         | 6
          {"a" 1}           | 6
          {"a":1,}          | 8
          {"a":1,"a":2}     | 11
          {"a":1,"a":"b"}   | 11
          {} x              | 4
          """)
  void anErrorNamesItsPosition(String text, int position) {
    assertThatThrownBy(() -> JsonReader.read(text))
        .hasMessageContaining("at character " + position + ":");
  }

  @Test
  void sixtyFourLevelsAreTheLimit() {
    assertThat(JsonReader.read("[".repeat(64) + "]".repeat(64))).isInstanceOf(List.class);
    assertThatThrownBy(() -> JsonReader.read("[".repeat(65) + "]".repeat(65)))
        .hasMessageContaining("at character 66:");
  }

  @Test
  void noNumberOfLevelsEndsTheStack() {
    assertThatThrownBy(() -> JsonReader.read("[".repeat(1_000_000)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
