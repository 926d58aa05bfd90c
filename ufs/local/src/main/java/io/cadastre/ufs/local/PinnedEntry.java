package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;

/**
 * An entry that is held open, so that all calls reach the inode that was checked, even if a user
 * replaces it or an ancestor with a symbolic link. It is opened one component at a time, and its
 * path is that of its descriptor in {@code /proc}.
 *
 * <p>Without {@link Libc} or {@code /proc}, it is an ordinary path, and calls only refuse to follow
 * a link in its last component. Used by one thread.
 */
final class PinnedEntry implements AutoCloseable {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final boolean HAS_PROC = Files.isDirectory(DESCRIPTORS);
  private static final int NOT_OPEN = -1;

  private final int descriptor;
  private final Path path;

  private PinnedEntry(int descriptor) {
    this.descriptor = descriptor;
    this.path = DESCRIPTORS.resolve(Integer.toString(descriptor));
  }

  private PinnedEntry(Path path) {
    this.descriptor = NOT_OPEN;
    this.path = path;
  }

  /**
   * @param path relative to the root, which may be a link
   * @throws java.nio.file.NotDirectoryException also if an ancestor is a link
   */
  static PinnedEntry open(StoreTree tree, String path) throws IOException {
    if (!HAS_PROC || Libc.unavailableReason().isPresent()) {
      return new PinnedEntry(path.isEmpty() ? tree.root().toRealPath() : tree.pathOf(path));
    }
    PinnedEntry entry = new PinnedEntry(Libc.open(tree.root()));
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      try (PinnedEntry parent = entry) {
        entry = parent.child(name);
      }
    }
    return entry;
  }

  PinnedEntry child(String name) throws IOException {
    return descriptor == NOT_OPEN
        ? new PinnedEntry(path.resolve(name))
        : new PinnedEntry(Libc.openIn(descriptor, name));
  }

  /** The path of a child. If this entry is not a directory, calls fail with "Not a directory". */
  Path resolve(String name) {
    return path.resolve(name);
  }

  /** Use it with {@link #options}. */
  Path path() {
    return path;
  }

  /** A path in {@code /proc} must be followed. That leads to the entry itself, even to a link. */
  LinkOption[] options() {
    return descriptor == NOT_OPEN
        ? new LinkOption[] {LinkOption.NOFOLLOW_LINKS}
        : new LinkOption[0];
  }

  FileAttributes attributes() throws IOException {
    return descriptor == NOT_OPEN ? FileAttributes.of(path) : FileAttributes.ofTarget(path);
  }

  PosixFileAttributeView view() {
    return Files.getFileAttributeView(path, PosixFileAttributeView.class, options());
  }

  @Override
  public void close() {
    if (descriptor != NOT_OPEN) {
      Libc.close(descriptor);
    }
  }
}
