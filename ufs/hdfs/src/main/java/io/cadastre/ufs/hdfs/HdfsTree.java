package io.cadastre.ufs.hdfs;

import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.hdfs.HdfsConnection.Change;
import io.cadastre.ufs.spi.RetryPause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.hadoop.ipc.RemoteException;

/** Resolves and looks up paths below the root, and explains why one was not found. Thread-safe. */
final class HdfsTree {
  /** A healthy name node never loses so many races in a row, so the last failure is its own. */
  private static final int MAX_ATTEMPTS = 20;

  private final UfsLocation location;
  private final HdfsConnection connection;

  /** Who sends changes; empty for the mount's own user. */
  private final Optional<String> user;

  HdfsTree(UfsLocation location, HdfsConnection connection) {
    this(location, connection, Optional.empty());
  }

  HdfsTree(UfsLocation location, HdfsConnection connection, Optional<String> user) {
    this.user = user;
    this.location = location;
    this.connection = connection;
  }

  /** Whether changes are sent as this caller. */
  boolean impersonates(String name) {
    return user.equals(Optional.of(name));
  }

  /** A request that changes nothing. */
  @FunctionalInterface
  interface Request<T> {
    T send() throws IOException;
  }

  String uriOf(String path) {
    return location.resolve(path).uri();
  }

  /** The absolute HDFS path. The name node takes it literally, so no character needs escaping. */
  String absolute(String path) {
    return location.resolve(path).path();
  }

  /**
   * Returns the path if it is well-formed and not reserved. HDFS resolves paths into snapshots and
   * inode numbers, but never lists them.
   *
   * @throws UfsException UNSUPPORTED
   */
  String check(String path) {
    UfsPath.check(path);
    if (isReserved(location.resolve(path).path())) {
      throw new UfsException(
          Kind.UNSUPPORTED, uriOf(path) + " is a reserved HDFS path and is not synced");
    }
    return path;
  }

  static void checkNotReserved(UfsLocation root) {
    if (isReserved(root.path())) {
      throw MetadataException.invalid(
          "store URI", "'" + root + "' is a reserved HDFS path; expected a regular directory");
    }
  }

  private static boolean isReserved(String absolute) {
    return absolute.equals("/.reserved")
        || absolute.startsWith("/.reserved/")
        || Arrays.asList(absolute.split("/")).contains(".snapshot");
  }

  /**
   * Looks up a path without following links; null if the name node reports it absent.
   *
   * @throws UfsException DENIED, NOT_A_DIRECTORY (an ancestor is a file), UNSUPPORTED (an ancestor
   *     is a link), UNAVAILABLE or UNKNOWN
   */
  HdfsFileStatus look(String path, StoreDeadline deadline) {
    // A Router reports the directories of its mount table only for this request and in listings.
    try {
      return ask("stat", path, deadline, () -> connection.nameNode().getFileInfo(absolute(path)));
    } catch (UfsException e) {
      if (e.kind() != Kind.UNSUPPORTED) {
        throw e;
      }
      // The path is a link, or is below one.
      return ask(
          "stat", path, deadline, () -> connection.nameNode().getFileLinkInfo(absolute(path)));
    }
  }

  /** Sends a request that changes nothing. */
  <T> T ask(String action, String path, StoreDeadline deadline, Request<T> request) {
    deadline.check();
    try {
      return outlastingThrottling(false, deadline, request);
    } catch (IOException | IllegalArgumentException e) {
      throw HdfsErrors.failed(action, uriOf(path), e);
    }
  }

  /**
   * Without HA, Hadoop's client does not repeat a throttled request. If it has repeated a change,
   * an earlier attempt may have taken effect, so its own limit applies.
   */
  private static <T> T outlastingThrottling(
      boolean changes, StoreDeadline deadline, Request<T> request) throws IOException {
    for (int retries = 0; ; retries++) {
      try {
        return request.send();
      } catch (RemoteException e) {
        if (!HdfsErrors.isThrottling(e)
            || (changes && HdfsErrors.wasRepeated())
            || !RetryPause.await(retries, 0, deadline)) {
          throw e;
        }
      }
    }
  }

  /** Sends a request that changes the store. */
  <T> T change(String action, String path, StoreDeadline deadline, Change<T> request) {
    deadline.check();
    try {
      return send(nameNode -> {
        // Connecting may have taken the rest of the time.
        deadline.check();
        return outlastingThrottling(true, deadline, () -> request.send(nameNode));
      });
    } catch (IOException | IllegalArgumentException e) {
      if (user.isPresent() && HdfsErrors.isUnauthorized(e)) {
        UfsException refusal = connection.notImpersonated(user.get(), e);
        // An earlier attempt had another connection, which may have been accepted.
        throw HdfsErrors.wasRepeated()
            ? new UfsException(Kind.UNKNOWN, refusal.getMessage(), e)
            : refusal;
      }
      UfsException failure = HdfsErrors.changeFailed(action, uriOf(path), e);
      throw user.isPresent() && failure.kind() == Kind.DENIED
          ? UfsException.deniedToUser(failure.getMessage(), e)
          : failure;
    }
  }

  /** Sends a change without a deadline, and leaves its failure to the caller. */
  <T> T send(Change<T> request) throws IOException {
    return connection.send(user, request);
  }

