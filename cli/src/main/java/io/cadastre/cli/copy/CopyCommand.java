package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.StoreFiles;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Copies files between the namespace and this machine, or within the namespace. */
abstract class CopyCommand extends TransferCommand {
  /** For the help of these commands. */
  static final String ABOUT_BYTES =
      "Data is copied directly between this machine and the store, which must be a"
          + " file system that is also available on this machine (file: mounts). An"
          + " existing destination file is kept unless -f is given. A partial copy is"
          + " removed, even after Ctrl-C or SIGTERM. Sources with the same name are refused, and"
          + " so is a copy onto a source.";

  @Option(names = "-p", description = "Create missing parent directories of the destination.")
  private boolean parents;

  @Option(
      names = "-f",
      description = "Replace an existing file once the copy is complete, and keep its permissions.")
  private boolean force;

  private Destination inNamespace;

  abstract CopyEnd destination();

  @Override
  final Transfer resolve(MetadataClient client, CopyEnd source) {
    Path from = sourceFile(client, source);
    if (destination().isLocal()) {
      CopyEnd target = localTarget(source);
      return new Transfer(source, target, from, target.local());
    }
    if (inNamespace == null) {
      // Another program's new file can be the source under another name.
      MetadataClient syncing =
          client.withReadOptions(ReadOptions.DEFAULT.withSyncIntervalMillis(0));
      inNamespace = new Destination(syncing, destination());
    }
    inNamespace.refuseLinkToDirectory();
    NamespacePath target = inNamespace.of(source.name(), this::needsDirectory);
    return new Transfer(
        source, CopyEnd.of(target), from, inNamespace.fileOf(source.name()).orElse(null));
  }

  private boolean needsDirectory() {
    return several() || destination().endsWithSlash();
  }

  private Path sourceFile(MetadataClient client, CopyEnd source) {
    if (!source.isLocal()) {
      return StoreFiles.readable(source.path().toString(), statusOfSource(client, source.path()));
    }
    if (Files.isDirectory(source.local())) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED, source.text() + " is a directory; only files can be copied");
    }
    return source.local();
  }

  private CopyEnd localTarget(CopyEnd source) {
    CopyEnd end = destination();
    if (Files.isDirectory(end.local())) {
      Path file = end.local().resolve(source.name());
      end = new CopyEnd(null, file, "file:" + file);
    } else if (needsDirectory()) {
      throw CliFailure.usage(end.text() + " is not a local directory");
    }
    Path file = end.local();
    if (force && Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file)) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED,
          file
              + " is a device, pipe or socket, which -f would remove; redirect `fs cat` to it instead");
    }
    return end;
  }

  @Override
  final void execute(MetadataClient client, Transfer transfer) {
    String source = transfer.source().text();
    CopyEnd target = transfer.target();
    long bytes;
    try (FileChannel from = FileChannel.open(transfer.sourceFile())) {
      FileCopy copy = new FileCopy(output(), source, from);
      bytes =
          target.isLocal()
              ? toThisMachine(copy, target.local())
              : toNamespace(client, copy, target.path());
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot read " + source, e);
    }
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("source", source)
                  .put("destination", target.text())
                  .put("bytes", bytes));
    }
  }

  private long toThisMachine(FileCopy copy, Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (parents && parent != null && !Files.isDirectory(parent)) {
      try {
        Files.createDirectories(parent);
      } catch (IOException e) {
        throw CliFailure.ofFile("Cannot create " + parent, e);
      }
    }
    return copy.toThisMachine(file, force);
  }

  private long toNamespace(MetadataClient client, FileCopy copy, NamespacePath path) {
    try {
      return copy.toNamespace(client, path, force, parents);
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.NOT_FOUND && Files.isDirectory(Path.of(path.parent().toString()))) {
        throw new MetadataException(
            e.code(), e.getMessage() + ". For a local file, write file:" + path, e);
      }
      throw e;
    }
  }
}
