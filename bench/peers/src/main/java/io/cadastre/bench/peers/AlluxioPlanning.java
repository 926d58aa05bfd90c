package io.cadastre.bench.peers;

import alluxio.AlluxioURI;
import alluxio.client.file.FileSystem;
import alluxio.exception.AlluxioException;
import alluxio.grpc.FileSystemMasterCommonPOptions;
import alluxio.grpc.ListStatusPOptions;
import alluxio.grpc.MountPOptions;
import io.cadastre.bench.bucket.PlanningCases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Plans queries through one Alluxio master. The arguments are a directory, the first port, the
 * bucket's URL, and its numbers of files, tables and files in a partition.
 */
public final class AlluxioPlanning {
  private static final AlluxioURI MOUNT = new AlluxioURI("/lake");

  private AlluxioPlanning() {}

  public static void main(String[] arguments) throws Exception {
    AlluxioMasters master =
        new AlluxioMasters(Path.of(arguments[0]), Integer.parseInt(arguments[1]), 1);
    String bucket = arguments[2];
    try {
      master.start();
      try (FileSystem client = FileSystem.Factory.create(master.clientConfiguration())) {
        client.mount(MOUNT, new AlluxioURI("s3://lake/"), mountOptions(bucket));
        PlanningCases.planTables(
            (path, interval) -> files(client, path, interval),
            bucket,
            Long.parseLong(arguments[3]),
            Integer.parseInt(arguments[4]),
            Integer.parseInt(arguments[5]));
      }
    } finally {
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

  private static int files(FileSystem client, String path, Duration interval)
      throws IOException, AlluxioException {
    ListStatusPOptions options =
        ListStatusPOptions.newBuilder()
            .setCommonOptions(
                FileSystemMasterCommonPOptions.newBuilder().setSyncIntervalMs(interval.toMillis()))
            .build();
    return (int)
        client.listStatus(MOUNT.join(path), options).stream()
            .filter(entry -> !entry.isFolder())
            .count();
  }
}
