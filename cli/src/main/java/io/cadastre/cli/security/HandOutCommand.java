package io.cadastre.cli.security;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.json.Json;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Makes the folders of masters, and prints what to copy where. */
abstract class HandOutCommand extends CliCommand {
  private static final List<String> LOCAL = List.of("localhost", "127.0.0.1", "::1");

  @Option(
      names = "--to",
      paramLabel = "DIR",
      defaultValue = "/etc/cadastre/tls",
      description = "Where the files will lie on each machine (default /etc/cadastre/tls).")
  private Path target;

  final void master(CertificateDirectory directory, ClusterMember member, Duration life) {
    // Also for itself: tools on the machine reach it by these.
    List<String> hosts =
        Stream.concat(Stream.of(member.host()), LOCAL.stream()).distinct().toList();
    tell(member.name(), member.host(), directory.master(member.name(), hosts, life), true);
  }

  final void tell(String name, String host, TlsFiles files, boolean master) {
    Path folder = files.authorities().getParent();
    if (json()) {
      output().json(Json.object().put("name", name).put("host", host).put("directory", folder));
      return;
    }
    output()
        .line(
            master
                ? "Copy " + folder + "/ to " + host + ":" + target + "/, and set for master " + name
                : "User " + name + " copies " + folder + "/ to " + target + "/, and sets");
    IssueOptions.settings(files, target)
        .forEach((key, value) -> output().line("    " + key + " = " + value));
    if (master) {
      output().line("    " + ConfigKeys.SECURITY_AUTHENTICATION + " = certificate");
    }
  }
}
