package io.cadastre.server.namespace.listing;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.BalanceEffect;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ListToken;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.block.Column;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.block.FrameWriter;
import io.cadastre.core.block.Frames;
import io.cadastre.core.block.LineWriter;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.namespace.balance.ServedReads;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * One listing: pages of one view, in key order. Used by one thread at a time; close it, which gives
 * the view back.
 */
public final class Listing implements AutoCloseable {
  private static final int FIRST_PAGE_ENTRIES = 256;
  private static final int PAGE_BYTES = 512 << 10;

  /** A page that shares a pipeline with other responses must not delay them. */
  private static final int ONLY_PAGE_BYTES = 64 << 10;

  private final ListViews views;
  private final ListViews.Lease lease;
  private final Listed listed;
  private final DirectoryWalk walk;
  private final ListRequest request;
  private final ListToken.Builder token;
  private final ServedAt served;
  private final NamespacePath path;
  private final boolean newerView;
  private final int pageEntries;
  private final long limit;
  private final boolean anyMounts;
  private final boolean withTotals;

  /** Whether the sync may have left out the subdirectories that are shown. */
  private final boolean shallow;

  /** Whether some subdirectories may have other sync settings than the listed one. */
  private final boolean mixed;

  /** Whether the child counts below the listed directory are unknown; null until one is needed. */
  private Boolean countsUnknown;

  private boolean started;
  private boolean complete;
  private boolean exhausted;
  private boolean closed;
  private long sent;

  /** The entries that the caller has received from this listing; -1 until it has a response. */
  private long delivered = -1;

  /** Receives the entries of one page. */
  private interface Sink {
    /**
     * Adds at least the first entry of a slice, and returns how many it has added.
     *
     * @param directory what precedes the names in their paths
     * @param maxBytes the size at which the page is full
     */
    int add(String directory, BlockSlice slice, int maxBytes);

    int bytes();
  }

  private static final class BlockSink implements Sink {
    private final FrameWriter frames;
    private final boolean withPaths;
    private int bytes;

    BlockSink(FrameWriter frames, boolean withPaths) {
      this.frames = frames;
      this.withPaths = withPaths;
    }

    @Override
    public int add(String directory, BlockSlice slice, int maxBytes) {
      bytes += frames.write(withPaths ? directory : null, slice);
      return slice.size();
    }

    @Override
    public int bytes() {
      return bytes;
    }
  }

  private record LineSink(LineWriter lines, ByteArrayOutputStream out) implements Sink {
    @Override
    public int add(String directory, BlockSlice slice, int maxBytes) {
      return lines.write(directory, slice, maxBytes);
    }

    @Override
    public int bytes() {
      return out.size();
    }
  }

  /**
   * What is listed.
   *
   * @param row of the directory or file itself
   * @param walks starts a walk over the entries, given the directories that it may skip
   * @param hasChildCounts whether the child counts at and below a path on a mount are known
   * @param hasTotals whether the totals of the directory with this path are complete
   * @param path of the directory or file
   * @param fromStart whether the listing begins with the first entry
   */
  record Listed(
      byte[] row,
      Function<LongPredicate, DirectoryWalk> walks,
      ReadableTotals totals,
      CurrentAccess access,
      ServedReads counted,
      Predicate<NamespacePath> hasChildCounts,
      Predicate<String> hasTotals,
      NamespacePath path,
      boolean fromStart) {}

  Listing(
      ListViews views,
      ListViews.Lease lease,
      Listed listed,
      ListRequest request,
      ListToken.Builder token,
      ServedAt served,
      NamespacePath path,
      boolean newerView,
      int pageEntries) {
    this.views = views;
    this.lease = lease;
    this.listed = listed;
    this.request = request;
    this.walk = listed.walks().apply(this::holdsOnlyOlderEntries);
    this.withTotals = token.getTotals();
    this.token = token;
    this.served = served;
    this.path = path;
    this.newerView = newerView;
    this.pageEntries = pageEntries;
    // What is beyond a long is as good as no limit.
    this.limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    this.sent = token.getSent();
    MountTable mounts = lease.view().mounts();
    this.anyMounts = mounts.holdsMountBelow(path);
    this.shallow = (!request.getRecursive() || !request.getPattern().isEmpty()) && !withTotals;
    this.mixed = shallow && (anyMounts || lease.view().policies().hasAnyBelow(path));
  }

  /**
   * The next page, serialized. Must not be called after the last one.
   *
   * @throws MetadataException if the caller has lost the right to it since the listing was opened
   */
  public byte[] nextPage() {
    listed.access().caller().checkAgain();
    long before = sent;
    byte[] page = lease.read(() -> page(PAGE_BYTES));
    deliver(sent - before);
    return page;
  }

  /** Like {@link #nextPage}, but writes the entries as frames. */
  public void nextPage(FrameWriter frames) {
    nextPage(new BlockSink(frames, true));
  }

