package io.cadastre.hadoop.write;

import io.cadastre.hadoop.stack.Routine;
import io.cadastre.hadoop.stack.RoutineCheck;
import io.cadastre.hadoop.store.Place;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.functional.CallableRaisingIOE;

/**
 * The rules of every copy and move. {@link Transfer} follows them in its own loop. This class
 * applies them whichever of Hadoop's routines makes the calls:
 *
 * <ol>
 *   <li>No two sources have one target, and no target is a source or inside one.
 *   <li>A target is published only after its copy has succeeded ({@link NewFile}).
 *   <li>A move deletes only the version of a file that it has read, and only empty directories.
 *   <li>A replacement grants no more than the old file, and a move no more than its source ({@link
 *       Side#limit}).
 * </ol>
 *
 * <p>A file system reports each call, and {@link Routine} tells whether it is part of a copy. All
 * routines work alike: for a directory, they create the target, list the source, copy each child,
 * and delete the source; for a file, they open it, create the target, and delete the source. Calls
 * on other file systems are invisible, so either end of a copy may be unknown.
 *
 * <p>The state belongs to the thread, because the two ends may have different file system objects.
 * It holds one file, the directories above it, and the names of one call's sources.
 */
public final class Copies {
  private static final ThreadLocal<Copies> CURRENT = ThreadLocal.withInitial(Copies::new);

  /** What the shell appends to a target's name while it writes. */
  private static final String SHELL_SUFFIX = "._COPYING_";

  /** The directories that are being copied, the innermost first. */
  private final Deque<Item> directories = new ArrayDeque<>();

  /** The last file that a copy has opened. */
  private Item file;

  /** A directory with only its target, until the routine's next call lists the source. */
  private Item next;

  private Batch batch;

  /** The file that the shell or distcp believes to have deleted, to rename its copy there. */
  private Path promoted;

  /** A file or directory that is being copied. An end on another file system is null. */
  private static final class Item {
    Routine routine;
    Side from;
    Path source;
    Place place;
    Side to;
    Path target;

    /** The first directory on the way to the target that did not exist. */
    Path created;

    /** Of a directory, before a move deletes its entries. */
    long modifiedMillis;

    Side.Version version;
    SourceStream stream;

    /** What the target must not exceed, apart from the source. */
    List<Access> originals = Collections.emptyList();

    boolean limited;
  }

  /** The targets of a call that copies several sources into one directory. */
  private static final class Batch {
    Routine start;
    Path directory;
    final Set<String> names = new HashSet<>();
  }

  private Copies() {}

  /** Keeps a routine that is not recognized from replacing a file, now or when it closes it. */
  public static void guardCreate(RoutineCheck check, Side side, Path path, NewFile.Wish wish)
      throws IOException {
    if (wish.overwrite && check.hasDoubts() && side.isFile(path)) {
      check.checkCaller(path);
      NewFile.Step others = wish.lastCheck;
      wish.lastCheck =
          () -> {
            check.checkCaller(path);
            others.run();
          };
    }
  }

  /** Keeps a routine that is not recognized from deleting more than the shell's temporary file. */
  public static void guardDelete(RoutineCheck check, Side side, Path path) throws IOException {
    if (check.hasDoubts() && !path.getName().endsWith(SHELL_SUFFIX) && side.has(path)) {
      check.checkCaller(path);
    }
  }

  public static void beforeStatus(Path path) {
    Copies state = CURRENT.get();
    if (state.next != null && !state.next.target.equals(path)) {
      state.next = null;
    }
    if (state.batch != null && !Routine.current().continuesBatch(state.batch.start)) {
      state.batch = null;
    }
  }

  /** Reports that a status has shown a directory. */
  public static void afterStatusOfDirectory(Side side, Path path) {
    Copies state = CURRENT.get();
    Routine routine = Routine.current();
    if (routine.startsBatch()) {
      state.batch = new Batch();
      state.batch.start = routine;
      state.batch.directory = path;
    } else if (routine.copiesInShell() && state.next == null) {
      // The shell calls no mkdirs for a target that exists.
      state.next = directoryTarget(routine, side, path);
    }
  }

