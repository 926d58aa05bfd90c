package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a subtree relative to open directories, so that a directory that is swapped for a
 * symbolic link meanwhile leads nowhere else. Holds one open directory per level. For one call.
 */
final class TreeDeleter {
  /** A directory into which another program writes meanwhile is emptied again, so many times. */
  private static final int PASSES = 3;

  private static final Logger LOG = LoggerFactory.getLogger(TreeDeleter.class);

  private final StoreTree tree;
  private final String top;
  private final StoreDeadline deadline;
  private final NameCalls calls;
  private final BooleanSupplier proceed;
  private final BiPredicate<String, UfsStatus> deletable;
  private long deleted;

  /** Unwinds the walk when the step is over. */
  private static final class StepOver extends IOException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * @param proceed asked before each removal; if it returns false, the rest stays for another call
   * @param deletable see {@link UfsStep#deletable()}
   */
  TreeDeleter(
      StoreTree tree,
      NameCalls calls,
      String top,
      BooleanSupplier proceed,
      BiPredicate<String, UfsStatus> deletable,
      StoreDeadline deadline) {
    this.deletable = deletable;
    this.proceed = proceed;
    this.tree = tree;
    this.calls = calls;
    this.top = top;
    this.deadline = deadline;
  }

  /** Needs no position: each call starts at the top, and finds only what is left. */
  UfsStep.Result delete(Path path) {
    try (DirectoryStream<Path> parent = Files.newDirectoryStream(path.getParent())) {
      if (!(parent instanceof SecureDirectoryStream<Path> open)) {
        throw new UfsException(
            Kind.UNSUPPORTED,
            "Cannot delete "
                + tree.uriOf(top)
                + ": this system does not support a safe recursive delete");
      }
      deleteEntry(open, path, top);
      return new UfsStep.Result(true, "", deleted, 0, 0);
    } catch (StepOver e) {
      return new UfsStep.Result(false, "", deleted, 0, 0);
    } catch (NoSuchFileException e) {
      if (deleted == 0) {
        throw tree.explain("delete", top, e);
      }
      throw failed(e);
    } catch (DirectoryIteratorException e) {
      throw failed(e.getCause());
    } catch (IOException e) {
      throw failed(e);
    } catch (UfsException e) {
      throw deleted > 0 ? partial(e) : e;
    }
  }

  private UfsException failed(IOException failure) {
    UfsException error = StoreErrors.failed("delete", tree.uriOf(top), failure);
    if (deleted == 0) {
      return error;
    }
    boolean concurrentChange = error.kind() == Kind.NOT_EMPTY || error.kind() == Kind.ABSENT;
    return partial(
        concurrentChange ? new UfsException(Kind.UNAVAILABLE, error.getMessage(), failure) : error);
  }

  private UfsException partial(UfsException failure) {
    return failure.afterChange(
        "Deleted only part of " + tree.uriOf(top) + ": " + failure.getMessage());
  }

  private void deleteEntry(SecureDirectoryStream<Path> parent, Path entry, String path)
      throws IOException {
    deadline.check();
    Path name = entry.getFileName();
    if (deletable != null
        && !SillyNames.isSurplus(name.toString(), entry)
        && !deletable.test(path, FileAttributes.of(entry).toStatus(name.toString(), "", "", ""))) {
      throw new StepOver();
    }
    boolean directory =
        parent
            .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
            .readAttributes()
            .isDirectory();
    if (!directory) {
      remove(parent, name, false);
      return;
    }
    for (int pass = 1; ; pass++) {
      empty(parent, name, path);
      try {
        remove(parent, name, true);
        return;
      } catch (DirectoryNotEmptyException e) {
        if (pass == PASSES) {
          throw e;
        }
      }
    }
  }

  /** What was there and is gone counts as deleted: it may have been by a request sent twice. */
  private void remove(SecureDirectoryStream<Path> parent, Path name, boolean directory)
      throws IOException {
    if (!proceed.getAsBoolean()) {
      throw new StepOver();
    }
    try {
      calls.deleteIn(parent, name, directory);
    } catch (NoSuchFileException e) {
      LOG.debug("{} was already deleted", name, e);
    }
    deleted++;
  }

  private void empty(SecureDirectoryStream<Path> parent, Path name, String path)
      throws IOException {
    try (SecureDirectoryStream<Path> directory =
        parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : directory) {
        try {
          deleteEntry(directory, entry, UfsPath.child(path, entry.getFileName().toString()));
        } catch (NoSuchFileException e) {
          LOG.debug("{} was deleted concurrently by another program", entry, e);
        }
      }
    }
  }
}
