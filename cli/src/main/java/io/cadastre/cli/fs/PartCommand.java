package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadingOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.StoreFiles;
import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints a part of each file, as head(1) and tail(1) do. */
abstract class PartCommand extends EachPathCommand {
  private static final long DEFAULT_LINES = 10;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Number of lines (default 10).")
  private long lines = DEFAULT_LINES;

  @Option(
      names = {"-c", "--bytes"},
      paramLabel = "N",
      description = "Number of bytes, instead of lines.")
  private Long bytes;

  @Mixin private ReadingOptions reading;

  private boolean shown;

  /** Where the part begins. */
  abstract long begin(FileLines file, long size) throws IOException;

  /** Where it ends. */
  abstract long end(FileLines file, long size) throws IOException;

  /** The number of lines, if these count. */
  final long lines() {
    return lines;
  }

  /** The number of bytes; null if lines count. */
  final Long bytes() {
    return bytes;
  }

  @Override
  protected void check() {
    if (json()) {
      throw CliFailure.usage("This command prints raw bytes and does not support --json");
    }
    if (lines < 0 || (bytes != null && bytes < 0)) {
      throw CliFailure.usage("-n and -c: expected 0 or more");
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    Path file = StoreFiles.readable(path.toString(), statusOfSource(client, path));
    if (several()) {
      output().line((shown ? "\n" : "") + "==> " + output().name(path.toString()) + " <==");
      shown = true;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      long size = channel.size();
      FileLines text = new FileLines(channel);
      long begin = begin(text, size);
      long end = end(text, size);
      output().bytes(Channels.newInputStream(channel.position(begin)), end - begin);
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot read " + path, e);
    }
    return ExitCodes.OK;
  }
}
