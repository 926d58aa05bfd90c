package io.cadastre.server;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.HostPort;
import io.cadastre.server.testing.ClientCases;
import io.cadastre.server.testing.TestMaster;

/** The shared client cases, through the Java client, which has no patterns. */
public final class JavaClientCasesTest extends ClientCases {
  @Override
  protected int port(TestMaster running) {
    return HostPort.parse(running.address()).port();
  }

  @Override
  protected void mkdir(String address, String user, String path) {
    try (MetadataClient client = MetadataClient.builder().masters(address).user(user).build()) {
      client.createDirectory(path);
    }
  }
}
