package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renames entries. A replacing rename is one rename(2). The JDK has no call that renames without
 * replacing, so that case works as follows.
 *
 * <p>Files and symbolic links get their new name as a hard link, which fails if the name is taken,
 * also against another master or program; then the old name is removed. A process that dies in
 * between leaves both names with one inode. A program that puts another file under the old name
 * between our last look at it and the removal, two system calls, loses that file.
 *
 * <p>NFS has no such call either, and its client keeps an open file that is unlinked under one of
 * the {@link SillyNames}. So that the old directory can be deleted, as after rename(2), the old
 * name first moves to the new directory and is removed there.
 *
 * <p>Directories, and files where the file system has no hard links or the kernel refuses them for
 * files of others, are looked for at the destination and then renamed in one step. A program that
 * creates the destination between these two calls loses it, if it is a file or an empty directory;
 * a directory with entries is never replaced.
 *
 * <p>On a network file system "already exists" and "no such file" may be about the request's own
 * first attempt ({@link NameCalls}): then the inode at the new name tells.
 */
final class FileMover {
  private static final Logger LOG = LoggerFactory.getLogger(FileMover.class);

  private final StoreTree tree;
  private final NameCalls calls;

  FileMover(StoreTree tree, NameCalls calls) {
    this.tree = tree;
    this.calls = calls;
  }

  void move(String source, Path from, FileAttributes attributes, String destination, Path to) {
    checkFree(source, destination, to);
    if (attributes.isDirectory() || !link(source, from, attributes, destination, to)) {
      rename(source, from, attributes, destination, to);
      return;
    }
    unlinkSource(source, from, attributes, destination, to);
  }

  /**
   * @param replaced the expected fingerprint of the destination; null for any
   */
  void replace(
      String source,
      Path from,
      FileAttributes attributes,
      String destination,
      Path to,
      String replaced) {
    ServerView.refresh(to);
    FileAttributes old;
    try {
      old = FileAttributes.of(to);
    } catch (NoSuchFileException e) {
      move(source, from, attributes, destination, to);
      return;
    } catch (IOException e) {
      throw tree.explain("rename to", destination, e).beforeChange();
    }
    if (old.isSpecial()
        || old.isDirectory() != attributes.isDirectory()
        || (replaced != null && !FileAttributes.isSameContent(replaced, old.fingerprint()))) {
      throw UfsException.notReplaced(tree.uriOf(destination));
    }
    if (old.sameFile(attributes)) {
      removeHardLink(source, from, attributes);
    } else if (attributes.isSymlink() && leadsTo(from, old)) {
      throw new UfsException(
          Kind.REFUSED,
          "Cannot rename "
              + tree.uriOf(source)
              + ": it is a symbolic link to the destination, whose contents would be lost. To"
              + " remove the link, delete it");
    } else {
      rename(source, from, attributes, destination, to);
    }
  }

