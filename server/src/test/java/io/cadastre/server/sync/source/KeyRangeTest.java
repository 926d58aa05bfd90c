package io.cadastre.server.sync.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRangeTest {
  @Test
  void aUnionMergesRangesThatOverlapAndKeepsThoseThatOnlyTouch() {
    assertThat(
            KeyRange.union(
                List.of(
                    new KeyRange("", "a"),
                    new KeyRange("a", "b/x"),
                    new KeyRange("b/y", "b/z"),
                    new KeyRange("d/x", null),
                    KeyRange.around(List.of("b")),
                    KeyRange.around(List.of("d")),
                    KeyRange.around(List.of("e")))))
        .containsExactly(new KeyRange("", "a"), new KeyRange("a", "b0"), new KeyRange("d.~", null));
  }
}
