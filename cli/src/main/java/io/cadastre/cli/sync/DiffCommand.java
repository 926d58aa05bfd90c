package io.cadastre.cli.sync;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "diff",
    aliases = "check",
    description = {
      "Compare the namespace with the store: the path and its children, or with -R"
          + " the whole subtree. Changes nothing.",
      "Prints one line per difference: + only in the store, - only in the namespace"
          + " (with its subtree), ~ different attributes (namespace -> store), ! different"
          + " type. Deletions come last. With --json, the last object has the counts and"
          + " the paths that could not be compared.",
      "Requires permission to list the path. Only a superuser may use -R, or compare"
          + " a path that was never loaded.",
      "Exit code: 0 if there are no differences, 1 if there are, 2 if a part could"
          + " not be compared or on any other error."
    })
public final class DiffCommand extends ClusterCommand {
  @Option(
      names = {"-R", "--recursive"},
      description = "Compare the whole subtree.")
  private boolean recursive;

  @Parameters(paramLabel = "PATH", description = "Absolute path.")
  private NamespacePath path;

  @Override
  protected ExitCodes onFailure(ExitCodes usual) {
    return usual == ExitCodes.INTERRUPTED ? usual : ExitCodes.USAGE;
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    DiffText text = new DiffText(output(), json());
    LoadMetadataProgress end = client.diff(path.toString(), recursive, text::difference);
    text.summary(path.toString(), end);
    if (end.getFailed() > 0) {
      return ExitCodes.USAGE;
    }
    return text.count() == 0 ? ExitCodes.OK : ExitCodes.NO;
  }
}
