package io.cadastre.bench.peers;

import alluxio.AlluxioURI;
import alluxio.client.file.FileSystem;
import alluxio.client.file.URIStatus;
import alluxio.grpc.FileSystemMasterCommonPOptions;
import alluxio.grpc.ListStatusPOptions;
import alluxio.grpc.MountPOptions;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * A client of {@code bench/planning.py} that starts one Alluxio master. The arguments are a
 * directory, the first port, and the bucket's URL.
 */
public final class AlluxioPlanning {
  private static final AlluxioURI MOUNT = new AlluxioURI("/lake");
  private static final int CALLERS = 64;

  private AlluxioPlanning() {}

  public static void main(String[] arguments) throws Exception {
    AlluxioMasters master =
        new AlluxioMasters(Path.of(arguments[0]), Integer.parseInt(arguments[1]), 1);
    String bucket = arguments[2];
    ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
    try {
      master.start();
      try (FileSystem client = FileSystem.Factory.create(master.clientConfiguration())) {
        client.mount(MOUNT, new AlluxioURI("s3://lake/"), mountOptions(bucket));
        long pid = ProcessHandle.current().children().findFirst().orElseThrow().pid();
        System.out.println("ready " + pid);
        BufferedReader plans =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = plans.readLine(); line != null; line = plans.readLine()) {
          String[] words = line.split(" ");
          System.out.println(
              plan(client, words[0], MOUNT.join(words[1]), Long.parseLong(words[2]), callers));
        }
      }
    } finally {
      callers.shutdownNow();
      ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static MountPOptions mountOptions(String endpoint) {
    return MountPOptions.newBuilder()
        .setReadOnly(true)
        .putProperties("alluxio.underfs.s3.endpoint", endpoint)
        .putProperties("alluxio.underfs.s3.endpoint.region", "us-east-1")
        .putProperties("alluxio.underfs.s3.disable.dns.buckets", "true")
        // The bucket checks no signature, has no ACL, and accepts no directory markers.
        .putProperties("s3a.accessKeyId", "unused")
        .putProperties("s3a.secretKey", "unused")
        .putProperties("alluxio.underfs.s3.inherit.acl", "false")
        .putProperties("alluxio.underfs.object.store.breadcrumbs.enabled", "false")
        // The default of 40 connections would limit the 64 callers.
        .putProperties("alluxio.underfs.s3.threads.max", "128")
        .build();
  }

  private static long plan(
      FileSystem client, String call, AlluxioURI table, long interval, ExecutorService callers)
      throws Exception {
    if (call.equals("table")) {
      return files(client.listStatus(table, options(interval, true)));
    }
    ListStatusPOptions options = options(interval, call.equals("partition-files"));
    List<Callable<Long>> listings = new ArrayList<>();
    for (URIStatus partition : client.listStatus(table, options(interval, false))) {
      listings.add(() -> files(client.listStatus(new AlluxioURI(partition.getPath()), options)));
    }
    long count = 0;
    for (Future<Long> listed : callers.invokeAll(listings)) {
      count += listed.get();
    }
    return count;
  }

  private static ListStatusPOptions options(long intervalMillis, boolean recursive) {
    return ListStatusPOptions.newBuilder()
        .setRecursive(recursive)
        .setCommonOptions(
            FileSystemMasterCommonPOptions.newBuilder().setSyncIntervalMs(intervalMillis))
        .build();
  }

  private static long files(List<URIStatus> entries) {
    return entries.stream().filter(entry -> !entry.isFolder()).count();
  }
}
