package io.cadastre.cli.fs;

import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.ListingFormat.Entry;
import io.cadastre.client.Answer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "getfacl",
    description = {
      "Show the access control list (ACL) of a path, as getfacl does.",
      "Cadastre mirrors the ACLs of HDFS and of local file systems. To change one, run setfacl in"
          + " the store."
    })
final class GetfaclCommand extends EachPathCommand {
  @Option(
      names = {"-R", "--recursive"},
      description = "Include everything below a directory, except symbolic links.")
  private boolean recursive;

  @Mixin private ReadMixin read;

  @Override
  protected Optional<ReadMixin> readMixin() {
    return Optional.of(read);
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    ReadOptions options = read.options(address().configuration());
    Staleness staleness = new Staleness(output());
    Answer<FileStatus> answer = client.getStatus(path.toString(), options);
    staleness.look(answer.served());
    print(answer.value(), path.toString());
    if (recursive && answer.value().getKind() == InodeKind.DIRECTORY) {
      ListOptions listing = ListOptions.DEFAULT.withRead(options);
      new TreeWalk(client, listing, staleness, this::printPage, this::report)
          .walk(path, TreeWalk.UNLIMITED);
    }
    return ExitCodes.OK;
  }

  private void printPage(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.status().getKind() != InodeKind.SYMLINK) {
        print(entry.status(), entry.path());
      }
    }
    output().flush();
  }

  private void print(FileStatus status, String path) {
    String unreadable = status.getAcl().getUnreadable();
    if (!unreadable.isEmpty()) {
      report(
          new MetadataException(
              ErrorCode.STORE_REFUSED, "Cannot read the ACL of " + path + ": " + unreadable));
    } else if (json()) {
      output()
          .json(
              Json.object()
                  .put("path", path)
                  .put("owner", status.getOwner())
                  .put("group", status.getGroup())
                  .put("mode", StatusJson.mode(status.getMode()))
                  .put("acl", StatusJson.aclEntries(status.getAcl(), status.getMode())));
    } else {
      printText(status, path);
    }
  }

  private void printText(FileStatus status, String path) {
    int mode = status.getMode();
    // Line ends are escaped as by the getfacl of Linux.
    output().line("# file: " + output().name(path.replace("\n", "\\012").replace("\r", "\\015")));
    output().line("# owner: " + ListingFormat.field(status.getOwner()));
    output().line("# group: " + ListingFormat.field(status.getGroup()));
    if ((mode & 07000) != 0) {
      output()
          .line(
              "# flags: "
                  + flag(mode, 04000, "s")
                  + flag(mode, 02000, "s")
                  + flag(mode, 01000, "t"));
    }
    InodeAcls.of(status.getAcl()).format(mode, ListingFormat::field).forEach(output()::line);
    output().line("");
  }

  private static String flag(int mode, int bit, String letter) {
    return (mode & bit) != 0 ? letter : "-";
  }
}
