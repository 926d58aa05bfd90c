package io.cadastre.hadoop.http;

import static io.cadastre.hadoop.http.SocketServer.configuration;
import static io.cadastre.hadoop.http.SocketServer.error;
import static io.cadastre.hadoop.http.SocketServer.response;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which master gets a request. */
@Timeout(300)
class RoutingTest {
  private static final List<String> MASTERS =
      List.of("http://127.0.0.1:1", "http://127.0.0.1:2", "http://localhost:3");
  private static final int PATIENT = Integer.MAX_VALUE;

  private final AtomicLong now = new AtomicLong();
  private final Routing routing = new Routing(MASTERS, 7, now::get);

  private int first(boolean change) {
    return routing.order(change).get(0);
  }

  @Test
  void readsOfManyProcessesSpreadEvenlyOverTheMastersThatWork() {
    Map<Integer, Long> processes =
        new Random(1)
            .longs(600)
            .mapToObj(seed -> {
              Routing process = new Routing(MASTERS, seed, now::get);
              process.failed(0);
              return process.order(false).get(0);
            })
            .collect(Collectors.groupingBy(master -> master, Collectors.counting()));

    assertThat(processes).containsOnlyKeys(1, 2);
    assertThat(processes.values()).allSatisfy(count -> assertThat(count).isBetween(260L, 340L));
  }

  @Test
  void aMasterThatHasFailedIsAvoidedAndThenTriedByOneRequest() {
    int home = first(false);
    routing.failed(home);
    assertThat(routing.order(false)).hasSize(3).endsWith(home);

    now.addAndGet(Routing.FIRST_AVOID_NANOS);
    assertThat(first(false)).isEqualTo(home);
    assertThat(first(false)).isNotEqualTo(home);

    routing.failed(home);
    now.addAndGet(Routing.FIRST_AVOID_NANOS);
    assertThat(first(false)).isNotEqualTo(home);

    now.addAndGet(Routing.FIRST_AVOID_NANOS);
    assertThat(first(false)).isEqualTo(home);
    routing.served(home);
    assertThat(first(false)).isEqualTo(home);
  }

  @Test
  void theLeaderIsRecognizedUnderAnotherNameAndAvoidedWhileUnreachable() {
    assertThat(routing.sawLeader("127.0.0.1:3")).isTrue();
    assertThat(routing.sawLeader("127.0.0.2:2")).isFalse();
    assertThat(first(true)).isEqualTo(2);

    routing.failed(2);
    assertThat(routing.sawLeader("127.0.0.1:3")).isTrue();
    assertThat(first(true)).isNotEqualTo(2);
  }

  @Test
  void everyChangeGoesToTheLeaderThatTheLastResponseNamed() throws IOException {
    AtomicReference<String> leader = new AtomicReference<>();
    SocketServer.Handler handler =
        request -> response(200, "{}", "Cadastre-Leader: " + leader.get());
    try (SocketServer one = new SocketServer(handler);
        SocketServer two = new SocketServer(handler)) {
      Masters client =
          new Masters(configuration(one.address(), two.address()), Map.of(), 60_000, PATIENT);
      leader.set(two.address());
      client.post("/first", Map.of());

      leader.set(one.address());
      client.get("/read", Map.of());
      client.post("/second", Map.of());

      assertThat(changes(two)).containsExactly("/first");
      assertThat(changes(one)).containsExactly("/second");
    }
  }

  private static List<String> changes(SocketServer master) {
    return master.requests.stream()
        .filter(request -> request.method().equals("POST"))
        .map(SocketServer.Received::target)
        .toList();
  }

  @Test
  void aSilentMasterIsAwaitedOnlyWhileItPassesTheHealthCheck() throws IOException {
    AtomicLong checks = new AtomicLong();
    SocketServer.Handler lagging =
        request -> {
          if (request.target().equals(HealthCheck.REQUEST)) {
            return checks.incrementAndGet() == 1
                ? error(429, "BUSY", "later")
                : error(503, "UNAVAILABLE", "elsewhere");
          }
          return request.method().equals("POST") ? "" : response(200, "{}");
        };
    try (SocketServer silent = new SocketServer(lagging);
        SocketServer other = new SocketServer(request -> response(200, "{}"))) {
      Configuration configuration = configuration(silent.address(), other.address());
      configuration.set(Settings.TIMEOUT, "1h");

      new Masters(configuration, Map.of(), 60_000, 10).post("/change", Map.of());

      assertThat(checks).hasValue(2);
      assertThat(changes(silent)).containsExactly("/change");
      assertThat(changes(other)).containsExactly("/change");
    }
  }
}
