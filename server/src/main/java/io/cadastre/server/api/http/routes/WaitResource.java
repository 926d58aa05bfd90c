package io.cadastre.server.api.http.routes;

import io.cadastre.core.api.WaitSchedule;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.config.BareNumbers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.StatusJson;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.request.Route;
import io.cadastre.server.state.admission.User;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Responds when a path exists. Between its checks a request holds only its connection, and neither
 * a thread nor a slot of the call limit. Thread-safe.
 */
final class WaitResource implements Route.Resource {
  /** Below the 60 seconds after which common proxies drop a silent request. */
  private static final long DEFAULT_TIMEOUT_MILLIS = 30_000;

  private final Calls callers;
  private final ApiCalls calls;
  private final Map<User, Integer> waitsByUser = new HashMap<>();
  private int waits;

  WaitResource(Calls callers, ApiCalls calls) {
    this.callers = callers;
    this.calls = calls;
  }

  @Override
  public void answer(ApiExchange exchange) {
    Wait wait = new Wait(exchange);
    enter(wait.user, exchange.http().maxConnections());
    wait.check();
  }

  /** Waits may hold half of the connections, and those of one user a quarter. */
  private synchronized void enter(User user, int maxConnections) {
    if (waits >= maxConnections / 2 || waitsByUser.getOrDefault(user, 0) >= maxConnections / 4) {
      throw new MetadataException(
          ErrorCode.BUSY,
          "Too many requests are waiting for paths; try again later or at another master, or raise "
              + ConfigKeys.HTTP_CONNECTIONS_MAX.name());
    }
    waits++;
    waitsByUser.merge(user, 1, Integer::sum);
  }

  private synchronized void leave(User user) {
    waits--;
    waitsByUser.computeIfPresent(user, (unused, count) -> count == 1 ? null : count - 1);
  }

  /** One request. Its state is confined to the event loop. */
  private final class Wait {
    private final ApiExchange exchange;
    private final String path;
    private final User user;
    private final WaitSchedule schedule;

    Wait(ApiExchange exchange) {
      long millis = exchange.arguments().millis("timeout").orElse(DEFAULT_TIMEOUT_MILLIS);
      this.exchange = exchange;
      this.path = exchange.arguments().path("path").toString();
      this.user = callers.user(exchange.caller(), exchange.principal());
      this.schedule =
          new WaitSchedule(
              Duration.ofMillis(millis < 0 ? Long.MAX_VALUE : millis), System::nanoTime);
    }

    void check() {
      WaitSchedule.Check check = schedule.nextCheck(callers.defaultTimeoutMillis());
      GetStatus.Builder status = GetStatus.newBuilder().setPath(path);
      status.getSyncBuilder().setIntervalMillis(check.syncIntervalMillis());
      CallRequest.Builder request =
          CallRequest.newBuilder()
              .setGetStatus(status)
              .setTimeoutMillis((int) check.timeoutMillis());
      try {
        calls.look(exchange, request, this::found, this::failed);
      } catch (RuntimeException e) {
        end(e);
      }
    }

    private void found(CallResponse response) {
      if (response.getStatus().getIncomplete() || response.getStatus().getAbandoned()) {
        pause();
        return;
      }
      leave(user);
      exchange.answer(
          HttpStatus.OK,
          ApiCalls.served(StatusJson.of(response.getStatus(), path), response.getServed()));
    }

    private void failed(MetadataException failure) {
      if (failure.code() == ErrorCode.NOT_FOUND || schedule.retries(failure.code())) {
        pause();
      } else {
        end(failure);
      }
    }

    private void pause() {
      Optional<Duration> pause = schedule.nextPause();
      if (pause.isEmpty()) {
        end(
            new MetadataException(
                    ErrorCode.NOT_FOUND,
                    "Timed out: "
                        + path
                        + " does not exist, or is incomplete"
                        + exchange
                            .arguments()
                            .bareNumberWarning("timeout", BareNumbers.USUAL_WAIT)
                            .map(". "::concat)
                            .orElse(""))
                .with("path", path));
      } else if (exchange.http().hasClientLeft()) {
        end(
            new MetadataException(
                ErrorCode.CANCELLED, "The client closed the connection during the wait"));
      } else {
        exchange.workers().after(pause.get(), () -> exchange.onEventLoop(this::check));
      }
    }

    private void end(RuntimeException failure) {
      leave(user);
      exchange.fail(failure);
    }
  }
}
