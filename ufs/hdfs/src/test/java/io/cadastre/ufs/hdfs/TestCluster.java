package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.hdfs.server.namenode.NameNodeAdapter;
import org.apache.hadoop.ipc.Server;
import org.apache.hadoop.security.authorize.ProxyUsers;
import org.awaitility.Awaitility;

/** A name node in this process, asked over its port, and what another program does in it. */
public final class TestCluster implements AutoCloseable {
  private static final AtomicInteger DIRECTORIES = new AtomicInteger();

  /**
   * Client options for tests. By default, closing a file that has bytes waits 0.4 s for the data
   * node's report. The delay doubles with each retry: 65 s in all.
   */
  public static final Map<String, String> QUICK_CLOSE =
      Map.of(
          "dfs.client.block.write.locateFollowingBlock.initial.delay.ms", "2",
          "dfs.client.block.write.locateFollowingBlock.retries", "15");

  private static TestCluster shared;

  private final MiniDFSCluster cluster;
  private final DistributedFileSystem files;

  private TestCluster(MiniDFSCluster cluster) throws IOException {
    this.cluster = cluster;
    this.files = cluster.getFileSystem();
  }

  /**
   * Starts it.
   *
   * @param directory of the test
   * @param dataNodes 0 if no file has bytes
   * @param listLimit children in one answer of the name node
   */
  public static TestCluster start(Path directory, int dataNodes, int listLimit) throws IOException {
    Configuration configuration = new HdfsConfiguration();
    configuration.setInt("dfs.ls.limit", listLimit);
    configuration.setInt("dfs.namenode.fs-limits.min-block-size", 0);
    configuration.setInt("dfs.namenode.handler.count", 4);
    // After a restart of the name node, the data node returns with its next heartbeat.
    configuration.set("dfs.heartbeat.interval", "200ms");
    configuration.setInt("ipc.client.connect.retry.interval", 100);
    // An idle name node otherwise wakes up 100 times a second.
    configuration.setInt("dfs.namenode.block.deletion.unlock.interval.ms", 500);
    QUICK_CLOSE.forEach(configuration::set);
    return new TestCluster(
        new MiniDFSCluster.Builder(configuration, directory.toFile())
            .numDataNodes(dataNodes)
            .build());
  }

  /**
   * A cluster with one data node that runs until the JVM ends, for tests that stay below a {@link
   * #newRoot}. Do not close it.
   */
  public static synchronized TestCluster shared() throws IOException {
    if (shared == null) {
      shared =
          start(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "hdfs-"), 1, 1_000);
    }
    return shared;
  }

  /** Lets one user impersonate these, and nobody else. Applies to all name nodes of this JVM. */
  public static void allowImpersonation(String impersonator, String users) {
    Configuration configuration = new Configuration(false);
    configuration.set("hadoop.proxyuser." + impersonator + ".hosts", "*");
    configuration.set("hadoop.proxyuser." + impersonator + ".users", users);
    ProxyUsers.refreshSuperUserGroupsConfiguration(configuration);
  }

  /** Waits until the user's idle connections to the name node are closed. */
  void awaitNoConnectionOf(String user) {
    Server server = NameNodeAdapter.getRpcServer(cluster.getNameNode());
    Awaitility.await()
        .until(() -> !server.getNumOpenConnectionsPerUser().contains('"' + user + '"'));
  }

  public MiniDFSCluster cluster() {
    return cluster;
  }

  /** Its files, for the super-user. */
  public DistributedFileSystem files() {
    return files;
  }

  public String authority() {
    return "localhost:" + cluster.getNameNodePort();
  }

  /** A new and empty directory. */
  public String newRoot() throws IOException {
    String root = "/root-" + DIRECTORIES.incrementAndGet();
    files.mkdirs(new org.apache.hadoop.fs.Path(root));
    return root;
  }

  UnderFileSystem open(String root, Map<String, String> options) {
    return open(root, UfsSettings.of(options));
  }

  UnderFileSystem open(String root, UfsSettings settings) {
    Map<String, String> options = new HashMap<>(settings.options());
    options.putIfAbsent("dfs.replication", "1");
    options.putIfAbsent("dfs.blocksize", "1048576");
    UfsSettings all = UfsSettings.of(options).withListingPageEntries(settings.listingPageEntries());
    return new UnderFileSystems().open("hdfs://" + authority() + root, all);
  }

  /** Takes away the edits up to now, as a name node does when they are old enough. */
  void forgetEdits() throws IOException {
    cluster.getNameNodeRpc().rollEditLog();
    for (URI directory : cluster.getNameDirs(0)) {
      try (DirectoryStream<Path> edits =
          Files.newDirectoryStream(Path.of(directory).resolve("current"), "edits_0*-*")) {
        for (Path segment : edits) {
          Files.delete(segment);
        }
      }
    }
  }

  public void write(String path, int size) throws IOException {
    try (FSDataOutputStream out =
        files.create(new org.apache.hadoop.fs.Path(path), true, 4096, (short) 1, 1048576)) {
      out.write(new byte[size]);
    }
  }

  @Override
  public void close() {
    cluster.shutdown(true);
  }
}
