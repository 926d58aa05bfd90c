package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.function.Supplier;

/**
 * Sets the thread's context class loader to the store's during each call. Libraries use that loader
 * to find their components, and the threads that they start inherit it. Adds no lock and no wait.
 */
public final class ContextLoaderUnderFileSystem extends ForwardingUnderFileSystem {
  private final ClassLoader loader;

  /**
   * Wraps a store.
   *
   * @param loader the loader of the store's classes
   */
  public ContextLoaderUnderFileSystem(UnderFileSystem store, ClassLoader loader) {
    super(store);
    this.loader = loader;
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    return within(request);
  }

  private <T> T within(Supplier<T> request) {
    return ContextLoader.within(loader, request);
  }

  private void run(Runnable request) {
    ContextLoader.within(loader, request);
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    return within(() -> store.place(deadline));
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    return within(() -> store.mountWarnings(writable, deadline));
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    run(() -> store.checkMount(writable, deadline));
  }

  @Override
  public UfsListing list(String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsListing listing = within(() -> store.list(path, startAfter, endAt, deadline));
    return new UfsListing() {
      @Override
      public Page next(StoreDeadline deadline) {
        return within(() -> listing.next(deadline));
      }

      @Override
      public void close() {
        run(listing::close);
      }
    };
  }

  @Override
  public UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    UfsFlatListing listing = within(() -> store.listFlat(path, startAfter, endAt, deadline));
    return new UfsFlatListing() {
      @Override
      public Page next(StoreDeadline deadline) {
        return within(() -> listing.next(deadline));
      }

      @Override
      public void close() {
        run(listing::close);
      }
    };
  }

  @Override
  public void close() {
    run(store::close);
  }
}
