package io.cadastre.server.sync.pool;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.state.admission.Shares;
import io.cadastre.server.state.admission.User;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Counts the calls that wait for each store. One that hangs keeps its callers until their time is
 * over: they must not become all the calls that a master takes, or it would hang for everybody.
 * Each user gets a share of the calls that may wait for one store. Thread-safe.
 */
public final class StoreWaiters {
  private final int slots;
  // Guarded by this. Only mounts that a call waits for.
  private final Map<Long, Shares> waiting = new HashMap<>();

  /**
   * @param perUser calls that a user who is alone may have waiting for the store of one mount
   */
  public StoreWaiters(int perUser) {
    this.slots = Shares.slotsFor(perUser);
  }

  /**
   * Lets a call wait for the store of a mount.
   *
   * @return what is asked; or failed with BUSY, and nothing was asked, if too many wait already
   */
  public <T> CompletableFuture<T> ask(
      MountPoint mount, User user, Supplier<CompletableFuture<T>> question) {
    long id = mount.mountId();
    if (!enter(id, user)) {
      return CompletableFuture.failedFuture(
          new MetadataException(
                  ErrorCode.BUSY, "Too many calls are waiting for the store of " + mount.path())
              .with("user", user.name())
              .with("key", ConfigKeys.CALLS_MAX.name()));
    }
    CompletableFuture<T> answer;
    try {
      answer = question.get();
    } catch (RuntimeException | Error e) {
      leave(id, user);
      throw e;
    }
    return answer.whenComplete((value, failure) -> leave(id, user));
  }

  private synchronized boolean enter(long id, User user) {
    Shares shares = waiting.computeIfAbsent(id, unused -> new Shares(slots));
    boolean fits = shares.fits(user, 1);
    if (fits) {
      shares.take(user, 1);
    }
    return fits;
  }

  private synchronized void leave(long id, User user) {
    Shares shares = waiting.get(id);
    shares.release(user, 1);
    if (shares.total() == 0) {
      waiting.remove(id);
    }
  }
}
