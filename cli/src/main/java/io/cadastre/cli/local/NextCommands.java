package io.cadastre.cli.local;

import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterAddress;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.GlobalOptions;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.shell.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells who has started a cluster which one the commands behind it are for. Made before this one is
 * remembered as the last.
 */
final class NextCommands {
  private final CliEnvironment environment;
  private final LocalDirectory started;
  private final List<HostPort> masters;
  private final Optional<LocalDirectory> before;

  NextCommands(CliEnvironment environment, LocalDirectory started, LocalState state) {
    this.environment = environment;
    this.started = started;
    this.masters = state.members().all().stream().map(ClusterMember::rpc).toList();
    this.before = LocalDirectory.last(environment).filter(last -> !last.equals(started));
  }

  /** For people, once the cluster serves. */
  List<String> lines() {
    ClusterAddress meant;
    try {
      meant = new ClusterLocator(new GlobalOptions(), environment).locate();
    } catch (MetadataException | CliFailure e) {
      return List.of("Other commands will not find this cluster: " + e.getMessage());
    }
    if (!meant.masters().equals(masters)) {
      return List.of(
          "Other commands use the masters from "
              + meant.origin()
              + "; for this cluster add --masters "
              + masters.stream().map(HostPort::toString).collect(Collectors.joining(",")));
    }
    List<String> lines = new ArrayList<>();
    lines.add("Next: cadastre fs ls /     To stop it: cadastre local stop");
    before.ifPresent(other ->
        lines.add(
            "The default cluster is now the one in "
                + started.path()
                + ", instead of "
                + other.path()
                + ". To switch back, run: cadastre local start --dir "
                + ShellWords.quote(other.path())));
    return lines;
  }
}
