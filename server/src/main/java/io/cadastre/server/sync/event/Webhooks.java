package io.cadastre.server.sync.event;

import io.cadastre.core.api.proto.PushEvents;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.state.mount.WebhookSecrets;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsLocation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Passes the notifications of webhooks to the readers of their mounts, on the leader. A sender
 * without a valid secret learns nothing, not even whether the mount exists. Thread-safe.
 */
public final class Webhooks {
  /** The heap of a waiting request. Its changes take less than the text that describes them. */
  private static final int REQUEST_BYTES = 512;

  private record Source(EventReader reader, MemoryPool.Account memory) {}

  private final Map<Long, Source> sources = new ConcurrentHashMap<>();
  private final MemoryPool waiting;

  /**
   * @param waiting for the changes of all sources that are not journaled yet
   */
  public Webhooks(MemoryPool waiting) {
    this.waiting = waiting;
  }

  void add(List<MountPoint> mounts, EventReader reader) {
    Source source = new Source(reader, newAccount());
    mounts.forEach(mount -> sources.put(mount.mountId(), source));
  }

  MemoryPool.Account newAccount() {
    return waiting.openFair();
  }

  void remove(EventReader reader) {
    sources.values().removeIf(source -> source.reader().equals(reader));
  }

  /**
   * Completes when the changes are journaled. Reads the secrets each time, so that a changed file
   * takes effect immediately.
   */
  public CompletableFuture<Void> receive(
      Leadership leadership, PushEvents request, long deadlineNanos) {
    NamespacePath path = NamespacePath.of(request.getPath());
    String body = request.getBody().toStringUtf8();
    MountPoint mount;
    try (AppliedView view = leadership.view()) {
      mount = view.mounts().at(path).orElseThrow(() -> wrongSecret(path));
    }
    Source source = sources.get(mount.mountId());
    EventReader reader = source == null ? null : source.reader();
    WebhookSecrets secrets = WebhookSecrets.read(mount.options());
    if (!secrets.accepts(request.getSecret())) {
      // A request that does not even name the bucket is not from its store.
      if (reader != null
          && mount.options().stream().anyMatch(WebhookSecrets::isOption)
          && namesStore(body, mount)) {
        reader.refused(
            secrets
                .problem()
                .map(MetadataException::getMessage)
                .orElse(
                    "the store sends a wrong secret, perhaps from an older target or subscription"),
            body,
            leadership.clock().millis());
      }
      throw wrongSecret(path);
    }
    if (mount.inactive()) {
      throw InactiveMounts.refused(mount);
    }
    if (reader == null) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "The leader is not receiving this mount's events; see `cadastre fs mounts`");
    }
    try {
      return counted(source.memory(), body, reader::push)
          .orTimeout(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
          .exceptionally(failure -> {
            throw failure instanceof TimeoutException
                ? new MetadataException(
                    ErrorCode.BUSY, "The changes were not journaled in time; send them again")
                : MetadataExceptions.unwrap(failure);
          });
    } catch (MetadataException e) {
      reader.refused(
          e.code() == ErrorCode.INVALID_ARGUMENT
              ? mount.isS3()
                  ? "they are not S3 event notifications"
                  : "they are not events of this kind of store"
              : e.getMessage(),
          body,
          leadership.clock().millis());
      throw e;
    }
  }

  /** A notification has the bucket's name as a field, or as a part of a path. */
  private static boolean namesStore(String body, MountPoint mount) {
    String name = UfsLocation.parse(mount.storeUri()).authority().replaceFirst("@.*", "");
    return body.contains('"' + name + '"') || body.contains('/' + name + '/');
  }

  /** Counts a body until its changes leave the source, even if its sender stops waiting. */
  CompletableFuture<Void> counted(
      MemoryPool.Account memory, String body, Function<String, CompletableFuture<Void>> source) {
    long bytes = Math.min((long) REQUEST_BYTES + body.length(), waiting.maxBytes());
    if (!memory.tryReserve(bytes)) {
      throw new MetadataException(
          ErrorCode.BUSY, "Too many changes are waiting for the journal; send it again later");
    }
    try {
      // A stage whose own future has timed out does not run its action, so the caller gets a copy.
      return source.apply(body).whenComplete((unused, failure) -> memory.release(bytes)).copy();
    } catch (RuntimeException e) {
      memory.release(bytes);
      throw e;
    }
  }

  private static MetadataException wrongSecret(NamespacePath path) {
    return new MetadataException(
        ErrorCode.UNAUTHENTICATED,
        "The secret is wrong, or "
            + path
            + " is not a mount point with the option "
            + String.join(" or ", MountOption.WEBHOOK_SECRETS));
  }
}
