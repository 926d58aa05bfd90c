package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.function.Supplier;

/**
 * Cuts callers loose from a store that hangs: every request runs on a thread of this wrapper, and
 * its caller waits no longer than its deadline. The thread stays with the store until that answers;
 * at most `threads` of them exist, and when all are stuck in requests that nobody waits for any
 * more, every call fails at once as UNAVAILABLE until one comes back.
 *
 * <p>A mutation that is cut off is UNKNOWN: the store may do it at any later time. The abandoned
 * thread is interrupted, which stops what can be stopped.
 */
public final class DeadlineUnderFileSystem extends ForwardingUnderFileSystem {
  private final RequestPool pool;

  /**
   * Wraps a store.
   *
   * @param threads most requests at once; at least 1. More callers wait for a thread, up to their
   *     deadlines.
   */
  public DeadlineUnderFileSystem(UnderFileSystem store, int threads) {
    super(store);
    this.pool = new RequestPool(store.uriOf(""), threads);
  }

  /** Requests that nobody waits for any more and that the store has not answered. */
  public int stuckRequests() {
    return pool.stuck();
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    return pool.call(request, deadline);
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    return pool.call(() -> store.place(deadline), deadline);
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    run(() -> store.checkMount(writable, deadline), deadline);
  }

  @Override
  public UfsListing list(String path, String startAfter, StoreDeadline deadline) {
    UfsListing listing =
        pool.call(() -> store.list(path, startAfter, deadline), UfsListing::close, deadline);
    CutOffPages<UfsListing.Page> pages = new CutOffPages<>(pool, listing::next, listing::close);
    return new UfsListing() {
      @Override
      public Page next(StoreDeadline deadline) {
        return pages.next(deadline);
      }

      @Override
      public void close() {
        pages.close();
      }
    };
  }

  @Override
  public UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsFlatListing listing =
        pool.call(
            () -> store.listFlat(path, startAfter, endAt, deadline),
            UfsFlatListing::close,
            deadline);
    CutOffPages<UfsFlatListing.Page> pages = new CutOffPages<>(pool, listing::next, listing::close);
    return new UfsFlatListing() {
      @Override
      public Page next(StoreDeadline deadline) {
        return pages.next(deadline);
      }

      @Override
      public void close() {
        pages.close();
      }
    };
  }

  private void run(Runnable request, StoreDeadline deadline) {
    Supplier<Boolean> done =
        () -> {
          request.run();
          return true;
        };
    pool.call(done, deadline);
  }

  /** Closes the store, without waiting for requests that are stuck in it. */
  @Override
  public void close() {
    pool.close();
    store.close();
  }
}
