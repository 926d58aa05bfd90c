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
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "ls",
    description = {
      "List a directory, or a file.",
      "Columns: mode (with + for an ACL), number of children (- for a file), owner, group, size in bytes,"
          + " modification time in your time zone, path. Entries are sorted by the UTF-8"
          + " bytes of their names.",
      "With -t, -S or -r, --limit shows the first entries in that order. Without"
          + " --limit, at most 100,000 entries can be sorted."
    })
final class LsCommand extends EachPathCommand {
  @Option(
      names = {"-R", "--recursive"},
      description = "List subdirectories recursively.")
  private boolean recursive;

  @Option(names = "-h", description = "Print human-readable sizes, such as 1.5 K or 20 G.")
  private boolean human;

  /** For the fingers of who types it; nothing reads it. */
  @Option(names = "-l", description = "Long format. Has no effect: it is the default.")
  private boolean columns;

  /** Likewise. */
  @Option(
      names = "-a",
      description = "Include names that start with a dot. Has no effect: they are always listed.")
  private boolean dots;

  @Option(names = "-d", description = "List the directory itself, not its contents.")
  private boolean itself;

  @Option(names = "-C", description = "Print only the paths.")
  private boolean pathsOnly;

  @Mixin private OrderOptions sorted;

  @Option(names = "--limit", paramLabel = "N", description = "Maximum number of entries.")
  private long limit;

  @Mixin private ReadMixin read;

  private ListingFormat format;
  private SortedListing themselves;
  private Staleness statuses;

  @Override
  protected void check() {
    statuses = new Staleness(output());
    if (itself) {
      themselves = sorted.order().map(order -> new SortedListing(order, limit)).orElse(null);
    }
    if (limit < 0) {
      throw MetadataException.invalid("--limit", "expected 1 or more entries, or 0 for all");
    }
  }

  @Override
  protected Optional<ReadMixin> readMixin() {
    return Optional.of(read);
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    format = new ListingFormat(human, context().environment().zone(), output()::name);
    ReadOptions options = read.options(address().configuration());
    // Reading each match of a pattern again could cost one store request per match.
    Optional<Answer<FileStatus>> listed =
        listedStatus(path).filter(match -> itself || match.value().getKind() == InodeKind.FILE);
    if (itself || listed.isPresent()) {
      Answer<FileStatus> answer =
          listed.orElseGet(() -> client.getStatus(path.toString(), options));
      statuses.look(answer.served());
      List<Entry> entry = List.of(new Entry(answer.value(), path.toString()));
      if (themselves == null) {
        print(entry);
      } else {
        themselves.add(entry);
      }
    } else {
      list(client, path, ListOptions.DEFAULT.withRead(options));
    }
    return ExitCodes.OK;
  }

  /** Those that -d shows are sorted among each other. */
  @Override
  protected void finish() {
    if (themselves != null) {
      print(themselves.entries());
    }
  }

  private void list(MetadataClient client, NamespacePath path, ListOptions options) {
    Optional<Comparator<Entry>> order = sorted.order();
    if (order.isEmpty()) {
      forEachPage(client, path, options.withLimit(limit), this::print);
      return;
    }
    SortedListing first = new SortedListing(order.get(), limit);
    forEachPage(client, path, options, first::add);
    print(first.entries());
  }

  private void forEachPage(
      MetadataClient client, NamespacePath path, ListOptions options, Consumer<List<Entry>> pages) {
    Staleness staleness = new Staleness(output());
    if (recursive && options.limit() == 0) {
      new TreeWalk(client, options, staleness, pages, this::report).walk(path, TreeWalk.UNLIMITED);
    } else {
      new Listing(client, path, staleness).forEachPage(options.withRecursive(recursive), pages);
    }
  }

  private void print(List<Entry> entries) {
    if (json()) {
      entries.forEach(entry -> output().json(StatusJson.of(entry.status(), entry.path())));
    } else if (pathsOnly) {
      entries.forEach(entry -> output().line(output().name(entry.path())));
    } else {
      format.page(entries, output()::line);
    }
    output().flush();
  }
}
