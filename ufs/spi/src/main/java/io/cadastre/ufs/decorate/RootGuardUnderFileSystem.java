package io.cadastre.ufs.decorate;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Trusts a store only while its root is the one that was mounted. It checks the root's identity
 * after each lookup that reports "absent" or "present", before each listing and after its last
 * page, and before each mutation. So an unmounted NFS share is neither mirrored as deletions nor
 * written to. The root can still be swapped between the check and a mutation; a file system's
 * interface offers no way to prevent that.
 */
public final class RootGuardUnderFileSystem extends ForwardingUnderFileSystem {
  private final String expectedIdentity;

  /**
   * Wraps a store.
   *
   * @param expectedIdentity the result of {@link #rootIdentity} when the mount was created
   */
  public RootGuardUnderFileSystem(UnderFileSystem store, String expectedIdentity) {
    super(store);
    this.expectedIdentity = Objects.requireNonNull(expectedIdentity, "expectedIdentity");
  }

  @Override
  <T> T around(RequestType type, String operation, StoreDeadline deadline, Supplier<T> request) {
    return switch (type) {
      // The caller wants the actual identity, and concludes nothing from split points.
      case IDENTITY, SPLIT -> request.get();
      case LOOKUP -> {
        T answer = request.get();
        if (!(answer instanceof StoreLookup.Unknown)) {
          checkRoot(deadline);
        }
        yield answer;
      }
      case LISTING, FLAT_LISTING -> {
        checkRoot(deadline);
        yield checkingAbsence(request, deadline);
      }
      case PAGE -> checkingAbsence(request, deadline);
      case RENAME_CHECK, MUTATION -> {
        checkBeforeChange(deadline);
        yield request.get();
      }
    };
  }

  @Override
  void afterPage(int entries, boolean last, StoreDeadline deadline) {
    if (last) {
      checkRoot(deadline);
    }
  }

  /** Another root lacks the directory too, so a listing's ABSENT is valid only after a check. */
  private <T> T checkingAbsence(Supplier<T> request, StoreDeadline deadline) {
    try {
      return request.get();
    } catch (UfsException e) {
      if (e.lostDirectory()) {
        checkRoot(deadline);
      }
      throw e;
    }
  }

  private void checkBeforeChange(StoreDeadline deadline) {
    try {
      checkRoot(deadline);
    } catch (UfsException e) {
      // The change itself was not sent, so its outcome is known even if the root's identity is not.
      throw e.kind() == Kind.UNKNOWN
          ? new UfsException(Kind.UNAVAILABLE, e.getMessage(), e.retryable(), e)
          : e;
    }
  }

  /**
   * Checks the root's identity, with one request.
   *
   * @throws UfsException ROOT_CHANGED if it is not the mounted root; UNKNOWN if it is unreachable
   */
  public void checkRoot(StoreDeadline deadline) {
    String actual = store.rootIdentity(deadline);
    if (!store.isSameRoot(expectedIdentity, actual)) {
      throw new UfsException(
          Kind.ROOT_CHANGED,
          "The root "
              + store.uriOf("")
              + " is not the one that was mounted (expected "
              + expectedIdentity
              + ", found "
              + actual
              + "); restore the original root or, if this is the same data, run `cadastre fs"
              + " update-mount --accept-root` on the mount");
    }
  }
}
