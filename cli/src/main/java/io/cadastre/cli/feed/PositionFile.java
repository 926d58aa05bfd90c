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
import java.util.Optional;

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
   * Returns the saved position, or else the start. Fails now, before any change is printed, if the
   * file cannot be written.
   *
   * @param start empty unless the user has chosen one
   */
  String resume(Optional<String> start) throws IOException {
    if (!Files.exists(file)) {
      return start.orElse(FeedStart.NOW);
    }
    String position = FileText.read(file, MAX_BYTES).strip();
    write(position);
    return position.isEmpty() ? start.orElseThrow(this::emptyFile) : position;
  }

  private CliFailure emptyFile() {
    return CliFailure.usage(
        "The position file "
            + file
            + " is empty, and may have lost its position. Pass --existing to miss no file, or"
            + " --from now");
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
