package io.cadastre.hadoop.namespace;

import java.io.Closeable;
import java.io.IOException;
import java.util.NoSuchElementException;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathFilter;
import org.apache.hadoop.fs.RemoteIterator;

/** The complete entries of a listing that are wanted, as Hadoop wants them. For one thread. */
public final class Statuses implements RemoteIterator<LocatedFileStatus>, Closeable {
  private final Listing listing;
  private final Path root;
  private final boolean withDirectories;
  private final PathFilter filter;
  private LocatedFileStatus next;

  public Statuses(Listing listing, Path root, boolean withDirectories, PathFilter filter) {
    this.listing = listing;
    this.root = root;
    this.withDirectories = withDirectories;
    this.filter = filter;
  }

  @Override
  public boolean hasNext() throws IOException {
    while (next == null) {
      ListedEntry entry = listing.next();
      if (entry == null) {
        break;
      }
      if (!entry.style.incomplete && (withDirectories || !entry.style.directory)) {
        LocatedFileStatus status = entry.status(root);
        next = filter.accept(status.getPath()) ? status : null;
      }
    }
    return next != null;
  }

  @Override
  public LocatedFileStatus next() throws IOException {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    LocatedFileStatus status = next;
    next = null;
    return status;
  }

  @Override
  public void close() throws IOException {
    listing.close();
  }
}
