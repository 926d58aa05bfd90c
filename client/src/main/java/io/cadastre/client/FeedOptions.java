package io.cadastre.client;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The retention of a feed. An empty limit stays unchanged, or is the default for a new feed. Start
 * from {@link #DEFAULT}.
 *
 * @param maxAge 7 days by default
 * @param maxBytes the uncompressed size of the changes; 1 GiB by default
 */
public record FeedOptions(Optional<Duration> maxAge, OptionalLong maxBytes) {
  public static final FeedOptions DEFAULT = new FeedOptions(Optional.empty(), OptionalLong.empty());

  public FeedOptions withMaxAge(Duration age) {
    return new FeedOptions(Optional.of(age), maxBytes);
  }

  public FeedOptions withMaxBytes(long bytes) {
    return new FeedOptions(maxAge, OptionalLong.of(bytes));
  }
}
