package io.cadastre.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.drill.Violations.Kind;
import io.cadastre.core.error.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Histories that the drill must accept or reject. Each created file has the number of its change as
 * its inode id.
 */
class CheckedDirectoryTest {
  private final Violations violations = new Violations();
  private final CheckedDirectory directory = new CheckedDirectory("/d", violations);
  private long changes;

  @Test
  void aReadMayShowARunningChangeOrNot() {
    acknowledge(3);
    directory.nextChange();
    long first = directory.beginRead();
    long second = directory.beginRead();
    directory.endRead(first, "m1", Map.of("3", 1L, "4", 4L));
    directory.endRead(second, "m2", Map.of("3", 1L));
    assertThat(violations.descriptions()).isEmpty();
  }

  @Test
  void aReadWithoutAnAcknowledgedChangeIsStale() {
    acknowledge(3);
    read(Map.of("1", 1L));
    assertOnly(Kind.STALE_READ, "m2 listed /d as of change 2, but change 3");
  }

  @Test
  void aReadWithoutAChangeThatAnEarlierReadShowedIsStale() {
    directory.nextChange();
    read(Map.of("0", 0L, "1", 1L));
    read(Map.of("0", 0L));
    assertOnly(Kind.STALE_READ, "as of change 0, but change 1");
  }

  @Test
  void aDeletedFileThatStaysIsALostWrite() {
    acknowledge(6);
    read(Map.of("0", 0L, "6", 4L));
    read(Map.of("0", 0L, "6", 4L));
    assertOnly(Kind.LOST_WRITE, "m2 listed [0, 6], but change 6 left [6]");
  }

  @Test
  void anOldStateAtTheEndIsALostWrite() {
    acknowledge(4);
    directory.end(Map.of("3", 1L));
    assertOnly(Kind.LOST_WRITE, "change 4 left [3, 4]");
  }

  @Test
  void aRenameThatFindsNoFileShowsALostWrite() {
    acknowledge(2);
    directory.nextChange();
    directory.refused(ErrorCode.NOT_FOUND, Map.of("0", 0L));
    assertOnly(Kind.LOST_WRITE, "the leader listed [0]");
  }

  @Test
  void aChangeThatFailsOnItsOwnEffectWasRepeated() {
    directory.nextChange();
    directory.refused(ErrorCode.ALREADY_EXISTS, Map.of("0", 0L, "1", 1L));
    assertOnly(Kind.REPEATED_CHANGE, "Change 1 of /d took effect");
  }

  @Test
  void aFileThatReturnsWithAnotherInodeWasCreatedTwice() {
    acknowledge(3);
    read(Map.of("1", 77L, "3", 1L));
    assertOnly(Kind.REPEATED_CHANGE, "created twice");
  }

  @Test
  void aStateThatNoSentChangeExplainsIsRejected() {
    acknowledge(1);
    read(Map.of("3", 1L));
    assertThat(violations.isEmpty()).isFalse();
  }

  private void acknowledge(int count) {
    for (int i = 0; i < count; i++) {
      directory.nextChange();
      directory.acknowledged(++changes);
    }
  }

  private void read(Map<String, Long> entries) {
    directory.endRead(directory.beginRead(), "m2", entries);
  }

  private void assertOnly(Kind kind, String words) {
    assertThat(violations.count(kind)).isEqualTo(1);
    assertThat(violations.descriptions()).singleElement().asString().contains(words);
  }
}
