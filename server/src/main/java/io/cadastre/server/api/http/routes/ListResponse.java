package io.cadastre.server.api.http.routes;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.block.FrameWriter;
import io.cadastre.core.block.Frames;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.json.ErrorJson;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.activity.RunningCalls;
import io.cadastre.server.api.call.Calls;
import io.cadastre.server.api.http.request.ApiCalls;
import io.cadastre.server.api.http.request.ApiExchange;
import io.cadastre.server.api.http.transport.Exchange;
import io.cadastre.server.namespace.listing.Listing;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Sends one listing. Each page is a task of the scan pool, and the next task starts when the socket
 * has accepted the page, so a slow reader holds one page and no thread.
 *
 * <p>The steps form one chain, which ends in {@link #finish}; no two of them run concurrently.
 * Between two steps the listing is parked. Whichever thread takes it from there owns it: the next
 * step, or a thread that releases the view because it has expired, the listing is cancelled, or the
 * connection is closed.
 */
final class ListResponse implements RunningCalls.Cancellable {
  static final String AUDIT_NAME = "list";

  /**
   * @param blocks whether the entries are sent as frames instead of lines
   * @param allowNewerView whether to continue on a newer state when the view expires
   */
  record Options(EntryFields fields, boolean blocks, boolean allowNewerView) {
    /** Identifies the representation in an ETag; empty for lines with all fields. */
    String variant() {
      return (fields.key().isEmpty() ? "" : "+" + fields.key())
          + (blocks ? "+blocks" + Frames.VERSION : "");
    }
  }

  private final Calls calls;
  private final ApiExchange api;
  private final Exchange http;
  private final ListRequest request;
  private final Caller caller;
  private final Options options;
  private final LineStream out;
  private final FrameWriter frames;
  private final long startNanos = System.nanoTime();
  private final AtomicReference<Listing> parked = new AtomicReference<>();
  private final RunningCalls.Registration running;
  private volatile CompletableFuture<Listing> opening;
  private volatile MetadataException cancellation;
  private volatile long sent;

  /** Describes the first view; null until the first page is read. */
  private ServedAt served;

  private ByteString position = ByteString.EMPTY;
  private boolean resumed;

  ListResponse(Calls calls, ApiExchange api, ListRequest request, Caller caller, Options options) {
    this.calls = calls;
    this.api = api;
    this.http = api.http();
    this.request = request;
    this.caller = caller;
    this.options = options;
    this.out = new LineStream(http);
    this.frames = options.blocks() ? out.useFrames(options.fields()) : null;
    this.running =
        calls.audit().activity().running().register(caller, AUDIT_NAME, request.getPath(), this);
  }

  void start() {
    http.onLeave(() -> {
      if (!http.isOpen()) {
        release(parked.getAndSet(null));
      }
    });
    running.begin();
    open(request);
  }

  @Override
  public long entries() {
    return sent;
  }

  /**
   * Frees the view immediately, but keeps the connection of a client that does not read: it would
   * take a disconnect for a network failure, and resume the listing.
   */
  @Override
  public void cancel(MetadataException reason) {
    cancellation = reason;
    stopIfCancelled();
  }

  private void stopIfCancelled() {
    if (cancellation != null) {
      Optional.ofNullable(opening).ifPresent(wait -> wait.completeExceptionally(cancellation));
      release(parked.getAndSet(null));
    }
  }

  private void open(ListRequest wanted) {
    opening = calls.list(wanted, caller);
    stopIfCancelled();
    opening.whenComplete((listing, failure) -> {
      if (failure != null) {
        fail(failure);
        return;
      }
      parked.set(listing);
      schedule(true);
    });
  }

  private void schedule(boolean newView) {
    if (!http.isOpen()) {
      disconnected();
      return;
    }
    try {
      calls.scans(caller).execute(() -> step(newView));
    } catch (RejectedExecutionException e) {
      fail(e);
    }
  }

  private void step(boolean newView) {
    Listing listing = parked.getAndSet(null);
    try {
      if (!http.isOpen()) {
        close(listing);
        disconnected();
      } else if (cancellation != null) {
        throw cancellation;
      } else if (listing == null || (!newView && !listing.isLive())) {
        expired(listing);
      } else if (served != null || !answerIfUnchanged(listing)) {
        sendPage(listing, newView);
      }
    } catch (RuntimeException e) {
      close(listing);
      report(MetadataExceptions.unwrap(e));
    }
  }

  private void expired(Listing listing) {
    if (!options.allowNewerView()) {
      if (listing != null) {
        listing.checkLive();
      }
      throw new MetadataException(
          ErrorCode.VIEW_EXPIRED,
          "The listing's view has expired; resume it with the parameter `after`");
    }
    close(listing);
    resumed = true;
    open(request.toBuilder().setAllowNewerView(true).setResumeToken(position).build());
  }

  private boolean answerIfUnchanged(Listing listing) {
    Optional<String> unchanged =
        api.header(Etags.IF_NONE_MATCH)
            .flatMap(tags -> Etags.unchanged(tags, listing, options.variant()));
    if (unchanged.isPresent()) {
      close(listing);
      describe(unchanged.get());
      finish("OK");
      api.answerUnchanged();
    }
    return unchanged.isPresent();
  }

  private void describe(String etag) {
    api.setHeader(Etags.ETAG, etag);
    api.setHeader("Vary", "Accept, Accept-Encoding, " + ListResource.FIELDS_HEADER);
  }

  private void sendPage(Listing listing, boolean newView) {
    // Before the response begins, so that a failure of the first page has its own status.
    if (frames == null) {
      listing.nextPage(options.fields(), out.lines());
    } else {
      listing.nextPage(frames);
    }
    if (served == null) {
      served = listing.served();
      describe(Etags.of(listing, options.variant()));
    }
    if (listing.isComplete() || http.request().isHead()) {
      boolean complete = listing.isComplete();
      if (complete) {
        out.add(lastLine(listing));
      }
      close(listing);
      finish("OK");
      out.end(complete);
      return;
    }
    position = listing.position();
    if (newView) {
      listing.onOverdue(() -> overdue(listing));
    }
    sent = listing.sent();
    parked.set(listing);
    stopIfCancelled();
    out.flush()
        .whenComplete((unused, failure) -> {
          if (failure == null) {
            schedule(false);
          } else {
            disconnected();
          }
        });
  }

  private Json lastLine(Listing listing) {
    Json end =
        Json.object()
            .put("end", true)
            .put("entries", listing.sent())
            .put("truncated", listing.isTruncated())
            .put("resumed", resumed);
    return ApiCalls.served(end, served);
  }

  /** A client that has stopped reading cannot keep its view. */
  private void overdue(Listing listing) {
    if (parked.compareAndSet(listing, null)) {
      release(listing);
      if (!options.allowNewerView()) {
        http.abortIfStalled();
      }
    }
  }

  /** For threads that must not call the inode store. */
  private void release(Listing listing) {
    if (listing != null) {
      api.workers().background(() -> close(listing));
    }
  }

  private static void close(Listing listing) {
    if (listing != null) {
      listing.discard();
    }
  }

  /** Like {@link #fail}, it may be called on an event loop. */
  private void disconnected() {
    api.workers()
        .background(() -> {
          finish("LEFT");
          out.close();
          http.abort();
        });
  }

  private void fail(Throwable failure) {
    api.workers().background(() -> report(MetadataExceptions.unwrap(failure)));
  }

  private void report(MetadataException error) {
    finish(error.code().name());
    if (http.hasBegun()) {
      ApiExchange.logIfBug(error);
      out.add(ErrorJson.of(error));
      out.end(true);
    } else {
      out.close();
      api.fail(error);
    }
  }

  private void finish(String result) {
    running.end();
    api.markCounted();
    release(parked.getAndSet(null));
    long nanos = System.nanoTime() - startNanos;
    calls.audit().write(caller, AUDIT_NAME, request.getPath(), result, nanos);
  }
}
