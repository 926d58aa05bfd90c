package io.cadastre.ufs.s3;

import io.cadastre.core.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The smallest OpenStack Swift that serves S3: one server of each kind, one replica, and memcached.
 * Debian's packages may be installed, or only unpacked in a directory.
 */
final class SwiftCluster {
  private static final Path PYTHON = Path.of("/usr/bin/python3");

  /** Without a syslog socket, Swift would send its log to the UDP port 514. */
  private static final String DEFAULTS =
      """
      [DEFAULT]
      bind_ip = 127.0.0.1
      bind_port = {port}
      workers = 0
      user = {user}
      swift_dir = {data}
      devices = {data}
      mount_check = false
      fallocate_reserve = 0
      log_level = WARNING
      log_udp_host = 127.0.0.1
      log_udp_port = {port}
      """;

  private static final String STORAGE =
      """
      [pipeline:main]
      pipeline = {kind}-server
      [app:{kind}-server]
      use = egg:swift#{kind}
      """;

  private static final String PROXY =
      """
      [pipeline:main]
      pipeline = catch_errors gatekeeper cache listing_formats s3api tempauth copy slo dlo versioned_writes symlink proxy-server
      [app:proxy-server]
      use = egg:swift#proxy
      account_autocreate = true
      [filter:cache]
      use = egg:swift#memcache
      memcache_servers = 127.0.0.1:{cache}
      [filter:tempauth]
      paste.filter_factory = __main__:authentication
      user_tests_tests = {secret} .admin
      [filter:versioned_writes]
      use = egg:swift#versioned_writes
      allow_object_versioning = true
      """;

  private static final List<String> FILTERS_WITHOUT_OPTIONS =
      List.of(
          "catch_errors",
          "gatekeeper",
          "listing_formats",
          "s3api",
          "copy",
          "slo",
          "dlo",
          "symlink");

  /** Replaces /etc/swift/swift.conf. TempAuth's own key IDs have the form ACCOUNT:USER. */
  private static final String SERVER =
      """
      import os, sys
      from swift.common import utils
      utils.HASH_PATH_SUFFIX = b"tests"
      from swift.common import wsgi
      from swift.common.middleware import tempauth
      def authentication(defaults, **options):
          def wrap(app):
              auth = tempauth.filter_factory(defaults, **options)(app)
              auth.users[os.environ["KEY_ID"]] = auth.users["tests:tests"]
              return auth
          return wrap
      sys.exit(wsgi.run_wsgi(sys.argv[1], sys.argv[2], verbose=True))
      """;

  private static final String RING =
      """
      import sys
      from swift.common.ring import RingBuilder
      ring = RingBuilder(4, 1, 1)
      ring.add_dev(dict(id=0, region=1, zone=1, ip="127.0.0.1", port=int(sys.argv[2]), device="disk", weight=1))
      ring.rebalance()
      ring.get_ring().save(sys.argv[1] + ".ring.gz")
      """;

  private SwiftCluster() {}

  /** Returns Swift's version. */
  static String launch(Path proxy, int port, ServerProcesses processes) throws IOException {
    Path bin = proxy.toRealPath().getParent();
    Files.createDirectories(processes.directory().resolve("disk"));
    try (Stream<Path> libraries = Files.list(bin.resolveSibling("lib"))) {
      processes.setVariables(
          Map.of(
              "KEY_ID", S3Server.KEY_ID,
              "PYTHONPATH", bin.resolveSibling("lib/python3/dist-packages").toString(),
              "LD_LIBRARY_PATH",
                  libraries
                      .map(Path::toString)
                      .filter(name -> name.contains("-linux-"))
                      .collect(Collectors.joining(":"))));
    }
    String cache = FreePorts.find(1).get(0).toString();
    String user = System.getProperty("user.name");
    processes.start(bin.resolve("memcached"), "-l", "127.0.0.1", "-p", cache, "-u", user);
    for (String kind : List.of("account", "container", "object")) {
      int storagePort = FreePorts.find(1).get(0);
      processes.run(PYTHON, "-c", RING, kind, Integer.toString(storagePort));
      start(processes, kind, storagePort, STORAGE);
    }
    String filters =
        FILTERS_WITHOUT_OPTIONS.stream()
            .map(name -> "[filter:" + name + "]\nuse = egg:swift#" + name + "\n")
            .collect(Collectors.joining());
    String options = PROXY.replace("{cache}", cache).replace("{secret}", S3Server.SECRET);
    start(processes, "proxy", port, options + filters);
    return processes.run(PYTHON, "-c", "import swift; print(swift.__version__)").strip();
  }

  /** Waits for the server, because the proxy avoids one for a minute after a few errors. */
  private static void start(ServerProcesses processes, String kind, int port, String options)
      throws IOException {
    Path configuration =
        Files.writeString(
            processes.directory().resolve(kind + ".conf"),
            (DEFAULTS + options)
                .replace("{kind}", kind)
                .replace("{port}", Integer.toString(port))
                .replace("{user}", System.getProperty("user.name"))
                .replace("{data}", processes.directory().toString()));
    processes.start(PYTHON, "-c", SERVER, configuration.toString(), kind + "-server");
    processes.awaitPort(port);
  }
}
