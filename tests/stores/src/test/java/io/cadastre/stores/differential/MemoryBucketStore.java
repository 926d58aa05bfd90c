package io.cadastre.stores.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.ufs.s3.BucketFaults;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.S3Server;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A bucket in memory. Passing errors hit only the master's requests, so s3a shows the undisturbed
 * outcome of each call.
 */
final class MemoryBucketStore extends BucketStore {
  private final MemoryBucket bucket;
  private final MemoryS3 server;
  private final Map<String, String> mountOptions;
  private boolean archives;
  private boolean credentialsExpire;

  MemoryBucketStore(Path directory, BucketMode... modes) {
    super(directory);
    bucket = new MemoryBucket(modes);
    bucket.faults().limitTo(MemoryBucket.Request::isFromMaster);
    server = new MemoryS3(bucket);
    // A slow completion gets 504 immediately and takes effect later, so no timeout has to pass.
    bucket.faults().completionTime(Duration.ofMillis(5));
    server.between((request, waiting) -> bucket.answer(request));
    mountOptions = server.options();
    // A mount takes no literal keys, and the bucket checks no signatures.
    mountOptions.keySet().removeAll(Set.of("s3.access.key.id", "s3.secret.key"));
    mountOptions.put("s3.anonymous", "true");
  }

  /** Archives the files that a tree marks so. */
  MemoryBucketStore withArchivedObjects() {
    archives = true;
    return this;
  }

  /** Lets the master rely on conditional requests, as it does on AWS. */
  MemoryBucketStore withTrustedConditions() {
    mountOptions.put("s3.conditions", "on");
    return this;
  }

  /** Refuses up to one request of each call with ExpiredToken. */
  MemoryBucketStore withExpiringCredentials() {
    credentialsExpire = true;
    return this;
  }

  @Override
  public void beforeCall(Call call) {
    if (credentialsExpire) {
      bucket
          .faults()
          .expireCredentials(
              Math.floorMod(call.toString().hashCode(), BucketFaults.CREDENTIAL_REQUESTS), 1);
    }
  }

  @Override
  URI endpoint() {
    return server.endpoint();
  }

  @Override
  String bucket() {
    return S3Server.BUCKET;
  }

  @Override
  public Map<String, String> clientSettings() {
    Map<String, String> settings = super.clientSettings();
    if (bucket.faults().isEnabled(BucketMode.ENCRYPTION_REQUIRED)) {
      settings.put("fs.s3a.encryption.algorithm", "SSE-KMS");
    }
    return settings;
  }

  @Override
  public Map<String, String> mountOptions() {
    return mountOptions;
  }

  @Override
  void write(String key, Tree.Entry entry) {
    bucket.write(key, entry.content().getBytes(UTF_8));
    if (archives && entry.archived()) {
      bucket.archive(key);
    }
  }

  @Override
  SortedMap<String, Tree.Entry> objects(String prefix) {
    SortedMap<String, Tree.Entry> objects = new TreeMap<>();
    bucket
        .objects(prefix)
        .forEach((key, object) ->
            objects.put(key, new Tree.Entry(object.text(), 0, object.attributes().isArchived())));
    return objects;
  }

  @Override
  void remove(String key) {
    bucket.remove(key);
  }

  @Override
  public void close() {
    server.close();
  }
}