  /** Like {@link #nextPage}, but writes the entries as JSON lines to an empty buffer. */
  public void nextPage(EntryFields fields, ByteArrayOutputStream out) {
    nextPage(new LineSink(new LineWriter(out, fields), out));
  }

  private void nextPage(Sink sink) {
    listed.access().caller().checkAgain();
    deliver(lease.read(() -> fill(sink, PAGE_BYTES)));
  }

  /** The whole listing as its first page; empty if it does not fit. */
  Optional<byte[]> onlyPage() {
    if (InodeRow.childCount(listed.row()) >= Math.min(FIRST_PAGE_ENTRIES, pageEntries)) {
      return Optional.empty();
    }
    byte[] page = page(ONLY_PAGE_BYTES);
    if (!complete) {
      return Optional.empty();
    }
    deliver(sent);
    return Optional.of(page);
  }

  private void deliver(long entries) {
    views.sent(lease, entries);
    delivered = Math.max(0, delivered) + entries;
    if (complete) {
      count(exhausted && listed.fromStart());
    }
  }

  /**
   * Adds the listing to the balance. That precedes the last page, so that its caller finds it
   * there.
   */
  private void count(boolean whole) {
    long entries = delivered;
    delivered = -1;
    if (!view().retain()) {
      return;
    }
    try (AppliedView view = view()) {
      if (request.getSync().getBalance() != BalanceEffect.SAVES_REQUESTS) {
        view.mounts()
            .resolve(listed.path())
            .ifPresent(found -> listed.counted().repeatedListing(found.mount()));
      } else if (whole && (request.getRecursive() || withTotals)) {
        listed.counted().subtree(view, listed.path());
      } else {
        view.mounts()
            .resolve(listed.path())
            .ifPresent(
                found -> listed.counted().listing(found.mount(), entries, walk.singleListings()));
      }
    }
  }

  private byte[] page(int maxBytes) {
    if (request.getBlockVersion() == 0) {
      throw MetadataException.invalid(
          "block_version",
          "expected " + Frames.VERSION + ", because gRPC sends listings only as blocks");
    }
    ByteString.Output blocks = ByteString.newOutput();
    int entries =
        fill(new BlockSink(FrameWriter.ofStatuses(blocks), request.getRecursive()), maxBytes);
    return ListPage.newBuilder()
        .setServed(served)
        .setLast(complete)
        .setNewerView(newerView)
        .setResumeToken(complete ? ByteString.EMPTY : token.build().toByteString())
        .setBlocks(blocks.toByteString())
        .setBlockEntries(entries)
        .build()
        .toByteArray();
  }

  /** Adds the entries of the next page to a sink, and returns their number. */
  private int fill(Sink sink, int maxBytes) {
    int wanted =
        request.getPageEntries() > 0 || started
            ? pageEntries
            : Math.min(FIRST_PAGE_ENTRIES, pageEntries);
    boolean mayBeOld =
        (started || !request.getResumeToken().isEmpty()) && InodeRow.isDirectory(listed.row());
    started = true;
    long left = limit - sent;
    String top = path.isRoot() ? "/" : path + "/";
    String checkedPrefix = null;
    int entries = 0;
    while (entries < Math.min(wanted, left) && sink.bytes() < maxBytes) {
      BlockSlice slice = walk.peek(left - entries);
      exhausted = slice == null;
      if (exhausted) {
        break;
      }
      if (mayBeOld && !walk.prefix().equals(checkedPrefix)) {
        checkedPrefix = walk.prefix();
        listed
            .access()
            .checkListable(path, checkedPrefix, walk.neededPermissions(), view().stateIndex());
      }
      String directory = top + walk.prefix();
      int added =
          sink.add(directory, withExtras(directory, slice.first(wanted - entries)), maxBytes);
      walk.take(added);
      entries += added;
    }
    sent += entries;
    // More than the limit if a later request has a lower one: that is an end too.
    complete = exhausted || sent >= limit;
    if (!complete) {
      token.setAfter(walk.position()).setSent(sent);
    }
    return entries;
  }

  private boolean lacksChildCounts(NamespacePath top) {
    return shallow
        && view().mounts().resolve(top).isPresent()
        && !listed.hasChildCounts().test(top);
  }

