package io.cadastre.server.api.activity;

import io.cadastre.core.api.TopQuery;
import java.util.List;
import java.util.stream.Stream;

/** The calls that ended in one part of the window. Not thread-safe. */
final class Slice {
  final long startNanos;
  final Tally total = new Tally();
  final HeavyHitters users = new HeavyHitters();
  final HeavyHitters clients = new HeavyHitters();
  final HeavyHitters operations = new HeavyHitters();

  /** By depth. A job that reads a million files is heavy only in a directory above them. */
  final List<HeavyHitters> paths =
      Stream.generate(HeavyHitters::new).limit(TopQuery.MAX_DEPTH + 1).toList();

  private boolean sampled;

  Slice(long startNanos) {
    this.startNanos = startNanos;
  }

  void add(Sample sample) {
    sampled |= sample.weight() > 1;
    total.add(sample);
    users.add(sample.user(), sample);
    clients.add(sample.host() + ' ' + sample.user(), sample);
    operations.add(sample.operation(), sample);
    for (int depth = 0; depth < paths.size() && !sample.path().isEmpty(); depth++) {
      paths.get(depth).add(sample.prefix(depth), sample);
    }
  }

  boolean isSampled() {
    return sampled;
  }
}
