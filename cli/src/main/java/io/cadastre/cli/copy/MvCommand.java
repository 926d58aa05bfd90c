package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.PathKind;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "mv",
    description = {
      "Rename a file or directory, or move several into a directory.",
      "Each source is moved in one operation. If the destination is a directory, the"
          + " sources are moved into it and keep their names. With -T or --overwrite, the"
          + " destination is the new path itself. Sources with the same name are refused.",
      "In an object store, a rename copies every object. The command then shows the progress,"
          + " and waits for as long as the rename advances."
    })
public final class MvCommand extends TransferCommand {
  @Option(
      names = "--overwrite",
      description =
          "Replace an existing file, or replace an empty directory with a directory."
              + " Implies -T.")
  private boolean overwrite;

  @Option(names = "-f", description = "Replace an existing file at the new path.")
  private boolean force;

  @Option(
      names = "-T",
      description = "Treat the destination as the new path, even if it is a directory.")
  private boolean exact;

  @Mixin private SourcesAndDestination ends;

  private Destination destination;

  @Override
  protected void check() {
    ends.check();
    Stream.concat(ends.sources().stream(), Stream.of(ends.destination()))
        .filter(CopyEnd::isLocal)
        .findFirst()
        .ifPresent(local -> {
          throw CliFailure.usage(
              local.text() + " is a local file; use `fs cp` to copy from or to local files");
        });
  }

  @Override
  List<CopyEnd> sources() {
    return ends.sources();
  }

  @Override
  Transfer resolve(MetadataClient client, CopyEnd source) {
    return new Transfer(source, CopyEnd.of(target(client, source.path())), null, null);
  }

  @Override
  void execute(MetadataClient client, Transfer transfer) {
    NamespacePath source = transfer.source().path();
    NamespacePath target = transfer.target().path();
    String notice =
        client.rename(source.toString(), target.toString(), overwrite || force).value().getNotice();
    output().clearProgress();
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("source", source)
                  .put("destination", target)
                  .putIfPresent("notice", notice));
    } else if (!notice.isEmpty()) {
      output().note(notice);
    }
  }

  private NamespacePath target(MetadataClient client, NamespacePath source) {
    CopyEnd end = ends.destination();
    BooleanSupplier needsDirectory =
        () -> several() || (end.endsWithSlash() && !PathKind.isDirectory(client, source));
    if (exact || overwrite) {
      if (several()) {
        throw CliFailure.usage(
            "-T and --overwrite: expected exactly one source to rename to " + end.path());
      }
      if (needsDirectory.getAsBoolean() && PathKind.at(client, source).isPresent()) {
        throw new MetadataException(
            ErrorCode.NOT_A_DIRECTORY,
            end.text()
                + " ends with a slash, but "
                + source
                + " is not a directory; to move it into a directory, use -f instead of -T and --overwrite");
      }
      return end.path();
    }
    if (destination == null) {
      destination = new Destination(client, end);
    }
    // Replacing one link by another is how users switch between versions of a directory.
    if (destination.isLinkToDirectory()
        && !PathKind.at(client, source).equals(Optional.of(InodeKind.SYMLINK))) {
      destination.refuseLinkToDirectory();
    }
    return destination.of(source.name(), needsDirectory);
  }
}
