package io.cadastre.server.api.call;

import io.cadastre.core.time.TimeSource;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's access tokens that callers of this master still use shortly before they expire.
 * Tokens of an issuer and short-lived tokens are ignored, because programs renew those. The token
 * table bounds the memory. Thread-safe.
 */
public final class ExpiringTokens {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiringTokens.class);
  private static final long SHORT_LIVED_MILLIS = Duration.ofDays(1).toMillis();
  private static final long MAX_NOTICE_MILLIS = Duration.ofDays(14).toMillis();

  /** Automatic rotation usually happens with a third or a fifth of the lifetime left. */
  private static final int LIFETIMES_PER_NOTICE = 6;

  /** Longer than the pause of a daily job. */
  private static final long IN_USE_MILLIS = Duration.ofHours(25).toMillis();

  private record Use(long lastMillis, long expiresMillis) {}

  private final Supplier<TokenTable> tokens;
  private final TimeSource time;
  private final Map<String, Use> uses = new ConcurrentHashMap<>();

  public ExpiringTokens(Supplier<TokenTable> tokens, TimeSource time) {
    this.tokens = tokens;
    this.time = time;
  }

  /** Called for each request with a valid token. */
  public void used(KnownToken token) {
    long lifetime = token.expiresMillis() - token.createdMillis();
    long notice = Math.min(MAX_NOTICE_MILLIS, lifetime / LIFETIMES_PER_NOTICE);
    long now = time.wallMillis();
    if (IssuedTokens.isIssued(token)
        || lifetime <= SHORT_LIVED_MILLIS
        || token.expiresMillis() - now > notice) {
      return;
    }
    if (uses.put(token.id(), new Use(now, token.expiresMillis())) == null) {
      LOG.warn(
          "A token in use expires soon; replace it and then revoke it: id={}, user={}, expires={}",
          token.id(),
          token.user(),
          Instant.ofEpochMilli(token.expiresMillis()));
      forgetUnused();
    }
  }

  /** The time until the first of them expires, which is negative if it has expired. */
  Optional<Duration> timeLeft() {
    forgetUnused();
    return uses.values().stream()
        .map(use -> Duration.ofMillis(use.expiresMillis() - time.wallMillis()))
        .min(Duration::compareTo);
  }

  private void forgetUnused() {
    long now = time.wallMillis();
    uses.values().removeIf(use -> now - use.lastMillis() > IN_USE_MILLIS);
    uses.keySet().removeIf(id -> tokens.get().byId(id).isEmpty());
  }
}
