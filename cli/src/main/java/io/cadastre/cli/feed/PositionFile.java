package io.cadastre.cli.feed;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.config.FileText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * A file with a feed's position. It is replaced atomically, and locked against a second command
 * until it is closed.
 */
final class PositionFile implements AutoCloseable {
  private static final int MAX_BYTES = 64 << 10;

  private final Path file;
  private final FileChannel lock;

  PositionFile(Path given) throws IOException {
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

  /** Empty if the file is missing or blank. */
  Optional<String> read() throws IOException {
    return Files.exists(file)
        ? Optional.of(FileText.read(file, MAX_BYTES).strip()).filter(text -> !text.isEmpty())
        : Optional.empty();
  }

  void write(String position) throws IOException {
    Path temporary = sibling("." + ProcessHandle.current().pid() + ".tmp");
    Files.writeString(
        temporary,
        position + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.DSYNC);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private Path sibling(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
