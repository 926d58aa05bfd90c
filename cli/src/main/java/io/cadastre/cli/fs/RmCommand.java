package io.cadastre.cli.fs;

import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.SizeText;
import io.cadastre.client.Answer;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "rm",
    description = {
      "Delete a file, an empty directory, or with -R a directory and its contents.",
      "Under a writable mount, the path is also deleted from the store. Asks for"
          + " confirmation before deleting more than 1,000 entries, and always with -R"
          + " --unchecked under a mount, because the store may hold entries that were never"
          + " loaded.",
      "A large delete shows its progress, and the command waits for as long as it advances."
    })
final class RmCommand extends EachPathCommand {
  /** Above this many entries the user is asked. */
  static final long ASK_ABOVE_ENTRIES = 1_000;

  @Option(
      names = {"-R", "-r", "--recursive"},
      description = "Delete directories recursively.")
  private boolean recursive;

  @Option(
      names = {"-f", "--force"},
      description = "Ignore paths that do not exist. Does not skip confirmation; see --yes.")
  private boolean force;

  /** For the fingers of who types it: there is no trash. */
  @Option(names = "-skipTrash", hidden = true)
  private boolean skipTrash;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--cadastre-only",
      description =
          "Delete from the namespace only, not from the store. A later sync loads the"
              + " path again.")
  private boolean cadastreOnly;

  @Option(names = "--unchecked", description = "Do not compare the subtree with its store first.")
  private boolean unchecked;

  /** What is in the paths that were too small for a question. */
  private long unasked;

  /** The inodes that the user has agreed to delete. */
  private final Map<NamespacePath, Long> agreed = new HashMap<>();

  private BatchDeletes batches;

  @Override
  protected void ask(MetadataClient client, NamespacePath path) {
    if (recursive && !yes) {
      try {
        agreed.put(path, confirm(client, path));
      } catch (MetadataException e) {
        throwUnlessGone(e);
      }
    }
  }

  /** A pattern stands for many small ones as easily as for a large one. */
  @Override
  protected void askAboutAll(int number) {
    long entries = Math.max(unasked, number);
    if (!yes && number > paths().size() && entries > ASK_ABOVE_ENTRIES) {
      Confirmation.require(
          context().environment(),
          false,
          "The patterns match "
              + SizeText.count(number)
              + " paths with "
              + SizeText.count(entries)
              + " files and directories. Delete all of them?");
    }
  }

  @Override
  protected void begin(MetadataClient client, List<NamespacePath> items) {
    batches = new BatchDeletes(client, items, path -> listedStatus(path).map(Answer::value));
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    DeleteOptions options =
        DeleteOptions.DEFAULT
            .withRecursive(recursive)
            .withCadastreOnly(cadastreOnly)
            .withUnchecked(unchecked)
            .withInodeId(agreed.getOrDefault(path, 0L));
    boolean deleted = (!cadastreOnly && batches.deletesNext()) || delete(client, path, options);
    output().clearProgress();
    if (json()) {
      output().json(Json.object().put("path", path).put("deleted", deleted));
    }
    return ExitCodes.OK;
  }

  private boolean delete(MetadataClient client, NamespacePath path, DeleteOptions options) {
    try {
      client.delete(path.toString(), options);
      return true;
    } catch (MetadataException e) {
      if (recursive && e.code() == ErrorCode.OUT_OF_SYNC) {
        throw e.with(
            "hint", "pass --unchecked to delete everything that the store has under this path");
      }
      throwUnlessGone(e);
      return false;
    }
  }

  private void throwUnlessGone(MetadataException e) {
    if (!force || e.code() != ErrorCode.NOT_FOUND) {
      throw e;
    }
  }

  /** Returns the inode that the user has agreed to delete; 0, for any, if there was no question. */
  private long confirm(MetadataClient client, NamespacePath path) {
    CountResult count = client.count(path.toString()).value();
    long entries = count.getFiles() + count.getDirectories();
    boolean many = entries > ASK_ABOVE_ENTRIES;
    boolean mayHoldMore = unchecked && !cadastreOnly;
    if (!many && !mayHoldMore) {
      unasked += entries;
      return 0;
    }
    FileStatus status = client.getStatus(path.toString()).value();
    mayHoldMore &= status.getKind() == InodeKind.DIRECTORY && !status.getStoreUri().isEmpty();
    if (!many && !mayHoldMore) {
      unasked += entries;
      return 0;
    }
    Confirmation.require(
        context().environment(),
        false,
        path
            + " has "
            + SizeText.count(count.getFiles())
            + " files and "
            + SizeText.count(count.getDirectories())
            + " directories"
            + (mayHoldMore ? " that are loaded, plus any others in its store" : "")
            + (cadastreOnly ? " (the store keeps them)" : "")
            + ". Delete all of it?");
    return status.getId();
  }
}
