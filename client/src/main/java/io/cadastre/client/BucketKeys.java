package io.cadastre.client;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.CheckKey;
import io.cadastre.core.api.proto.KeyEntry;
import io.cadastre.core.api.proto.KeyMount;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.KeyStatus;
import io.cadastre.core.api.proto.ListKeys;
import io.cadastre.core.api.proto.ListedRange;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.WriteKeys;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The calls on the keys of one mounted object store, for a program that accesses the store itself,
 * such as the S3 gateway: {@code client.keys(mount)}. Cheap to create, and thread-safe.
 *
 * <p>Keys and prefixes are relative to the mounted prefix and its slash. They are never normalized,
 * and need not be valid paths. Futures complete as in {@link AsyncMetadata}; the cause of a failure
 * is a {@link io.cadastre.core.error.MetadataException}. NOT_FOUND always means that the mount no
 * longer exists, and never that a key is absent.
 */
public final class BucketKeys {
  /** The maximum number of keys in a page or a write lease. */
  public static final int MAX_KEYS = KeyLimits.MAX_KEYS;

  private static final SecureRandom LEASE_IDS = new SecureRandom();

  private final MetadataClient client;
  private final KeyMount mount;

  BucketKeys(MetadataClient client, MountEntry mount) {
    this.client = client;
    this.mount =
        KeyMount.newBuilder().setPath(mount.getPath()).setMountId(mount.getMountId()).build();
  }

  /**
   * Returns one page in key order, with the client's read options. Unless its outcome is SERVED,
   * the page is empty, and the caller may and must request it from the store. Fails with
   * PERMISSION_DENIED if the page reaches a directory that the caller may not list. If the result
   * has {@code check_range}, that check needs {@link #checkListed}.
   */
  public CompletableFuture<KeyPage> list(KeyQuery query) {
    return send(request(query));
  }

  /**
   * Fails with PERMISSION_DENIED if a page of the store reaches a directory that the caller may not
   * list.
   *
   * @param last the page's last key or common prefix; empty if the page is not truncated
   */
  public CompletableFuture<Void> checkListed(KeyQuery query, Optional<String> last) {
    ListedRange.Builder range = ListedRange.newBuilder();
    last.ifPresent(range::setLast);
    return send(request(query).setListed(range)).thenAccept(page -> {});
  }

  private ListKeys.Builder request(KeyQuery query) {
    ListKeys.Builder list =
        ListKeys.newBuilder()
            .setMount(mount)
            .setPrefix(query.prefix())
            .setDelimiter(query.delimiter())
            .setLimit(query.limit())
            .setCheckOnly(query.checkOnly());
    query.after().ifPresent(list::setAfter);
    return list;
  }

  private CompletableFuture<KeyPage> send(ListKeys.Builder list) {
    return client.submit(Operation.listKeys(list, client.reads())).thenApply(Answer::value);
  }

  /**
   * Fails with PERMISSION_DENIED unless the caller may read the key, which need not exist. Sends no
   * request to the store.
   *
   * @return the file that a served page may have shown; empty if the pages of its directory are not
   *     served, or if the key has a write lease or is invalidated
   */
  public CompletableFuture<Optional<KeyEntry>> checkRead(String key) {
    return check(key, false)
        .thenApply(status -> status.hasEntry() ? Optional.of(status.getEntry()) : Optional.empty());
  }

  /** As {@link #checkRead}, but also returns the length that the caller's last page has shown. */
  public CompletableFuture<KeyStatus> status(String key) {
    return check(key, false);
  }

  /**
   * Checks the permissions of {@link #beginWrite} without a lease, for a request that changes no
   * listing, such as the upload of a part.
   */
  public CompletableFuture<Void> checkWrite(String key) {
    return check(key, true).thenAccept(status -> {});
  }

  private CompletableFuture<KeyStatus> check(String key, boolean write) {
    CheckKey check = CheckKey.newBuilder().setMount(mount).setKey(key).setWrite(write).build();
    return client.submit(Operation.checkKey(check, client.reads())).thenApply(Answer::value);
  }

  /**
   * Takes one lease on 1 to {@link #MAX_KEYS} keys that the caller is about to write. Until it
   * ends, every read of those keys checks the store. The master sends a request to the store only
   * if the caller's rights depend on the owner of an entry that is not loaded.
   *
   * <p>Fails as a whole if the caller may not write one of the keys, or if the mount or the cluster
   * is read-only.
   */
  public CompletableFuture<KeyLease> beginWrite(Collection<String> keys) {
    return begin(write(keys));
  }

  /** As {@link #beginWrite}, for deletes. Directories that lose their last key disappear. */
  public CompletableFuture<KeyLease> beginDelete(Collection<String> keys) {
    return begin(write(keys).setDeletes(true));
  }

  private CompletableFuture<KeyLease> begin(WriteKeys.Builder write) {
    WriteKeys begin = write.setStep(WriteKeys.Step.BEGIN).setLeaseId(LEASE_IDS.nextLong()).build();
    KeyLease lease = new KeyLease(client, write.clearKeys().build());
    return client.submit(Operation.writeKeys(begin)).thenApply(begun -> lease);
  }

  /**
   * Invalidates a key whose object differs from the result of {@link #checkRead}, so that the next
   * listing checks the store. The caller must be allowed to read the key.
   */
  public CompletableFuture<Void> refresh(String key) {
    return refresh(write(List.of(key)));
  }

  /**
   * As {@link #refresh(String)}, after a job has failed because of a stale page. The next listings
   * of the job's other directories check the store too.
   */
  public CompletableFuture<Void> refreshPlan(String key) {
    return refresh(write(List.of(key)).setStalePlan(true));
  }

  private CompletableFuture<Void> refresh(WriteKeys.Builder write) {
    WriteKeys refresh = write.setStep(WriteKeys.Step.REFRESH).build();
    return client.submit(Operation.writeKeys(refresh)).thenAccept(done -> {});
  }

  private WriteKeys.Builder write(Collection<String> keys) {
    return WriteKeys.newBuilder().setMount(mount).addAllKeys(keys);
  }
}
