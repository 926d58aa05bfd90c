package io.cadastre.hadoop;

import java.io.Closeable;
import java.io.IOException;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;

/** The complete entries of a listing that are wanted, as Hadoop wants them. For one thread. */
final class Statuses implements RemoteIterator<LocatedFileStatus>, Closeable {
  private final Listing listing;
  private final Path root;
  private final Predicate<LocatedFileStatus> wanted;
  private LocatedFileStatus next;

  Statuses(Listing listing, Path root, Predicate<LocatedFileStatus> wanted) {
    this.listing = listing;
    this.root = root;
    this.wanted = wanted;
  }

  @Override
  public boolean hasNext() throws IOException {
    while (next == null) {
      Entry entry = listing.next();
      if (entry == null) {
        break;
      }
      LocatedFileStatus status = entry.status(root);
      next = !entry.isIncomplete() && wanted.test(status) ? status : null;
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
