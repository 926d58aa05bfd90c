package io.cadastre.hadoop.write;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.store.Place;
import io.cadastre.hadoop.store.Stores;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathExistsException;
import org.apache.hadoop.fs.PathIsDirectoryException;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.io.MultipleIOException;
import org.apache.hadoop.security.AccessControlException;
import org.apache.hadoop.util.functional.FutureIO;

/**
 * One call that copies or moves between the namespace and the local disk. It knows both ends, so it
 * applies the rules of {@link Copies} without the stack. It chooses its targets as {@code
 * FileUtil.copy} does.
 */
public final class Transfer {
  /** What happens to a source. */
  public enum Kind {
    COPY,
    MOVE,
    /** Deletes the source, but the target is a new file that does not take after it. */
    OUTPUT
  }

  /** Begins a write at a qualified path. */
  public interface Writer {
    Write begin(Path path, NewFile.Wish wish) throws IOException;
  }

  /** The file system of the sources, or of the targets. */
  public static final class End {
    private final FileSystem files;
    private final Side side;
    private final Writer writer;

    public End(FileSystem files, Side side, Writer writer) {
      this.files = files;
      this.side = side;
      this.writer = writer;
    }

    public static End onDisk(FileSystem local) {
      return new End(
          local, new DiskSide(local), (path, wish) -> DiskWrite.begin(local, path, wish.originals));
    }
  }

  private final End from;
  private final End to;
  private final Kind kind;
  private final boolean overwrite;

  /** The sources whose names the target's mount excludes. They stop nothing else. */
  private final List<Path> excluded = new ArrayList<>();

  public Transfer(End from, End to, Kind kind, boolean overwrite) {
    this.from = from;
    this.to = to;
    this.kind = kind;
    this.overwrite = overwrite;
  }

  /** Checks all sources before anything changes. A source that fails does not stop the others. */
  public void run(Path destination, Path... paths) throws IOException {
    Path top = Stores.qualified(to.files, destination);
    List<IOException> failures = new ArrayList<>();
    for (Path source : plan(top, paths)) {
      try {
        transfer(statusOfSource(source), top, source, from.side.place(source));
      } catch (Refusal e) {
        failures.add(e.forHadoop(source.toString()));
      } catch (IOException e) {
        failures.add(e);
      }
    }
    if (!excluded.isEmpty()) {
      failures.add(
          new AccessControlException(
              "The mount of "
                  + top
                  + " excludes "
                  + excluded.size()
                  + " of the names, such as that of "
                  + excluded.get(0)
                  + ". They stay at the source, and all other entries were transferred"));
    }
    if (!failures.isEmpty()) {
      throw MultipleIOException.createIOException(failures);
    }
  }

  private FileStatus statusOfSource(Path source) throws IOException {
    try {
      return from.files.getFileStatus(source);
    } catch (FileNotFoundException e) {
      if (!from.side.findsInStore(source)) {
        throw e;
      }
      return from.files.getFileStatus(source);
    }
  }

  private List<Path> plan(Path top, Path[] paths) throws IOException {
    boolean into = to.side.has(top) && !to.side.isFile(top);
    if (paths.length != 1 && !into) {
      throw new IOException("Cannot copy several sources, because " + top + " is not a directory");
    }
    List<Path> sources = new ArrayList<>();
    Set<Path> targets = new HashSet<>();
    for (Path path : paths) {
      Path source = Stores.qualified(from.files, path);
      Path target = into ? Stores.below(top, source.getName()) : top;
      if (!targets.add(target)) {
        throw Copies.collision(target);
      }
      Copies.checkOutside(source, from.side.place(source), target, to.side);
      sources.add(source);
    }
    return sources;
  }

  /**
   * @param top the source that the caller has named, which a merge into a directory can reach
   */
  private void transfer(FileStatus status, Path destination, Path top, Place placeOfTop)
      throws IOException {
    Path source = Stores.qualified(from.files, status.getPath());
    Path target = targetOf(source.getName(), destination);
    Copies.checkOutside(source, from.side.place(source), target, to.side);
    Copies.checkOutside(top, placeOfTop, target, to.side);
    if (!status.isDirectory()) {
      transferFile(source, target);
      return;
    }
    boolean takesAfterSource = kind == Kind.MOVE && !to.side.has(target);
    if (!to.files.mkdirs(target, new ForFiles())) {
      throw new IOException("Cannot create the directory " + target);
    } else if (takesAfterSource) {
      Copies.limitToSource(from.side, source, to.side, target, Collections.emptyList());
    }
    if (kind != Kind.COPY) {
      from.side.refresh(source);
    }
    int before = excluded.size();
    for (FileStatus child : from.files.listStatus(source)) {
      try {
        transfer(child, Stores.below(target, child.getPath().getName()), top, placeOfTop);
      } catch (IOException e) {
        if (!Refusal.isForExclusion(e)) {
          throw e;
        }
        excluded.add(child.getPath());
      }
    }
    if (takesAfterSource) {
      MovedAttributes.keep(from.side, source, status.getModificationTime(), to.side, target);
    }
    if (kind != Kind.COPY && excluded.size() == before) {
      Copies.deleteEmptied(from.side, source);
    }
  }

  /** A destination that is a directory receives the source. */
  private Path targetOf(String name, Path destination) throws IOException {
    Path target = destination;
    Optional<FileStatus> old = existing(target);
    if (old.isPresent() && old.get().isDirectory()) {
      target = Stores.below(destination, name);
      old = existing(target);
    }
    if (old.isPresent() && !overwrite && to.side.wasStale(target)) {
      old = existing(target);
    }
    if (old.isPresent() && !overwrite) {
      throw old.get().isDirectory()
          ? new PathIsDirectoryException(target.toString())
          : new PathExistsException(target.toString(), "Target " + target + " already exists");
    }
    return target;
  }

  private Optional<FileStatus> existing(Path path) throws IOException {
    try {
      return Optional.of(to.files.getFileStatus(path));
    } catch (FileNotFoundException e) {
      return Optional.empty();
    }
  }

  private void transferFile(Path source, Path target) throws IOException {
    // Taken first: if the file changes in between, the delete is refused.
    Side.Version version = from.side.version(source);
    NewFile.Wish wish = NewFile.Wish.byDefault(to.files, target, overwrite);
    if (kind == Kind.MOVE) {
      from.side.access(source).ifPresent(wish::limitToSource);
      wish.modifiedMillis = version.modifiedMillis();
    }
    try (InputStream in = new SourceStream(open(source, version), source, version.length())) {
      NewFile out = new NewFile(target.toString(), to.writer.begin(target, wish), wish);
      try {
        IOUtils.copyBytes(in, out, wish.bufferSize);
      } catch (IOException | RuntimeException e) {
        out.discard(e);
        throw e;
      } catch (Error e) {
        out.discard(new IOException(e));
        throw e;
      }
      out.publish();
    }
    if (kind == Kind.MOVE && to.side.isFile(target)) {
      MovedAttributes.keep(from.side, source, version.modifiedMillis(), to.side, target);
    }
    if (kind != Kind.COPY) {
      version.delete(false);
    }
  }

  /** Hadoop 3.3.4 has no constants for these hints, and ignores them. */
  private FSDataInputStream open(Path source, Side.Version version) throws IOException {
    return FutureIO.awaitFuture(
        from.files
            .openFile(source)
            .opt("fs.option.openfile.read.policy", "whole-file")
            .opt("fs.option.openfile.length", Long.toString(version.length()))
            .build());
  }
}
