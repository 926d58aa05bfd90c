package io.cadastre.server.namespace.listing;

import io.cadastre.core.block.BlockBuilder;
import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.block.Column;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamePattern;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.cache.BlockCache;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Iterates over the entries of a directory in key order, in slices of blocks. In a recursive walk,
 * each directory is a slice of its own, and its contents follow immediately. The walk reads one
 * view, and holds one block for each level. With a pattern, it leaves out the entries that do not
 * match at their level. Used by one thread at a time.
 */
public final class DirectoryWalk {
  /** What is walked, and for whom. */
  public record Scope(
      AppliedView view, BlockCache blocks, NamespacePath top, boolean recursive, Caller caller) {}

  private final Scope scope;
  private final LongPredicate skipped;
  private final Deque<Level> levels = new ArrayDeque<>();

  /** Whether the last entry that was taken is a directory whose contents come next. */
  private boolean entering;

  private String namePrefix = "";
  private PathPattern pattern;
  private boolean skipsRefused;
  private long matchedDirectories;

  private static final class Level {
    final long directoryId;
    final String prefix;
    final String after;

    /** Null if all names are wanted. */
    NamePattern names;

    EntryBlock block;
    int next;

    Level(long directoryId, String prefix, String after) {
      this.directoryId = directoryId;
      this.prefix = prefix;
      this.after = after;
    }
  }

  /**
   * Begins with no entries; call {@link #in} or {@link #onlyFile}.
   *
   * @param skipped the ids of directories whose contents may be left out
   */
  public DirectoryWalk(Scope scope, LongPredicate skipped) {
    this.scope = scope;
    this.skipped = skipped;
  }

  /**
   * Walks the top directory.
   *
   * @param after the last entry that was returned, relative to the top; empty for none
   * @param enters whether the walk resumes with the contents of that entry, or after them
   */
  public DirectoryWalk in(long directoryId, String after, boolean enters) {
    long id = directoryId;
    int depth = 0;
    String prefix = "";
    for (String name : after.isEmpty() ? new String[0] : after.split("/")) {
      push(id, prefix, name);
      byte[] row = scope.view().get(Family.CHILDREN, KeyLayout.child(id, name));
      String relative = prefix + name;
      if (row == null
          || !scope.recursive()
          || !InodeRow.isDirectory(row)
          || (!enters && relative.equals(after))
          || !mayEnter(depth++, name, relative, () -> InodeRow.body(row))) {
        return this;
      }
      id = InodeRow.id(row);
      prefix = relative + "/";
    }
    push(id, prefix, "");
    return this;
  }

  /** Walks only the names that begin with a prefix. The walk must not be recursive. */
  DirectoryWalk named(String prefix) {
    namePrefix = prefix;
    return this;
  }

  /**
   * Walks only what a pattern selects. The walk must be recursive.
   *
   * @param selected null for everything
   * @param skip whether to leave out the contents of directories that the caller may not list. A
   *     whole subtree is still complete, or the walk fails
   */
  DirectoryWalk matching(PathPattern selected, boolean skip) {
    pattern = selected;
    skipsRefused = selected != null && skip;
    return this;
  }

  /** Walks one file of the top directory. */
  DirectoryWalk onlyFile(String name, byte[] row) {
    levels.push(new Level(0, "", ""));
    levels.element().block = BlockBuilder.ofOne(name, row);
    return this;
  }

  private void push(long directoryId, String prefix, String after) {
    if (skipped.test(directoryId)) {
      return;
    }
    NamePattern names = pattern == null ? null : pattern.at(depth(prefix));
    if (names == null || names.matchesAll()) {
      levels.push(new Level(directoryId, prefix, after));
    } else {
      levels.push(new Level(directoryId, prefix, Window.start(after, names.prefix())));
      levels.element().names = names;
    }
  }

  private static int depth(String prefix) {
    return (int) prefix.chars().filter(c -> c == '/').count();
  }

