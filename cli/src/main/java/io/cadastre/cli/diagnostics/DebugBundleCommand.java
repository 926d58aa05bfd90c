package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Version;
import io.cadastre.cli.diagnostics.BundleCollector.Missing;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.BundleFile;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.secret.Redactor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "bundle",
    aliases = "zip",
    description = {
      "Collect the reports, settings, metrics, logs and thread dumps of all masters in a ZIP file.",
      "Secrets are redacted, but paths and the names of users and hosts are not. It needs no"
          + " leader. If a master or a file does not respond within --timeout (default 10 s), it"
          + " collects the rest and exits with 7."
    })
public final class DebugBundleCommand extends EachMasterCommand {
  private static final DateTimeFormatter DEFAULT_NAME =
      DateTimeFormatter.ofPattern("'cadastre-debug-'uuuuMMdd'T'HHmmss'Z.zip'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final long MIN_LOG_BYTES = 4 << 10;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "The new archive, or a directory for it. Default: cadastre-debug-TIME.zip in the"
              + " working directory.")
  private Path file = Path.of("");

  @Option(
      names = "--log-size",
      paramLabel = "SIZE",
      description = "How much to take from the end of each log, from 4KB to 1GB. Default: 16MB.")
  private String logSize = "16MB";

  @Option(
      names = "--audit",
      description = "Include the audit logs, which name every accessed path. Requires a superuser.")
  private boolean audit;

  private final Instant start = Instant.now();
  private Path target;
  private long logBytes;

  @Override
  protected void check() {
    logBytes = SizeText.parse(logSize, "--log-size");
    if (logBytes < MIN_LOG_BYTES || logBytes > BundleFile.MAX_LOG_BYTES) {
      throw CliFailure.usage(
          "--log-size: got '" + logSize + "'; expected a size from 4KB to 1GB, such as 64MB");
    }
    Path given = file.toAbsolutePath();
    target = Files.isDirectory(given) ? given.resolve(DEFAULT_NAME.format(start)) : given;
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw CliFailure.usage("FILE: " + target + " already exists; choose another name");
    }
    if (!Files.isDirectory(target.getParent())) {
      throw CliFailure.usage("FILE: there is no directory " + target.getParent());
    }
    if (!target.getFileName().toString().toLowerCase(Locale.ROOT).endsWith(".zip")) {
      throw CliFailure.usage(
          "FILE: got '" + file + "'; expected a name that ends in .zip, or an existing directory");
    }
  }

  @Override
  ExitCodes run(MetadataClient client, MasterSurvey survey) {
    List<BundleFile> files =
        Arrays.stream(BundleFile.values())
            .filter(name -> audit || name != BundleFile.AUDIT_LOG)
            .toList();
    try (BundleArchive archive = new BundleArchive(target)) {
      BundleCollector collector = new BundleCollector(client.admin(), archive, output()::progress);
      collector.collect(survey, files, logBytes);
      List<Missing> missing = collector.missing();
      if (!collector.hasCollected()) {
        Map<Master, MetadataException> failed = new LinkedHashMap<>();
        missing.forEach(lack -> failed.put(lack.master(), lack.error()));
        throw noResult(failed);
      }
      archive.add("README.txt", summary(survey, missing));
      long bytes = archive.finish();
      output().clearProgress();
      print(survey, missing, bytes);
      return missing.isEmpty() ? ExitCodes.OK : ExitCodes.PARTIAL;
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot write " + target, e);
    }
  }

  private List<String> summary(MasterSurvey survey, List<Missing> missing) {
    List<String> lines = new ArrayList<>();
    lines.add("Debug bundle of " + Json.utc(start.toEpochMilli()) + ", by " + Version.line());
    lines.add("Masters: " + survey.responding());
    lines.add("Logs: at most the last " + SizeText.count(logBytes) + " bytes of each");
    lines.add("Secrets are replaced by " + Redactor.HIDDEN + ". Paths, users and hosts are not.");
    lines.add(missing.isEmpty() ? "Nothing is missing." : "This bundle is incomplete:");
    missing.forEach(lack -> lines.add("  " + Redactor.BY_FORM.redact(text(lack))));
    return lines;
  }

  private String text(Missing lack) {
    String what =
        lack.file().equals(BundleCollector.ALL_FILES)
            ? "the files of " + lack.master()
            : BundleArchive.path(lack.master(), lack.file());
    return ListingFormat.printable(
        (lack.truncated() ? "Truncated " : "Missing ") + what + ": " + reason(lack.error()));
  }

  private void print(MasterSurvey survey, List<Missing> missing, long bytes) {
    for (Missing lack : missing) {
      if (json()) {
        output()
            .json(
                missing(lack.master(), lack.error())
                    .put("file", lack.file())
                    .put("truncated", lack.truncated()));
      } else {
        output().note(text(lack));
      }
    }
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("type", "bundle")
                  .put("file", target)
                  .put("bytes", bytes)
                  .putAll("masters", survey.responding(), Master::name)
                  .put("complete", missing.isEmpty()));
    } else {
      output()
          .line(
              String.format(
                  Locale.ROOT,
                  "Wrote %s (%s bytes%s)",
                  output().name(target.toString()),
                  SizeText.count(bytes),
                  missing.isEmpty() ? "" : ", incomplete"));
    }
  }
}
