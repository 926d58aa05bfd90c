import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import org.apache.hadoop.hdds.conf.OzoneConfiguration;
import org.apache.hadoop.hdds.scm.ScmUtils;
import org.apache.hadoop.ozone.MiniOzoneCluster;
import org.apache.hadoop.ozone.client.BucketArgs;
import org.apache.hadoop.ozone.client.OzoneVolume;
import org.apache.hadoop.ozone.om.helpers.BucketLayout;
import org.apache.hadoop.ozone.s3.Gateway;
import org.apache.hadoop.ozone.s3.OzoneConfigurationHolder;
import org.apache.hadoop.security.Groups;

/**
 * Apache Ozone in one process, for scripts/lib/with-ozone: a manager, one data node, and the S3
 * gateway, which accepts any key. Its arguments are the ports of the gateway and of a small admin
 * interface.
 *
 * <p>The S3 API cannot choose the layout of a bucket. A request to the admin port for {@code
 * /LAYOUT?NAME} creates a bucket with that layout, and returns its name, which ends in a number.
 * That port opens last.
 */
public final class OzoneServer {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int START_TIMEOUT_MILLIS = 600_000;

  /** One copy of each key, in little space. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "ozone.replication", "1",
          "ozone.server.default.replication", "1",
          "ozone.server.default.replication.type", "RATIS",
          "ozone.scm.block.size", "16MB",
          "ozone.scm.container.size", "256MB",
          "hdds.datanode.volume.min.free.space", "100MB",
          "ozone.s3g.webadmin.http-address", LOOPBACK + ":0");

  private final OzoneVolume volume;
  private int buckets;

  private OzoneServer(OzoneVolume volume) {
    this.volume = volume;
  }

  public static void main(String[] arguments) {
    try {
      requireOnlyLoopback();
      OzoneServer server = new OzoneServer(startOzone(arguments[0]));
      HttpServer admin =
          HttpServer.create(new InetSocketAddress(LOOPBACK, Integer.parseInt(arguments[1])), 0);
      admin.createContext("/", server::createBucket);
      admin.start();
    } catch (Exception e) {
      // Ozone's threads would keep the process alive.
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  /** A data node listens on all interfaces, without authentication. */
  private static void requireOnlyLoopback() throws IOException {
    for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (!device.isLoopback()) {
        throw new IOException(device.getName() + " is not loopback; use scripts/lib/with-ozone");
      }
    }
  }

  /** Returns the volume that holds the gateway's buckets. */
  private static OzoneVolume startOzone(String gatewayPort) throws Exception {
    OzoneConfiguration settings = new OzoneConfiguration();
    SETTINGS.forEach(settings::set);
    settings.set("ozone.s3g.http-address", LOOPBACK + ":" + gatewayPort);
    // Each of these threads polls its queue a thousand times a second.
    settings.setInt(ScmUtils.getContainerReportConfPrefix() + ".thread.pool.size", 1);
    // Otherwise each write starts a process to look up the groups of the tests' access key.
    settings.set("hadoop.user.group.static.mapping.overrides", "GK" + "0".repeat(24) + "=tests");
    Groups.getUserToGroupsMappingService(settings);
    MiniOzoneCluster cluster = MiniOzoneCluster.newBuilder(settings).setNumDatanodes(1).build();
    cluster.setWaitForClusterToBeReadyTimeout(START_TIMEOUT_MILLIS);
    cluster.waitForClusterToBeReady();
    cluster.waitTobeOutOfSafeMode();
    OzoneConfigurationHolder.setConfiguration(new OzoneConfiguration(cluster.getConf()));
    if (new Gateway().execute(new String[0]) != 0) {
      throw new IOException("The S3 gateway did not start");
    }
    return cluster.newClient().getObjectStore().getS3Volume();
  }

  /** Runs on the admin server's only thread. */
  private void createBucket(HttpExchange exchange) throws IOException {
    try (exchange) {
      BucketLayout layout = BucketLayout.valueOf(exchange.getRequestURI().getPath().substring(1));
      String name = exchange.getRequestURI().getQuery() + "-" + ++buckets;
      volume.createBucket(name, BucketArgs.newBuilder().setBucketLayout(layout).build());
      exchange.sendResponseHeaders(200, name.length());
      exchange.getResponseBody().write(name.getBytes(StandardCharsets.US_ASCII));
    }
  }
}
