package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which requests a {@link MemoryBucket} fails or delays. The decisions depend only on the
 * order of the requests. Thread-safe; settings may change while requests run.
 */
public final class BucketFaults {
  /** A prime, so that the expiry does not always hit the same request of a repeated sequence. */
  public static final int CREDENTIAL_REQUESTS = 23;

  private final Set<BucketMode> modes = EnumSet.noneOf(BucketMode.class);
  private final Set<String> undeletable = new HashSet<>();
  private final Map<String, Integer> deleteFailures = new HashMap<>();
  private final Set<String> failedDeletes = new HashSet<>();
  private final Set<String> conflicted = new HashSet<>();
  private final Set<List<Object>> expired = new HashSet<>();
  private Predicate<Request> affected = request -> true;
  private Duration completionTime = Duration.ofSeconds(4);
  private long copyBytesPerSecond = Long.MAX_VALUE;
  private long requests;
  private long lastValidRequest;
  private long lastExpiredRequest;

  BucketFaults() {}

  public synchronized void enable(BucketMode... added) {
    modes.addAll(List.of(added));
  }

  public synchronized void disable(BucketMode... removed) {
    List.of(removed).forEach(modes::remove);
  }

  public synchronized boolean isEnabled(BucketMode mode) {
    return modes.contains(mode);
  }

  /**
   * Limits the modes to these requests, to spare a client that does not tolerate them. New ETags
   * and the encryption policy still apply to every client.
   */
  public synchronized void limitTo(Predicate<Request> which) {
    affected = which;
  }

  /** Denies every delete of a key, as a policy may. */
  public synchronized void denyDelete(String key) {
    undeletable.add(key);
  }

  public synchronized void allowDelete(String key) {
    undeletable.remove(key);
  }

  /** Reports InternalError for a key in the next DeleteObjects requests that name it. */
  public synchronized void failDelete(String key, int times) {
    deleteFailures.put(key, times);
  }

  /** Serves {@code after} more requests, then refuses {@code count} requests with ExpiredToken. */
  public synchronized void expireCredentials(int after, int count) {
    lastValidRequest = requests + after;
    lastExpiredRequest = lastValidRequest + count;
  }

  /** Sets the duration of a {@link BucketMode#SLOW_COMPLETION}, on the bucket's clock. */
  public synchronized void completionTime(Duration time) {
    completionTime = time;
  }

  /** Sets the rate of each copy request, on the bucket's clock. It goes on if its client leaves. */
  public synchronized void copyRate(long bytesPerSecond) {
    copyBytesPerSecond = bytesPerSecond;
  }

  synchronized Duration delayOfCopy(long bytes) {
    return Duration.ofMillis(bytes * 1_000 / copyBytesPerSecond);
  }

  synchronized Duration delayOfCompletion(Request request) {
    return applies(BucketMode.SLOW_COMPLETION, request) ? completionTime : Duration.ZERO;
  }

  /** Throws if the request fails before it reaches an object. */
  synchronized void admit(Request request) {
    if (affected.test(request) && hasExpired(++requests, request)) {
      throw new BucketError(400, "ExpiredToken");
    }
    BucketOperation operation = request.operation();
    boolean put =
        operation == BucketOperation.PUT_OBJECT || operation == BucketOperation.COPY_OBJECT;
    if ((put || operation == BucketOperation.CREATE_UPLOAD)
        && isEnabled(BucketMode.ENCRYPTION_REQUIRED)
        && request.header(StoredAttributes.ENCRYPTION) == null) {
      throw new BucketError(403, "AccessDenied");
    }
    if (operation == BucketOperation.COPY_PART && applies(BucketMode.NO_PART_COPY, request)) {
      throw new BucketError(501, "NotImplemented");
    }
    if (put
        && (request.header("if-match") != null || request.header("if-none-match") != null)
        && applies(BucketMode.CONFLICTS, request)
        && conflicted.add(request.key())) {
      throw new BucketError(409, "ConditionalRequestConflict");
    }
  }

  /** The mode never fails a request again, because its retry stands for one with a new token. */
  private boolean hasExpired(long number, Request request) {
    return (number > lastValidRequest && number <= lastExpiredRequest)
        || (isEnabled(BucketMode.EXPIRING_CREDENTIALS)
            && number % CREDENTIAL_REQUESTS == 0
            && expired.add(List.of(request.method(), request.key(), request.query())));
  }

  synchronized void admitDelete(String key) {
    if (undeletable.contains(key)) {
      throw new BucketError(403, "AccessDenied");
    }
  }

  synchronized void admitKeyOfBatch(Request request, String key, boolean last) {
    admitDelete(key);
    if (deleteFailures.computeIfPresent(key, (same, left) -> left > 0 ? left - 1 : null) != null
        || (last && applies(BucketMode.FAILING_DELETES, request) && failedDeletes.add(key))) {
      throw new BucketError(500, "InternalError");
    }
  }

  /** Lets a key that was written or removed fail again. */
  synchronized void changed(String key) {
    conflicted.remove(key);
    failedDeletes.remove(key);
  }

  private boolean applies(BucketMode mode, Request request) {
    return isEnabled(mode) && affected.test(request);
  }
}
