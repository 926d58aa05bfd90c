package io.cadastre.bench.compare;

import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What the JVM of a {@link Trial} is to do.
 *
 * @param directory the trial's own
 * @param lakeDirectory holds the lake's files; shared by all trials, and never changed
 * @param basePort the first of 30 ports
 * @param warmUp the longest warm-up
 * @param slice the duration of one turn of a workload
 * @param masterOptions JVM options of Cadastre's masters; empty: the installation's defaults
 * @param configuration of Cadastre's masters
 */
public record Plan(
    String directory,
    String lakeDirectory,
    int basePort,
    int partitions,
    List<Workload> workloads,
    Duration warmUp,
    Duration slice,
    int rounds,
    List<String> masterOptions,
    Map<String, String> configuration)
    implements Serializable {
  public Path lakeStore() {
    return Path.of(lakeDirectory);
  }

  /** Holds the lake's directories, without its files. */
  public Path writableStore() {
    return Path.of(directory, "writable-store");
  }

  /** For the servers' data and logs. */
  public Path servers() {
    return Path.of(directory, "servers");
  }
}
