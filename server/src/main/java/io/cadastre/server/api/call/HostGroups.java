package io.cadastre.server.api.call;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.TimeSource;
import io.cadastre.core.user.IdCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the groups that the host reports. Groups are never used after their TTL. They are looked
 * up again in its second half, so an active user does not wait. Thread-safe; never blocks.
 *
 * <p>A call does not run with unknown groups, because a group can also take a permission away.
 */
final class HostGroups {
  private static final Logger LOG = LoggerFactory.getLogger(HostGroups.class);
  private static final int MAX_USERS = 50_000;

  /** The pause before a failed lookup is repeated. */
  private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

  private final IdCommand id;
  private final long ttlNanos;
  private final TimeSource time;
  private final Executor lookups;
  private final Cache<String, Entry> cache =
      Caffeine.newBuilder().maximumSize(MAX_USERS).executor(Runnable::run).build();
  private final ConcurrentMap<String, CompletableFuture<?>> running = new ConcurrentHashMap<>();
  private volatile Optional<Failure> lastFailure = Optional.empty();

  /** The times are by {@link TimeSource#nanoTime}. */
  private record Entry(List<String> groups, long expiresNanos, long refreshNanos) {}

  private record Failure(String reason, long nanos) {}

  /**
   * @param lookups runs the program; bounded
   */
  HostGroups(IdCommand id, Duration ttl, TimeSource time, Executor lookups) {
    this.id = id;
    this.ttlNanos = ttl.toNanos();
    this.time = time;
    this.lookups = lookups;
  }

  /**
   * @throws MetadataException BUSY until a lookup, which this method starts, has succeeded
   */
  List<String> groupsOf(String user) {
    return cached(user)
        .orElseThrow(() ->
            new MetadataException(
                ErrorCode.BUSY,
                "The master does not know the groups of '"
                    + user
                    + "' yet"
                    + failure().map(reason -> ": " + reason).orElse("")));
  }

  /** The lookup that a call of this user must wait for, if there is one. */
  Optional<CompletableFuture<?>> lookup(String user) {
    return cached(user).isPresent() ? Optional.empty() : Optional.ofNullable(running.get(user));
  }

  /** Why the latest lookup has failed, if it did so within the TTL. */
  Optional<String> failure() {
    return lastFailure
        .filter(last -> time.nanoTime() - last.nanos() < ttlNanos)
        .map(Failure::reason);
  }

  private Optional<List<String>> cached(String user) {
    Entry entry = cache.getIfPresent(user);
    if (entry == null || time.nanoTime() - entry.refreshNanos() >= 0) {
      start(user);
      entry = cache.getIfPresent(user);
    }
    return entry != null && time.nanoTime() - entry.expiresNanos() < 0
        ? Optional.of(entry.groups())
        : Optional.empty();
  }

  private void start(String user) {
    CompletableFuture<?> done = new CompletableFuture<>();
    if (running.putIfAbsent(user, done) != null) {
      return;
    }
    Runnable finish =
        () -> {
          running.remove(user);
          done.complete(null);
        };
    try {
      lookups.execute(() -> {
        try {
          load(user);
        } finally {
          finish.run();
        }
      });
    } catch (RejectedExecutionException e) {
      // The queue is full. The user's next call tries again.
      finish.run();
    }
  }

  private void load(String user) {
    try {
      List<String> groups = id.groupsByName(user);
      long now = time.nanoTime();
      cache.put(user, new Entry(groups, now + ttlNanos, now + ttlNanos / 2));
      lastFailure = Optional.empty();
    } catch (IOException e) {
      failed(user, IoErrors.text(e));
    } catch (TimeoutException e) {
      failed(user, "`id` did not respond within " + id.timeout().toMillis() + " ms");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void failed(String user, String reason) {
    if (failure().isEmpty()) {
      LOG.warn("Cannot look up the groups of users: {}", reason);
    }
    long now = time.nanoTime();
    lastFailure = Optional.of(new Failure(reason, now));
    Entry old = cache.getIfPresent(user);
    cache.put(
        user,
        old == null
            ? new Entry(List.of(), now, now + RETRY_NANOS)
            : new Entry(old.groups(), old.expiresNanos(), now + RETRY_NANOS));
  }
}
