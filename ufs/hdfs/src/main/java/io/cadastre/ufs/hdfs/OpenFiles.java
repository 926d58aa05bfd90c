package io.cadastre.ufs.hdfs;

import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.apache.hadoop.fs.BatchedRemoteIterator.BatchedEntries;
import org.apache.hadoop.hdfs.inotify.Event;
import org.apache.hadoop.hdfs.inotify.EventBatch;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.protocol.OpenFileEntry;
import org.apache.hadoop.hdfs.protocol.OpenFilesIterator.OpenFilesType;

/**
 * The files of an HDFS that are open for writing, whose lengths change without an event. They are
 * listed once, and then follow the edits. The set may have too many files, which only costs
 * lookups. One thread changes it, and any thread may read it.
 */
final class OpenFiles {
  private static final int MAX_FILES = 100_000;

  private final NavigableSet<String> paths = new ConcurrentSkipListSet<>();

  /** The listing may already show the edits up to this transaction. */
  private final long listedTxid;

  private OpenFiles(ClientProtocol nameNode) throws IOException {
    BatchedEntries<OpenFileEntry> page;
    long lastId = 0;
    do {
      page = nameNode.listOpenFiles(lastId, EnumSet.of(OpenFilesType.ALL_OPEN_FILES), "/");
      for (int i = 0; i < page.size(); i++) {
        paths.add(StorePlace.trimmed(page.get(i).getFilePath()));
        lastId = page.get(i).getId();
      }
    } while (page.hasMore() && page.size() > 0 && !isTooLarge());
    listedTxid = nameNode.getCurrentEditLogTxid();
  }

  /**
   * Empty if there are too many. The caller must {@link #apply} every edit that it has not read.
   */
  static Optional<OpenFiles> list(ClientProtocol nameNode) throws IOException {
    return Optional.of(new OpenFiles(nameNode))
        .filter(files -> files.listedTxid >= 0 && !files.isTooLarge());
  }

  /** The set is complete once the edits up to this transaction are applied. */
  long listedTxid() {
    return listedTxid;
  }

  boolean isTooLarge() {
    return paths.size() > MAX_FILES;
  }

  void apply(EventBatch edit) {
    // An edit from before the listing's end may concern an earlier file of the same name.
    boolean removes = edit.getTxid() > listedTxid;
    for (Event event : edit.getEvents()) {
      switch (event) {
        case Event.CreateEvent created
            when created.getiNodeType() == Event.CreateEvent.INodeType.FILE ->
            paths.add(StorePlace.trimmed(created.getPath()));
        case Event.AppendEvent appended -> paths.add(StorePlace.trimmed(appended.getPath()));
        case Event.CloseEvent closed when removes ->
            paths.remove(StorePlace.trimmed(closed.getPath()));
        case Event.UnlinkEvent unlinked when removes ->
            within(StorePlace.trimmed(unlinked.getPath())).toList().forEach(paths::remove);
        case Event.RenameEvent renamed -> move(renamed, removes);
        default -> {}
      }
    }
  }

  private void move(Event.RenameEvent renamed, boolean removes) {
    String source = StorePlace.trimmed(renamed.getSrcPath());
    for (String path : within(source).toList()) {
      paths.add(StorePlace.trimmed(renamed.getDstPath()) + path.substring(source.length()));
      if (removes) {
        paths.remove(path);
      }
    }
  }

  /** The files at or below a path; empty if there are more than the maximum. */
  Optional<List<String>> within(String path, int max) {
    return Optional.of(within(path).limit(max + 1L).toList()).filter(found -> found.size() <= max);
  }

  private Stream<String> within(String path) {
    // '0' follows '/'.
    return (path.isEmpty() ? paths : paths.subSet(path, path + '0'))
        .stream().filter(file -> UfsPath.isPrefix(path, file));
  }
}
