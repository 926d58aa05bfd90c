package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.RunDirectory;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.core.config.MasterJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** A measurement or check that runs on three masters in a directory of their own. */
public abstract class Proof implements Callable<Integer> {
  /** The duration of a load that ends when its source does, however long that takes. */
  protected static final Duration UNLIMITED = Duration.ofDays(1);

  @Option(names = "--small", description = "A tenth of the size.")
  boolean small;

  @Option(names = "--dir", description = "For the masters; must not exist. Default: a new one.")
  private Path directory;

  @Option(names = "--base-port", description = "Default: ${DEFAULT-VALUE}")
  private int basePort = Integer.getInteger("cadastre.bench.base.port", 22_100);

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Shows this help.")
  private boolean help;

  private final String name;
  private Path top;

  protected Proof(String name) {
    this.name = name;
  }

  protected final boolean small() {
    return small;
  }

  /** Configuration of the masters beyond the defaults. */
  protected Map<String, String> configuration() {
    return Map.of();
  }

  int masters() {
    return 3;
  }

  /** JVM options of the masters. */
  protected List<String> masterOptions() {
    return MasterJvm.DEFAULT_OPTIONS;
  }

  protected abstract void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException;

  /** Where the masters of the running proof are; what is put there goes with them. */
  protected Path top() {
    return top;
  }

  /** A port that no master of the proof uses, nor any of the 50 behind it. */
  protected int freePort() {
    return basePort + 50;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    top = RunDirectory.make(directory, "cadastre-proof");
    Verdict verdict = new Verdict(name, System.out);
    ProcessCluster cluster =
        new ProcessCluster(
            top.resolve("cluster"), masters(), basePort, masterOptions(), configuration());
    try (BenchSession session = BenchSession.open(cluster)) {
      run(session, verdict);
    }
    int code = verdict.finish();
    if (code == 0 && directory == null) {
      ProcessCluster.deleteTree(top);
    } else {
      System.out.println("The masters' files and logs are in " + top);
    }
    return code;
  }
}