  /**
   * Sends a request whose response name nodes do not cache for retries. Hadoop's client may have
   * sent it before without getting a response. A refusal then proves nothing about the first
   * attempt, so this checks whether the path has changed.
   *
   * @param before the path's earlier status; null if it was absent
   */
  <T> T changeUnremembered(
      String action,
      String path,
      HdfsFileStatus before,
      StoreDeadline deadline,
      Change<T> request) {
    try {
      return change(action, path, deadline, request);
    } catch (UfsException e) {
      throw e.kind().changedNothing()
              && HdfsErrors.wasRepeated()
              && !isStill(before, path, deadline)
          ? new UfsException(Kind.UNKNOWN, e.getMessage(), e)
          : e;
    }
  }

  private boolean isStill(HdfsFileStatus before, String path, StoreDeadline deadline) {
    try {
      HdfsFileStatus now = look(path, deadline);
      return now == null || before == null
          ? now == before
          : StatusReader.status("", now).equals(StatusReader.status("", before));
    } catch (UfsException e) {
      // An unknown state is treated as changed.
      return false;
    }
  }

  /**
   * Returns the root's status.
   *
   * @throws UfsException UNKNOWN if the root is absent or not a directory; it is not retryable if
   *     the name node has reported that
   */
  HdfsFileStatus root(StoreDeadline deadline) {
    HdfsFileStatus root;
    try {
      root = look("", deadline);
    } catch (UfsException e) {
      throw isBelowFile(e) || e.kind() == Kind.ABSENT ? noRoot("does not exist", e) : e;
    }
    if (root == null) {
      throw noRoot("does not exist", null);
    }
    if (!root.isDirectory()) {
      throw noRoot("is not a directory", null);
    }
    return root;
  }

  private UfsException noRoot(String why, UfsException cause) {
    return new UfsException(Kind.UNKNOWN, "The root " + uriOf("") + " " + why, false, cause);
  }

  /**
   * Explains why a path was not found. It is absent only if the root exists and a component of the
   * path does not.
   */
  UfsException explainAbsent(String path, StoreDeadline deadline) {
    return obstacle(path, deadline).orElseGet(() -> reappeared(path));
  }

  private UfsException reappeared(String path) {
    return new UfsException(
        Kind.UNKNOWN, uriOf(path) + " was not found, but exists now (it changed concurrently)");
  }

  /**
   * Sends a read, and repeats it if the reason for its failure is gone by the time of the check.
   *
   * @param request returns null if nothing is at the path
   * @throws UfsException ABSENT or NOT_A_DIRECTORY only if the root exists
   */
  <T> T read(String path, StoreDeadline deadline, Supplier<T> request) {
    for (int attempt = 1; ; attempt++) {
      try {
        T found = request.get();
        if (found != null) {
          return found;
        }
      } catch (UfsException e) {
        if (e.kind() != Kind.ABSENT && !isBelowFile(e)) {
          throw e;
        }
      }
      Optional<UfsException> obstacle = obstacle(path, deadline);
      if (obstacle.isPresent() || attempt == MAX_ATTEMPTS) {
        throw obstacle.orElseGet(() -> reappeared(path));
      }
    }
  }

  /** The name node refuses a path below a file as if for lack of permission. */
  static boolean isBelowFile(UfsException failure) {
    return failure.kind() == Kind.NOT_A_DIRECTORY
        || (failure.kind() == Kind.DENIED && failure.getMessage().endsWith("(is not a directory)"));
  }

  /** Why the path cannot be reached now; empty if it exists. */
  private Optional<UfsException> obstacle(String path, StoreDeadline deadline) {
    try {
      root(deadline);
      for (int end = path.indexOf('/'); !path.isEmpty(); end = path.indexOf('/', end + 1)) {
        boolean whole = end < 0;
        String above = whole ? path : path.substring(0, end);
        HdfsFileStatus found = look(above, deadline);
        if (found == null) {
          return Optional.of(
              new UfsException(Kind.ABSENT, "No such file or directory: " + uriOf(above)));
        }
        if (whole) {
          break;
        }
        if (found.isSymlink()) {
          return Optional.of(throughLink(above));
        }
        if (!found.isDirectory()) {
          return Optional.of(notADirectory(above));
        }
      }
      return Optional.empty();
    } catch (UfsException e) {
      // A file can take an ancestor's place during the walk.
      return Optional.of(isBelowFile(e) ? notADirectory(UfsPath.parent(path)) : e);
    }
  }

  private UfsException notADirectory(String path) {
    return new UfsException(Kind.NOT_A_DIRECTORY, "Not a directory: " + uriOf(path));
  }

  /**
   * Refines a failure that may have another cause. For example, the name node refuses a path below
   * a file as if for lack of permission.
   */
  UfsException explain(UfsException failure, String path, StoreDeadline deadline) {
    return switch (failure.kind()) {
      case ABSENT, NOT_A_DIRECTORY -> explainAbsent(path, deadline);
      case DENIED -> {
        UfsException found = explainAbsent(path, deadline);
        yield found.kind() == Kind.NOT_A_DIRECTORY ? found : failure;
      }
      default -> failure;
    };
  }

  UfsException throughLink(String path) {
    return new UfsException(
        Kind.UNSUPPORTED,
        uriOf(path) + " is a symbolic link; links in a mounted store are listed but not followed");
  }
}
