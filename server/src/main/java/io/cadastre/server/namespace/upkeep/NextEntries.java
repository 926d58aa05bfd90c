package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.TreeChange;
import io.cadastre.server.namespace.listing.DirectoryWalk;
import io.cadastre.server.state.cache.BlockCache;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds a bounded number of the next entries of a recursive change, in its own view. A directory
 * comes before its entries. Unless the caller is a superuser, a directory also ends its batch,
 * because its new mode decides whether the caller may enter it. Used once.
 */
final class NextEntries {
  private static final int MAX_ENTRIES = 200;

  /**
   * Limits the entries on mounts in one batch, so that other requests to the stores do not wait
   * long.
   */
  private static final int MAX_IN_STORES = 8;

  /** Entries that are read at a time. A batch often ends after a few. */
  private static final int READ_ENTRIES = 32;

  private static final Caller SYSTEM = Caller.system("internal");

  private final Leadership leadership;
  private final PathResolver resolver;
  private final Caller caller;
  private final List<NamespacePath> paths = new ArrayList<>();
  private String after;
  private final List<Skipped> skipped = new ArrayList<>();

  /** A directory that the caller may not list, or one of whose entries has too long a path. */
  record Skipped(NamespacePath path, MetadataException refusal) {}

  NextEntries(Leadership leadership, PathResolver resolver, Caller caller) {
    this.leadership = leadership;
    this.resolver = resolver;
    this.caller = caller;
  }

  List<NamespacePath> paths() {
    return paths;
  }

  /** The position of the change after these entries; empty if there are none. */
  Optional<String> after() {
    return Optional.ofNullable(after);
  }

  List<Skipped> skipped() {
    return skipped;
  }

  /**
   * @throws MetadataException if the top no longer exists, or the caller may not reach it
   */
  void look(NamespacePath top, TreeChange.Builder change) {
    try (AppliedView view = leadership.view()) {
      Resolution resolved = resolver.resolve(view, top, caller);
      if (resolved.id() != change.getTopId()) {
        throw new MetadataException(
            ErrorCode.INODE_CHANGED, "The path now refers to a different entry: " + top);
      }
      if (!change.hasAfter()) {
        paths.add(top);
        after = "";
      } else if (resolved.isDirectory()) {
        walk(view, top, change.getTopId(), change.getAfter());
      }
    }
  }

  private void walk(AppliedView view, NamespacePath top, long topId, String last) {
    boolean enters = below(top, last).filter(path -> mayEnter(view, path)).isPresent();
    if (!enters && last.isEmpty()) {
      return;
    }
    int inStores = 0;
    DirectoryWalk walk =
        new DirectoryWalk(
                new DirectoryWalk.Scope(view, BlockCache.NONE, top, true, SYSTEM), id -> false)
            .in(topId, last, enters);
    while (paths.size() < MAX_ENTRIES && inStores < MAX_IN_STORES) {
      BlockSlice next = walk.peek(READ_ENTRIES);
      if (next == null) {
        return;
      }
      walk.take(1);
      after = walk.position();
      NamespacePath path = below(top, after).orElse(null);
      if (path == null) {
        // The batch ends, so that the next walk does not enter it.
        skipped.add(tooLong(top, after));
        return;
      }
      paths.add(path);
      if (view.mounts().resolve(path).isPresent()) {
        inStores++;
      }
      if (!caller.superuser() && next.block().style(next.from()).directory()) {
        return;
      }
    }
  }

  /** Empty if the path is too long, which the rename of a directory can cause. */
  private static Optional<NamespacePath> below(NamespacePath top, String relative) {
    if (relative.isEmpty()) {
      return Optional.of(top);
    }
    try {
      return Optional.of(NamespacePath.of(top.isRoot() ? "/" + relative : top + "/" + relative));
    } catch (MetadataException tooLong) {
      return Optional.empty();
    }
  }

  private static Skipped tooLong(NamespacePath top, String relative) {
    int slash = relative.lastIndexOf('/');
    return new Skipped(
        below(top, relative.substring(0, Math.max(0, slash))).orElse(top),
        new MetadataException(
            ErrorCode.INVALID_PATH,
            "The path of its entry '"
                + relative.substring(slash + 1)
                + "' is longer than "
                + NamespacePath.MAX_PATH_BYTES
                + " bytes. Give a directory above it a shorter name, and repeat the change"));
  }

  /**
   * Whether the caller may list the last entry that was processed; true if that is not a directory.
   */
  private boolean mayEnter(AppliedView view, NamespacePath last) {
    if (caller.superuser()) {
      return true;
    }
    try {
      Resolution resolved = resolver.resolve(view, last, caller);
      if (resolved.isDirectory()) {
        InodeBody body = resolved.body();
        Permissions.check(
            caller, last, InodeAccess.of(body), Permissions.READ | Permissions.EXECUTE);
      }
      return true;
    } catch (MetadataException e) {
      skipped.add(new Skipped(last, e));
      return false;
    }
  }
}
