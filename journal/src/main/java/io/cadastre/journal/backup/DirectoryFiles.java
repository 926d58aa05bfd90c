package io.cadastre.journal.backup;

import io.cadastre.core.file.PrivateDirectory;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.DirectoryTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A repository in a plain directory, also on a network file system. */
public final class DirectoryFiles implements RepositoryFiles {
  /** Files that were being written when their process ended. */
  private static final String UNFINISHED = ".new-";

  private final Path root;

  /** After that, a missing root is a lost file system and not an empty repository. */
  private volatile boolean rootWasSeen;

  /** Nothing is looked at or made before it is needed. */
  public DirectoryFiles(Path root) {
    this.root = root;
  }

  @Override
  public List<Entry> list(String directory) throws IOException {
    Path path = root.resolve(directory);
    List<Entry> entries = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
      rootWasSeen = true;
      for (Path file : files) {
        if (!file.getFileName().toString().startsWith(UNFINISHED)) {
          entry(file).ifPresent(entries::add);
        }
      }
    } catch (NoSuchFileException e) {
      if (Files.isSymbolicLink(path)) {
        throw new IOException(path + " is a link whose target is missing", e);
      }
      requireRoot();
      return List.of();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    entries.sort(Comparator.comparing(Entry::name));
    return entries;
  }

  /** Empty if the file was deleted meanwhile. */
  private static Optional<Entry> entry(Path file) throws IOException {
    String name = file.getFileName().toString();
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(
          new Entry(
              name,
              found.isDirectory(),
              found.isDirectory() ? 0 : found.size(),
              found.lastModifiedTime().toMillis()));
    } catch (NoSuchFileException e) {
      // A link without a target is shown as a directory, which fails only if it is listed.
      return Files.isSymbolicLink(file)
          ? Optional.of(new Entry(name, true, 0, 0))
          : Optional.empty();
    }
  }

  private void requireRoot() throws IOException {
    if (rootWasSeen && !Files.isDirectory(root)) {
      throw new IOException(root + " has disappeared. Check that its file system is mounted");
    }
  }

  @Override
  public byte[] read(String file) throws IOException {
    Path path = root.resolve(file);
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException(path + ": longer than " + MAX_BYTES + " bytes");
      }
      return bytes;
    }
  }

  @Override
  public boolean create(String file, byte[] content) throws IOException {
    Path path = root.resolve(file);
    if (Files.exists(path)) {
      return false;
    }
    return write(path, content, false);
  }

  @Override
  public void repair(String file, byte[] content) throws IOException {
    write(root.resolve(file), content, true);
  }

  private boolean write(Path path, byte[] content, boolean replaces) throws IOException {
    requireRoot();
    makeDirectories(path.getParent());
    Path unfinished = path.resolveSibling(UNFINISHED + UUID.randomUUID());
    try {
      Files.write(unfinished, content);
      DirectoryTree.sync(unfinished);
      if (replaces) {
        Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
      } else {
        put(unfinished, path);
      }
    } catch (FileAlreadyExistsException e) {
      return false;
    } finally {
      Files.deleteIfExists(unfinished);
    }
    DirectoryTree.sync(path.getParent());
    return true;
  }

  /** Uses a link, because a rename would replace what another process has created meanwhile. */
  private static void put(Path unfinished, Path path) throws IOException {
    try {
      Files.createLink(path, unfinished);
    } catch (FileAlreadyExistsException e) {
      throw e;
    } catch (IOException | UnsupportedOperationException e) {
      // A file system without links. Files of one name have one content here.
      Files.move(unfinished, path);
    }
  }

  private static void makeDirectories(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.toAbsolutePath().getParent();
    if (parent != null) {
      makeDirectories(parent);
    }
    PrivateDirectory.create(directory);
    if (parent != null) {
      DirectoryTree.sync(parent);
    }
  }

  @Override
  public void delete(String file) throws IOException {
    try {
      Files.deleteIfExists(root.resolve(file));
    } catch (DirectoryNotEmptyException e) {
      // It holds files of another program, and stays.
    }
  }

  @Override
  public String place(String file) {
    return root.resolve(file).toString();
  }

  @Override
  public Optional<Path> directory() {
    return Optional.of(root);
  }
}
