package io.cadastre.cli.fs;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PathsCommand;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.sync.LoadMetadataText;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.TreeChanges;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.LoadJson;
import io.cadastre.core.path.NamespacePath;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes an attribute of each path; the new value is the parameter before the paths. */
abstract class ChangeCommand extends PathsCommand {
  private static final String DONE = "DONE";

  @Option(
      names = {"-R", "--recursive"},
      description =
          "Apply recursively. The cluster finishes the change even if this command is"
              + " interrupted. Entries that could not be changed are listed, and the exit code"
              + " is then 7.")
  private boolean recursive;

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "PATH", description = "Absolute path.")
  private List<NamespacePath> paths;

  /** Makes the change. */
  abstract void change(MetadataClient client, String path);

  /** The same for a path and all that is below it. */
  abstract TreeChanges treeChanges();

  @Override
  protected final List<NamespacePath> paths() {
    return paths;
  }

  @Override
  protected final ExitCodes run(MetadataClient client, NamespacePath path) {
    if (recursive) {
      return changeTree(client, path);
    }
    change(client, path.toString());
    if (json()) {
      output().json(Json.object().put("path", path).put("changed", true));
    }
    return ExitCodes.OK;
  }

  private ExitCodes changeTree(MetadataClient client, NamespacePath path) {
    LoadTask end =
        client.changeTree(
            path.toString(),
            treeChanges(),
            task ->
                output()
                    .progress(
                        SizeText.count(task.getProgress().getUpdated()) + " entries changed"));
    output().clearProgress();
    LoadMetadataProgress progress = end.getProgress();
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("path", path)
                  .put("changed", progress.getUpdated() > 0)
                  .put("state", end.getState())
                  .put("entries", progress.getUpdated())
                  .put("failed", progress.getFailed())
                  .putIfPresent("condition", progress.getCondition())
                  .putAll("failures", progress.getFailuresList(), LoadJson::of));
    } else {
      tell(path, end);
    }
    if (progress.getUpdated() == 0 && progress.getFailuresCount() > 0) {
      return ExitCodes.of(ErrorCode.byName(progress.getFailures(0).getCode()));
    }
    boolean complete =
        end.getState().equals(DONE)
            && progress.getFailed() == 0
            && progress.getCondition().isEmpty();
    return complete ? ExitCodes.OK : ExitCodes.PARTIAL;
  }

  private void tell(NamespacePath path, LoadTask end) {
    LoadMetadataProgress progress = end.getProgress();
    LoadMetadataText.failures(output(), progress);
    if (!progress.getCondition().isEmpty()) {
      output()
          .note(
              "Entries that were never loaded may be missing: "
                  + ListingFormat.printable(progress.getCondition()));
    }
    if (!end.getCancelledBy().isEmpty()) {
      output().note("Stopped by " + ListingFormat.printable(end.getCancelledBy()));
    }
    output()
        .line(
            "Changed "
                + SizeText.count(progress.getUpdated())
                + (progress.getUpdated() == 1 ? " entry: " : " entries: ")
                + ListingFormat.printable(path.toString()));
  }
}
