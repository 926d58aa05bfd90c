package io.cadastre.client;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.block.Frames;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The pages of a listing, in key order, as returned by {@link MetadataClient#list}. Not
 * thread-safe. Closing the stream before its end stops the listing on the master.
 *
 * <p>If a page does not arrive within the call's timeout, the listing fails with DEADLINE_EXCEEDED.
 * The timeout restarts while the listing's sync advances. If the stream breaks, the listing resumes
 * after the last page that was read. If its view is gone, it fails with VIEW_EXPIRED, unless {@link
 * ListOptions#allowNewerView} is set. An error closes the stream; pass the last page's token to a
 * new listing to resume.
 */
public final class ListStream implements Iterator<Page>, AutoCloseable {
  private final CallEngine engine;
  private final CallSettings call;
  private final String path;
  private final String pattern;
  private final ListOptions options;
  private final ListingStream stream;
  private ByteString token;
  private long delivered;
  private Page next;
  private boolean finished;

  /**
   * @param pattern empty for none
   */
  ListStream(
      CallEngine engine, CallSettings call, String path, String pattern, ListOptions options) {
    this.engine = engine;
    this.call = call;
    this.path = path;
    this.pattern = pattern;
    this.options = options;
    this.token = options.resumeToken();
    this.stream = new ListingStream(engine, call, token);
  }

  /**
   * Waits for the next page, and returns whether there is one.
   *
   * @throws MetadataException if the listing failed
   */
  @Override
  public boolean hasNext() {
    if (next == null && !finished) {
      try {
        next = fetch();
      } catch (RuntimeException e) {
        close();
        throw e;
      }
    }
    return next != null;
  }

  @Override
  public Page next() {
    if (!hasNext()) {
      throw new NoSuchElementException("The listing has ended");
    }
    Page page = next;
    next = null;
    token = page.resumeToken();
    delivered += page.entries().size();
    finished = page.last();
    return page;
  }

  @Override
  public void close() {
    finished = true;
    next = null;
    stream.close();
  }

  private Page fetch() {
    long start = System.nanoTime();
    if (token.isEmpty() && pattern.isEmpty()) {
      Optional<Page> only = ShortListings.request(engine, path, options, call);
      if (only.isPresent()) {
        return only.get();
      }
    }
    return stream.withRetries(
        start,
        remaining -> {
          if (!stream.isOpen()) {
            stream.open(request(), engine.settings().listPrefetchPages(), remaining);
          }
          return page(stream.take(remaining));
        },
        (error, allowed) -> allowed || continuesOnNewerView(error));
  }

  /** A master can also end a running stream with VIEW_EXPIRED. A new request gets a new view. */
  private boolean continuesOnNewerView(MetadataException error) {
    return error.code() == ErrorCode.VIEW_EXPIRED && options.allowNewerView();
  }

  private Page page(Optional<ListPage> received) {
    if (received.isEmpty()) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The listing ended before its last page; list again");
    }
    ListPage page = received.get();
    if (page.hasError()) {
      throw ErrorInfos.toException(page.getError());
    }
    List<FileStatus> entries = FrameReader.entries(page);
    Served served = Served.of(page.getServed(), "");
    engine.saw(page.getServed(), call);
    stream.delivered(served);
    return new Page(entries, served, page.getResumeToken(), page.getNewerView(), page.getLast());
  }

  private ListRequest request() {
    ListRequest.Builder request =
        ListRequest.newBuilder()
            .setPath(path)
            .setCaller(call.caller())
            .setRecursive(options.recursive())
            .setSync(PendingCall.withProgress(options.read().toProto(), call, stream.progressId()))
            .setPattern(pattern)
            .setNamePrefix(options.prefix())
            .setReadLevel(options.read().readLevel())
            .setBoundMillis(options.read().boundMillis())
            .setAnyMaster(stream.anyMaster())
            .setPageEntries(options.pageEntries())
            .setResumeToken(token)
            .setStartAfter(options.startAfter())
            .setAllowNewerView(options.allowNewerView())
            .setTimeoutMillis((int) Math.min(call.timeout().toMillis(), Integer.MAX_VALUE))
            .setTotals(options.totals())
            .setBlockVersion(Frames.VERSION)
            .setClusterId(engine.settings().clusterId());
    options.skipOlderThanMillis().ifPresent(request::setSkipOlderThanMillis);
    if (options.read().readLevel() == ReadLevel.SESSION) {
      SeenIndex.State seen = engine.seen().get();
      request.setSessionEpoch(seen.epoch()).setSessionIndex(seen.index());
    }
    if (options.limit() > 0) {
      // The limit applies to the whole listing, and the token records how many entries were sent.
      long left = token.isEmpty() ? options.limit() - delivered : options.limit();
      request.setLimit(Math.max(1, left));
    }
    return request.build();
  }
}
