package io.cadastre.journal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.journal.store.WriteLeaseRow.Writer;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class WriteLeaseRowTest {
  /** As format level 14 stores it. */
  private static final String STORED =
      "03 00000002 0000000000000009 00000001 00000001 00000001 62 00000001 0000000000000005 00000180 6b";

  @Test
  void aRowWithWritersKeepsItsBytes() {
    WriteLeaseRow row =
        WriteLeaseRow.NONE.begun("", 0600, 8, 4).begun("b", 0600, 9, 5).plusKeyLeases(1, "k");
    byte[] stored = HexFormat.of().parseHex(STORED.replace(" ", ""));

    assertThat(row.encode()).isEqualTo(stored);
    assertThat(WriteLeaseRow.decode(stored)).isEqualTo(row);
    assertThatThrownBy(() -> WriteLeaseRow.decode(Arrays.copyOf(stored, 24)))
        .hasMessageContaining("truncated");
  }

  @Test
  void anEndTakesOnlyAnUploadOfItsUser() {
    WriteLeaseRow row =
        WriteLeaseRow.NONE.begun("a", 0600, 1, 1).begun("b", 0600, 2, 2).begun("a", 0600, 3, 3);

    assertThat(row.ended("c")).isEqualTo(row);
    assertThat(row.ended("b").named()).containsExactly(new Writer("a", 2, 3, 0600));
    assertThat(row.ended("a").ended("a").named()).containsExactly(new Writer("b", 1, 2, 0600));
  }

  @Test
  void anEndWithoutAUserPrefersAnUploadFromAnEarlierLevel() {
    WriteLeaseRow row = WriteLeaseRow.NONE.begun("", 0600, 1, 1).begun("a", 0600, 2, 2);

    assertThat(row.ended("").named()).containsExactly(new Writer("a", 1, 2, 0600));
    assertThat(row.ended("").ended("").ended("").writers()).isZero();
  }
}