  /**
   * The next entries, which are all in one directory; null at the end. They stay the next until
   * they are taken.
   *
   * @param wanted how many more entries the caller needs at most
   */
  public BlockSlice peek(long wanted) {
    if (entering) {
      entering = false;
      enter(levels.element());
    }
    while (!levels.isEmpty()) {
      Level level = levels.element();
      EntryBlock block = level.block;
      if (block != null && level.next < block.count()) {
        int size = countNamed(level, (int) Math.min(wanted, block.count() - level.next));
        if (size > 0) {
          return slice(block, level.next, size);
        }
        String name = block.names().get(level.next++);
        if (level.names != null
            ? level.names.endsBefore(name)
            : NamespacePath.compareNames(name, namePrefix) > 0) {
          levels.pop();
        }
        continue;
      }
      if (block != null && block.isLast()) {
        levels.pop();
      } else {
        String after = block == null ? level.after : block.names().get(block.count() - 1);
        long rows = level.names == null ? wanted : Long.MAX_VALUE;
        level.block = scope.blocks().get(scope.view(), level.directoryId, after, rows);
        level.next = 0;
      }
    }
    return null;
  }

  /** How many of the next entries have a wanted name. */
  private int countNamed(Level level, int limit) {
    if (level.names != null) {
      return countMatching(level, limit);
    }
    int count = namePrefix.isEmpty() ? limit : 0;
    while (count < limit && level.block.names().get(level.next + count).startsWith(namePrefix)) {
      count++;
    }
    return count;
  }

  /** Stops after a directory, where the slice ends anyway. */
  private static int countMatching(Level level, int limit) {
    int count = 0;
    while (count < limit && level.names.matches(level.block.names().get(level.next + count))) {
      if (level.block.style(level.next + count++).directory()) {
        break;
      }
    }
    return count;
  }

  private BlockSlice slice(EntryBlock block, int from, int size) {
    BlockSlice all = new BlockSlice(block, from, from + size);
    return scope.recursive() ? all.upToDirectory() : all;
  }

  /** Moves past this many entries of the last slice, at least one. */
  public void take(int count) {
    Level level = levels.element();
    level.next += count;
    entering = scope.recursive() && level.block.style(level.next - 1).directory();
  }

  private void enter(Level parent) {
    int index = parent.next - 1;
    String name = parent.block.names().get(index);
    String relative = parent.prefix + name;
    int depth = pattern == null ? 0 : depth(parent.prefix);
    if (mayEnter(depth, name, relative, parent.block.style(index)::body)) {
      matchedDirectories += pattern != null && !pattern.selectsAllFrom(depth) ? 1 : 0;
      push(parent.block.get(Column.ID, index), relative + "/", "");
    }
  }

  /**
   * Whether the walk shows the contents of a directory.
   *
   * @param depth the number of directories between the top and this one
   * @throws MetadataException PERMISSION_DENIED
   */
  private boolean mayEnter(int depth, String name, String relative, Supplier<InodeBody> directory) {
    if (pattern != null && !(pattern.reaches(depth + 1) && pattern.at(depth).matches(name))) {
      return false;
    }
    if (scope.caller().superuser()) {
      return true;
    }
    InodeAccess access = InodeAccess.of(directory.get());
    if (skipsRefused && !pattern.selectsAllFrom(depth + 1)) {
      return Permissions.allows(scope.caller(), access, ReadableTotals.LIST);
    }
    NamespacePath top = scope.top();
    Permissions.check(
        scope.caller(),
        NamespacePath.of(top.isRoot() ? "/" + relative : top + "/" + relative),
        access,
        permissionsAt(depth + 1));
    return true;
  }

  /** A name without wildcards is only looked up. */
  private int permissionsAt(int depth) {
    return pattern != null && pattern.at(depth).literal().isPresent()
        ? Permissions.EXECUTE
        : ReadableTotals.LIST;
  }

  /** The permission bits that the caller needs on the directory of the last slice. */
  int neededPermissions() {
    return permissionsAt(pattern == null ? 0 : depth(prefix()));
  }

  /** The subdirectories that a client of the bare store would have listed one by one so far. */
  long singleListings() {
    return pattern == null || pattern.endsInSubtree() ? 0 : matchedDirectories;
  }

  /** The directory of the last slice, relative to the top. It is empty or ends in a slash. */
  public String prefix() {
    return levels.element().prefix;
  }

  /** The entry that has just been taken, relative to the top. */
  public String position() {
    Level level = levels.element();
    return level.prefix + level.block.names().get(level.next - 1);
  }
}
