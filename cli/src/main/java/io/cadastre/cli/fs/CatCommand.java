package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadingOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.StoreFiles;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "cat",
    description = {
      "Print the contents of files, read directly from their store.",
      "The store must be a file system that is also available on this machine (file:" + " mounts)."
    })
final class CatCommand extends EachPathCommand {
  @Mixin private ReadingOptions reading;

  @Override
  protected void check() {
    if (json()) {
      throw CliFailure.usage("`fs cat` prints raw bytes and does not support --json");
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    FileStatus status = statusOfSource(client, path);
    Path file = StoreFiles.readable(path.toString(), status);
    long bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = output().bytes(in);
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot read " + path, e);
    }
    if (bytes != status.getSize()) {
      output()
          .note(
              String.format(
                  Locale.ROOT,
                  "%s: %,d bytes in the store, but %,d in the namespace; run `cadastre fs"
                      + " load-metadata %s` to sync it",
                  path,
                  bytes,
                  status.getSize(),
                  ShellWords.quote(path)));
    }
    return ExitCodes.OK;
  }
}
