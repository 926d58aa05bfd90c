package io.cadastre.cli.fs;

import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.client.Answer;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.inode.ByteSums;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "count",
    description =
        "Count the loaded directories, files and bytes of a subtree, including its"
            + " root. Requires permission to list the whole subtree.")
final class CountCommand extends EachPathCommand {
  private static final String LINE = "%12s %12s %18s %s";

  @Mixin private SumOptions sums;

  @Mixin private ReadMixin read;

  private final CountResult.Builder total = CountResult.newBuilder();

  @Override
  protected Optional<ReadMixin> readMixin() {
    return Optional.of(read);
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    Answer<CountResult> answer =
        client.count(path.toString(), read.options(address().configuration()));
    new Staleness(output()).look(path.toString(), answer);
    CountResult count = answer.value();
    total
        .setPartial(total.getPartial() || count.getPartial())
        .setDirectories(total.getDirectories() + count.getDirectories())
        .setFiles(total.getFiles() + count.getFiles())
        .setBytes(ByteSums.add(total.getBytes(), count.getBytes()));
    print(count, path.toString());
    return ExitCodes.OK;
  }

  @Override
  protected void finish() {
    if (sums.total()) {
      print(total.build(), "total");
    }
  }

  private void print(CountResult count, String path) {
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("path", path)
                  .put("directories", count.getDirectories())
                  .put("files", count.getFiles())
                  .put("bytes", count.getBytes())
                  .put("partial", count.getPartial()));
      return;
    }
    if (sums.takeHeader()) {
      line("DIRECTORIES", "FILES", "BYTES", "PATH");
    }
    line(
        count.getDirectories(), count.getFiles(), sums.size(count.getBytes()), output().name(path));
  }

  private void line(Object... cells) {
    output().line(String.format(Locale.ROOT, LINE, cells));
  }
}