  private static Item directoryTarget(Routine routine, Side side, Path path) {
    Item directory = new Item();
    directory.routine = routine;
    directory.to = side;
    directory.target = path;
    return directory;
  }

  public static void beforeMkdirs(Side side, Path path) throws IOException {
    Copies state = CURRENT.get();
    Routine routine = Routine.current();
    state.next = null;
    if (routine.copies()) {
      state.claim(routine, path);
      Item directory = directoryTarget(routine, side, path);
      for (Path above = path; above != null && !side.has(above); above = above.getParent()) {
        directory.created = above;
      }
      state.next = directory;
    }
  }

  public static void beforeListing(ClusterSide side, Path path) throws IOException {
    Copies state = CURRENT.get();
    Item directory = state.next;
    state.next = null;
    if (directory == null && state.directories.isEmpty()) {
      return;
    }
    Routine routine = Routine.current();
    state.leaveFinished(routine);
    if (directory == null || !routine.isBeside(directory.routine)) {
      return;
    }
    directory.from = side;
    directory.source = path;
    directory.place = side.place(path);
    directory.modifiedMillis = side.modifiedMillis(path);
    try {
      state.checkOutsideSources(directory);
    } catch (IOException e) {
      removeCreated(directory);
      throw e;
    }
    state.directories.push(directory);
  }

  private static void removeCreated(Item directory) throws IOException {
    Path path = directory.target;
    while (directory.created != null
        && path.depth() >= directory.created.depth()
        && directory.to.deleteIfEmpty(path)) {
      path = path.getParent();
    }
  }

  public static FSDataInputStream open(
      Side side, Path path, CallableRaisingIOE<FSDataInputStream> opener) throws IOException {
    Copies state = CURRENT.get();
    Routine routine = Routine.current();
    state.next = null;
    state.file = null;
    if (!routine.copies()) {
      return opener.apply();
    }
    state.leaveFinished(routine);
    Item file = new Item();
    file.routine = routine;
    file.from = side;
    file.source = path;
    // Taken first: if the file changes in between, the delete is refused.
    file.version = side.version(path);
    file.stream = new SourceStream(opener.apply(), path, file.version.length());
    state.file = file;
    return new FSDataInputStream(file.stream);
  }

  /** Checks the target of a copy, and adds to the wish what the new file must not exceed. */
  public static void beforeCreate(Side side, Path path, NewFile.Wish wish) throws IOException {
    Copies state = CURRENT.get();
    Routine routine = Routine.current();
    state.next = null;
    if (!routine.copies()) {
      return;
    }
    String name = path.getName();
    boolean staged = routine.copiesInShell() && name.endsWith(SHELL_SUFFIX);
    Path target =
        staged
            ? Stores.below(
                path.getParent(), name.substring(0, name.length() - SHELL_SUFFIX.length()))
            : path;
    state.claim(routine, target);
    if (staged) {
      side.access(target).ifPresent(wish::limitToReplaced);
    }
    Item file = state.file;
    if (file == null || !file.stream.isOpen() || !routine.isBeside(file.routine)) {
      watchForUnknownSource(side, target, wish);
      return;
    }
    file.to = side;
    file.target = target;
    file.place = file.from.place(file.source);
    file.originals = wish.originals;
    state.checkOutsideSources(file);
  }

  private static void watchForUnknownSource(Side side, Path target, NewFile.Wish wish)
      throws IOException {
    Optional<java.nio.file.Path> old = side.place(target).onDisk().filter(Files::isRegularFile);
    if (old.isPresent()) {
      Readers readers = new Readers(old.get());
      wish.lastCheck =
          () -> {
            if (readers.haveReadAll()) {
              throw ontoItself(old.get(), target, old.get());
            }
          };
    }
  }

