package io.cadastre.core.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * A file that is being written, and that gets its name only when it is complete. Until then the
 * target is untouched. Closing it, Ctrl-C or SIGTERM removes a file that was not published.
 *
 * <p>A file that replaces another is private while it is written, and then gets the old file's
 * {@link FileAccess}. If the target is a symbolic link, the link is replaced. Used by one thread.
 */
public final class PendingFile implements AutoCloseable {
  /** How the file is created. */
  public enum Option {
    /** Fail if the target exists. */
    EXCLUSIVE,
    /** If the file replaces nothing, only its owner may read it. */
    PRIVATE
  }

  /** For callers without a terminal. It loads the logging library only if there is a warning. */
  public static final Consumer<String> LOGGED =
      warning -> LoggerFactory.getLogger(PendingFile.class).warn("{}", warning);

  private final Path file;
  private final Path target;
  private final boolean exclusive;
  private final Consumer<String> warnings;

  /** Applies if another program removes the old file before the new one is complete. */
  private final Optional<FileAccess> initialAccess;

  private final Unfinished unfinished;
  private final FileChannel channel;

  private PendingFile(Path file, Path target, Consumer<String> warnings, List<Option> options)
      throws IOException {
    this.file = file;
    this.target = target;
    this.warnings = warnings;
    exclusive = options.contains(Option.EXCLUSIVE);
    checkTarget();
    initialAccess = exclusive ? Optional.empty() : FileAccess.of(target);
    unfinished = new Unfinished();
    try {
      channel = create(initialAccess.isPresent() || options.contains(Option.PRIVATE));
    } catch (IOException | RuntimeException e) {
      unfinished.close();
      throw e;
    }
  }

  /** Starts a file under a temporary name in the target's directory. */
  public static PendingFile beside(Path target, Consumer<String> warnings, Option... options)
      throws IOException {
    return new PendingFile(
        target.resolveSibling(temporaryName()), target, warnings, List.of(options));
  }

  /**
   * Starts a file that a master will publish. The caller ends it with {@link #keep}.
   *
   * @param target the file that it will replace; equal to {@code file} if it replaces none
   */
  public static PendingFile at(Path file, Path target, Consumer<String> warnings)
      throws IOException {
    return new PendingFile(
        file, target, warnings, file.equals(target) ? List.of(Option.EXCLUSIVE) : List.of());
  }

  /** A unique name, of the form that the Hadoop and Python clients leave out of listings. */
  public static String temporaryName() {
    return ".cadastre-" + UUID.randomUUID() + ".tmp";
  }

  private void checkTarget() throws IOException {
    if (exclusive && Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(target.toString());
    }
    if (Files.exists(target) && !Files.isRegularFile(target)) {
      throw new FileSystemException(target.toString(), null, "not a regular file");
    }
  }

  /** The mode 0600 also masks the entries that a default ACL adds. */
  private FileChannel create(boolean ownerOnly) throws IOException {
    String directory = Objects.toString(file.toAbsolutePath().getParent());
    FileChannel created;
    try {
      created =
          FileChannel.open(
              file,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(
                  PosixFilePermissions.fromString(ownerOnly ? "rw-------" : "rw-rw-rw-")));
    } catch (NoSuchFileException e) {
      throw new NoSuchFileException(directory);
    } catch (AccessDeniedException e) {
      throw new AccessDeniedException(directory);
    }
    try {
      Object inode = fileKey();
      unfinished.add(() -> remove(inode));
      return created;
    } catch (IOException e) {
      created.close();
      throw e;
    }
  }

  /** Receives the contents. The caller does not close it. */
  public FileChannel channel() {
    return channel;
  }

  public PendingFile write(byte[] bytes) throws IOException {
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      channel.write(rest);
    }
    return this;
  }

  /** Ends the writing, so that only the rename can still fail. Later calls do nothing. */
  public void seal() throws IOException {
    if (!channel.isOpen()) {
      return;
    }
    // A power cut after the rename must not leave an empty file in place of the old one.
    channel.force(true);
    Optional<FileAccess> old =
        exclusive ? Optional.empty() : FileAccess.of(target).or(() -> initialAccess);
    if (old.isPresent()) {
      old.get()
          .applyTo(file)
          .ifPresent(reason -> warnings.accept("fewer users can access " + target + ": " + reason));
    }
    channel.close();
  }

  /** Gives the file the target's name. */
  public void publish() throws IOException {
    seal();
    if (exclusive) {
      publishExclusively();
      return;
    }
    try {
      Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (AccessDeniedException e) {
      throw new AccessDeniedException(target.toString());
    } catch (FileSystemException e) {
      throw e.getReason() == null ? e : new NotReplacedException(target, e.getReason());
    }
  }

  /** Unlike a rename, a hard link fails if the name is taken. Closing removes the old name. */
  private void publishExclusively() throws IOException {
    try {
      Files.createLink(target, file);
    } catch (FileAlreadyExistsException e) {
      throw new FileAlreadyExistsException(target.toString());
    } catch (FileSystemException | UnsupportedOperationException noHardLinks) {
      Files.move(file, target);
    }
  }

  /** Leaves the complete file under its present name. */
  public void keep() throws IOException {
    seal();
    unfinished.keep();
  }

  /** May also be called by a shutdown hook. */
  public void discard() {
    unfinished.close();
  }

  @Override
  public void close() throws IOException {
    try (unfinished) {
      channel.close();
    }
  }

  /** The device and inode number, where the file system has them. */
  private Object fileKey() throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .fileKey();
  }

  /** Removes the file, unless another writer has replaced it. */
  private void remove(Object inode) {
    try {
      if (Objects.equals(fileKey(), inode)) {
        Files.deleteIfExists(file);
      }
    } catch (NoSuchFileException e) {
      // It was published, or another program has removed it.
    } catch (IOException e) {
      warnings.accept("cannot remove the unfinished file " + file + ": " + e.getMessage());
    }
  }

  /** The file system has refused to rename over the target, which is unchanged. */
  public static final class NotReplacedException extends FileSystemException {
    private static final long serialVersionUID = 1L;

    NotReplacedException(Path target, String reason) {
      super(
          target.toString(),
          null,
          "cannot be replaced ("
              + reason
              + "); if the file is a bind mount, mount its directory instead");
    }
  }
}
