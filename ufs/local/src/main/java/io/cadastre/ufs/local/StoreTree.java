package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Locates relative paths below the root, refuses symbolic links among their ancestors, and explains
 * failures. One {@code realpath} of the parent checks all ancestors. Only if its result is
 * unexpected are the directories checked one by one, to find the cause.
 */
final class StoreTree {
  private final UfsLocation location;
  private final Path root;
  private final DeepWays ways = new DeepWays(this::checkWay, this::isDirectory);
  private volatile Path realRoot;

  StoreTree(UfsLocation location) {
    this.location = location;
    this.root = Path.of(location.path());
  }

  Path root() {
    return root;
  }

  String uriOf(String path) {
    return location.resolve(path).uri();
  }

  /** The absolute path, not checked. */
  Path pathOf(String path) {
    return path.isEmpty() ? root : Path.of(location.resolve(path).path());
  }

  /**
   * The attributes of the root, which may itself be a symbolic link.
   *
   * @throws UfsException UNKNOWN if it is gone, cannot be read or is not a directory
   */
  FileAttributes rootAttributes() {
    FileAttributes attributes;
    try {
      attributes = FileAttributes.ofTarget(root);
    } catch (NoSuchFileException e) {
      throw new UfsException(
          Kind.UNKNOWN,
          "The root "
              + uriOf("")
              + " no longer exists; check that its file system is mounted on this host",
          e);
    } catch (IOException e) {
      throw StoreErrors.unknown("read the root", uriOf(""), e);
    }
    if (!attributes.isDirectory()) {
      throw new UfsException(Kind.UNKNOWN, "The root " + uriOf("") + " is not a directory");
    }
    return attributes;
  }

  /**
   * Returns the absolute path, after checking that its parent is inside the root with no symbolic
   * link in between. Another program can create a link there just afterwards. So, as with any tool
   * that uses paths, a user who can write to the store can redirect a running request.
   *
   * @throws UfsException ABSENT, NOT_A_DIRECTORY, UNSUPPORTED (a link), DENIED, UNKNOWN
   */
  Path locate(String path) {
    if (path.indexOf('/') >= 0) {
      checkWay(UfsPath.parent(path));
    }
    return pathOf(path);
  }

  /**
   * Like {@link #locate}, for a read. A new link among the ancestors of a deep directory may be
   * followed for a short time ({@link DeepWays}).
   *
   * @throws UfsException as {@link #locate}
   */
  Path locateToRead(String path) {
    if (path.indexOf('/') >= 0) {
      ways.check(UfsPath.parent(path));
    }
    return pathOf(path);
  }

  private boolean isDirectory(String path) {
    try {
      return FileAttributes.of(pathOf(path)).isDirectory();
    } catch (IOException e) {
      return false;
    }
  }

  private void checkWay(String directory) {
    try {
      Path real = pathOf(directory).toRealPath();
      Path known = realRoot;
      if (known != null && real.equals(known.resolve(directory))) {
        return;
      }
      known = root.toRealPath();
      realRoot = known;
      if (real.equals(known.resolve(directory))) {
        return;
      }
    } catch (IOException e) {
      throw explainWay(directory, e);
    }
    throw explainWay(directory, new ConcurrentChangeException(null));
  }

  /**
   * Explains a failure. "No such file" is checked directory by directory: the path is absent only
   * if the root exists and a component does not.
   */
  UfsException explain(String action, String path, IOException failure) {
    Kind kind = StoreErrors.kindOf(failure);
    return kind == Kind.ABSENT || kind == Kind.NOT_A_DIRECTORY
        ? explain(action, path, false, failure)
        : StoreErrors.failed(action, uriOf(path), failure);
  }

  private UfsException explainWay(String directory, IOException failure) {
    return explain("find", directory, true, failure);
  }

  private UfsException explain(
      String action, String path, boolean directoryNeeded, IOException failure) {
    try {
      rootAttributes();
      if (path.isEmpty()) {
        return asUnknownIfAbsent(StoreErrors.failed(action, uriOf(path), failure));
      }
      for (int end = path.indexOf('/'); ; end = path.indexOf('/', end + 1)) {
        boolean whole = end < 0;
        String above = whole ? path : path.substring(0, end);
        UfsException problem = problemOn(above, directoryNeeded || !whole);
        if (problem != null) {
          return problem;
        }
        if (whole) {
          return asUnknownIfAbsent(StoreErrors.failed(action, uriOf(path), failure));
        }
      }
    } catch (UfsException e) {
      return e;
    }
  }

  private UfsException problemOn(String path, boolean directoryNeeded) {
    FileAttributes attributes;
    try {
      attributes = FileAttributes.of(pathOf(path));
    } catch (NoSuchFileException e) {
      return absent(path, e);
    } catch (IOException e) {
      return StoreErrors.failed("stat", uriOf(path), e);
    }
    if (!directoryNeeded || attributes.isDirectory()) {
      return null;
    }
    return attributes.isSymlink()
        ? throughLink(path)
        : new UfsException(Kind.NOT_A_DIRECTORY, "Not a directory: " + uriOf(path));
  }

  /**
   * Explains "no such file" for a path whose parent has just been found.
   *
   * @throws UfsException UNKNOWN if the root is gone, because every path then seems absent
   */
  UfsException absent(String path, NoSuchFileException failure) {
    rootAttributes();
    return new UfsException(Kind.ABSENT, "No such file or directory: " + uriOf(path), failure);
  }

  /** All components exist now, so a concurrent change caused the "no such file". */
  private static UfsException asUnknownIfAbsent(UfsException failure) {
    return failure.kind() == Kind.ABSENT
        ? new UfsException(
            Kind.UNKNOWN,
            failure.getMessage() + " (it changed concurrently)",
            new ConcurrentChangeException(failure.getCause()))
        : failure;
  }

  /**
   * Whether the path, or its nearest existing ancestor, is still on the file system of a directory
   * that was there. After an unmount, the directory only seems to be deleted.
   *
   * @param path not the root
   * @throws UfsException as {@link #rootAttributes}
   */
  boolean isOnFileSystemOf(String path, FileAttributes directory) {
    FileAttributes root = rootAttributes();
    for (String at = path; !at.isEmpty(); at = UfsPath.parent(at)) {
      try {
        return FileAttributes.of(pathOf(at)).device() == directory.device();
      } catch (IOException e) {
        Kind kind = StoreErrors.kindOf(e);
        if (kind != Kind.ABSENT && kind != Kind.NOT_A_DIRECTORY) {
          return false;
        }
      }
    }
    return root.device() == directory.device();
  }

  UfsException throughLink(String path) {
    return new UfsException(
        Kind.UNSUPPORTED,
        uriOf(path) + " is a symbolic link; links in a mounted store are listed but not followed");
  }
}
