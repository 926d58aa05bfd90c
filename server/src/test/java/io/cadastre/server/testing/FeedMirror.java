package io.cadastre.server.testing;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * A consumer that rebuilds a subtree from its feed, starting with the existing entries. It throws
 * an AssertionError for a change that does not fit what it has, as after a missed, repeated or
 * reordered one. Used by one thread.
 */
public final class FeedMirror {
  private final String path;
  private final boolean strict;
  private final NavigableMap<String, String> entries = new TreeMap<>();
  private String position = FeedStart.EXISTING;
  private long stateIndex;

  /** The entries that the last renamed directory has taken along. */
  private final Set<String> moving = new HashSet<>();

  /**
   * @param strict false for a reader whose permissions change, because a later revocation hides
   *     changes
   */
  public FeedMirror(String path, boolean strict) {
    this.path = path;
    this.strict = strict;
  }

  public String path() {
    return path;
  }

  public String position() {
    return position;
  }

  public Map<String, String> entries() {
    return entries;
  }

  /** Applies the first changes of a page, as a consumer that then crashes does. */
  public void apply(FeedPage page, int count) {
    page.getChangesList().subList(0, count).forEach(this::apply);
    if (count == page.getChangesCount()) {
      position = page.getPosition();
    }
  }

  /** Reads until nothing more follows, and returns the changes. */
  public List<FeedChange> catchUp(MetadataClient client, int limit) {
    List<FeedChange> changes = new ArrayList<>();
    FeedPage page;
    do {
      page = client.feeds().read(path, position, limit, Duration.ZERO).value();
      apply(page, page.getChangesCount());
      changes.addAll(page.getChangesList());
    } while (page.getMore());
    return changes;
  }

  private void apply(FeedChange change) {
    String at = change.getPath();
    require(change.getStateIndex() >= stateIndex, "is out of order", change);
    switch (change.getKind()) {
      case DELETED -> {
        require(entries.remove(at) != null || at.equals(path), "is unknown", change);
        below(at).clear();
      }
      case RESET -> {
        below(at).clear();
        if (change.getInode().getId() != 0) {
          put(change, true);
        }
      }
      case RENAMED -> {
        String old = change.getOldPath();
        require(entries.remove(old) != null || moving.remove(old), "has an unknown source", change);
        moving.addAll(below(old).keySet());
        below(old).clear();
        put(change, false);
      }
      case COMPLETED, CHANGED -> put(change, true);
      default -> put(change, false);
    }
    stateIndex = change.getStateIndex();
    position = change.getPosition();
  }

  private void put(FeedChange change, boolean known) {
    String parent = NamespacePath.of(change.getPath()).parent().toString();
    require(parent.equals(path) || entries.containsKey(parent), "has no parent", change);
    String old =
        entries.put(change.getPath(), describe(change.getInode(), change.getMtimeMillis()));
    require(known == (old != null), known ? "is unknown" : "is repeated", change);
  }

  private Map<String, String> below(String directory) {
    return directory.equals("/") ? entries : entries.subMap(directory + "/", directory + "0");
  }

  private void require(boolean holds, String problem, FeedChange change) {
    if (strict && !holds) {
      throw new AssertionError(
          "Watching "
              + path
              + ", "
              + change.getKind()
              + " "
              + change.getPath()
              + " at index "
              + change.getStateIndex()
              + " "
              + problem);
    }
  }

  /**
   * What the mirror must hold, from ordinary listings. Passes the state index of each to the
   * listener.
   */
  public Map<String, String> listed(MetadataClient client, LongConsumer states) {
    Map<String, String> listed = new TreeMap<>();
    Deque<String> directories = new ArrayDeque<>(List.of(path));
    while (!directories.isEmpty()) {
      String directory = directories.remove();
      for (FileStatus entry : list(client, directory, states)) {
        String at =
            strict
                ? entry.getPath()
                : NamespacePath.of(directory).child(entry.getName()).toString();
        boolean isDirectory = entry.getKind() == InodeKind.DIRECTORY;
        InodeBody inode =
            InodeBody.newBuilder()
                .setId(entry.getId())
                .setSize(entry.getSize())
                .setMode(entry.getMode())
                .setFingerprint(entry.getFingerprint())
                .setIncomplete(entry.getIncomplete() || entry.getAbandoned())
                .setKind(entry.getKind())
                .build();
        listed.put(at, describe(inode, isDirectory ? 0 : entry.getMtimeMillis()));
        if (isDirectory && !strict) {
          directories.add(at);
        }
      }
    }
    return listed;
  }

  private List<FileStatus> list(MetadataClient client, String directory, LongConsumer states) {
    List<FileStatus> found = new ArrayList<>();
    try (ListStream pages = client.list(directory, ListOptions.DEFAULT.withRecursive(strict))) {
      pages.forEachRemaining(page -> {
        states.accept(page.served().stateIndex());
        found.addAll(page.entries());
      });
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      states.accept(client.exists("/").served().stateIndex());
    }
    return found;
  }

  private static String describe(InodeBody inode, long mtimeMillis) {
    String fingerprint =
        inode.getKind() == InodeKind.DIRECTORY ? "directory" : inode.getFingerprint();
    return List.of(
            inode.getId(),
            inode.getSize(),
            Integer.toOctalString(inode.getMode()),
            inode.getIncomplete(),
            mtimeMillis,
            fingerprint)
        .toString();
  }
}
