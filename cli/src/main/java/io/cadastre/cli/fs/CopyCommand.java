package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PathPatterns;
import io.cadastre.cli.base.RepeatedCommand;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.StoreFiles;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Copies files between the namespace and this machine, or within the namespace. */
abstract class CopyCommand extends RepeatedCommand<CopyEnd> {
  /** For the help of these commands. */
  static final String ABOUT_BYTES =
      "Data is copied directly between this machine and the store, which must be a"
          + " file system that is also available on this machine (file: mounts). An"
          + " existing destination file is kept unless -f is given. A partial copy is"
          + " removed, even after Ctrl-C or SIGTERM.";

  @Option(names = "-p", description = "Create missing parent directories of the destination.")
  private boolean parents;

  @Option(names = "-f", description = "Replace an existing file once the copy is complete.")
  private boolean force;

  @Mixin private PathPatterns patterns;

  private Destination inNamespace;

  abstract List<CopyEnd> sources();

  abstract CopyEnd destination();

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
  protected final ExitCodes run(MetadataClient client, CopyEnd source) {
    FileCopy copy = new FileCopy(output(), source.text());
    String made;
    long bytes;
    try (FileChannel from = FileChannel.open(file(client, source))) {
      if (destination().isLocal()) {
        Path file = local(source);
        made = file.equals(destination().local()) ? text() : "file:" + file;
        bytes =
            force
                ? new Replacement(copy).onThisMachine(from, file)
                : copy.toThisMachine(from, file);
      } else {
        NamespacePath path = inNamespace(client, source);
        made = path.toString();
        bytes = toStore(client, copy, from, path);
      }
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot read " + source.text(), e);
    }
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("source", source.text())
                  .put("destination", made)
                  .put("bytes", bytes));
    }
    return ExitCodes.OK;
  }

  private String text() {
    return destination().text();
  }

  private static Path file(MetadataClient client, CopyEnd source) {
    if (!source.isLocal()) {
      String path = source.path().toString();
      return StoreFiles.readable(path, client.getStatus(path).value());
    }
    if (Files.isDirectory(source.local())) {
      throw CliFailure.usage(source.text() + " is a directory; only files can be copied");
    }
    return source.local();
  }

  /** The new file on this machine; its directory is made if it shall be. */
  private Path local(CopyEnd source) {
    Path end = destination().local();
    boolean directory = Files.isDirectory(end);
    if (!directory && (several() || destination().endsWithSlash())) {
      throw CliFailure.usage(text() + " is not a local directory");
    }
    Path file = directory ? end.resolve(source.name()) : end;
    Path parent = file.toAbsolutePath().getParent();
    if (parents && parent != null) {
      try {
        Files.createDirectories(parent);
      } catch (IOException e) {
        throw CliFailure.ofFile("Cannot create " + parent, e);
      }
    }
    return file;
  }

  private NamespacePath inNamespace(MetadataClient client, CopyEnd source) {
    if (inNamespace == null) {
      inNamespace = new Destination(client, destination());
    }
    return inNamespace.of(source.name(), () -> several() || destination().endsWithSlash());
  }

  private long toStore(MetadataClient client, FileCopy copy, FileChannel from, NamespacePath path) {
    try {
      return force
          ? new Replacement(copy).inNamespace(client, from, path, parents)
          : copy.toStore(client, from, path, parents).bytes();
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.NOT_FOUND && Files.isDirectory(Path.of(path.parent().toString()))) {
        throw new MetadataException(
            e.code(), e.getMessage() + ". For a local file, write file:" + path, e);
      }
      throw e;
    }
  }
}
