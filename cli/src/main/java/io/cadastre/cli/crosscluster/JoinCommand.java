package io.cadastre.cli.crosscluster;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "join",
    description = {
      "Start exchanging change notifications with the clusters that share stores with"
          + " this one.",
      "The first cluster joins without an address. Each later cluster passes a master"
          + " of any cluster that has joined."
    })
final class JoinCommand extends ManagingCommand {
  @Option(
      names = "--as",
      required = true,
      paramLabel = "NAME",
      description = "Name of this cluster among its peers.")
  private String name;

  @Parameters(
      arity = "0..*",
      paramLabel = "ADDRESS",
      description =
          "Client addresses (HOST:PORT) of a peer cluster's masters, separated by commas"
              + " or spaces.")
  private List<String> addresses = List.of();

  @Override
  protected void check() {
    for (String address : addresses()) {
      try {
        HostPort.parse(address);
      } catch (MetadataException | IllegalArgumentException e) {
        throw CliFailure.usage("'" + address + "' is not a valid address; expected HOST:PORT");
      }
    }
  }

  private List<String> addresses() {
    List<String> all = new ArrayList<>();
    addresses.forEach(text ->
        Arrays.stream(text.split(","))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .forEach(all::add));
    return all;
  }

  @Override
  ManageRequest request() {
    return ManageRequest.newBuilder()
        .setJoin(JoinClusters.newBuilder().setName(name).addAllAddresses(addresses()))
        .build();
  }

  @Override
  String done(ClusterReport report) {
    return "This cluster has joined as "
        + report.getName()
        + (report.getClustersCount() == 0
            ? ", and has no peers yet."
            : ", with " + StandingText.names(report) + ".");
  }
}
