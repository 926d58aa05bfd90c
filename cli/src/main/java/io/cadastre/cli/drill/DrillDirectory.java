package io.cadastre.cli.drill;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.Answer;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The new directory in which a drill works. It is outside all mounts, so no store sees the drill.
 */
final class DrillDirectory {
  /** Other users must not change a drill's directories, but their drills must see its writes. */
  static final DirectoryOptions READABLE = DirectoryOptions.DEFAULT.withMode(0755);

  private static final String PREFIX = "cadastre-drill-";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final MetadataClient client;
  private final NamespacePath path;
  private boolean mayExist;
  private long inodeId;
  private long createdIndex;

  /** Chooses the name, and creates nothing. */
  DrillDirectory(MetadataClient client, NamespacePath parent) {
    this.client = client;
    this.path =
        parent.child(
            PREFIX
                + TIME.format(Instant.now())
                + "-"
                + UUID.randomUUID().toString().substring(0, 4));
    for (MountEntry mount : client.listMounts().value().getMountsList()) {
      if (NamespacePath.of(mount.getPath()).isPrefixOf(parent)) {
        throw CliFailure.usage(
            parent
                + " is on the mount "
                + mount.getPath()
                + ", and a drill changes no store. Pass --in with a directory outside all mounts.");
      }
    }
    // NOT_FOUND would exit with 1, which stands for a missing failover.
    if (!client.exists(parent.toString()).value()
        || client.getStatus(parent.toString()).value().getKind() != InodeKind.DIRECTORY) {
      throw CliFailure.usage("--in: " + parent + " is not a directory");
    }
  }

  String path() {
    return path.toString();
  }

  void create() {
    try {
      Answer<Done> created = client.createDirectory(path(), READABLE);
      mayExist = true;
      inodeId = created.value().getInodeId();
      createdIndex = created.served().stateIndex();
    } catch (MetadataException e) {
      mayExist = ExitCodes.of(e.code()) == ExitCodes.UNKNOWN;
      throw e;
    }
  }

  /**
   * The directory of an earlier drill that has written since this one began. Two faults could take
   * the majority.
   *
   * @param warnings gets a sentence for each directory that this user may not read
   */
  Optional<String> runningDrill(Consumer<String> warnings) {
    return entries(path.parent().toString(), ListOptions.DEFAULT.withPrefix(PREFIX), warnings)
        .filter(other -> other.getId() < inodeId)
        .map(other -> path.parent().child(other.getName()).toString())
        .filter(other ->
            entries(other, ListOptions.DEFAULT.withRecursive(true), warnings)
                .anyMatch(entry -> entry.getChangeIndex() > createdIndex))
        .findFirst();
  }

  private Stream<FileStatus> entries(
      String directory, ListOptions options, Consumer<String> warnings) {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list(directory, options.withLimit(1_000))) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.PERMISSION_DENIED) {
        warnings.accept(
            "This user may not read "
                + directory
                + ", so a drill that runs there is not detected.");
      } else if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
    return entries.stream();
  }

  /** Returns whether the directory is known to be gone. */
  boolean remove(Duration timeout) {
    if (!mayExist) {
      return true;
    }
    try {
      client
          .withTimeout(timeout)
          .delete(path(), DeleteOptions.DEFAULT.withRecursive(true).withInodeId(inodeId));
      return true;
    } catch (MetadataException e) {
      return e.code() == ErrorCode.NOT_FOUND;
    }
  }

  String removalCommand() {
    return ShellWords.join(List.of("cadastre", "fs", "rm", "-R", path()));
  }
}
