package io.cadastre.bench;

import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.load.Workspace;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.core.version.Releases;
import java.io.IOException;
import java.time.Duration;

/** A running cluster and its client. For one thread. */
public final class BenchSession implements AutoCloseable {
  /** Only detects a hang. Masters refuse an operation id after five minutes. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(4);

  private final ProcessCluster cluster;
  private final MetadataClient client;
  private int workspaces;

  private BenchSession(ProcessCluster cluster, MetadataClient client) {
    this.cluster = cluster;
    this.client = client;
  }

  /** Formats and starts the cluster, and waits until it serves. */
  public static BenchSession open(ProcessCluster cluster) throws IOException, InterruptedException {
    cluster.format();
    cluster.start();
    MetadataClient client = client(cluster);
    cluster.awaitServing(client);
    return new BenchSession(cluster, client);
  }

  /** A client for this cluster with room for the largest loads. */
  public static MetadataClient client(ProcessCluster cluster) {
    return builder(cluster).build();
  }

  /** The builder of {@link #client(ProcessCluster)}. */
  public static MetadataClientBuilder builder(ProcessCluster cluster) {
    return MetadataClient.builder()
        .masters(cluster.addresses())
        .oldestRelease(Releases.PREVIOUS) // The masters of --baseline.
        .user(System.getProperty("user.name"))
        .callTimeout(CALL_TIMEOUT)
        .maxOutstanding(32_768);
  }

  public ProcessCluster cluster() {
    return cluster;
  }

  public MetadataClient client() {
    return client;
  }

  /** A fresh directory of the namespace with this many directories in it. */
  public Workspace workspace(int directories) throws InterruptedException {
    return Workspace.create(client, "/bench/w" + ++workspaces, directories);
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }
}
