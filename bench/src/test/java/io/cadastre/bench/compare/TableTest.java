package io.cadastre.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.bench.compare.Results.Sample;
import io.cadastre.bench.report.Figure;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class TableTest {
  private static final String CROWD = "HTTP: stat on a mount, 2,000 connections";

  @Test
  void showsMediansAndRatiosAndNoFigureForWrongResults() {
    Results ours =
        results(
            "Ours",
            sample("create", 9_000, 0),
            sample("create", 1_000, 0),
            sample("create", 3_000, 0),
            sample("mkdir", 500, 0),
            sample(CROWD, 700, 0));
    Results peer =
        results(
            "Peer", sample("create", 2_000, 0), sample("mkdir", 100, 0), sample("mkdir", 900, 1));

    List<Workload> rows = Workload.matching(Pattern.compile("^create$|^mkdir|connections"));

    assertThat(Table.of(rows, ours, List.of(peer)))
        .isEqualTo(
            """
            | Workload | Ours, per second | p99, ms | CPU, µs | Peer | Ratio |
            |---|---:|---:|---:|---:|---:|
            | HTTP: stat on a mount, 2,000 connections | 700 | 2.5 | 60 |  |  |
            | create | 3,000 | 2.5 | 60 | 2,000 | 1.5 |
            | mkdir | 500 | 2.5 | 60 | failed |  |

            - **Ours** warmed up for 90 s. After that, its JIT compilers used 4% of its servers' CPU time.
              - With 2,000 HTTP connections, it served 700 requests, refused 5, and dropped 6 connections.
            - **Peer** warmed up for 90 s. After that, its JIT compilers used 4% of its servers' CPU time.
            """);
  }

  private static Results results(String name, Sample... samples) {
    return new Results(name, List.of(), Duration.ofSeconds(90), 0.04, 0, List.of(samples));
  }

  private static Sample sample(String workload, int rate, int errors) {
    return new Sample(
        new Figure(
            workload, 128, 1, "operations", rate, errors, 1, rate, 0, 2_500, 0, 30, 20, 10, 0),
        5,
        6);
  }
}
