package io.cadastre.ufs.local;

import io.cadastre.core.file.PrivateDirectory;
import io.cadastre.ufs.spi.FilesOfStore;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Files in a directory of this host. A new one is written and synced under a name of its own; then
 * it gets the right one as a hard link, which fails if that is taken, also against another host.
 * File systems without hard links are refused. Thread-safe.
 */
final class LocalFiles extends FilesOfStore {
  private final StoreTree tree;
  private final NameCalls calls;

  /**
   * @param store of the same root as `tree`
   */
  LocalFiles(LocalUnderFileSystem store, StoreTree tree, NameCalls calls) {
    super(store);
    this.tree = tree;
    this.calls = calls;
  }

  @Override
  protected byte[] bytes(String file, int mostBytes, StoreDeadline deadline) {
    Path path = tree.locateToRead(file);
    ServerView.refresh(path);
    try {
      // Looked at first: to open a pipe is to wait for who writes to it.
      if (!FileAttributes.of(path).isRegular()) {
        throw notAFile(file, "it is a directory, a link or a special file");
      }
      try (InputStream in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
        byte[] bytes = in.readNBytes(mostBytes);
        if (in.read() >= 0) {
          throw tooLong(file, mostBytes);
        }
        return bytes;
      }
    } catch (IOException e) {
      throw tree.explain("read", file, e);
    }
  }

  @Override
  protected boolean make(String file, byte[] content, StoreDeadline deadline) {
    String directory = UfsPath.parent(file);
    Path path;
    try {
      tree.rootAttributes();
      makeDirectories(directory);
      path = tree.locate(file);
      if (NameCalls.isThere(path)) {
        return false;
      }
    } catch (IOException e) {
      throw tree.explain("create", file, e).beforeChange();
    } catch (UfsException e) {
      throw e.beforeChange();
    }
    sweep(directory, deadline);
    Path unfinished = tree.locate(unfinishedIn(directory));
    try {
      write(unfinished, content);
      return publish(file, unfinished, path);
    } finally {
      removeUnfinished(unfinished);
    }
  }

  private void makeDirectories(String directory) throws IOException {
    if (directory.isEmpty() || NameCalls.isThere(tree.pathOf(directory))) {
      return;
    }
    makeDirectories(UfsPath.parent(directory));
    Path path = tree.locate(directory);
    try {
      calls.createDirectory(path);
      PrivateDirectory.restrict(path);
    } catch (FileAlreadyExistsException e) {
      // By somebody else just now.
    }
    sync(path.getParent());
  }

  private void write(Path unfinished, byte[] content) {
    try (FileChannel out =
        FileChannel.open(unfinished, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      ByteBuffer left = ByteBuffer.wrap(content);
      while (left.hasRemaining()) {
        out.write(left);
      }
      out.force(true);
    } catch (IOException e) {
      throw StoreErrors.failed("write", unfinished.toString(), e).beforeChange();
    }
  }

  /** Gives a file its name; false if that is taken. */
  private boolean publish(String file, Path unfinished, Path path) {
    try {
      calls.link(path, unfinished);
    } catch (FileAlreadyExistsException e) {
      // Or it was given by this very request, whose first answer was lost.
      if (!isSame(unfinished, path)) {
        return false;
      }
    } catch (UnsupportedOperationException e) {
      throw new UfsException(Kind.UNSUPPORTED, noLinks(file), e);
    } catch (IOException e) {
      UfsException failure = StoreErrors.failed("create", tree.uriOf(file), e);
      boolean linkless = failure.kind() == Kind.DENIED || failure.kind() == Kind.UNSUPPORTED;
      throw linkless ? new UfsException(Kind.UNSUPPORTED, noLinks(file), e) : failure;
    }
    try {
      sync(path.getParent());
      return true;
    } catch (IOException e) {
      throw StoreErrors.unknown("sync the directory of", tree.uriOf(file), e);
    }
  }

  private String noLinks(String file) {
    return "Cannot create " + tree.uriOf(file) + ": the file system does not support hard links";
  }

  private static boolean isSame(Path unfinished, Path path) {
    ServerView.refresh(path);
    try {
      return FileAttributes.of(path).sameFile(FileAttributes.of(unfinished));
    } catch (IOException e) {
      return false;
    }
  }

  /** What cannot be removed now is swept later. */
  private void removeUnfinished(Path unfinished) {
    try {
      calls.delete(unfinished);
    } catch (IOException e) {
      // It was not written at all, or stays.
    }
  }

  /** Makes names last that were given in a directory. */
  private static void sync(Path directory) throws IOException {
    try (FileChannel opened = FileChannel.open(directory, StandardOpenOption.READ)) {
      opened.force(true);
    }
  }
}
