package io.cadastre.server.sync.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Remembers when this leader first saw each scope. That is after the scope's job began, so every
 * later comparison with a store is fresh for the job. A read in a scope therefore takes the scope's
 * age as its sync interval, and marks and read-ahead work as for any interval. No client's clock is
 * involved. A scope that is evicted, or that meets a new leader, begins again, which only costs
 * requests. Thread-safe.
 */
final class Scopes {
  /** Each takes at most about 400 bytes. */
  private static final int MAX_SCOPES = 10_000;

  private static final int MAX_ID_CHARS = 128;

  /** With the user, nobody can make another user's scope begin early. */
  private record Key(long term, String user, String id) {}

  private final long maxAgeMillis;
  private final Cache<Key, Long> beginMillis =
      Caffeine.newBuilder().maximumSize(MAX_SCOPES).executor(Runnable::run).build();

  Scopes(Duration maxAge) {
    this.maxAgeMillis = maxAge.toMillis();
  }

  /**
   * Completes when a read may sync. Marks have whole milliseconds, so those from the millisecond in
   * which a scope began would be too old for its next read.
   */
  CompletableFuture<Void> enter(Leadership leadership, User user, SyncOptions options) {
    return beginMillis(leadership, user, options) < leadership.clock().millis()
        ? CompletableFuture.completedFuture(null)
        : new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
  }

  /**
   * Replaces a query's scope by an interval.
   *
   * @param nowMillis the cluster time from which the interval counts. A later time is stricter
   */
  Query resolve(Leadership leadership, User user, Query query, long nowMillis) {
    SyncOptions options = query.options();
    if (!MountFreshness.isScoped(options)) {
      return query;
    }
    long age = nowMillis - beginMillis(leadership, user, options);
    long interval = age < 0 || age > maxAgeMillis ? MountFreshness.EXACT : age;
    if (options.hasIntervalMillis()
        && MountFreshness.isShorter(options.getIntervalMillis(), interval)) {
      interval = options.getIntervalMillis();
    }
    return query.withOptions(options.toBuilder().clearScope().setIntervalMillis(interval).build());
  }

  private long beginMillis(Leadership leadership, User user, SyncOptions options) {
    String id = options.getScope();
    if (id.length() > MAX_ID_CHARS) {
      throw MetadataException.invalid(
          "scope", "expected at most " + MAX_ID_CHARS + " characters, such as a UUID");
    }
    return beginMillis.get(
        new Key(leadership.term(), user.name(), id), unused -> leadership.clock().millis());
  }
}
