package io.cadastre.ufs.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;

/**
 * The system calls that change names. A network file system may carry one out and lose the answer;
 * its client then sends the request again, and the server finds the work done: "already exists" of
 * a link or a directory, "no such file" of a rename or a removal (link(2) and rename(2), BUGS). So
 * there these two errors do not say that nothing has changed. Tests lose answers by overriding.
 */
class NameCalls {
  /** The file system that {@link #isNfs} checked last; initially null. */
  private volatile Device checked;

  private record Device(long number, boolean nfs) {}

  void link(Path name, Path file) throws IOException {
    Files.createLink(name, file);
  }

  void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    Files.createDirectory(directory, attributes);
  }

  void createFile(Path file, FileAttribute<?>... attributes) throws IOException {
    Files.createFile(file, attributes);
  }

  void delete(Path path) throws IOException {
    Files.delete(path);
  }

  void deleteIn(SecureDirectoryStream<Path> parent, Path name, boolean directory)
      throws IOException {
    if (directory) {
      parent.deleteDirectory(name);
    } else {
      parent.deleteFile(name);
    }
  }

  /** Whether requests for this path may be sent twice; true if that cannot be found out. */
  boolean mayRepeat(Path path) {
    try {
      return !HostDisks.holds(path.getParent());
    } catch (IOException e) {
      return true;
    }
  }

  /** Whether a directory is on NFS. Reads the mount table only when the device changes. */
  boolean isNfs(Path directory, long device) throws IOException {
    Device known = checked;
    if (known == null || known.number != device) {
      known = new Device(device, Files.getFileStore(directory).type().startsWith("nfs"));
      checked = known;
    }
    return known.nfs;
  }

  /** Whether the server has something at a path now, as far as it can be asked. */
  static boolean isThere(Path path) throws IOException {
    ServerView.refresh(path);
    try {
      FileAttributes.of(path);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    }
  }
}
