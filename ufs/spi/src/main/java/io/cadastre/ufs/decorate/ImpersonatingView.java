package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.function.Supplier;

/**
 * The result of {@link UnderFileSystem#impersonating} for a decorator. Its requests pass through
 * that decorator, so all users share the mount's threads, limits and counters.
 */
final class ImpersonatingView extends ForwardingUnderFileSystem {
  private final ForwardingUnderFileSystem decorator;

  ImpersonatingView(ForwardingUnderFileSystem decorator, String user) {
    super(decorator.store.impersonating(user));
    this.decorator = decorator;
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    return decorator.around(type, operation, deadline, request);
  }

  // Some decorators override these reads, which do not depend on the user.

  @Override
  public UfsListing list(String path, String startAfter, String endAt, StoreDeadline deadline) {
    return decorator.list(path, startAfter, endAt, deadline);
  }

  @Override
  public UfsFlatListing listFlat(
      String path, String startAfter, String endAt, StoreDeadline deadline) {
    return decorator.listFlat(path, startAfter, endAt, deadline);
  }

  @Override
  public StorePlace place(StoreDeadline deadline) {
    return decorator.place(deadline);
  }

  @Override
  public void checkMount(boolean writable, StoreDeadline deadline) {
    decorator.checkMount(writable, deadline);
  }

  @Override
  public List<String> mountWarnings(boolean writable, StoreDeadline deadline) {
    return decorator.mountWarnings(writable, deadline);
  }

  @Override
  public void close() {
    decorator.close();
  }
}
