package io.cadastre.server.api.diagnostics;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.daemon.logging.Logs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the end of a log, across its rotated files, in constant memory. It delivers only whole
 * lines, because the redactor would not recognize half of a secret. Used by one thread.
 */
final class LogTail {
  /** A longer line is omitted. */
  static final int MAX_LINE_BYTES = 64 << 10;

  private static final int BUFFER_BYTES = 64 << 10;

  /** The bytes of an open file from {@code start} to {@code end}. */
  private record Range(FileChannel file, long start, long end) {}

  private final Consumer<String> lines;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private long lineBytes;
  private boolean partial;

  private LogTail(Consumer<String> lines) {
    this.lines = lines;
  }

  /**
   * The file to which a logger writes.
   *
   * @throws MetadataException NOT_FOUND if the logging configuration gives it none
   */
  static Path fileOf(String logger) {
    return Logs.fileOf(logger)
        .orElseThrow(() ->
            new MetadataException(
                ErrorCode.NOT_FOUND, "The master's log4j2.xml does not write this log to a file"));
  }

  /** Delivers the lines within the last {@code maxBytes} of a log, oldest first. */
  static void read(Path current, long maxBytes, Consumer<String> lines) throws IOException {
    // All files are opened first, so a rotation during a slow transfer changes nothing.
    Deque<Range> ranges = new ArrayDeque<>();
    try {
      long remaining = maxBytes;
      for (Path file : newestFirst(current)) {
        if (remaining > 0) {
          remaining -= open(file, remaining, ranges);
        }
      }
      if (ranges.isEmpty()) {
        throw new NoSuchFileException(current.toString());
      }
      for (Range range : ranges) {
        new LogTail(lines).read(range);
      }
    } finally {
      for (Range range : ranges) {
        range.file().close();
      }
    }
  }

  /** Returns the number of bytes that it added. */
  private static long open(Path path, long maxBytes, Deque<Range> ranges) throws IOException {
    FileChannel file;
    try {
      file = FileChannel.open(path);
    } catch (NoSuchFileException rotated) {
      return 0;
    }
    try {
      long size = file.size();
      long bytes = Math.min(size, maxBytes);
      ranges.addFirst(new Range(file, size - bytes, size));
      return bytes;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** NAME.log, and then NAME.N.log; Log4j gives the newest of those the highest number. */
  private static List<Path> newestFirst(Path current) throws IOException {
    String base = current.getFileName().toString().replaceFirst("\\.log$", "");
    Pattern rotated = Pattern.compile(Pattern.quote(base) + "\\.(\\d{1,9})\\.log");
    List<Path> files = new ArrayList<>(List.of(current));
    try (Stream<Path> siblings = Files.list(current.getParent())) {
      siblings
          .map(file -> rotated.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .sorted(Comparator.comparingInt(name -> -Integer.parseInt(name.group(1))))
          .forEach(name -> files.add(current.resolveSibling(name.group())));
    }
    return files;
  }

  private void read(Range range) throws IOException {
    // The byte before the range shows whether the range starts with a whole line.
    partial = range.start() > 0;
    long position = Math.max(0, range.start() - 1);
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    while (position < range.end()) {
      buffer.clear().limit((int) Math.min(BUFFER_BYTES, range.end() - position));
      int count = range.file().read(buffer, position);
      if (count < 0) {
        return;
      }
      position += count;
      split(buffer.array(), count);
    }
  }

  private void split(byte[] bytes, int count) {
    int from = 0;
    for (int i = 0; i < count; i++) {
      if (bytes[i] == '\n') {
        append(bytes, from, i);
        endLine();
        from = i + 1;
      }
    }
    append(bytes, from, count);
  }

  private void append(byte[] bytes, int from, int to) {
    lineBytes += to - from;
    if (lineBytes <= MAX_LINE_BYTES) {
      line.write(bytes, from, to - from);
    }
  }

  private void endLine() {
    if (!partial) {
      lines.accept(
          lineBytes > MAX_LINE_BYTES
              ? "[omitted a line of " + lineBytes + " bytes]"
              : line.toString(StandardCharsets.UTF_8));
    }
    partial = false;
    line.reset();
    lineBytes = 0;
  }
}
