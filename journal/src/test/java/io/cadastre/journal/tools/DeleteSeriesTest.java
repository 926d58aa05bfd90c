package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.record.Records;
import org.junit.jupiter.api.Test;

class DeleteSeriesTest {
  private static final long TOP = 2;
  private static final long SUB = 3;
  private static final long FILE = 4;
  private static final long PAUSE = DeleteSeries.MAX_PAUSE_MILLIS;

  private final DeleteSeries series = new DeleteSeries();
  private long index;

  /** Returns the index at which the series of this delete began. The first index is 1. */
  private long delete(long parentId, long id, String user, long millis) {
    DeleteSeries.Span operation = new DeleteSeries.Span(user, ++index, millis, millis);
    series.apply(Records.delete(parentId, "name", id, millis), operation);
    return series.extended(parentId, operation).beginIndex();
  }

  @Test
  void aPauseOrAnotherUserBeginsANewSeries() {
    delete(TOP, FILE, "ann", 0);

    assertThat(delete(TOP, FILE, "ann", PAUSE)).isEqualTo(1);
    assertThat(delete(TOP, FILE, "ann", 2 * PAUSE + 1)).isEqualTo(3);
    assertThat(delete(TOP, FILE, "bob", 2 * PAUSE + 1)).isEqualTo(4);
  }

  @Test
  void emptyingALargeSubdirectoryIsNotAPause() {
    delete(TOP, FILE, "ann", 0);
    delete(SUB, FILE, "ann", PAUSE);
    delete(SUB, FILE, "ann", 2 * PAUSE);

    assertThat(delete(TOP, SUB, "ann", 3 * PAUSE)).isEqualTo(1);
  }
}
