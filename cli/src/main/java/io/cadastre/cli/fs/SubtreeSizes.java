package io.cadastre.cli.fs;

import io.cadastre.cli.format.ListingFormat.Entry;
import io.cadastre.client.Answer;
import io.cadastre.client.ListOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.ByteSums;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The sizes that `du` prints. As in du(1), an unreadable subdirectory is reported and counts as
 * empty. Used by one thread.
 */
final class SubtreeSizes {
  /** The maximum number of concurrent counts, for directories that are listed without totals. */
  private static final int WINDOW = 64;

  private final MetadataClient client;
  private final ReadOptions options;
  private final Staleness staleness;
  private final Consumer<MetadataException> refusals;

  /**
   * @param partial whether the size lacks entries that are not loaded
   */
  record Size(String path, long bytes, boolean partial) {
    static Size none(String path) {
      return new Size(path, 0, false);
    }

    Size plus(Size other) {
      return new Size(path, ByteSums.add(bytes, other.bytes), partial || other.partial);
    }
  }

  SubtreeSizes(
      MetadataClient client,
      ReadOptions options,
      Staleness staleness,
      Consumer<MetadataException> refusals) {
    this.client = client;
    this.options = options;
    this.staleness = staleness;
    this.refusals = refusals;
  }

  /**
   * @throws MetadataException if the path itself cannot be read
   */
  Size of(String path) {
    return size(path, client.async().count(path, options));
  }

  /** Passes on the sizes of a directory's entries, in the order of a listing. */
  void ofEntries(String path, Consumer<List<Size>> pages) {
    new Listing(client, NamespacePath.of(path), staleness)
        .forEachPage(
            ListOptions.DEFAULT.withRead(options).withTotals(true),
            entries -> {
              for (int i = 0; i < entries.size(); i += WINDOW) {
                pages.accept(sizes(entries.subList(i, Math.min(i + WINDOW, entries.size()))));
              }
            });
  }

  private List<Size> sizes(List<Entry> entries) {
    Map<String, CompletableFuture<Answer<CountResult>>> counts = new HashMap<>();
    for (Entry entry : entries) {
      if (entry.status().getKind() == InodeKind.DIRECTORY && !entry.status().hasTotals()) {
        counts.put(entry.path(), client.async().count(entry.path(), options));
      }
    }
    List<Size> sizes = new ArrayList<>();
    for (Entry entry : entries) {
      String path = entry.path();
      try {
        sizes.add(
            counts.containsKey(path)
                ? size(path, counts.get(path))
                : new Size(path, listedBytes(entry.status()), false));
      } catch (MetadataException e) {
        TreeWalk.skip(e, refusals.andThen(refusal -> sizes.add(Size.none(path))));
      }
    }
    return sizes;
  }

  private static long listedBytes(FileStatus status) {
    return status.hasTotals() ? status.getTotals().getBytes() : status.getSize();
  }

  /**
   * If the count was refused, adds up the entries instead, which finds each unreadable directory.
   */
  private Size size(String path, CompletableFuture<Answer<CountResult>> count) {
    try {
      Answer<CountResult> answer = count.join();
      staleness.look(path, answer);
      return new Size(path, answer.value().getBytes(), answer.value().getPartial());
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof MetadataException failure && TreeWalk.isRefusal(failure))) {
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }
    AtomicReference<Size> sum = new AtomicReference<>(Size.none(path));
    ofEntries(path, sizes -> sizes.forEach(size -> sum.accumulateAndGet(size, Size::plus)));
    return sum.get();
  }
}
