package io.cadastre.ufs.testing;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists a directory. Each page shows the directory's state when that page is requested. */
final class MemoryListing implements UfsListing {
  private final MemoryUnderFileSystem files;
  private final String path;
  private final Node directory;
  private final String endAt;
  private String after;
  private int pages;
  private boolean ended;

  MemoryListing(
      MemoryUnderFileSystem files, String path, Node directory, String after, String endAt) {
    this.files = files;
    this.path = path;
    this.directory = directory;
    this.after = after;
    this.endAt = endAt;
  }

  @Override
  public Page next(StoreDeadline deadline) {
    if (ended) {
      throw new IllegalStateException("the listing has ended");
    }
    ended = true;
    Page page = files.request(StoreOperation.PAGE, path, pages, deadline, this::read);
    pages++;
    ended = page.last();
    return page;
  }

  private Page read() {
    if (files.find(path) != directory) {
      throw files.failure(
          path.isEmpty() ? Kind.UNKNOWN : Kind.REPLACED,
          "Another directory took its place: ",
          path);
    }
    List<UfsStatus> entries = new ArrayList<>();
    List<UnreadableEntry> unreadable = new ArrayList<>();
    for (Map.Entry<String, Node> child : directory.children.tailMap(after, false).entrySet()) {
      if (endAt != null && NamespacePath.compareNames(child.getKey(), endAt) > 0) {
        break;
      }
      if (entries.size() + unreadable.size() == files.pageEntries()) {
        return new Page(entries, unreadable, false);
      }
      after = child.getKey();
      Node node = child.getValue();
      // A directory that may not be read is still shown; only listing it fails.
      if (node.unreadable == null || node.isDirectory()) {
        entries.add(files.store().status(node, after));
      } else {
        unreadable.add(new UnreadableEntry(after, true, node.unreadable));
      }
    }
    return new Page(entries, unreadable, true);
  }

  @Override
  public void close() {
    ended = true;
  }
}
