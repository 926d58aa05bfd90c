package io.cadastre.ufs.testing;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * One step of a recursive delete or a rename in a {@link MemoryStore}, with one request for each
 * entry: RENAME for a copy, and DELETE for a delete. The position is the last entry that was done.
 */
final class MemoryStep {
  private final MemoryUnderFileSystem ufs;
  private final MemoryStore store;
  private final UfsStep step;
  private final StoreDeadline deadline;
  private long entries;
  private long bytes;
  private long kept;

  MemoryStep(MemoryUnderFileSystem ufs, UfsStep step, StoreDeadline deadline) {
    this.ufs = ufs;
    this.store = ufs.store();
    this.step = step;
    this.deadline = deadline;
  }

  UfsStep.Result run() {
    if (step.action() == Action.PREPARE) {
      return ufs.request(StoreOperation.STATUS, step.destination(), 0, deadline, this::prepare);
    }
    String top = step.action() == Action.DELETE_COPIES ? step.destination() : step.path();
    NavigableSet<String> left =
        ufs.request(StoreOperation.LIST, top, 0, deadline, () -> remaining(top));
    String position = step.position();
    while (!left.isEmpty()
        && entries + kept < store.stepEntries()
        && step.proceed().getAsBoolean()) {
      String entry = left.pollFirst();
      if (!isDeletable(top + entry)) {
        return new UfsStep.Result(false, position, entries, bytes, kept);
      }
      request(top, entry);
      position = step.action() + ":" + entry;
    }
    return new UfsStep.Result(left.isEmpty(), position, entries, bytes, kept);
  }

  private boolean isDeletable(String path) {
    if (step.deletable() == null) {
      return true;
    }
    UfsStatus status =
        store.atomically(
            () -> node(path) == null ? null : store.status(node(path), UfsPath.name(path)));
    return status == null || step.deletable().test(path, status);
  }

  private UfsStep.Result prepare() {
    ufs.find(step.path());
    if (ufs.parentOf(step.destination()).children.containsKey(UfsPath.name(step.destination()))) {
      throw ufs.failure(Kind.EXISTS, "Already exists: ", step.destination());
    }
    return new UfsStep.Result(true, "", 0, 0, 0);
  }

  /** Suffixes of the top's path. A copy does parents first, and a delete does them last. */
  private NavigableSet<String> remaining(String top) {
    NavigableSet<String> all = new TreeSet<>();
    if (node(top) != null) {
      all.add("");
      store.entries(ufs.storePath(top)).keySet().forEach(path -> all.add("/" + path));
    }
    NavigableSet<String> ordered = step.action() == Action.COPY ? all : all.descendingSet();
    String own = step.action() + ":";
    return step.position().startsWith(own)
        ? ordered.tailSet(step.position().substring(own.length()), false)
        : ordered;
  }

  private void request(String top, String entry) {
    boolean copies = step.action() == Action.COPY;
    try {
      ufs.request(
          copies ? StoreOperation.RENAME : StoreOperation.DELETE,
          top + entry,
          0,
          deadline,
          () -> copies ? copy(entry) : delete(top, entry));
    } catch (UfsException e) {
      // Any other kind of error would promise that the delete has changed nothing.
      throw step.action() == Action.DELETE && entries > 0
          ? new UfsException(Kind.UNKNOWN, e.getMessage(), e)
          : e;
    }
  }

  private Node copy(String entry) {
    Node original = ufs.find(step.path() + entry);
    String copy = step.destination() + entry;
    ufs.parentOf(copy).children.putIfAbsent(UfsPath.name(copy), original.copy());
    entries++;
    bytes += original.size;
    return original;
  }

  private Node delete(String top, String entry) {
    String path = top + entry;
    Node node = node(path);
    if (node == null) {
      return null;
    }
    if ((node.isDirectory() && !node.children.isEmpty()) || !mayGo(node, entry)) {
      kept++;
    } else {
      ufs.parentOf(path).children.remove(UfsPath.name(path));
      entries++;
    }
    return node;
  }

  /** A rename deletes only what the other side has too. */
  private boolean mayGo(Node node, String entry) {
    if (step.action() == Action.DELETE) {
      return true;
    }
    Node other =
        node((step.action() == Action.DELETE_COPIES ? step.path() : step.destination()) + entry);
    return other != null && other.fingerprint().equals(node.fingerprint());
  }

  private Node node(String path) {
    return store.find(ufs.storePath(path));
  }
}
