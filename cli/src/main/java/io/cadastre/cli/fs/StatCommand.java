package io.cadastre.cli.fs;

import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.cli.format.StatusText;
import io.cadastre.client.Answer;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Served;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "stat",
    description = "Show all metadata of a path, with times in local time and UTC.")
final class StatCommand extends EachPathCommand {
  @Mixin private ReadMixin read;

  private boolean shown;

  @Override
  protected Optional<ReadMixin> readMixin() {
    return Optional.of(read);
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    Answer<FileStatus> answer =
        client.getStatus(path.toString(), read.options(address().configuration()));
    Served served = answer.served();
    new Staleness(output()).look(served);
    if (json()) {
      output()
          .json(
              StatusJson.of(answer.value(), path.toString())
                  .put("stateIndex", served.stateIndex())
                  .put("node", served.node())
                  .put("epoch", served.epoch())
                  .put("ageMillis", served.ageMillis() < 0 ? null : served.ageMillis()));
      return ExitCodes.OK;
    }
    if (shown) {
      output().line("");
    }
    shown = true;
    StatusText.lines(answer.value(), path.toString(), context().environment().zone())
        .forEach(output()::line);
    return ExitCodes.OK;
  }
}
