package io.cadastre.cli.fs;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.client.Answer;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "exists",
    description = "Print true or false. Exit code: 0 if the path exists, 1 if not.")
final class ExistsCommand extends ClusterCommand {
  @Parameters(paramLabel = "PATH", description = "Absolute path.")
  private NamespacePath path;

  @Mixin private ReadMixin read;

  @Override
  protected ExitCodes run(MetadataClient client) {
    Answer<Boolean> answer =
        client.exists(path.toString(), read.options(address().configuration()));
    new Staleness(output()).look(answer.served());
    if (json()) {
      output().json(Json.object().put("path", path).put("exists", answer.value()));
    } else {
      output().line(answer.value().toString());
    }
    return answer.value() ? ExitCodes.OK : ExitCodes.NO;
  }
}
