package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.activity.RunningCalls;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.namespace.listing.Listing;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Caller;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the pages of one listing as fast as the client takes them, on the scan pool; holds no
 * thread while it waits.
 */
final class ListStream implements RunningCalls.Cancellable {
  /** Opens the listing without blocking. */
  interface Opener {
    CompletableFuture<Listing> open();
  }

  private static final int PAGES_PER_TURN = 4;

  private final ServerCallStreamObserver<byte[]> client;
  private final ListRequest request;
  private final Caller caller;
  private final Executor scans;
  private final AuditLog audit;
  private final long startNanos = System.nanoTime();
  private final AtomicInteger pumping = new AtomicInteger();
  private final RunningCalls.Registration running;
  private volatile CompletableFuture<Listing> opening;
  private volatile Listing listing;
  private volatile MetadataException cancellation;
  private volatile long sent;
  private boolean over;

  ListStream(
      ServerCallStreamObserver<byte[]> client,
      ListRequest request,
      Caller caller,
      Executor scans,
      AuditLog audit) {
    this.client = client;
    this.request = request;
    this.caller = caller;
    this.scans = scans;
    this.audit = audit;
    this.running = audit.activity().running().register(caller, "list", request.getPath(), this);
    client.setOnReadyHandler(this::schedule);
    client.setOnCancelHandler(this::schedule);
  }

  void start(Opener opener) {
    opening = opener.open();
    running.begin();
    opening.whenComplete((opened, failure) -> {
      if (failure != null) {
        fail(MetadataExceptions.unwrap(failure));
      } else {
        listing = opened;
        opened.onOverdue(this::schedule);
        schedule();
      }
    });
  }

  @Override
  public long entries() {
    return sent;
  }

  @Override
  public void cancel(MetadataException reason) {
    cancellation = reason;
    opening.completeExceptionally(reason);
    schedule();
  }

  /** Has it pumped. Nothing yet while it is not open: the opener comes by here with the listing. */
  private void schedule() {
    Listing open = listing;
    if (open != null && pumping.getAndIncrement() == 0) {
      submit(open);
    }
  }

  private void submit(Listing open) {
    try {
      scans.execute(this::pump);
    } catch (RejectedExecutionException e) {
      refused(open, e);
    }
  }

  /** Nobody would come back for it, so that it ends here. */
  private void refused(Listing open, RejectedExecutionException e) {
    try {
      if (!over) {
        end(open);
        fail(MetadataExceptions.unwrap(e));
      }
    } finally {
      pumping.set(0);
    }
  }

  private void pump() {
    int seen;
    do {
      seen = pumping.get();
      if (sendPages()) {
        submit(listing);
        return;
      }
    } while (!pumping.compareAndSet(seen, 0));
  }

  /** Returns true if it has stopped only to let other listings have the thread. */
  private boolean sendPages() {
    Listing open = listing;
    if (open == null || over) {
      return false;
    }
    try {
      for (int pages = 0; !client.isCancelled(); pages++) {
        if (cancellation != null) {
          open.discard();
          throw cancellation;
        }
        // First of all: a client that takes nothing more may not keep the view either.
        open.checkLive();
        if (!client.isReady()) {
          return false;
        }
        if (pages == PAGES_PER_TURN) {
          return true;
        }
        client.onNext(open.nextPage());
        sent = open.sent();
        if (open.isComplete()) {
          end(open);
          client.onCompleted();
          audit("OK");
          return false;
        }
      }
      end(open);
      audit("LEFT");
    } catch (RuntimeException e) {
      end(open);
      fail(MetadataExceptions.unwrap(e));
    }
    return false;
  }

  private void end(Listing open) {
    over = true;
    open.close();
  }

  /** Errors travel as a page, like those of other calls. */
  private void fail(MetadataException error) {
    audit(error.code().name());
    if (!client.isCancelled()) {
      client.onNext(
          ListPage.newBuilder().setError(ErrorInfos.toProto(error)).build().toByteArray());
      client.onCompleted();
    }
  }

  private void audit(String result) {
    running.end();
    audit.write(caller, "list", request.getPath(), result, System.nanoTime() - startNanos);
  }
}
