package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.core.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "stat",
    description = "Show statistics of a stopped master's storage: indexes, sizes and snapshots.")
final class JournalStatCommand extends CliCommand {
  @Mixin private StorageOption storage;

  @Override
  protected ExitCodes run() {
    JournalTools.Figures figures =
        context().journalTools().stat(storage.path(context()), output()::progressAnywhere);
    output().clearProgress();
    if (json()) {
      Json json = figures.json().put("dir", storage.path(context()));
      // The lines for people are members, too: there are programs that read them.
      figures.lines().forEach(json::put);
      output().json(json);
    } else {
      figures.lines().forEach((name, value) -> output().line(name + ": " + value));
    }
    return ExitCodes.OK;
  }
}
