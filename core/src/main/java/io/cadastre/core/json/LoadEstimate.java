package io.cadastre.core.json;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import java.util.Optional;

/**
 * How far a running load is, measured against what the namespace had when the load began.
 *
 * @param percent from 0 to 99
 * @param remainingMillis at the average rate so far; empty during the first percent
 */
public record LoadEstimate(int percent, Optional<Long> remainingMillis) {
  /** Empty for a first load, a finished one, and one that has found more than was expected. */
  public static Optional<LoadEstimate> of(LoadMetadataProgress progress) {
    // A cluster without directory totals expects only a number of directories.
    long expected = progress.getExpectedDirectories() + progress.getExpectedFiles();
    long done =
        progress.getDirectories() + (progress.getExpectedFiles() > 0 ? progress.getFiles() : 0);
    if (progress.getFinished() || expected == 0 || done > expected) {
      return Optional.empty();
    }
    int percent = (int) Math.min(99, done * 100 / expected);
    return Optional.of(
        new LoadEstimate(
            percent,
            percent == 0
                ? Optional.empty()
                : Optional.of(
                    (long) ((double) progress.getElapsedMillis() * (expected - done) / done))));
  }
}
