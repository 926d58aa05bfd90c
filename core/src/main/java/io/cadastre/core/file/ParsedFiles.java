package io.cadastre.core.file;

import io.cadastre.core.time.TimeSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parsed contents of small files that may be replaced while the process runs. It compares their
 * bytes, because a modification time can miss a change: its resolution is coarse, and a file that
 * is moved into place keeps an older one. Thread-safe.
 */
public final class ParsedFiles<T> implements Supplier<T> {
  /** The files are read at most once in this time. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final List<Path> files;
  private final Supplier<T> parser;
  private final TimeSource time;

  // Guarded by this.
  private List<Optional<ByteBuffer>> contents;
  private long checkedNanos;
  private T parsed;

  /**
   * @param parser reads the files itself, and decides what a missing or unreadable one means
   */
  public ParsedFiles(List<Path> files, Supplier<T> parser, TimeSource time) {
    this.files = List.copyOf(files);
    this.parser = parser;
    this.time = time;
  }

  /** Throws what the parser throws, in which case the next call parses the files again. */
  @Override
  public synchronized T get() {
    long now = time.nanoTime();
    if (contents == null || now - checkedNanos >= CHECK_INTERVAL.toNanos()) {
      List<Optional<ByteBuffer>> current = files.stream().map(ParsedFiles::read).toList();
      if (!current.equals(contents)) {
        parsed = parser.get();
        contents = current;
      }
      checkedNanos = now;
    }
    return parsed;
  }

  private static Optional<ByteBuffer> read(Path file) {
    try {
      return Optional.of(ByteBuffer.wrap(Files.readAllBytes(file)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
