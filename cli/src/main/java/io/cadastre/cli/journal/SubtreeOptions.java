package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of `journal restore` that restore a subtree into the running cluster. */
final class SubtreeOptions {
  private static final List<String> ONLY_WITH_PATH =
      List.of("--into", "--work-dir", "--skip-store-check", "--other-cluster", "--again");
  private static final List<String> NOT_WITH_PATH =
      List.of("--dir", "--name", "--cluster-id", "--take-over", "--verify-only");

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description =
          "Restore only this file or subtree, into the running cluster. With --dry-run, list"
              + " what it contained.")
  NamespacePath path;

  @Option(
      names = "--into",
      paramLabel = "PATH",
      description =
          "The path that --path gets; it may be the same. Its parent must exist. An existing"
              + " directory is merged into, and what users have created or set since stays.")
  NamespacePath into;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "With --path: local directory with room for a copy of the whole namespace. Default:"
              + " $$TMPDIR, or /tmp.")
  private Path workDir;

  @Option(
      names = "--skip-store-check",
      description =
          "With --path: restore the entries of inactive mounts without checking that their"
              + " stores still have them.")
  boolean skipStoreCheck;

  @Option(
      names = "--other-cluster",
      description = "With --path: accept a backup of a different cluster.")
  boolean otherCluster;

  @Option(names = "--again", description = "With --path: repeat a restore that has finished.")
  boolean again;

  /**
   * Whether the command restores a subtree.
   *
   * @throws CliFailure USAGE if it mixes the options of the two kinds of restore
   */
  boolean isChosen(ParseResult given, boolean dryRun) {
    for (String option : path == null ? ONLY_WITH_PATH : NOT_WITH_PATH) {
      if (given.hasMatchedOption(option)) {
        throw CliFailure.usage(
            option
                + (path == null
                    ? " requires --path, the subtree to restore"
                    : " does not apply to --path, which restores into the running cluster"));
      }
    }
    if (path != null && into == null && !dryRun) {
      throw CliFailure.usage(
          "Missing --into. To restore the subtree to its old place, pass "
              + ShellWords.join(List.of("--into", path.toString())));
    }
    return path != null;
  }

  /**
   * @throws CliFailure USAGE if it is not a directory
   */
  Path scratch(CliEnvironment environment) {
    Path scratch =
        workDir != null
            ? workDir
            : Path.of(environment.variable("TMPDIR").orElse(System.getProperty("java.io.tmpdir")));
    if (!Files.isDirectory(scratch)) {
      throw CliFailure.usage(
          "--work-dir: " + scratch + " is not a directory; create it, or pass another one");
    }
    return scratch.toAbsolutePath().normalize();
  }

  /** The words that repeat these options. */
  List<String> words() {
    List<String> words =
        new ArrayList<>(List.of("--path", path.toString(), "--into", into.toString()));
    if (workDir != null) {
      words.addAll(List.of("--work-dir", workDir.toAbsolutePath().toString()));
    }
    if (skipStoreCheck) {
      words.add("--skip-store-check");
    }
    if (otherCluster) {
      words.add("--other-cluster");
    }
    return words;
  }
}
