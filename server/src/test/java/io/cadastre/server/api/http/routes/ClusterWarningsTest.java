package io.cadastre.server.api.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterWarningsTest {
  private final ManualTimeSource time = new ManualTimeSource(0);
  private final List<String> requested = new ArrayList<>();
  private final CompletableFuture<Report> frozen = new CompletableFuture<>();
  private final Map<String, CompletableFuture<Report>> others =
      Map.of("m1", CompletableFuture.completedFuture(report("both", "leader")), "m3", frozen);
  private final ClusterWarnings warnings =
      new ClusterWarnings(
          "m2",
          () -> report("both"),
          () -> List.of("m1", "m2", "m3"),
          name -> {
            requested.add(name);
            return others.get(name);
          },
          time);

  private static Report report(String... texts) {
    Report.Builder report =
        Report.newBuilder().addLines(ReportLine.newBuilder().setSection("disk").setValue("7"));
    for (String text : texts) {
      report.addLines(ReportLine.newBuilder().setSection("warnings").setValue(text));
    }
    return report.build();
  }

  @Test
  void eachWarningNamesItsMastersAndASilentMasterIsNamed() {
    frozen.completeExceptionally(new MetadataException(ErrorCode.UNAVAILABLE, "down"));

    assertThat(
            new String(warnings.json().join(), StandardCharsets.UTF_8).replace('"', '\'').strip())
        .isEqualTo(
            "{'warnings':[{'masters':['m1','m2'],'text':'both'},{'masters':['m1'],'text':'leader'}],"
                + "'unknown':{'m3':'down'}}");
  }

  @Test
  void callersShareACollectionUntilItIsCompleteAndOld() {
    CompletableFuture<byte[]> first = warnings.json();
    time.advance(Duration.ofMinutes(1));
    assertThat(warnings.json()).isSameAs(first).isNotDone();

    frozen.complete(report());
    assertThat(warnings.json()).isNotSameAs(first).isSameAs(warnings.json());
    assertThat(requested).containsExactly("m1", "m3", "m1", "m3");
  }
}
