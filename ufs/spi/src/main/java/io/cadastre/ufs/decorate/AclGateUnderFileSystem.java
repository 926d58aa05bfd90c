package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Fails closed while the namespace cannot hold ACLs: each status then loses its ACL, and gets a
 * mode that grants nobody more than the ACL does. Thread-safe.
 */
public final class AclGateUnderFileSystem extends ForwardingUnderFileSystem {
  private final BooleanSupplier holdsAcls;

  /**
   * @param holdsAcls whether the namespace can hold ACLs; once true, it must stay true
   */
  public AclGateUnderFileSystem(UnderFileSystem store, BooleanSupplier holdsAcls) {
    super(store);
    this.holdsAcls = holdsAcls;
  }

  @Override
  @SuppressWarnings("unchecked") // Each result is replaced by one of the same class.
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    T result = request.get();
    return holdsAcls.getAsBoolean() ? result : (T) withoutAcls(result);
  }

  private static Object withoutAcls(Object result) {
    if (result instanceof UfsStatus status) {
      return status.withoutAcl();
    }
    if (result instanceof StoreLookup.Present present) {
      return StoreLookup.present(present.status().withoutAcl());
    }
    if (result instanceof UfsListing.Page page) {
      return new UfsListing.Page(
          page.entries().stream().map(UfsStatus::withoutAcl).toList(),
          page.unreadable(),
          page.last(),
          page.notes());
    }
    return result;
  }
}