  /**
   * A directory that may be a mount point, or have totals or a policy, gets a slice of its own. A
   * read must not show a child count that is not loaded, or that an exact read has not compared.
   */
  private BlockSlice withExtras(String directory, BlockSlice all) {
    if (!anyMounts && !withTotals && !mixed) {
      if (countsUnknown == null && all.block().firstDirectory(all.from(), all.to()) < all.to()) {
        countsUnknown = lacksChildCounts(path);
      }
      return Boolean.TRUE.equals(countsUnknown) ? all.withoutChildCounts() : all;
    }
    BlockSlice slice = all.upToDirectory();
    EntryBlock block = slice.block();
    EntryBlock.Style style = block.style(slice.from());
    if (!style.directory()) {
      return slice;
    }
    FileStatus.Builder extras = FileStatus.newBuilder();
    if (anyMounts || mixed) {
      NamespacePath entry = NamespacePath.of(directory + block.names().get(slice.from()));
      extras.setMountPoint(view().mounts().isMountPoint(entry));
      slice = lacksChildCounts(entry) ? slice.withoutChildCounts() : slice;
    }
    if (withTotals && listed.hasTotals().test(directory + block.names().get(slice.from()))) {
      InodeBody body = style.body().toBuilder().setId(block.get(Column.ID, slice.from())).build();
      listed.totals().count(body).ifPresent(extras::setTotals);
    }
    return slice.with(extras.build());
  }

  private boolean holdsOnlyOlderEntries(long directoryId) {
    return request.hasSkipOlderThanMillis()
        && skippable(directoryId)
            .filter(totals -> totals.maxMtimeMillis() < request.getSkipOlderThanMillis())
            .isPresent();
  }

  /** The totals of a directory, unless skipping its contents could hide a refusal. */
  private Optional<TotalsRow> skippable(long directoryId) {
    if (request.getRecursive()) {
      return listed.totals().below(directoryId);
    }
    return Optional.of(view().totals(directoryId));
  }

  /**
   * Whether an entry was changed, added or removed since this state; a sync that found no
   * difference is not a change. Reads entries up to the first changed one, and skips each directory
   * whose totals show no change. If nothing has changed, the listing is complete.
   */
  public boolean hasChangedSince(long stateIndex) {
    listed.access().caller().checkAgain();
    // An entry that has come or gone has changed its directory.
    boolean changed = InodeRow.changeIndex(listed.row()) > stateIndex;
    boolean nothingNewer = lease.view().stateIndex() <= stateIndex;
    boolean readable = !request.getRecursive() || listed.totals().caller().superuser();
    if (!changed && !(nothingNewer && readable)) {
      LongPredicate unchanged =
          id -> skippable(id).filter(totals -> totals.changeIndex() <= stateIndex).isPresent();
      changed = lease.read(() -> hasNewerEntry(listed.walks().apply(unchanged), stateIndex));
    }
    complete = !changed;
    if (complete) {
      delivered = InodeRow.isDirectory(listed.row()) ? InodeRow.childCount(listed.row()) : 1;
      count(listed.fromStart());
    }
    return changed;
  }

  /** The id of the directory or file that is listed. */
  public long inodeId() {
    return InodeRow.id(listed.row());
  }

  private static boolean hasNewerEntry(DirectoryWalk entries, long stateIndex) {
    for (BlockSlice slice; (slice = entries.peek(Long.MAX_VALUE)) != null; ) {
      for (int i = slice.from(); i < slice.to(); i++) {
        if (slice.block().get(Column.CHANGE_INDEX, i) > stateIndex) {
          return true;
        }
      }
      entries.take(slice.size());
    }
    return false;
  }

  /** Where and when it is read. */
  public ServedAt served() {
    return served;
  }

  /** Whether the last page was handed out. */
  public boolean isComplete() {
    return complete;
  }

  /** After the last page: whether the limit has left entries out. Call it at most once. */
  public boolean isTruncated() {
    try {
      return !exhausted && lease.read(() -> walk.peek(1)) != null;
    } catch (MetadataException e) {
      // The next entry would be in a directory that the caller may not read.
      if (e.code() == ErrorCode.PERMISSION_DENIED) {
        return true;
      }
      throw e;
    }
  }

  /** After a page that is not the last: a token that resumes after it, on a new view. */
  public ByteString position() {
    return token.clone().clearViewId().build().toByteString();
  }

  /** The view that is listed. */
  public AppliedView view() {
    return lease.view();
  }

  /** Whether the view may still be used; if not, the listing has to stop. */
  public boolean isLive() {
    return views.isLive(lease);
  }

  /**
   * Fails unless the view may still be used.
   *
   * @throws MetadataException VIEW_EXPIRED, with the reason
   */
  public void checkLive() {
    views.checkLive(lease);
  }

  /** The listener is called repeatedly while the listing is open but no longer live. */
  public void onOverdue(Runnable listener) {
    views.onOverdue(lease, listener);
  }

  public long sent() {
    return sent;
  }

  /** Closes it without keeping the view for a client that may resume. */
  public void discard() {
    complete = true;
    close();
  }

  @Override
  public void close() {
    // A second release could hit the listing that has resumed with this view.
    if (!closed) {
      closed = true;
      if (delivered >= 0) {
        count(false);
      }
      views.release(lease, complete);
    }
  }
}
