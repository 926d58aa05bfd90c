package io.cadastre.cli.fs;

import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat.Entry;
import io.cadastre.client.Answer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "du",
    description =
        "Show the total size in bytes of each entry of a directory, including its subtree.")
final class DuCommand extends EachPathCommand {
  /** The maximum number of concurrent counts, for directories that are listed without totals. */
  private static final int WINDOW = 64;

  @Mixin private SumOptions sums;

  @Option(names = "-s", description = "Show only the total.")
  private boolean sum;

  @Mixin private ReadMixin read;

  private Staleness staleness;
  private long total;

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    ReadOptions options = read.options(address().configuration());
    staleness = new Staleness(output());
    if (sum) {
      print(bytes(client.count(path.toString(), options)), path.toString());
      return ExitCodes.OK;
    }
    new Listing(client, path, staleness)
        .forEachPage(
            ListOptions.DEFAULT.withRead(options).withTotals(true),
            entries -> {
              for (int i = 0; i < entries.size(); i += WINDOW) {
                printEntries(
                    client, options, entries.subList(i, Math.min(i + WINDOW, entries.size())));
              }
              output().flush();
            });
    return ExitCodes.OK;
  }

  private void printEntries(MetadataClient client, ReadOptions options, List<Entry> entries) {
    Map<String, CompletableFuture<Answer<CountResult>>> counts = new HashMap<>();
    for (Entry entry : entries) {
      if (entry.status().getKind() == InodeKind.DIRECTORY && !entry.status().hasTotals()) {
        counts.put(entry.path(), client.async().count(entry.path(), options));
      }
    }
    for (Entry entry : entries) {
      CompletableFuture<Answer<CountResult>> count = counts.get(entry.path());
      if (count == null) {
        FileStatus status = entry.status();
        print(status.hasTotals() ? status.getTotals().getBytes() : status.getSize(), entry.path());
      } else {
        answer(count).ifPresent(answer -> print(bytes(answer), entry.path()));
      }
    }
  }

  /** Empty if the directory has gone since it was listed. */
  private static Optional<Answer<CountResult>> answer(
      CompletableFuture<Answer<CountResult>> count) {
    try {
      return Optional.of(count.join());
    } catch (CompletionException e) {
      if (e.getCause() instanceof MetadataException cause && cause.code() == ErrorCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private long bytes(Answer<CountResult> count) {
    staleness.look(count.served());
    return count.value().getBytes();
  }

  @Override
  protected void finish() {
    if (sums.total()) {
      print(total, "total");
    }
  }

  private void print(long bytes, String path) {
    total += bytes;
    if (json()) {
      output().json(Json.object().put("path", path).put("bytes", bytes));
      return;
    }
    if (sums.takeHeader()) {
      line("BYTES", "PATH");
    }
    line(sums.size(bytes), output().name(path));
  }

  private void line(String size, String path) {
    output().line(String.format(Locale.ROOT, "%-14s %s", size, path));
  }
}
