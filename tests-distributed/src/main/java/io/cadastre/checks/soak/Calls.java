package io.cadastre.checks.soak;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Repeats calls after transient errors, as a client must while leaders are killed. Any other error
 * is thrown unchecked. Thread-safe.
 */
final class Calls {
  /** Only detects a hang. */
  static final Duration HANG = Duration.ofMinutes(15);

  private static final long PAUSE_MILLIS = 500;

  /** Errors after which a new call can succeed, although the same call cannot. */
  private static final Set<ErrorCode> EXPIRED =
      Set.of(ErrorCode.OPERATION_ID_EXPIRED, ErrorCode.VIEW_EXPIRED);

  /** What a repeated change gets if an earlier attempt has taken effect. */
  private static final Set<ErrorCode> ALREADY_DONE =
      Set.of(ErrorCode.ALREADY_EXISTS, ErrorCode.NOT_FOUND, ErrorCode.NOT_A_MOUNT);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Integer> repeated = new ConcurrentSkipListMap<>();

  /** Makes a call that is safe to repeat. An {@link IOException} is a transient error. */
  <T> T get(Callable<T> call) {
    long end = System.nanoTime() + HANG.toNanos();
    while (true) {
      try {
        return call.call();
      } catch (Exception e) {
        if (!isTransient(e) || System.nanoTime() - end > 0) {
          throw new IllegalStateException(e);
        }
        repeated.merge(
            e instanceof MetadataException m ? m.code().name() : e.getClass().getSimpleName(),
            1,
            Integer::sum);
      }
      sleep(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
    }
  }

  private static boolean isTransient(Exception error) {
    return error instanceof IOException
        || (error instanceof MetadataException e
            && (e.code().retryable() || EXPIRED.contains(e.code())));
  }

  /** Makes a change once. */
  void change(Runnable change) {
    change(change, change);
  }

  private void change(Runnable first, Runnable again) {
    AtomicBoolean attempted = new AtomicBoolean();
    get(() -> {
      boolean repeats = attempted.getAndSet(true);
      try {
        (repeats ? again : first).run();
      } catch (MetadataException e) {
        if (!repeats || !ALREADY_DONE.contains(e.code())) {
          throw e;
        }
      }
      return null;
    });
  }

  /** As {@link #change(Runnable)}, for a change whose first attempt is running. */
  void finish(CompletableFuture<?> first, Runnable again) {
    change(
        () -> {
          try {
            first.join();
          } catch (CompletionException e) {
            throw e.getCause() instanceof MetadataException cause ? cause : e;
          }
        },
        again);
  }

  static HttpRequest.Builder request(String url) {
    return HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofMinutes(4));
  }

  /** Returns the body of a successful response. Each attempt builds its request again. */
  String send(Callable<HttpRequest.Builder> request) {
    return get(() -> {
      HttpResponse<String> response =
          http.send(request.call().build(), HttpResponse.BodyHandlers.ofString());
      int status = response.statusCode();
      if (status == 429 || status == 503 || status == 504) {
        throw new IOException(response + ": " + response.body());
      }
      if (status >= 300) {
        throw new IllegalStateException(response + ": " + response.body());
      }
      return response.body();
    });
  }

  /** How often each kind of transient error has occurred. */
  Map<String, Integer> transientErrors() {
    return new TreeMap<>(repeated);
  }

  static void sleep(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
