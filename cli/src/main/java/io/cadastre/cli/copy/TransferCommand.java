package io.cadastre.cli.copy;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PathPatterns;
import io.cadastre.cli.base.RepeatedCommand;
import io.cadastre.client.MetadataClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A command that copies or moves. It plans all its sources before it changes anything. */
abstract class TransferCommand extends RepeatedCommand<CopyEnd> {
  @Mixin private PathPatterns patterns;

  private final TransferPlan plan = new TransferPlan();

  /** As typed; those in the namespace may be patterns. */
  abstract List<CopyEnd> sources();

  /** Finds the target of one source, without changing anything. */
  abstract Transfer resolve(MetadataClient client, CopyEnd source);

  abstract void execute(MetadataClient client, Transfer transfer);

  @Override
  protected final List<CopyEnd> items(MetadataClient client) {
    List<CopyEnd> items = new ArrayList<>();
    for (CopyEnd source : sources()) {
      if (source.isLocal()) {
        items.add(source);
      } else {
        patterns.expand(client, List.of(source.path())).stream()
            .map(path -> path.equals(source.path()) ? source : CopyEnd.of(path))
            .forEach(items::add);
      }
    }
    return items;
  }

  @Override
  protected final void ask(MetadataClient client, CopyEnd source) {
    plan.add(resolve(client, source));
  }

  @Override
  protected final ExitCodes run(MetadataClient client, CopyEnd source) {
    plan.take(source).ifPresent(transfer -> execute(client, transfer));
    return ExitCodes.OK;
  }
}
