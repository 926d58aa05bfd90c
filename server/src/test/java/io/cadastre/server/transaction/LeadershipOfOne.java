package io.cadastre.server.transaction;

import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.ApplyEngine;
import java.nio.file.Path;

/** A leadership with a real log and real rows, for tests of what a leader does by itself. */
public final class LeadershipOfOne implements AutoCloseable {
  private final LoneLeader leader;

  public LeadershipOfOne(Path directory) {
    this(directory, TimeSource.system());
  }

  public LeadershipOfOne(Path directory, TimeSource clusterTime) {
    leader =
        new LoneLeader(
            directory,
            (leadership, call, change, held) -> {
              throw new AssertionError("no store is changed here");
            },
            clusterTime);
  }

  public Leadership leadership() {
    return leader.leadership;
  }

  public ApplyEngine engine() {
    return leader.journal.engine();
  }

  @Override
  public void close() {
    leader.close();
  }
}
