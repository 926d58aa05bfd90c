package io.cadastre.cli.sync;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "load-metadata",
    aliases = "loadMetadata",
    description = {
      "Sync with a store: the path and its children, or with -R the whole subtree.",
      "Adds new entries, updates changed ones and removes deleted ones. Shows progress"
          + " on a terminal, then a summary that lists any failures. The exit code is 7 if"
          + " some paths failed, or that of the first failure if nothing could be compared.",
      "The load survives leader changes, and the command keeps waiting for it. With --async,"
          + " prints a load id and returns immediately; see sync-status."
    })
public final class LoadMetadataCommand extends ClusterCommand {
  @Option(
      names = {"-R", "--recursive"},
      description = "Load the whole subtree.")
  private boolean recursive;

  @Option(
      names = {"-F", "--force"},
      description =
          "Has no effect: every load also refreshes the loaded entries, as Alluxio's -F does.")
  private boolean force;

  @Option(
      names = "--dry-run",
      description =
          "Print the differences (create, update, replace, delete) and change nothing."
              + " Requires the same permissions as diff.")
  private boolean dryRun;

  @Option(names = "--async", description = "Load in the background: print the load id and return.")
  private boolean async;

  @Option(
      names = "--progress",
      description = "Show progress on standard error even if it is not a terminal.")
  private boolean progress;

  @Parameters(paramLabel = "PATH", description = "Absolute path.")
  private NamespacePath path;

  @Override
  protected void check() {
    if (async && (dryRun || progress)) {
      throw MetadataException.invalid(
          "--async",
          "cannot be combined with --dry-run or --progress, because the command does not"
              + " wait for the load");
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    LoadOptions options =
        LoadOptions.DEFAULT.withRecursive(recursive).withForce(force).withDryRun(dryRun);
    if (async) {
      return begin(client, options);
    }
    LoadMetadataText text = new LoadMetadataText(output(), json(), options, progress);
    LoadMetadataProgress end = client.loadMetadata(path.toString(), options, text::progress);
    text.summary(path.toString(), end);
    if (end.getDirectories() == 0 && end.getFailuresCount() > 0) {
      // No part of it was done. A load in the background ends as FAILED then, with this error.
      return ExitCodes.of(ErrorCode.byName(end.getFailures(0).getCode()));
    }
    boolean complete = end.getFailed() == 0;
    return complete ? ExitCodes.OK : ExitCodes.PARTIAL;
  }

  private ExitCodes begin(MetadataClient client, LoadOptions options) {
    long id = client.startLoad(path.toString(), options).value().getTaskId();
    if (json()) {
      output().json(Json.object().put("path", path).put("taskId", id));
    } else {
      output().line(Long.toString(id));
      output().note("Watch it with: cadastre fs sync-status --watch " + id);
    }
    return ExitCodes.OK;
  }
}
