package io.cadastre.cli.security;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.token.AccessToken;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "create",
    description = {
      "Create a token for the user given by --user, and print it. The token is shown"
          + " only once; the cluster stores only its digest.",
      "Redirect the output to a file that only that user can read, and set"
          + " cadastre.token = file:PATH in the user's programs."
    })
final class TokenCreateCommand extends ClusterCommand {
  @Option(
      names = "--groups",
      split = ",",
      paramLabel = "GROUP",
      description = "The user's groups, separated by commas.")
  private List<String> groups = List.of();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "90d",
      description = "How long the token is valid (default 90d).")
  private String ttl;

  /** That option names somebody else here. */
  @Override
  protected Optional<String> actingUser() {
    return Optional.empty();
  }

  @Override
  protected void check() {
    if (user().isEmpty()) {
      throw CliFailure.usage("Missing the token's user. Pass --user NAME");
    }
    if (ttl().isZero()) {
      throw MetadataException.invalid("--ttl", "must be greater than 0");
    }
  }

  private String user() {
    String user = context().options().user();
    return user == null ? "" : user.strip();
  }

  private Duration ttl() {
    return DurationType.read(ttl, "--ttl");
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    AccessToken token = client.createToken(user(), IssueOptions.names(groups), ttl());
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("id", token.id())
                  .put("user", user())
                  .put("token", token.secretText()));
    } else {
      output().line(token.secretText());
      output().note("To revoke it, run `cadastre security token revoke " + token.id() + "`.");
    }
    warnIfUnusable(client);
    return ExitCodes.OK;
  }

  /** Not an error: tokens may be handed out before the restart that enables them. */
  private void warnIfUnusable(MetadataClient client) {
    List<String> refusing =
        client.admin().nodeInfos().stream()
            .flatMap(answer -> answer.info().stream())
            .filter(info -> info.hasAcceptsTokens() && !info.getAcceptsTokens())
            .map(NodeInfo::getNode)
            .toList();
    if (!refusing.isEmpty()) {
      output()
          .note(
              "Warning: these masters do not accept tokens: "
                  + String.join(", ", refusing)
                  + ". Add `token` to their cadastre.security.authentication and restart them.");
    }
  }
}
