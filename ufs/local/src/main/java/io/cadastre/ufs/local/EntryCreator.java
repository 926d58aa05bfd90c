package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/**
 * Creates directories and empty files with the attributes of a {@link NewEntry}. If the store
 * refuses an attribute, the entry is removed again. Thread-safe.
 */
final class EntryCreator {
  private static final String FINISH = "set the attributes of the new entry";

  private final StoreTree tree;
  private final NameCalls calls;
  private final AclReader acls;

  EntryCreator(StoreTree tree, NameCalls calls, AclReader acls) {
    this.tree = tree;
    this.calls = calls;
    this.acls = acls;
  }

  void create(String path, boolean directory, UfsAttributes attributes) {
    boolean free = false;
    try (PinnedEntry parent = PinnedEntry.open(tree, UfsPath.parent(path))) {
      FileAttributes above = parent.attributes();
      if (!above.isDirectory()) {
        throw new NotDirectoryException(UfsPath.parent(path));
      }
      NewEntry wanted =
          new NewEntry(
              attributes,
              above,
              acls.inheritance(parent.path().resolve("."), above, directory),
              tree.uriOf(path));
      free = !NameCalls.isThere(tree.pathOf(path));
      Path entry = parent.resolve(UfsPath.name(path));
      if (directory) {
        wanted.create(mode -> calls.createDirectory(entry, mode));
      } else {
        wanted.create(mode -> calls.createFile(entry, mode));
      }
      if (!attributes.isEmpty()) {
        finish(path, parent, directory, wanted);
      }
    } catch (FileAlreadyExistsException e) {
      // It was absent a moment ago, so on a network file system this request may have created it.
      throw free && calls.mayRepeat(tree.pathOf(path))
          ? StoreErrors.unknown("create", tree.uriOf(path), e)
          : tree.explain("create", path, e);
    } catch (IOException e) {
      throw tree.explain("create", path, e);
    }
  }

  private void finish(String path, PinnedEntry parent, boolean directory, NewEntry wanted) {
    String name = UfsPath.name(path);
    FileAttributes created = null;
    try (PinnedEntry entry = parent.child(name)) {
      created = entry.attributes();
      if (!wanted.isUnfinished(created)) {
        return;
      }
      // The caller must not get another user's data by moving it to the new name.
      if (!isEmpty(entry, created, directory)) {
        throw new UfsException(
            Kind.EXISTS, "Another program has written " + tree.uriOf(path) + " concurrently");
      }
      wanted.finish(entry, created);
    } catch (IOException e) {
      UfsException failure = StoreErrors.failed(FINISH, tree.uriOf(path), e);
      throw failure.kind().changedNothing() && remove(parent.resolve(name), created)
          ? failure
          : StoreErrors.unknown(FINISH, tree.uriOf(path), e);
    }
  }

  private static boolean isEmpty(PinnedEntry entry, FileAttributes found, boolean directory)
      throws IOException {
    if (!directory || !found.isDirectory()) {
      return !directory && found.isRegular() && found.size() == 0;
    }
    try (DirectoryStream<Path> children = Files.newDirectoryStream(entry.path())) {
      return !children.iterator().hasNext();
    } catch (AccessDeniedException e) {
      // The requested mode may deny reading to the master itself.
      return Principals.nameOf(entry.view().getOwner()).equals(ProcessRights.user());
    }
  }

  /** Removes the new entry, unless it has been replaced or written to. */
  private static boolean remove(Path file, FileAttributes created) {
    try {
      FileAttributes now = FileAttributes.of(file);
      if (created == null
          || !now.sameFile(created)
          || (now.isRegular() && (now.size() > 0 || now.mtimeNanos() != created.mtimeNanos()))) {
        return false;
      }
      Files.delete(file);
      return true;
    } catch (IOException e) {
      // It stays; the caller then reports the outcome as unknown, with the first failure.
      return false;
    }
  }
}