  /**
   * Handles a delete by one of Hadoop's routines.
   *
   * @return false if the delete is an ordinary one, which the caller has to send
   */
  public static boolean delete(Side side, Path path) throws IOException {
    Copies state = CURRENT.get();
    Routine routine = Routine.current();
    Item file = state.file;
    state.next = null;
    state.file = null;
    state.promoted = null;
    if (routine.promotes() && side.isFile(path)) {
      state.promoted = path;
      return true;
    } else if (!routine.deletesSource()) {
      return false;
    }
    Item emptied = null;
    // Outer directories first, because they close everything below them.
    for (Item directory : (Iterable<Item>) state.directories::descendingIterator) {
      if (routine.isBelow(directory.routine) || directory.source.equals(path)) {
        limitToSource(directory);
      }
      emptied = directory.source.equals(path) ? directory : emptied;
    }
    state.leaveFinished(routine);
    if (file != null && file.source.equals(path)) {
      limitToSource(file);
      keepAttributes(file, file.version.modifiedMillis());
      file.version.delete(file.target == null);
    } else {
      if (emptied != null && emptied.created != null) {
        keepAttributes(emptied, emptied.modifiedMillis);
      }
      deleteEmptied(side, path);
    }
    return true;
  }

  private static void keepAttributes(Item item, long modifiedMillis) throws IOException {
    if (item.target != null) {
      MovedAttributes.keep(item.from, item.source, modifiedMillis, item.to, item.target);
    }
  }

  static void deleteEmptied(Side side, Path directory) throws IOException {
    if (!side.deleteIfEmpty(directory)) {
      throw new IOException(
          directory
              + " was not deleted, because it has entries that the move has not copied. Another"
              + " program may be writing there. The other entries have been moved");
    }
  }

  /**
   * Whether a rename has to replace its destination, because the delete before it was left out. If
   * so, the source has been limited to what the destination grants.
   */
  public static boolean promotes(Side side, Path source, Path destination) throws IOException {
    Copies state = CURRENT.get();
    boolean replaces = destination.equals(state.promoted) && Routine.current().promotes();
    state.promoted = null;
    Optional<Access> old = replaces ? side.access(destination) : Optional.empty();
    if (old.isPresent()) {
      side.limit(source, 0, Collections.singletonList(old.get()));
    }
    return replaces;
  }

  /** Forgets the directories that this call is not inside: a plain copy never reports its end. */
  private void leaveFinished(Routine routine) {
    while (!directories.isEmpty() && !routine.isBelow(directories.peek().routine)) {
      directories.pop();
    }
  }

  private void claim(Routine routine, Path target) throws IOException {
    if (batch != null
        && batch.directory.equals(target.getParent())
        && routine.continuesBatch(batch.start)
        && !batch.names.add(target.getName())) {
      throw collision(target);
    }
  }

  /** Checks the outermost source too, which a merge into a directory above it can reach. */
  private void checkOutsideSources(Item item) throws IOException {
    checkOutside(item.source, item.place, item.target, item.to);
    Item top = directories.peekLast();
    if (top != null) {
      checkOutside(top.source, top.place, item.target, item.to);
    }
  }

  static void checkOutside(Path source, Place place, Path target, Side to) throws IOException {
    if (place.contains(to.place(target))) {
      throw ontoItself(source, target, place);
    }
  }

  /** A directory that existed before the move keeps its permissions. */
  private static void limitToSource(Item item) throws IOException {
    if (item.limited || item.target == null || (item.version == null && item.created == null)) {
      return;
    }
    limitToSource(item.from, item.source, item.to, item.target, item.originals);
    item.limited = true;
  }

  /**
   * @param others what the target must not exceed, apart from the source
   */
  static void limitToSource(Side from, Path source, Side to, Path target, List<Access> others)
      throws IOException {
    List<Access> originals = new ArrayList<>(others);
    from.access(source).ifPresent(originals::add);
    try {
      if (!originals.isEmpty()) {
        to.limit(target, 0, originals);
      }
    } catch (IOException e) {
      throw new IOException(
          source
              + " was not moved, because "
              + target
              + " admits more users, and its mode cannot be changed: "
              + e.getMessage(),
          e);
    }
  }

  private static IOException ontoItself(Object source, Path target, Object place) {
    return new IOException(
        "Cannot copy or move "
            + source
            + " to "
            + target
            + ": the destination is the same file as "
            + place
            + ", or is inside it");
  }

  static IOException collision(Path target) {
    return new IOException(
        "Several sources would be copied to " + target + ". Give each its own destination");
  }
}
