package io.cadastre.cli.security;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterAddress;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.Table;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.json.Json;
import io.cadastre.core.tls.CertificateHosts;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.ShownCertificate;
import io.cadastre.core.tls.TlsFiles;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Command;

@Command(
    name = "check",
    description = {
      "Check the certificate on each master's client port: its subject and the days"
          + " until it expires. If the configuration has cadastre.cluster.members, also"
          + " check the Raft and HTTP ports.",
      "The exit code is 1 if a port does not respond, or if a certificate is invalid"
          + " or expires within 30 days."
    })
final class SecurityCheckCommand extends CliCommand {
  private static final int FEW_DAYS = 30;

  /** One port. */
  private record Found(String hosts, String issuer, String days, String result) {
    static Found of(HostPort port, ReloadingTls own) {
      try {
        ShownCertificate shown = ShownCertificate.ask(port.host(), port.port(), own);
        long days = shown.daysLeft();
        String trouble = shown.trouble();
        return new Found(
            String.join(",", CertificateHosts.of(shown.certificate())),
            shown.certificate().getIssuerX500Principal().getName(),
            String.valueOf(days),
            !trouble.isEmpty() ? trouble : days < FEW_DAYS ? "expires soon" : "ok");
      } catch (IOException e) {
        return new Found("-", "-", "-", failure(e));
      }
    }

    private static String failure(IOException e) {
      if (e instanceof SSLException) {
        return "no TLS here: " + e.getMessage();
      }
      return e instanceof UnknownHostException ? "unknown host" : "unreachable: " + e.getMessage();
    }
  }

  @Override
  protected ExitCodes run() {
    ClusterAddress address =
        new ClusterLocator(context().options(), context().environment()).locate();
    ReloadingTls own =
        TlsFiles.of(address.configuration())
            .map(ReloadingTls::new)
            .orElseThrow(() ->
                CliFailure.usage(
                    "Set cadastre.tls.ca to the CA of the cluster (-D, --conf); without it"
                        + " nothing is encrypted"));
    boolean good = true;
    Table table = new Table("PORT", "OF", "HOSTS", "ISSUER", "DAYS", "RESULT");
    for (Map.Entry<HostPort, String> port : ports(address).entrySet()) {
      Found found = Found.of(port.getKey(), own);
      good &= found.result().equals("ok");
      if (json()) {
        output()
            .json(
                Json.object()
                    .put("port", port.getKey())
                    .put("of", port.getValue())
                    .put("hosts", found.hosts())
                    .put("issuer", found.issuer())
                    .put("days", found.days())
                    .put("result", found.result()));
      }
      table.row(
          port.getKey(),
          port.getValue(),
          found.hosts(),
          found.issuer(),
          found.days(),
          found.result());
    }
    if (!json()) {
      table.lines().forEach(output()::line);
    }
    return good ? ExitCodes.OK : ExitCodes.NO;
  }

  private static Map<HostPort, String> ports(ClusterAddress address) {
    Map<HostPort, String> ports = new LinkedHashMap<>();
    address.masters().forEach(master -> ports.put(master, "rpc"));
    if (address.configuration().isSet(ConfigKeys.CLUSTER_MEMBERS)) {
      for (ClusterMember member : address.configuration().get(ConfigKeys.CLUSTER_MEMBERS).all()) {
        ports.put(member.raft(), member.name() + " raft");
        ports.put(member.rpc(), member.name() + " rpc");
        ports.put(new HostPort(member.host(), member.httpPort()), member.name() + " http");
      }
    }
    return ports;
  }
}
