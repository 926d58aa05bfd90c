package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.token.GatewayKey;
import io.cadastre.core.token.GatewayKey.Level;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks a key against the caller's prefixes, and finds its mount in a copy of the mount table. A
 * stale copy cannot reach a removed mount, because the cluster checks the mount's id in each call.
 * Thread-safe.
 */
final class Mounts {
  private static final int MAX_KEY_BYTES = 1_024;

  /** A store that resolved such a component would serve a key outside the checked prefix. */
  private static final Pattern DOT_COMPONENT = Pattern.compile("(^|[/\\\\])\\.\\.?([/\\\\]|\\z)");

  private static final Pattern CONTAINER = Pattern.compile("abfss?://([^@/]+)@");

  enum Access {
    LIST(Level.RO),
    READ(Level.RO),
    WRITE(Level.RW),
    PURGE(Level.PURGE);

    private final Level needed;

    Access(Level needed) {
      this.needed = needed;
    }
  }

  private final MetadataClient client;
  private final Endpoint endpoint;
  private volatile List<Mount> table = List.of();

  /** The names of the mounted containers of Azure, for a clear refusal. */
  private volatile List<String> containers = List.of();

  Mounts(MetadataClient client, Endpoint endpoint) {
    this.client = client;
    this.endpoint = endpoint;
  }

  /** Returns all S3 mounts, including those of other endpoints. */
  CompletableFuture<List<Mount>> reload() {
    return reload(Operation.listMounts());
  }

  /** The same, and tells the cluster about this gateway. */
  CompletableFuture<List<Mount>> announce(GatewayInfo self) {
    return reload(Operation.announceGateway(self));
  }

  private CompletableFuture<List<Mount>> reload(Operation<MountTable> request) {
    return client
        .submit(request)
        .thenApply(answer -> {
          List<Mount> current =
              answer.value().getMountsList().stream()
                  .flatMap(entry -> Mount.of(entry).stream())
                  .toList();
          containers =
              answer.value().getMountsList().stream()
                  .map(entry -> CONTAINER.matcher(entry.getStoreUri()))
                  .filter(Matcher::lookingAt)
                  .map(uri -> uri.group(1))
                  .toList();
          table = current;
          return current;
        });
  }

  CompletableFuture<Target> resolve(S3Call call, String bucket, String key, Access access) {
    return resolve(call, bucket, List.of(key), access).thenApply(targets -> targets.get(0));
  }

  /** Resolves keys or, for LIST, prefixes. The caller must still check them with the cluster. */
  CompletableFuture<List<Target>> resolve(
      S3Call call, String bucket, List<String> keys, Access access) {
    MetadataClient caller =
        client.withCaller(new CallerIdentity(call.key().user(), call.key().groups()));
    Function<List<Mount>, List<Target>> lookup =
        mounts -> {
          List<Mount> candidates = ofBucket(mounts, bucket);
          return keys.stream()
              .map(key -> {
                Mount mount = covering(candidates, bucket, key, access);
                return new Target(mount, key, caller.keys(mount.entry()));
              })
              .toList();
        };
    return Async.attempt(() -> {
      keys.forEach(key -> check(call.key(), bucket, key, access));
      try {
        return completedFuture(lookup.apply(table));
      } catch (S3Error perhapsStale) {
        return call.exchange().onLoop(reload()).thenApply(lookup);
      }
    });
  }

  /** An earlier version may be of a private file that was deleted, or of a private directory. */
  static void checkVersions(GatewayKey caller, String bucket, String key) {
    if (!caller.allows(bucket, key, Level.VERSIONS)) {
      throw S3Error.denied(
          "Reading the versions of s3://"
              + bucket
              + "/"
              + key
              + " needs versions=PREFIX. This access key has "
              + caller.grants());
    }
  }

  private static void check(GatewayKey caller, String bucket, String key, Access access) {
    if (key.getBytes(UTF_8).length > MAX_KEY_BYTES) {
      throw new S3Error(
          400, "KeyTooLongError", "A key can have at most " + MAX_KEY_BYTES + " bytes");
    }
    // The last component of a prefix is only the start of a name.
    if (DOT_COMPONENT.matcher(access == Access.LIST ? key + "*" : key).find()) {
      throw S3Error.invalid("The gateway refuses a key with the component . or ..: " + key);
    }
    if (!caller.allows(bucket, key, access.needed)) {
      throw S3Error.denied(
          "This access key may not "
              + access.name().toLowerCase(Locale.ROOT)
              + " s3://"
              + bucket
              + "/"
              + key
              + ". It has "
              + caller.grants()
              + (access == Access.PURGE ? "; deleting a version needs purge=PREFIX" : ""));
    }
  }

  /**
   * Whether a directory is above a mounted prefix or a caller's prefix that the caller may write.
   */
  boolean isAboveWritable(GatewayKey caller, String bucket, String directory) {
    return table.stream()
        .filter(mount -> mount.bucket().equals(bucket) && mount.isAt(endpoint.name()))
        .filter(mount -> mount.entry().getWritable())
        .flatMap(mount ->
            Stream.concat(
                    Stream.of(mount.prefix()),
                    caller.grants().stream().map(GatewayKey.Grant::prefix))
                .filter(prefix -> prefix.startsWith(mount.prefix())))
        .anyMatch(prefix ->
            prefix.length() > directory.length()
                && prefix.startsWith(directory)
                && caller.allows(bucket, prefix, Level.RW));
  }

  /** Returns the bucket's mounts at the gateway's endpoint, and fails if there is none. */
  List<Mount> ofBucket(List<Mount> mounts, String bucket) {
    List<Mount> named = mounts.stream().filter(mount -> mount.bucket().equals(bucket)).toList();
    if (named.isEmpty() && containers.contains(bucket)) {
      throw S3Error.denied(
          bucket
              + " is a container of Azure Blob Storage, and the gateway serves only S3 buckets. Use the Hadoop or Python client");
    }
    if (named.isEmpty()) {
      throw new S3Error(
          404, "NoSuchBucket", "The bucket " + bucket + " is not mounted; see `cadastre fs mount`");
    }
    List<Mount> served = named.stream().filter(mount -> mount.isAt(endpoint.name())).toList();
    if (served.isEmpty()) {
      throw S3Error.denied(
          "The bucket "
              + bucket
              + " is not mounted from the gateway's endpoint. Set "
              + ConfigKeys.GATEWAY_S3_ENDPOINT
              + " to the mount's s3.endpoint, and restart the gateway");
    }
    return served;
  }

  private static Mount covering(List<Mount> mounts, String bucket, String key, Access access) {
    List<Mount> reached =
        mounts.stream()
            .filter(mount ->
                key.startsWith(mount.prefix())
                    || (access == Access.LIST && mount.prefix().startsWith(key)))
            .toList();
    if (reached.stream().noneMatch(mount -> key.startsWith(mount.prefix()))) {
      throw S3Error.denied(
          "s3://"
              + bucket
              + "/"
              + key
              + " is outside the mounted prefixes"
              + (reached.isEmpty() ? "" : "; list one of " + reached));
    }
    if (reached.size() > 1) {
      throw S3Error.denied(
          "s3://"
              + bucket
              + "/"
              + key
              + " is in several shared mounts, whose permissions may differ; unmount all but one");
    }
    return reached.get(0);
  }
}
