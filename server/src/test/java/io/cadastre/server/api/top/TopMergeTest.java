package io.cadastre.server.api.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest.Order;
import io.cadastre.core.api.proto.TopRow;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopMergeTest {
  private static final List<TopReport> PARTS =
      List.of(
          TopReport.newBuilder()
              .addUsers(row("local", 50, 2))
              .addUsers(row("spread", 30, 0.03))
              .addUsers(row("slow", 1, 1))
              .build(),
          TopReport.newBuilder()
              .addUsers(row("spread", 40, 0.09).toBuilder().setRefusedPerSecond(10))
              .build());

  private static TopRow row(String user, double calls, double seconds) {
    return TopRow.newBuilder()
        .setUser(user)
        .setCallsPerSecond(calls)
        .setSecondsPerSecond(seconds)
        .build();
  }

  private static TopRow first(Order order) {
    List<TopRow> rows = TopMerge.of(PARTS, order, 1).getUsersList();
    assertThat(rows).hasSize(1);
    return rows.get(0);
  }

  @Test
  void aUserWhoIsFirstOnNoMasterCanBeFirstInTheCluster() {
    assertThat(first(Order.RATE).getUser()).isEqualTo("spread");
    assertThat(first(Order.RATE).getMeanMicros()).isEqualTo(2_000);
  }

  @Test
  void eachOrderHasItsOwnMeasure() {
    assertThat(first(Order.TIME).getUser()).isEqualTo("local");
    assertThat(first(Order.LATENCY).getUser()).isEqualTo("slow");
  }
}
