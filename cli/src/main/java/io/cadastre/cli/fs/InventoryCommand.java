package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.cli.base.SkippedEntries;
import io.cadastre.cli.format.InventoryFormat;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.StoreUris;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Page;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.Served;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.PendingFile;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "inventory",
    description = {
      "Export all entries below a path, with their store URIs, as JSON Lines or CSV.",
      "All rows show one state of the namespace. Unlike `find`, the command fails if it cannot"
          + " read a directory or keep that state, or if a sync had to skip entries of a store."
    })
final class InventoryCommand extends ClusterCommand {
  @Parameters(paramLabel = "PATH", description = "Absolute path.")
  private NamespacePath path;

  @Option(names = "--csv", description = "Write CSV instead of JSON Lines.")
  private boolean csv;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Write to this local file, which is replaced only when the export is complete. Without"
              + " --csv or --json, its extension selects the format.")
  private Path file;

  @Option(
      names = "--allow-skipped",
      description =
          "Only warn if a store has entries that the namespace cannot hold, such as names that are"
              + " not UTF-8.")
  private boolean allowSkipped;

  @Mixin private ReadMixin read;

  private InventoryFormat format;
  private long rows;

  @Override
  protected void check() {
    if (csv && json()) {
      throw CliFailure.usage("--csv and --json cannot be combined; choose one format");
    }
    if (file != null && file.toString().equals("-")) {
      file = null;
    }
    if (file != null && Files.exists(file) && !Files.isRegularFile(file)) {
      throw CliFailure.usage(
          "--file: "
              + file
              + " is not a regular file; omit the option to write to standard output");
    }
    format =
        csv ? InventoryFormat.CSV : json() || file == null ? InventoryFormat.JSON : formatOfFile();
  }

  private InventoryFormat formatOfFile() {
    String name = file.toString().toLowerCase(Locale.ROOT);
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "csv" -> InventoryFormat.CSV;
      case "json", "jsonl", "ndjson" -> InventoryFormat.JSON;
      default ->
          throw CliFailure.usage(
              "--file: expected a name that ends with .csv or .jsonl, or one of --csv and --json");
    };
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    Served served;
    try {
      served =
          file == null
              ? export(client, this::print, csv ? output()::name : UnaryOperator.identity())
              : exportToFile(client);
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot write " + file, e);
    } catch (MetadataException e) {
      throw e.code() != ErrorCode.VIEW_EXPIRED
          ? e
          : new MetadataException(
              e.code(),
              "The inventory is incomplete, because its state is no longer available. Run it"
                  + " again; if it takes too long, export smaller subtrees or raise "
                  + ConfigKeys.LIST_VIEW_LIFE.name(),
              e);
    }
    output()
        .note(
            json()
                ? Json.object()
                    .put("entries", rows)
                    .put("stateIndex", served.stateIndex())
                    .toString()
                : exported() + " at state index " + served.stateIndex() + ".");
    return ExitCodes.OK;
  }

  private Served exportToFile(MetadataClient client) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file;
    try (PendingFile pending = PendingFile.beside(target, output()::warn)) {
      Served served =
          export(
              client,
              text -> pending.write(text.getBytes(StandardCharsets.UTF_8)),
              UnaryOperator.identity());
      pending.publish();
      return served;
    }
  }

  /** Receives the text of one page. */
  private interface Sink {
    void write(String text) throws IOException;
  }

  private void print(String text) {
    output().clearProgress();
    output().text(text);
    output().flush();
  }

  private Served export(MetadataClient client, Sink sink, UnaryOperator<String> escape)
      throws IOException {
    // At a weaker level, the listing's state could be older than the mount table.
    ReadOptions options =
        read.options(address().configuration())
            .withBoundMillis(0)
            .withReadLevel(ReadLevel.LINEARIZABLE);
    StoreUris uris = storeUris(client);
    output().progress("Syncing what is due");
    try (ListStream pages =
        client.list(path.toString(), ListOptions.DEFAULT.withRecursive(true).withRead(options))) {
      Page first = pages.next();
      if (!uris.equals(storeUris(client))) {
        throw new CliFailure(
            ExitCodes.CONFLICT, "A mount changed while the inventory began; run it again");
      }
      if (!allowSkipped) {
        SkippedEntries.refuse(first.served(), "The inventory");
      }
      if (!first.served().staleReason().isEmpty()) {
        output()
            .warn(
                "this result may be stale or incomplete: "
                    + ListingFormat.printable(first.served().staleReason()));
      }
      sink.write(format.header() + text(first, uris, escape));
      while (pages.hasNext()) {
        output()
            .progressAnywhere(
                json() ? Json.object().put("progress", exported()).toString() : exported());
        sink.write(text(pages.next(), uris, escape));
      }
      return first.served();
    }
  }

  private StoreUris storeUris(MetadataClient client) {
    return StoreUris.of(
        client.withReadOptions(ReadOptions.DEFAULT).listMounts().value().getMountsList(), path);
  }

  private String text(Page page, StoreUris uris, UnaryOperator<String> escape) {
    StringBuilder text = new StringBuilder();
    for (FileStatus entry : page.entries()) {
      // A file lists itself, without a path.
      String name = entry.getPath().isEmpty() ? path.toString() : entry.getPath();
      text.append(escape.apply(format.row(entry, name, uris.resolve(name)))).append('\n');
      rows++;
    }
    return text.toString();
  }

  private String exported() {
    return "Exported " + SizeText.count(rows) + (rows == 1 ? " entry" : " entries");
  }
}
