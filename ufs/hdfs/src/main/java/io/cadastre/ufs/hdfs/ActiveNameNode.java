package io.cadastre.ufs.hdfs;

import java.io.IOException;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.DFSClient;
import org.apache.hadoop.hdfs.client.HdfsClientConfigKeys;
import org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider;
import org.apache.hadoop.hdfs.server.namenode.ha.ObserverReadProxyProvider;

/**
 * Opens a client that bypasses observers. Hadoop marks the calls for edits as reads and sends them
 * to an observer, which has no current transaction. Stateless.
 */
final class ActiveNameNode {
  private ActiveNameNode() {}

  static DFSClient client(URI nameService, Configuration shared) throws IOException {
    Configuration own = new Configuration(shared);
    String key =
        HdfsClientConfigKeys.Failover.PROXY_PROVIDER_KEY_PREFIX + "." + nameService.getHost();
    // Each provider that reads from observers also needs the addresses of all name nodes.
    if (own.getTrimmed(key, "").startsWith(ObserverReadProxyProvider.class.getName())) {
      own.set(key, ConfiguredFailoverProxyProvider.class.getName());
    }
    return new DFSClient(nameService, own);
  }
}
