package io.cadastre.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.Main;
import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.Output;
import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopRow;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class TopCommandTest {
  private static final String HOSTILE = "\u001b]0;title\u0007\n";
  private static final String HOME = "\u001b[H";

  private final List<TopRequest> requests = new CopyOnWriteArrayList<>();
  private Server master;
  @TempDir private Path home;

  /** Answers, is unavailable, answers again, and then ends the command with a refusal. */
  private final class Service extends TopServiceGrpc.TopServiceImplBase {
    @Override
    public void getTop(TopRequest request, StreamObserver<TopReport> observer) {
      requests.add(request);
      if (requests.size() % 2 == 1) {
        observer.onNext(report());
        observer.onCompleted();
      } else {
        Status status = requests.size() == 2 ? Status.UNAVAILABLE : Status.PERMISSION_DENIED;
        observer.onError(status.asRuntimeException());
      }
    }
  }

  private static TopReport report() {
    TopReport.Builder report =
        TopReport.newBuilder()
            .addMasters(TopMaster.newBuilder().setNode("m1").setProblem(HOSTILE))
            .addRunning(RunningWork.newBuilder().setId("a1@m1").setPath("/" + HOSTILE));
    for (int i = 0; i < 10; i++) {
      TopRow.Builder row =
          TopRow.newBuilder()
              .setCallsPerSecond(100 - i)
              .setSecondsPerSecond(0.15)
              .setMeanMicros(1_500);
      report.addUsers(row.clone().setUser("user" + i + HOSTILE).setLastPath(HOSTILE));
      report.addPaths(row.setPath("/" + HOSTILE));
    }
    return report.build();
  }

  @BeforeEach
  void start() throws IOException {
    master =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Service())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    master.shutdownNow();
  }

  private String run(boolean terminal, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Main.run(
        new CliEnvironment(
            Map.of("CADASTRE_MASTERS", "127.0.0.1:" + master.getPort(), "LINES", "20"),
            home,
            Optional.empty(),
            "admin",
            InputStream.nullInputStream(),
            false,
            new Output(out, new ByteArrayOutputStream(), terminal, false),
            ZoneOffset.UTC),
        arguments);
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aPipeGetsOneReportWithoutControlCharacters() {
    String out = run(false, "top", "--sort", "latency", "--depth", "0");

    assertThat(out).doesNotContain("\u001b", "\u0007").contains("user9", "a1@m1");
    assertThat(out).containsPattern(" 100 +0 +0 +1.5ms +0us +150.0ms +user0");
    assertThat(requests)
        .containsExactly(
            TopRequest.newBuilder()
                .setOrder(TopRequest.Order.LATENCY)
                .setLimit(10)
                .setDepth(0)
                .build());
  }

  @Test
  void aTerminalIsRefreshedWithinItsHeightAndThroughAnOutage() {
    String[] screens = run(true, "top", "--interval", "100ms").split("\u001b\\[H", -1);

    assertThat(screens).hasSize(4);
    assertThat(screens[1].lines().count()).isBetween(18L, 20L);
    assertThat(screens[1]).contains("user0", "a1@m1").doesNotContain("\u001b]", "\u0007");
    assertThat(screens[2]).contains("retrying");
    assertThat(screens[3]).isEqualTo(screens[1]);
  }

  @Test
  void jsonIsOneLineAlsoOnATerminal() {
    assertThat(run(true, "top", "--json")).doesNotContain(HOME).hasLineCount(1).startsWith("{");
  }

  @Test
  void watchPrintsALineOfJsonForEachReport() {
    assertThat(run(false, "top", "--json", "--watch", "--interval", "100ms").lines())
        .filteredOn(line -> line.startsWith("{\"masters\""))
        .hasSize(2);
  }
}
