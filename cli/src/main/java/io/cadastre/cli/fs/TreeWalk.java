package io.cadastre.cli.fs;

import io.cadastre.cli.format.ListingFormat.Entry;
import io.cadastre.client.ListOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists a subtree in the order of a recursive listing, down to a maximum depth, and continues after
 * directories that the caller may not read.
 *
 * <p>It takes one listing, which ends at a refusal. So it lists single directories on the way to
 * each refusal, and reports it. Used by one thread, once.
 */
final class TreeWalk {
  static final int UNLIMITED = Integer.MAX_VALUE;

  /** No path has more components. */
  private static final int MAX_DEPTH = NamespacePath.MAX_PATH_BYTES / 2;

  private final MetadataClient client;
  private final ListOptions options;
  private final Staleness staleness;
  private final Consumer<List<Entry>> pages;
  private final Consumer<MetadataException> refusals;

  /** The last path that was passed on; null before the first. */
  private String last;

  TreeWalk(
      MetadataClient client,
      ListOptions options,
      Staleness staleness,
      Consumer<List<Entry>> pages,
      Consumer<MetadataException> refusals) {
    this.client = client;
    this.options = options;
    this.staleness = staleness;
    this.pages = pages;
    this.refusals = refusals;
  }

  /** Whether the permissions of a path, or its store, denied a read. */
  static boolean isRefusal(MetadataException failure) {
    return failure.code() == ErrorCode.PERMISSION_DENIED
        || failure.code() == ErrorCode.STORE_REFUSED;
  }

  /** Reports a subdirectory that is unreadable, ignores one that has gone, and else throws. */
  static void skip(MetadataException failure, Consumer<MetadataException> refusals) {
    if (isRefusal(failure)) {
      refusals.accept(failure);
    } else if (failure.code() != ErrorCode.NOT_FOUND) {
      throw failure;
    }
  }

  /**
   * @param levels 1 for only the children
   * @throws MetadataException if the path itself cannot be listed
   */
  void walk(NamespacePath path, int levels) {
    Listing listing = new Listing(client, path, staleness);
    if (levels == 1) {
      listing.forEachPage(options, this::emit);
      return;
    }
    if (!hasEntered(path.toString())) {
      try {
        if (levels >= MAX_DEPTH) {
          listing.forEachPage(options.withRecursive(true), this::emit);
        } else {
          listing.forEachPage(options, levels, this::emit);
        }
        return;
      } catch (MetadataException e) {
        if (!isRefusal(e)) {
          throw e;
        }
      }
    }
    // No skipping by age: this listing does not sync the subdirectories, which may hold newer
    // entries.
    listing.forEachPage(
        ListOptions.DEFAULT.withRead(options.read()),
        entries -> descend(entries, levels == UNLIMITED ? levels : levels - 1));
  }

  private void descend(List<Entry> entries, int levels) {
    int start = 0;
    for (int i = 0; i < entries.size(); i++) {
      String path = entries.get(i).path();
      if (entries.get(i).status().getKind() == InodeKind.DIRECTORY
          && (compareWithLast(path) >= 0 || hasEntered(path))) {
        emit(entries.subList(start, i + 1));
        start = i + 1;
        try {
          walk(NamespacePath.of(path), levels);
        } catch (MetadataException e) {
          skip(e, refusals);
        }
      }
    }
    emit(entries.subList(start, entries.size()));
  }

  /** Leaves out what a refused listing has already passed on. */
  private void emit(List<Entry> entries) {
    List<Entry> fresh =
        entries.stream().dropWhile(entry -> compareWithLast(entry.path()) <= 0).toList();
    if (!fresh.isEmpty()) {
      last = fresh.get(fresh.size() - 1).path();
      pages.accept(fresh);
    }
  }

  private boolean hasEntered(String directory) {
    return last != null && last.startsWith(directory + "/");
  }

  private int compareWithLast(String path) {
    return last == null
        ? 1
        : Arrays.compare(path.split("/", -1), last.split("/", -1), NamespacePath::compareNames);
  }
}
