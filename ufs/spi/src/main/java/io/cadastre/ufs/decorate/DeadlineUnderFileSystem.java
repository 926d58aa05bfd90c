package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.function.Supplier;

/**
 * Protects callers from a store that hangs. Each request runs on a thread of this wrapper, and its
 * caller waits only until its deadline. The thread stays occupied until the store responds. If all
 * `threads` are stuck in abandoned requests, every call fails immediately with UNAVAILABLE until
 * one of them returns.
 *
 * <p>An abandoned mutation is UNKNOWN, because the store may still execute it at any time. Its
 * thread is interrupted, which stops the request if it is interruptible.
 */
public final class DeadlineUnderFileSystem extends ForwardingUnderFileSystem {
  private final RequestPool pool;

  /**
   * Wraps a store.
   *
   * @param threads the maximum number of concurrent requests; at least 1. Further callers wait for
   *     a thread until their deadlines.
   */
  public DeadlineUnderFileSystem(UnderFileSystem store, int threads) {
    super(store);
    this.pool = new RequestPool(store.uriOf(""), threads);
  }

  /** The number of abandoned requests to which the store has not responded. */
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
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    return pool.call(() -> store.mountWarnings(writable, deadline), deadline);
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    run(() -> store.checkMount(writable, deadline), deadline);
  }

  @Override
  public UfsListing list(String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsListing listing =
        pool.call(() -> store.list(path, startAfter, endAt, deadline), UfsListing::close, deadline);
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