  private static boolean leadsTo(Path link, FileAttributes file) {
    try {
      return FileAttributes.ofTarget(link).sameFile(file);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * rename(2) keeps both of two hard links. Two paths can also be one link, through a bind mount or
   * on a case-insensitive file system; removing that link would delete the file.
   */
  private void removeHardLink(String source, Path from, FileAttributes attributes) {
    try {
      if (attributes.isDirectory()
          || (int) Files.getAttribute(from, "unix:nlink", LinkOption.NOFOLLOW_LINKS) < 2) {
        throw new UfsException(
            Kind.REFUSED,
            "Cannot rename " + tree.uriOf(source) + ": the destination is the same entry");
      }
      calls.delete(from);
    } catch (NoSuchFileException e) {
      throw StoreErrors.unknown("rename", tree.uriOf(source), e);
    } catch (IOException e) {
      throw StoreErrors.failed("rename", tree.uriOf(source), e);
    }
  }

  private void checkFree(String source, String destination, Path to) {
    try {
      if (NameCalls.isThere(to)) {
        throw exists(destination, null);
      }
    } catch (IOException e) {
      throw StoreErrors.failed("rename", tree.uriOf(source), e).beforeChange();
    }
  }

  /** Returns false if hard links cannot be made here. */
  private boolean link(
      String source, Path from, FileAttributes attributes, String destination, Path to) {
    try {
      calls.link(to, from);
      return true;
    } catch (FileAlreadyExistsException e) {
      if (isAt(to, attributes) && calls.mayRepeat(to)) {
        return true;
      }
      throw exists(destination, e);
    } catch (NoSuchFileException e) {
      throw explainAbsent(source, from, destination, e);
    } catch (UnsupportedOperationException e) {
      return false;
    } catch (IOException e) {
      Kind kind = StoreErrors.kindOf(e);
      if (kind == Kind.UNKNOWN || kind == Kind.NOT_A_DIRECTORY) {
        throw tree.explain("rename to", destination, e);
      }
      return false;
    }
  }

  private static boolean isAt(Path path, FileAttributes file) {
    ServerView.refresh(path);
    try {
      return FileAttributes.of(path).sameFile(file);
    } catch (IOException e) {
      return false;
    }
  }

  private void unlinkSource(
      String source, Path from, FileAttributes attributes, String destination, Path to) {
    try {
      if (FileAttributes.of(from).sameFile(FileAttributes.of(to))) {
        removeOldName(from, attributes, destination, to);
        return;
      }
    } catch (NoSuchFileException e) {
      if (isAt(to, attributes)) {
        // The old name is gone, whoever removed it, and the file has the new one.
        return;
      }
      throw takeBack(source, from, destination, to, e);
    } catch (IOException e) {
      throw takeBack(source, from, destination, to, e);
    }
    throw takeBack(source, from, destination, to, new IOException("it was replaced concurrently"));
  }

  private void removeOldName(Path from, FileAttributes attributes, String destination, Path to)
      throws IOException {
    if (!removesBeside(from, attributes, to)) {
      calls.delete(from);
      return;
    }
    Path surplus = to.resolveSibling(SillyNames.of(attributes));
    try {
      calls.rename(from, surplus);
    } catch (IOException e) {
      if (!isAt(surplus, attributes)) {
        // The new directory may have no room for another name.
        calls.delete(from);
        return;
      }
    }
    try {
      calls.delete(surplus);
    } catch (NoSuchFileException e) {
      // The request was sent twice.
    } catch (IOException e) {
      LOG.warn(
          "Cannot remove {}, an extra name of {}",
          surplus.getFileName(),
          tree.uriOf(destination),
          e);
    }
  }

  /** In a sticky directory, the master may be unable to remove a name of another user's file. */
  private boolean removesBeside(Path from, FileAttributes attributes, Path to) {
    try {
      if (!calls.isNfs(to.getParent(), attributes.device())) {
        return false;
      }
      FileAttributes directory = FileAttributes.ofTarget(to.getParent());
      return (directory.mode() & FileAttributes.STICKY) == 0
          && !directory.sameFile(FileAttributes.ofTarget(from.getParent()));
    } catch (IOException e) {
      return false;
    }
  }

  /** The old name could not be removed: removes the new one, so that nothing has changed. */
  private UfsException takeBack(
      String source, Path from, String destination, Path to, IOException failure) {
    UfsException answer = StoreErrors.failed("rename", tree.uriOf(source), failure);
    boolean refused = answer.kind() == Kind.DENIED || answer.kind() == Kind.REFUSED;
    IOException left = failure;
    if (refused) {
      try {
        if (FileAttributes.of(from).sameFile(FileAttributes.of(to))) {
          calls.delete(to);
          return answer;
        }
      } catch (IOException e) {
        left = e;
      }
    }
    return new UfsException(
        Kind.UNKNOWN,
        answer.getMessage() + "; it may now be at " + tree.uriOf(destination) + " too",
        left);
  }

  private void rename(
      String source, Path from, FileAttributes attributes, String destination, Path to) {
    try {
      calls.rename(from, to);
    } catch (NoSuchFileException e) {
      if (!calls.mayRepeat(to) || Files.exists(from, LinkOption.NOFOLLOW_LINKS)) {
        throw explainAbsent(source, from, destination, e);
      }
      if (!isAt(to, attributes)) {
        throw StoreErrors.unknown("rename", tree.uriOf(source), e);
      }
    } catch (IOException e) {
      UfsException failure = StoreErrors.failed("rename", tree.uriOf(source), e);
      boolean taken = failure.kind() == Kind.NOT_EMPTY || failure.kind() == Kind.EXISTS;
      throw taken ? exists(destination, e) : failure;
    }
  }

  private UfsException exists(String destination, IOException cause) {
    return new UfsException(
        Kind.EXISTS,
        tree.uriOf(destination) + " already exists; a rename does not overwrite",
        cause);
  }

  private UfsException explainAbsent(
      String source, Path from, String destination, NoSuchFileException failure) {
    String missing = Files.exists(from, LinkOption.NOFOLLOW_LINKS) ? destination : source;
    return tree.explain("rename", missing, failure);
  }
}
