package io.cadastre.journal.raft.storage;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.snapshot.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Puts back what a restore or a recovery has moved aside, and moves aside what is there now. So it
 * can be undone itself. Each step can be the last one of a process: there is no identity meanwhile,
 * so no master starts, and whoever does the same again goes on.
 */
public final class SetAside {
  /** In the directory for what is there now: which one is put back. */
  private static final String GOES_ON = "puts-back";

  /** Beside that: all that was there is here, and what comes from now on is what is put back. */
  private static final String MOVED = "all-is-here";

  private final Path storage;
  private final Runnable step;

  public SetAside(Path storage) {
    this(storage, () -> {});
  }

  /**
   * @param step runs before each change on the disk
   */
  SetAside(Path storage, Runnable step) {
    this.storage = storage;
    this.step = step;
  }

  /** Whether this was begun in a storage, and not ended. */
  static boolean isUnderWay(Path storage) {
    try {
      return Files.isDirectory(storage) && new SetAside(storage).underWay().isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  /** All that were moved aside, the newest first. */
  public List<Path> directories() throws IOException {
    try (Stream<Path> parts = Files.list(storage)) {
      return parts
          .filter(part -> part.getFileName().toString().startsWith(NodeIdentity.REPLACED))
          .sorted(Comparator.reverseOrder())
          .toList();
    }
  }

  /** Where the storage goes that is being exchanged; empty if none is. */
  private Optional<Path> underWay() throws IOException {
    if (!Files.exists(storage.resolve(NodeIdentity.FILE))) {
      for (Path aside : directories()) {
        if (Files.exists(aside.resolve(GOES_ON)) && Files.exists(putBackFrom(aside))) {
          return Optional.of(aside);
        }
      }
    }
    return Optional.empty();
  }

  private Path putBackFrom(Path aside) throws IOException {
    return storage.resolve(Files.readString(aside.resolve(GOES_ON)));
  }

  /**
   * The newest of what was moved aside.
   *
   * @throws MetadataException NOT_FOUND if there is none
   */
  public Path newest() throws IOException {
    Optional<Path> underWay = underWay();
    if (underWay.isPresent()) {
      return putBackFrom(underWay.get());
    }
    return directories().stream()
        .filter(aside -> Files.exists(aside.resolve(NodeIdentity.FILE)))
        .findFirst()
        .orElseThrow(() ->
            new MetadataException(
                    ErrorCode.NOT_FOUND,
                    "There is nothing to undo: no restore or recovery has moved files aside in"
                        + " this storage directory")
                .with("directory", storage));
  }

  /**
   * Puts it back. The caller holds the lock of the storage.
   *
   * @param time part of the name of the directory for what is there now
   */
  public void putBack(String time) throws IOException {
    Path old = newest();
    Optional<Path> underWay = underWay();
    Path aside = underWay.isPresent() ? underWay.get() : begin(old, time);
    if (!Files.exists(aside.resolve(MOVED))) {
      move(storage.resolve(NodeIdentity.FILE), aside);
      for (Path part : NodeIdentity.contents(storage)) {
        move(part, aside);
      }
      note(aside.resolve(MOVED), "");
    }
    try (Stream<Path> parts = Files.list(old)) {
      for (Path part : parts.filter(file -> !isNote(file)).toList()) {
        move(part, storage);
      }
    }
    move(old.resolve(NodeIdentity.FILE), storage);
    for (Path directory : List.of(old, aside)) {
      Files.deleteIfExists(directory.resolve(GOES_ON));
      Files.deleteIfExists(directory.resolve(MOVED));
    }
    Files.deleteIfExists(old);
  }

  /** What is no part of a storage, or comes last. */
  private static boolean isNote(Path file) {
    return List.of(NodeIdentity.FILE, GOES_ON, MOVED).contains(file.getFileName().toString());
  }

  /**
   * A name for a directory of what is moved aside; later ones sort behind it. Two may be made
   * within a second, and must not be mixed.
   */
  static String freeName(Path storage, String time) {
    String name = NodeIdentity.REPLACED + time;
    for (int i = 2; Files.exists(storage.resolve(name)); i++) {
      name = NodeIdentity.REPLACED + time + "-" + i;
    }
    return name;
  }

  private Path begin(Path old, String time) throws IOException {
    step.run();
    Path made = Files.createDirectory(storage.resolve(freeName(storage, time)));
    note(made.resolve(GOES_ON), old.getFileName().toString());
    return made;
  }

  private void note(Path file, String text) throws IOException {
    step.run();
    Files.writeString(file, text);
    DirectoryTree.sync(file);
    DirectoryTree.sync(file.getParent());
  }

  private void move(Path part, Path to) throws IOException {
    if (Files.exists(part)) {
      step.run();
      Files.move(part, to.resolve(part.getFileName()), StandardCopyOption.ATOMIC_MOVE);
      DirectoryTree.sync(to);
      DirectoryTree.sync(part.getParent());
    }
  }
}
