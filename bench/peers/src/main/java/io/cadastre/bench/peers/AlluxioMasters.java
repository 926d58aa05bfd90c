package io.cadastre.bench.peers;

import alluxio.conf.AlluxioConfiguration;
import alluxio.conf.Configuration;
import alluxio.conf.InstancedConfiguration;
import alluxio.conf.PropertyKey;
import alluxio.master.MasterInquireClient;
import alluxio.security.user.UserState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Alluxio masters with the embedded journal and the RocksDB metastore, and no workers. */
final class AlluxioMasters {
  private static final int RPC_PORT = 0;
  private static final int WEB_PORT = 1;
  private static final int JOURNAL_PORT = 2;

  /** No job master runs. This keeps the masters away from its default port. */
  private static final int JOB_PORT = 3;

  /** Alluxio 2.9 is built for Java 8 and 11. */
  private static final List<String> OPENED_PACKAGES =
      List.of(
          "java.lang",
          "java.util",
          "java.util.concurrent",
          "java.nio",
          "sun.nio.ch",
          "java.net",
          "java.io");

  private final Path directory;
  private final Servers servers;

  AlluxioMasters(Path directory, int basePort, int count) {
    this.directory = directory;
    this.servers = new Servers(directory, basePort, count);
  }

  /** Starts the masters on empty journals, and waits until one serves. */
  void start() throws Exception {
    Files.createDirectories(directory.resolve("root-store"));
    for (int i = 0; i < servers.count(); i++) {
      // This is all that `alluxio formatJournal` does for an embedded journal.
      Files.createDirectories(servers.home(i).resolve("journal"));
      servers.start(i, options(i), "alluxio.master.AlluxioMaster");
    }
    servers.await(this::leader);
  }

  private Map<String, String> sharedProperties() {
    Map<String, String> all = new LinkedHashMap<>();
    // The update check would contact Alluxio's server and the cloud's metadata service.
    all.put("alluxio.master.update.check.enabled", "false");
    all.put("alluxio.master.hostname", Servers.HOST);
    all.put("alluxio.user.hostname", Servers.HOST);
    all.put("alluxio.master.bind.host", Servers.HOST);
    all.put("alluxio.master.web.bind.host", Servers.HOST);
    all.put("alluxio.master.rpc.addresses", servers.addresses(RPC_PORT));
    all.put("alluxio.job.master.rpc.addresses", servers.addresses(JOB_PORT));
    all.put("alluxio.master.embedded.journal.addresses", servers.addresses(JOURNAL_PORT));
    all.put("alluxio.master.journal.type", "EMBEDDED");
    all.put("alluxio.master.metastore", "ROCKS");
    all.put("alluxio.master.mount.table.root.ufs", directory.resolve("root-store").toString());
    // The rest turns off work that would slow Alluxio down.
    all.put("alluxio.security.authentication.type", "NOSASL");
    all.put("alluxio.security.authorization.permission.enabled", "false");
    // The default mapping starts the program `id` for each create.
    all.put(
        "alluxio.security.group.mapping.class",
        "alluxio.security.group.provider.IdentityUserGroupsMapping");
    all.put("alluxio.user.metrics.collection.enabled", "false");
    all.put("alluxio.user.update.file.accesstime.disabled", "true");
    return all;
  }

  private List<String> options(int master) throws IOException {
    Path home = servers.home(master);
    Map<String, Object> all = new LinkedHashMap<>(sharedProperties());
    all.put("alluxio.home", home);
    all.put("alluxio.master.journal.folder", home.resolve("journal"));
    all.put("alluxio.master.rpc.port", servers.port(master, RPC_PORT));
    all.put("alluxio.master.web.port", servers.port(master, WEB_PORT));
    all.put("alluxio.master.embedded.journal.port", servers.port(master, JOURNAL_PORT));
    all.put("alluxio.master.embedded.journal.ratis.config.raft.grpc.server.host", Servers.HOST);
    List<String> options = new ArrayList<>();
    OPENED_PACKAGES.forEach(name -> options.add("--add-opens=java.base/" + name + "=ALL-UNNAMED"));
    all.forEach((key, value) -> options.add("-D" + key + "=" + value));
    return options;
  }

  AlluxioConfiguration clientConfiguration() {
    InstancedConfiguration configuration = Configuration.copyGlobal();
    sharedProperties()
        .forEach(
            (name, value) -> {
              PropertyKey key = PropertyKey.fromString(name);
              configuration.set(key, key.parseValue(value));
            });
    return configuration;
  }

  private int leader() throws IOException {
    AlluxioConfiguration configuration = clientConfiguration();
    int port =
        MasterInquireClient.Factory.create(configuration, UserState.Factory.create(configuration))
            .getPrimaryRpcAddress()
            .getPort();
    for (int i = 0; ; i++) {
      if (servers.port(i, RPC_PORT) == port) {
        return i;
      }
    }
  }

  List<Long> pids() throws IOException {
    return servers.pids(leader());
  }
}
