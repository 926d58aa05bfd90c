package io.cadastre.cli.feed;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.config.FileText;
import io.cadastre.core.file.PendingFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * A file with a feed's position. It is replaced atomically, and locked against a second command
 * until it is closed. A file that cannot be replaced, such as a bind mount, is overwritten.
 */
final class PositionFile implements AutoCloseable {
  private static final int MAX_BYTES = 64 << 10;

  private final Path file;
  private final Output output;
  private final FileChannel lock;

  PositionFile(Path given, Output output) throws IOException {
    this.output = output;
    boolean exists = Files.exists(given);
    if (exists && !Files.isRegularFile(given)) {
      throw CliFailure.usage("--position-file: " + given + " is not a regular file");
    }
    file = exists ? given.toRealPath() : given;
    lock = FileChannel.open(sibling(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new CliFailure(ExitCodes.CONFLICT, "Another command is using " + given);
    }
  }

  /**
   * Returns the saved position, or else {@code start}. Fails now, before any change is printed, if
   * the file cannot be written.
   */
  String resume(String start) throws IOException {
    if (!Files.exists(file)) {
      return start;
    }
    String position = FileText.read(file, MAX_BYTES).strip();
    write(position);
    if (position.isEmpty() && !start.equals(FeedStart.EXISTING)) {
      output.warn(
          "the position file "
              + file
              + " is empty, so this run starts from '"
              + start
              + "'. If it held a position, delete it and pass --existing to miss no file");
    }
    return position.isEmpty() ? start : position;
  }

  void write(String position) throws IOException {
    byte[] line = (position + "\n").getBytes(StandardCharsets.UTF_8);
    try (PendingFile pending = PendingFile.beside(file, output::warn)) {
      pending.write(line).publish();
    } catch (PendingFile.NotReplacedException e) {
      overwrite(line);
    }
  }

  /** Pads the line instead of truncating the file, so that one system call changes the position. */
  private void overwrite(byte[] line) throws IOException {
    byte[] padded = Arrays.copyOf(line, (int) Math.max(line.length, Files.size(file)));
    Arrays.fill(padded, line.length, padded.length, (byte) '\n');
    Files.write(file, padded, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
  }

  private Path sibling(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
