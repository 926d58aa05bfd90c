package io.cadastre.bench.compare;

import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.BlockingLoad;
import io.cadastre.bench.load.LoadResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;

/** The numbered requests of one run of a workload. It can be sent once. Thread-safe. */
public final class Load {
  private final int callers;
  private final Duration time;
  private final long limit;
  private final LongFunction<Request> requests;
  private final AtomicLong next = new AtomicLong();

  /** Carries out a request, and waits for its result. */
  public interface BlockingClient {
    void call(Request request) throws Exception;
  }

  Load(int callers, Duration time, long limit, LongFunction<Request> requests) {
    this.callers = callers;
    this.time = time;
    this.limit = limit;
    this.requests = requests;
  }

  int callers() {
    return callers;
  }

  Duration time() {
    return time;
  }

  /** The next request, or null if none is left. */
  Request next() {
    long number = next.getAndIncrement();
    return number < limit ? requests.apply(number) : null;
  }

  /** The number of requests that {@link #next} has returned. */
  long sent() {
    return Math.min(next.get(), limit);
  }

  /** Each caller sends its next request from the thread that completes its previous one. */
  public LoadResult sendAsync(Function<Request, CompletableFuture<?>> client)
      throws InterruptedException {
    AsyncLoad.Call call =
        () -> {
          Request request = next();
          return request == null ? null : client.apply(request);
        };
    return AsyncLoad.run(call, callers, 1, time);
  }

  /** Each caller is a thread. */
  public LoadResult sendFromThreads(BlockingClient client) throws InterruptedException {
    BlockingLoad.Call call =
        () -> {
          Request request = next();
          if (request == null) {
            return -1;
          }
          try {
            client.call(request);
            return 1;
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        };
    return BlockingLoad.run(call, callers, time);
  }
}
