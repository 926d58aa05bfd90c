package io.cadastre.server.state.mount;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeBodyOrBuilder;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.ufs.spi.UfsStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Decides the {@link NameState} of each name of one mount. Sends no request to a store. Immutable.
 *
 * <p>A lookup cannot record skipped entries. So an event for a key that is not a valid path
 * invalidates all entries of its directory, and a lookup that finds both an object and a directory
 * outdates the listing.
 */
public final class NameStates {
  /** A directory with more entries below it is not searched for a kept one. */
  private static final long MAX_SEARCHED_ENTRIES = 1_000;

  private final MountPoint mount;
  private final Exclusions exclusions;

  /**
   * One name, with what both sides have of it.
   *
   * @param status null if the store lacks the name, or the mount excludes it
   * @param row null if the namespace lacks the name, as is the body
   */
  public record Entry(String name, NameState state, UfsStatus status, byte[] row, InodeBody body) {}

  private NameStates(MountPoint mount) {
    this.mount = mount;
    this.exclusions = Exclusions.of(mount);
  }

  public static NameStates of(MountPoint mount) {
    return new NameStates(mount);
  }

  /** Whether a path is {@link NameState#EXCLUDED}. It is relative to the mount point. */
  public boolean excludes(String storePath) {
    return exclusions.excludesPath(storePath);
  }

  /** Differs if the same rows and statuses can have other states. */
  public List<String> version() {
    return exclusions.patterns();
  }

  /** The names of one directory, for as long as the view is open. */
  public Directory in(AppliedView view, NamespacePath path, long id) {
    return new Directory(view, path, id);
  }

  /** Whether the path of a child is not too long. */
  public static boolean fits(NamespacePath directory, String name) {
    String text = directory.isRoot() ? "/" : directory + "/";
    // Each char is at most 3 bytes of UTF-8.
    return text.length() + name.length() <= NamespacePath.MAX_PATH_BYTES / 3
        || utf8Length(text) + utf8Length(name) <= NamespacePath.MAX_PATH_BYTES;
  }

  /**
   * Whether an entry says anything about its store. An incomplete file does not: its object may be
   * missing or half written.
   */
  public static boolean describesStore(InodeBodyOrBuilder entry) {
    return !entry.getIncomplete();
  }

  /**
   * Whether a directory's entries were loaded from a file system that is no longer mounted on it.
   * Its row then keeps the fingerprint that says so.
   */
  public static boolean isUnmounted(UfsStatus status, byte[] row, InodeBody body) {
    return status.isDirectory()
        && UfsStatus.isFileSystemRoot(body.getFingerprint())
        && !UfsStatus.isFileSystemRoot(status.fingerprint())
        && InodeRow.isDirectory(row)
        && InodeRow.childCount(row) > 0;
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** The names of one directory in one view. */
  public final class Directory {
    private final AppliedView view;
    private final NamespacePath path;
    private final long id;
    private final boolean isExcluded;
    private final boolean hasMountBelow;

    private Directory(AppliedView view, NamespacePath path, long id) {
      this.view = view;
      this.path = path;
      this.id = id;
      this.isExcluded = NameStates.this.excludes(path.relativeTo(mount.path()));
      this.hasMountBelow = view.mounts().holdsMountBelow(path);
    }

    /**
     * Decides the state of a name. For a directory that the store lacks, this reads its subtree.
     *
     * @param shown null if the store lacks the name
     * @param row null if the namespace lacks it
     */
    public Entry entry(String name, UfsStatus shown, byte[] row) {
      boolean excluded = excludes(name);
      InodeBody body = row == null ? null : InodeRow.body(row);
      UfsStatus status = excluded ? null : shown;
      if (status != null && body != null && isUnmounted(status, row, body)) {
        status = status.withFingerprint(body.getFingerprint());
      }
      return new Entry(name, state(name, excluded, status != null, body), status, row, body);
    }

    private NameState state(String name, boolean excluded, boolean inStore, InodeBody body) {
      if (body != null && holdsMount(name)) {
        return NameState.KEPT;
      }
      if (body != null && !describesStore(body)) {
        return NameState.INCOMPLETE;
      }
      if (excluded) {
        return NameState.EXCLUDED;
      }
      if (!inStore) {
        return body != null && mount.isBucket() && isKept(name, body)
            ? NameState.KEPT
            : NameState.ABSENT;
      }
      if (body != null) {
        return NameState.PRESENT;
      }
      return canHold(name) ? NameState.NOT_LOADED : NameState.SKIPPED;
    }

    private boolean isKept(String name, InodeBody body) {
      return body.getKind() == InodeKind.DIRECTORY
          && ((fits(path, name)
                  && ImpliedDirectories.awaitsUpload(view, mount, path.child(name), body.getId()))
              || KeptDirectories.holdsOne(view, id, body));
    }

    public boolean excludes(String name) {
      return isExcluded || exclusions.excludesName(name);
    }

    /** Whether the name is a mount point or has one below it, so that no sync replaces it. */
    public boolean holdsMount(String name) {
      return hasMountBelow && view.mounts().isMountPointOrAbove(path.child(name));
    }

    /** Whether the name makes a valid path. */
    public boolean canHold(String name) {
      return NamespacePath.isValidComponent(name) && fits(path, name);
    }

    /**
     * Whether a valid row proves that the bucket has a key at or below its name. In doubt it does
     * not.
     */
    public boolean provesKey(String name, byte[] row) {
      if (InodeRow.isDirectory(row)) {
        TotalsRow below = view.totals(InodeRow.id(row));
        if (below.incompleteFiles() > 0
            || (below.directories() > 0
                && below.directories() + below.files() > MAX_SEARCHED_ENTRIES)) {
          return false;
        }
      }
      return switch (entry(name, null, row).state()) {
        case PRESENT, ABSENT -> true;
        case NOT_LOADED, EXCLUDED, KEPT, INCOMPLETE, SKIPPED -> false;
      };
    }

    /** The saved permissions of a name that was excluded, and no longer is. */
    public Optional<InodeBody> returning(String name) {
      return HiddenRows.find(view, id, name).filter(unused -> !excludes(name));
    }

    /** Whether such an entry returns although the store lacks it, because it would be kept. */
    public boolean keeps(InodeBody returning) {
      return KeptDirectories.holdsOne(view, id, returning);
    }
  }
}
