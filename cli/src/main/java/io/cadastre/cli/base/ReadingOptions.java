package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.MetadataReadLevel;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.config.ReadLevelType;
import io.cadastre.core.error.MetadataException;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options of commands that only read: how new the answers must be, and which masters give them.
 * A command mixes them in, and {@link ClusterCommand} makes its client by them. What a command
 * reads to prepare a change is always the newest state.
 */
public class ReadingOptions {
  @Option(
      names = "--read-level",
      paramLabel = "LEVEL",
      description =
          "Read consistency: linearizable, session, bounded=2s or local. Default:"
              + " cadastre.user.read.level.")
  private String level;

  @Option(
      names = "--read-from",
      paramLabel = "MASTERS",
      description =
          "Which masters may serve the read: auto, leader or any. Default:"
              + " cadastre.user.read.from.")
  private String from;

  @Option(
      names = "--session",
      paramLabel = "TOKEN",
      description =
          "Session token from --print-session. The read sees at least the state that the"
              + " earlier command saw.")
  private String session;

  @Option(
      names = "--after",
      paramLabel = "CLUSTER:INDEX",
      description =
          "Wait until the peer cluster's changes to shared stores, up to this state"
              + " index, are visible here. `cross-cluster status` on the peer shows its index.")
  private String after;

  /** Those of a command; empty if it has none. */
  static Optional<ReadingOptions> of(CommandSpec command) {
    return command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(ReadingOptions.class::isInstance)
        .map(ReadingOptions.class::cast)
        .findFirst();
  }

  /** Throws for a wrong option, before anything is sent. */
  protected void check() {
    if (from != null) {
      ReadFrom.read(from, "--read-from");
    }
    if (after != null && !after.matches(".+:[0-9]{1,18}")) {
      throw CliFailure.usage(
          "--after: '" + after + "'; expected CLUSTER:INDEX, such as paris:1042");
    }
    if (level != null
        && ReadLevelType.read(level, "--read-level").kind() != MetadataReadLevel.Kind.SESSION
        && session != null) {
      throw CliFailure.usage(
          "--session: expected without --read-level, or with --read-level session; got " + level);
    }
  }

  /** Warns about implausible values, after {@link #check} has accepted them. */
  protected void warn(Output output) {}

  /** These options with the read level of the command. */
  protected final ReadOptions withLevel(ReadOptions options, Configuration configuration) {
    if (level == null && session != null) {
      return options.withReadLevel(ReadLevel.SESSION);
    }
    MetadataReadLevel wanted =
        level == null
            ? configuration.get(ConfigKeys.USER_READ_LEVEL)
            : ReadLevelType.read(level, "--read-level");
    return wanted.kind() == MetadataReadLevel.Kind.BOUNDED
        ? options.withBoundMillis((int) wanted.bound().toMillis())
        : options.withReadLevel(ReadLevel.valueOf(wanted.kind().name()));
  }

  /** Waits for what another cluster has changed, if that was said. */
  final void await(MetadataClient client) {
    if (after != null) {
      int colon = after.lastIndexOf(':');
      client
          .admin()
          .awaitCluster(after.substring(0, colon), Long.parseLong(after.substring(colon + 1)));
    }
  }

  final void apply(MetadataClientBuilder client, Configuration configuration) {
    client.readOptions(withLevel(ReadOptions.DEFAULT, configuration));
    if (from != null) {
      client.readFrom(ReadFrom.read(from, "--read-from"));
    }
    if (session != null) {
      try {
        client.session(session);
      } catch (MetadataException e) {
        throw new CliFailure(ExitCodes.of(e.code()), "--session: " + e.getMessage(), e);
      }
    }
  }
}
