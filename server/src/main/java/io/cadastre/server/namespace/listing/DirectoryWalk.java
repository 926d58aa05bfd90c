package io.cadastre.server.namespace.listing;

import io.cadastre.core.inode.InodeAccess;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.Permissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Iterates over the entries of a directory in key order. With `recursive`, each directory is
 * followed immediately by its contents. A file is its own only entry. The walk holds one view and
 * one open cursor for each level, and nothing else. Used by one thread at a time.
 */
public final class DirectoryWalk implements AutoCloseable {
  private final AppliedView view;
  private final NamespacePath top;
  private final boolean recursive;
  private final Caller caller;
  private final LongPredicate skipped;
  private final Deque<Level> levels = new ArrayDeque<>();
  private boolean fresh = true;

  private static final class Level {
    final String prefix;
    final RowCursor cursor;

    Level(String prefix, RowCursor cursor) {
      this.prefix = prefix;
      this.cursor = cursor;
    }
  }

  /**
   * @param after the last entry that was returned, relative to the top; empty to start at the
   *     beginning
   * @param skipped the ids of directories whose contents may be left out
   */
  DirectoryWalk(
      AppliedView view,
      NamespacePath top,
      long directoryId,
      boolean recursive,
      Caller caller,
      String after,
      LongPredicate skipped) {
    this(view, top, recursive, caller, skipped);
    begin(directoryId, after, true);
  }

  /**
   * @param enters whether the walk resumes with the contents of the last returned entry, or after
   *     them
   */
  public DirectoryWalk(
      AppliedView view,
      NamespacePath top,
      long directoryId,
      boolean recursive,
      Caller caller,
      String after,
      boolean enters) {
    this(view, top, recursive, caller, id -> false);
    begin(directoryId, after, enters);
  }

  private DirectoryWalk(
      AppliedView view,
      NamespacePath top,
      boolean recursive,
      Caller caller,
      LongPredicate skipped) {
    this.view = view;
    this.top = top;
    this.recursive = recursive;
    this.caller = caller;
    this.skipped = skipped;
  }

  private void begin(long directoryId, String after, boolean enters) {
    if (after.isEmpty()) {
      push(directoryId, "", null);
    } else {
      seekAfter(directoryId, after, enters);
    }
  }

  /**
   * Returns a walk whose only entry is a file, as an entry of its directory.
   *
   * @param after the file's name if it was already returned; otherwise empty
   */
  static DirectoryWalk ofFile(
      AppliedView view, NamespacePath file, long parentId, Caller caller, String after) {
    DirectoryWalk walk = new DirectoryWalk(view, file.parent(), false, caller, id -> false);
    byte[] key = KeyLayout.child(parentId, file.name());
    byte[] end = KeyLayout.after(key);
    walk.push("", after.isEmpty() ? key : end, end);
    return walk;
  }

  private void push(long directoryId, String prefix, byte[] from) {
    if (!skipped.test(directoryId)) {
      push(
          prefix,
          from == null ? KeyLayout.firstChild(directoryId) : from,
          KeyLayout.afterChildren(directoryId));
    }
  }

  private void push(String prefix, byte[] from, byte[] end) {
    levels.push(new Level(prefix, view.scan(Family.CHILDREN, from, end)));
  }

  /** Restores the levels to their state just after `after` was returned. */
  private void seekAfter(long directoryId, String after, boolean enters) {
    List<String> names = new ArrayList<>(List.of(after.split("/")));
    long id = directoryId;
    String prefix = "";
    for (int i = 0; i < names.size(); i++) {
      byte[] key = KeyLayout.child(id, names.get(i));
      byte[] row = view.get(Family.CHILDREN, key);
      push(id, prefix, KeyLayout.after(key));
      boolean enter = row != null && recursive && InodeRow.isDirectory(row);
      boolean last = i == names.size() - 1;
      if (!enter || (last && !enters)) {
        break;
      }
      checkReadable(prefix + names.get(i), InodeRow.body(row));
      id = InodeRow.id(row);
      prefix = prefix + names.get(i) + "/";
      if (last) {
        // The directory was already returned, so its contents come next.
        push(id, prefix, null);
      }
    }
  }

  /** Moves to the next entry; false at the end. */
  public boolean next() {
    if (!fresh) {
      Level level = levels.peek();
      byte[] row = recursive ? level.cursor.value() : null;
      String name = recursive ? KeyLayout.nameOf(level.cursor.key()) : null;
      level.cursor.next();
      if (recursive && InodeRow.isDirectory(row)) {
        enter(level.prefix + name, row);
      }
    }
    fresh = false;
    while (!levels.isEmpty() && !levels.peek().cursor.valid()) {
      levels.pop().cursor.close();
    }
    return !levels.isEmpty();
  }

  private void enter(String relative, byte[] row) {
    InodeBody body = InodeRow.body(row);
    if (body.getKind() == InodeKind.DIRECTORY) {
      checkReadable(relative, body);
      push(body.getId(), relative + "/", null);
    }
  }

  private void checkReadable(String relative, InodeBody body) {
    if (!caller.superuser()) {
      Permissions.check(
          caller,
          NamespacePath.of(top.isRoot() ? "/" + relative : top + "/" + relative),
          InodeAccess.of(body),
          Permissions.READ | Permissions.EXECUTE);
    }
  }

  public byte[] key() {
    return levels.peek().cursor.key();
  }

  public byte[] row() {
    return levels.peek().cursor.value();
  }

  /**
   * The path of the current entry's directory, relative to the top. It is empty or ends in a slash.
   */
  public String prefix() {
    return levels.peek().prefix;
  }

  @Override
  public void close() {
    levels.forEach(level -> level.cursor.close());
    levels.clear();
  }
}
