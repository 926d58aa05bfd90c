package io.cadastre.client;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.WriteKeys;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A write lease from {@link BucketKeys#beginWrite}. It survives leader changes, and does not
 * exclude other writers of the same keys. Thread-safe.
 */
public final class KeyLease {
  /** A lease lasts at least this long after the call that began or renewed it was made. */
  public static final Duration TTL = KeyLimits.LEASE_TTL;

  private final MetadataClient client;
  private final WriteKeys request;

  KeyLease(MetadataClient client, WriteKeys request) {
    this.client = client;
    this.request = request;
  }

  /**
   * Extends the lease by {@link #TTL} from now. Fails with FILE_STATE if the lease has ended. The
   * caller must then abort its request to the store.
   */
  public CompletableFuture<Void> renew() {
    return send(WriteKeys.Step.RENEW);
  }

  /**
   * Ends the lease and invalidates its keys. Call it only when the store has responded or cannot
   * have received the whole request; otherwise let the lease expire. Reads of this mount are
   * correct even if this call fails. Other mounts and peer clusters of the store are notified by
   * this call, or else at the expiry.
   */
  public CompletableFuture<Void> end() {
    return send(WriteKeys.Step.END);
  }

  private CompletableFuture<Void> send(WriteKeys.Step step) {
    return client
        .submit(Operation.writeKeys(request.toBuilder().setStep(step).build()))
        .thenAccept(done -> {});
  }
}
