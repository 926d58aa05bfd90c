package io.cadastre.ufs.s3;

import io.cadastre.core.net.FreePorts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/**
 * The smallest Ceph that serves S3: one monitor, one OSD in memory, and radosgw. It has no manager,
 * and therefore no telemetry. Debian's packages may be installed, or only unpacked in a directory.
 */
final class CephCluster {
  private static final String CONFIGURATION =
      """
      [global]
      fsid = {fsid}
      mon host = {monitor}
      public addr = 127.0.0.1
      cluster addr = 127.0.0.1
      ms bind msgr1 = false
      ms mon client mode = crc
      auth cluster required = none
      auth service required = none
      auth client required = none
      run dir = {data}
      crash dir = {data}
      admin socket =
      log file =
      log to stderr = true
      mon cluster log file =
      plugin dir = {libraries}/ceph
      erasure code dir = {libraries}/ceph/erasure-code
      osd class dir = {libraries}/rados-classes
      mon data = {data}/mon
      mon data avail crit = 0
      paxos propose interval = 0.05
      osd data = {data}/osd
      osd objectstore = memstore
      memstore device bytes = 8G
      osd crush chooseleaf type = 0
      osd pool default size = 1
      osd pool default pg num = 4
      osd pool default pgp num = 4
      osd pool default pg autoscale mode = off
      rgw data = {data}/rgw
      rgw frontends = beast endpoint=127.0.0.1:{port}
      debug rgw = 0
      """;

  private CephCluster() {}

  /** Returns Ceph's version. */
  static String launch(Path radosgw, int port, ServerProcesses processes) throws IOException {
    Path bin = radosgw.toRealPath().getParent();
    Path libraries = libraries(bin.resolveSibling("lib"));
    Path rootLibraries = bin.getParent().resolveSibling("lib").resolve(libraries.getFileName());
    Path data = processes.directory();
    String monitor = "v2:127.0.0.1:" + FreePorts.find(1).get(0);
    Files.createDirectories(data.resolve("osd"));
    Path configuration =
        Files.writeString(
            data.resolve("ceph.conf"),
            CONFIGURATION
                .replace("{fsid}", UUID.randomUUID().toString())
                .replace("{monitor}", monitor)
                .replace("{data}", data.toString())
                .replace("{libraries}", libraries.toString())
                .replace("{port}", Integer.toString(port)));
    processes.setVariables(
        Map.of(
            "CEPH_CONF", configuration.toString(),
            "LD_LIBRARY_PATH", libraries + ":" + libraries.resolve("ceph") + ":" + rootLibraries,
            "PYTHONPATH", bin.resolveSibling("lib/python3/dist-packages").toString()));
    processes.run(bin.resolve("ceph-mon"), "-i", "a", "--mkfs", "--public-addr", monitor);
    processes.start(bin.resolve("ceph-mon"), "-i", "a", "-f", "--public-addr", monitor);
    processes.run(bin.resolve("ceph"), "osd", "create");
    processes.run(bin.resolve("ceph-osd"), "-i", "0", "--mkfs");
    processes.start(bin.resolve("ceph-osd"), "-i", "0", "-f");
    processes.run(
        bin.resolve("radosgw-admin"),
        "user",
        "create",
        "--uid=tests",
        "--display-name=tests",
        "--access-key=" + S3Server.KEY_ID,
        "--secret=" + S3Server.SECRET);
    processes.start(radosgw, "-f");
    return processes.run(radosgw, "--version").split(" ")[2];
  }

  /** The directory of the architecture, such as {@code usr/lib/x86_64-linux-gnu}. */
  private static Path libraries(Path lib) throws IOException {
    try (DirectoryStream<Path> candidates = Files.newDirectoryStream(lib, "*-linux-*")) {
      for (Path candidate : candidates) {
        if (Files.isDirectory(candidate.resolve("rados-classes"))) {
          return candidate;
        }
      }
    }
    throw new IOException("The package ceph-osd is missing: no rados-classes below " + lib);
  }
}
