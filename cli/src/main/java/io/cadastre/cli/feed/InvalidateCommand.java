package io.cadastre.cli.feed;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.NamespacePathConverter;
import io.cadastre.cli.base.RepeatedCommand;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.config.FileText;
import io.cadastre.core.config.TypedText;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "invalidate",
    description = {
      "Report paths that another program has created, changed or deleted in a store.",
      "The next access syncs them, and so does the leader in the background. Paths need not exist,"
          + " and are not patterns. A directory stands for all entries directly in it. You need write access to their directories."
    })
public final class InvalidateCommand extends RepeatedCommand<String> {
  private static final String STANDARD_INPUT = "-";

  /** Keeps a call well below the size limit of an operation, even with deep paths. */
  private static final int MAX_BATCH_CHARS = 50_000;

  /** Longer than any valid path, which then gets its usual error. */
  private static final int MAX_LINE_CHARS = 64 << 10;

  /**
   * What a log or a table has between its columns. Spaces are common in names, so they count only
   * before a path or a number, and after an extension.
   */
  private static final Pattern COLUMNS_OF_LINE =
      Pattern.compile("[\\p{Cc},;|]|\\s(?=/|\\d[\\d\\s:.TZ+-]*$)|(?<=\\.\\w{1,10})\\s");

  /** The shell has split the arguments, but leaves the line ends of a file in them. */
  private static final Pattern COLUMNS_OF_ARGUMENT = Pattern.compile("\\p{Cc}|[,;]$");

  private static final Set<ErrorCode> OF_ONE_PATH =
      Set.of(
          ErrorCode.NOT_A_MOUNT,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.TOO_LARGE,
          ErrorCode.LOCK_TIMEOUT);

  @Option(
      names = {"-R", "-r", "--recursive"},
      description = "Also invalidate everything below a directory, instead of only its listing.")
  private boolean recursive;

  @Option(
      names = {"-0", "--null"},
      description = "Paths on standard input end with a NUL character, as from `find -print0`.")
  private boolean nulls;

  @Parameters(
      paramLabel = "PATH",
      description =
          "Absolute path. Without one, or with -, read one path per line from standard input.")
  private List<String> paths = List.of();

  /** Each entry is one path, or that path with and without its trailing blanks. */
  private final List<List<String>> batch = new ArrayList<>();

  private int batchPaths;
  private int batchChars;
  private long invalidated;

  @Override
  protected void check() {
    if (paths.isEmpty() && context().environment().inputTerminal()) {
      throw CliFailure.usage("Missing PATH; pass paths, or pipe them into the command");
    }
  }

  @Override
  protected List<String> items(MetadataClient client) {
    return List.of(STANDARD_INPUT);
  }

  @Override
  protected ExitCodes run(MetadataClient client, String unused) throws IOException {
    for (String path : paths.isEmpty() ? List.of(STANDARD_INPUT) : paths) {
      if (path.equals(STANDARD_INPUT)) {
        read(client, FileText.reader(context().environment().input()));
      } else {
        addTyped(client, "", path, COLUMNS_OF_ARGUMENT);
      }
    }
    flush(client);
    if (json()) {
      output().json(Json.object().put("invalidated", invalidated));
    }
    return ExitCodes.OK;
  }

  /** Sends what it has whenever the input pauses, so that it can follow a log. */
  private void read(MetadataClient client, Reader input) throws IOException {
    StringBuilder line = new StringBuilder();
    long number = 1;
    int previous = 0;
    for (int next = input.read(); next >= 0; next = input.read()) {
      if (nulls ? next == 0 : next == '\r' || next == '\n') {
        if (previous != '\r' || next != '\n') {
          addLine(client, number++, line.toString());
        }
        line.setLength(0);
      } else if (next == 0) {
        throw CliFailure.usage(
            "The input has a NUL character; pass -0 for `find -print0`, or convert UTF-16 to UTF-8");
      } else if (line.length() < MAX_LINE_CHARS) {
        line.append((char) next);
      }
      previous = next;
      if (!batch.isEmpty() && !input.ready()) {
        flush(client);
      }
    }
    addLine(client, number, line.toString());
  }

  private void addLine(MetadataClient client, long number, String line) {
    if (line.isBlank()) {
      return;
    }
    String place = (nulls ? "Entry " : "Line ") + number + " of the input: ";
    if (!FileText.isText(line)) {
      refuse(place + "the path is not UTF-8");
    } else if (nulls) {
      add(client, place, Stream.of(line));
    } else {
      addTyped(client, place, line, COLUMNS_OF_LINE);
    }
  }

  /**
   * Almost any text is a valid name, so a row of a table would silently invalidate a name that does
   * not exist. The row is invalidated despite its error, because it may be a name.
   */
  private void addTyped(MetadataClient client, String place, String text, Pattern columns) {
    String stripped = TypedText.stripped(text);
    if (columns.matcher(stripped).find()) {
      refuse(
          place
              + "'"
              + output().name(text)
              + "' could have several columns, but is invalidated only as one path. Pass one path"
              + " per line, or use -0 for literal names");
    }
    // No path begins with a blank, such as the byte order mark of a concatenated file.
    add(client, place, Stream.of(text.substring(text.indexOf(stripped)), stripped));
  }

  private void add(MetadataClient client, String place, Stream<String> spellings) {
    List<String> entry;
    try {
      entry =
          spellings
              .distinct()
              .map(path -> new NamespacePathConverter().convert(path).toString())
              .toList();
    } catch (TypeConversionException e) {
      refuse(place + e.getMessage());
      return;
    }
    if (batchPaths + entry.size() > FrameLimits.MAX_INVALIDATED_PATHS
        || batchChars >= MAX_BATCH_CHARS) {
      flush(client);
    }
    batch.add(entry);
    batchPaths += entry.size();
    batchChars += entry.stream().mapToInt(String::length).sum();
  }

  private void refuse(String problem) {
    report(new MetadataException(ErrorCode.INVALID_PATH, problem));
  }

  private void flush(MetadataClient client) {
    invalidated += send(client, batch);
    batch.clear();
    batchPaths = 0;
    batchChars = 0;
  }

  /**
   * A call takes all of its paths or none, so a refused one is halved to find the cause.
   *
   * @return the number of accepted entries
   */
  private int send(MetadataClient client, List<List<String>> some) {
    try {
      if (!some.isEmpty()) {
        client.invalidate(some.stream().flatMap(List::stream).toList(), recursive);
      }
      return some.size();
    } catch (MetadataException e) {
      if (!OF_ONE_PATH.contains(e.code())) {
        throw e;
      } else if (some.size() == 1) {
        report(e);
        return 0;
      } else {
        return send(client, some.subList(0, some.size() / 2))
            + send(client, some.subList(some.size() / 2, some.size()));
      }
    }
  }
}
