package io.cadastre.stores;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.S3Server;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The other side of spark-planning, with a class path of its own: a bucket behind 20 ms with a
 * table of many small partitions, and a master that has it mounted and loaded. Prints {@code ready
 * ENDPOINT MASTER}, and for each line of its input the requests that the bucket has got since the
 * one before, by kind.
 */
class SparkStore {
  private static final Map<String, Integer> REQUESTS = new TreeMap<>();

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    int partitions = Integer.parseInt(arguments[1]);
    int files = Integer.parseInt(arguments[2]);
    try (S3Server server = new S3Server();
        HttpFaultProxy proxy = new HttpFaultProxy(server.address());
        TestMaster master = TestMaster.in(directory).caching().withHttp()) {
      for (int i = 0; i < partitions * partitions * files; i++) {
        int partition = i / files;
        server.write(
            "lake/table/a=%d/b=%d/part-%d.parquet"
                .formatted(partition / partitions, partition % partitions, i % files),
            1);
      }
      proxy.on(SparkStore::count).cut();
      Path id = Files.writeString(directory.resolve("id"), S3Server.KEY_ID);
      Path secret = Files.writeString(directory.resolve("secret"), S3Server.SECRET);
      master
          .with("cadastre.master.raft.election.timeout.min", "2s")
          .with("cadastre.master.raft.election.timeout.max", "4s")
          .start();
      Map<String, String> options =
          Map.of(
              "s3.endpoint", proxy.endpoint().toString(),
              "s3.access.key.id", "file:" + id,
              "s3.secret.key", "file:" + secret);
      // The machine may be busy with Spark's start.
      MetadataClient client = master.client().withTimeout(Duration.ofMinutes(5));
      client.mount(
          "/lake",
          "s3://" + S3Server.BUCKET + "/lake",
          MountOptions.DEFAULT.withWritable(true).withProperties(options));
      client.loadMetadata("/lake", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
      proxy.latency(Duration.ofMillis(20));
      counted();
      String place = master.place();
      System.out.println(
          "ready " + proxy.endpoint() + " 127.0.0.1" + place.substring(place.lastIndexOf(':')));
      BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
      while (in.readLine() != null) {
        System.out.println(counted());
      }
    }
    System.exit(0);
  }

  /** Never strikes. */
  private static synchronized boolean count(HttpFaultProxy.Request request) {
    String kind = request.target().contains("list-type=2") ? "LIST" : request.method();
    REQUESTS.merge(kind, 1, Integer::sum);
    return false;
  }

  private static synchronized String counted() {
    String counted = REQUESTS.toString();
    REQUESTS.clear();
    return counted;
  }
}
