package io.cadastre.cli.gateway;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClientFactory;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.SyncSettings;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.RetrySettings;
import io.cadastre.core.config.Configuration;
import java.lang.reflect.InvocationTargetException;
import picocli.CommandLine.Command;

@Command(
    name = "start",
    description = {
      "Run an S3 gateway in the foreground until it receives SIGTERM or Ctrl-C.",
      "It finds the cluster as other commands do. Set cadastre.gateway.keys.file and the other"
          + " cadastre.gateway keys with --conf FILE or -DKEY=VALUE."
    })
public final class GatewayStartCommand extends CliCommand {
  private static final String GATEWAY_MAIN = "io.cadastre.gateway.GatewayMain";

  @Override
  protected ExitCodes run() throws Exception {
    ClusterLocator locator = new ClusterLocator(context().options(), context().environment());
    Configuration configuration = locator.configuration();
    try (MetadataClient client =
        ClientFactory.builder(context(), locator.locate()).retry(RetrySettings.DEFAULT).build()) {
      Class.forName(GATEWAY_MAIN)
          .getMethod("run", Configuration.class, MetadataClient.class, ReadOptions.class)
          .invoke(null, configuration, client, SyncSettings.of(configuration));
    } catch (ClassNotFoundException e) {
      throw CliFailure.local(
          "This installation has no gateway: " + GATEWAY_MAIN + " is missing.", e);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
    return ExitCodes.OK;
  }
}
