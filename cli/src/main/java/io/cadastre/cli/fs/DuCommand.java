package io.cadastre.cli.fs;

import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.cli.fs.SubtreeSizes.Size;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "du",
    description =
        "Show the total size in bytes of each entry of a directory, including its subtree.")
final class DuCommand extends EachPathCommand {

  @Mixin private SumOptions sums;

  @Option(names = "-s", description = "Show only the total.")
  private boolean sum;

  @Mixin private ReadMixin read;

  private Size total = Size.none("total");

  @Override
  protected Optional<ReadMixin> readMixin() {
    return Optional.of(read);
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    ReadOptions options = read.options(address().configuration());
    SubtreeSizes sizes = new SubtreeSizes(client, options, new Staleness(output()), this::report);
    if (sum) {
      print(sizes.of(path.toString()));
    } else {
      sizes.ofEntries(
          path.toString(),
          page -> {
            page.forEach(this::print);
            output().flush();
          });
    }
    return ExitCodes.OK;
  }

  @Override
  protected void finish() {
    if (sums.total()) {
      print(total);
    }
  }

  private void print(Size size) {
    total = total.plus(size);
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("path", size.path())
                  .put("bytes", size.bytes())
                  .put("partial", size.partial()));
      return;
    }
    if (sums.takeHeader()) {
      line("BYTES", "PATH");
    }
    // `sort -h` ignores a unit that follows a space.
    line(sums.size(size.bytes()).replace(" ", ""), output().name(size.path()));
  }

  private void line(String size, String path) {
    output().line(String.format(Locale.ROOT, "%-14s %s", size, path));
  }
}
