package io.cadastre.cli.feed;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.NamespacePathConverter;
import io.cadastre.cli.base.RepeatedCommand;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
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
  private static final int MAX_LINE_BYTES = 64 << 10;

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

  private final List<String> batch = new ArrayList<>();

  /** Other readings of the batch's entries. They are not counted, and their errors not reported. */
  private final List<String> guesses = new ArrayList<>();

  private boolean warnedOfColumns;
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
        read(client, new BufferedInputStream(context().environment().input()));
      } else {
        add(client, path, PathReadings::ofArgument);
      }
    }
    flush(client);
    if (json()) {
      output().json(Json.object().put("invalidated", invalidated));
    }
    return ExitCodes.OK;
  }

  /** Sends what it has whenever the input pauses, so that it can follow a log. */
  private void read(MetadataClient client, InputStream input) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int previous = 0;
    for (int next = input.read();
        next >= 0 || line.size() > 0;
        next = next < 0 ? next : input.read()) {
      if (!nulls && previous == '\r' && next == '/') {
        // A carriage return alone ends a line only before a path, because a name may contain one.
        addLine(client, line.toByteArray());
        line.reset();
      }
      previous = next;
      if (next < 0 || next == (nulls ? 0 : '\n')) {
        addLine(client, line.toByteArray());
        line.reset();
      } else if (next == 0) {
        throw CliFailure.usage(
            "The input has a NUL character; pass -0 for `find -print0`, or convert UTF-16 to UTF-8");
      } else if (line.size() < MAX_LINE_BYTES) {
        line.write(next);
      }
      if (!batch.isEmpty() && input.available() == 0) {
        flush(client);
      }
    }
  }

  private void addLine(MetadataClient client, byte[] bytes) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      // A byte order mark, and the end of a Windows line.
      String path = nulls ? text : text.replaceAll("^\uFEFF|\r$", "");
      if (!path.isBlank()) {
        add(client, path, nulls ? unused -> PathReadings.LITERAL : PathReadings::ofLine);
      }
    } catch (CharacterCodingException e) {
      report(
          new MetadataException(
              ErrorCode.INVALID_PATH,
              "A path is not UTF-8: " + new String(bytes, StandardCharsets.UTF_8)));
    }
  }

  private void add(MetadataClient client, String path, Function<String, PathReadings> readings) {
    try {
      batch.add(new NamespacePathConverter().convert(path).toString());
      guess(path, readings.apply(path));
    } catch (TypeConversionException e) {
      report(new MetadataException(ErrorCode.INVALID_PATH, e.getMessage()));
    }
    batchChars += path.length();
    if (batch.size() == FrameLimits.MAX_INVALIDATED_PATHS || batchChars >= MAX_BATCH_CHARS) {
      flush(client);
    }
  }

  /** Invalidating a path needlessly costs only a sync. */
  private void guess(String path, PathReadings readings) {
    for (String other : readings.others()) {
      try {
        guesses.add(new NamespacePathConverter().convert(other).toString());
        batchChars += other.length();
      } catch (TypeConversionException notAPath) {
        // The entry cannot have meant this.
      }
    }
    if (readings.hasColumns() && !warnedOfColumns) {
      warnedOfColumns = true;
      output()
          .warn(
              "'"
                  + output().name(path)
                  + "' may have several columns, so both the whole text and each column that is a"
                  + " path are invalidated, in all such entries. Pass one path per line, or use -0"
                  + " for literal names");
    }
  }

  private void flush(MetadataClient client) {
    invalidated += send(client, batch, this::report);
    for (int from = 0; from < guesses.size(); from += FrameLimits.MAX_INVALIDATED_PATHS) {
      int to = Math.min(guesses.size(), from + FrameLimits.MAX_INVALIDATED_PATHS);
      send(client, guesses.subList(from, to), refused -> {});
    }
    batch.clear();
    guesses.clear();
    batchChars = 0;
  }

  /**
   * A call takes all of its paths or none, so a refused one is halved to find the cause.
   *
   * @return the number of accepted paths
   */
  private int send(MetadataClient client, List<String> some, Consumer<MetadataException> refused) {
    try {
      if (!some.isEmpty()) {
        client.invalidate(some, recursive);
      }
      return some.size();
    } catch (MetadataException e) {
      if (!OF_ONE_PATH.contains(e.code())) {
        throw e;
      } else if (some.size() == 1) {
        refused.accept(e);
        return 0;
      } else {
        return send(client, some.subList(0, some.size() / 2), refused)
            + send(client, some.subList(some.size() / 2, some.size()), refused);
      }
    }
  }
}
