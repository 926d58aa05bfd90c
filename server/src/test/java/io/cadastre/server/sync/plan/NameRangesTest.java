package io.cadastre.server.sync.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameRangesTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # pattern of group and number, names in a group, start, length
          f%d%04d,                       300,              '',    950
          part-%d%04d,                   300,              '',    950
          g%d-%04d,                      300,              '',    900
          g%d-%04d,                      600,              '',    600
          g%d-%04d,                      960,              '',    950
          g%d-%04d,                      2000,             '',    950
          part-%d-%04d,                  300,              part-, 900
          part-%d-%04d,                  300,              '',    900
          """)
  void aRangeEndsBeforeAGroupOnlyIfThatSavesRequests(
      String pattern, int group, String start, int length) {
    List<String> page =
        IntStream.range(0, 1_000).mapToObj(i -> pattern.formatted(i / group, i % group)).toList();

    assertThat(NameRanges.length(start, page)).isEqualTo(length);
  }
}
