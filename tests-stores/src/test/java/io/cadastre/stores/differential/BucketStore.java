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
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Prefixes of a bucket in memory. Passing errors hit only the master's requests, so s3a shows the
 * undisturbed outcome of each call.
 */
final class BucketStore implements Store {
  private final Path directory;
  private final MemoryBucket bucket;
  private final MemoryS3 server;
  private final Map<String, String> mountOptions;
  private boolean archives;
  private boolean credentialsExpire;
  private int roots;

  BucketStore(Path directory, BucketMode... modes) {
    this.directory = directory;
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
  BucketStore withArchivedObjects() {
    archives = true;
    return this;
  }

  /** Lets the master rely on conditional requests, as it does on AWS. */
  BucketStore withTrustedConditions() {
    mountOptions.put("s3.conditions", "on");
    return this;
  }

  /** Refuses up to one request of each call with ExpiredToken. */
  BucketStore withExpiringCredentials() {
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
  public Kind kind() {
    return Kind.S3;
  }

  @Override
  public Map<String, String> clientSettings() {
    Map<String, String> settings = new HashMap<>();
    settings.put("fs.s3a.endpoint", server.endpoint().toString());
    settings.put("fs.s3a.endpoint.region", "us-east-1");
    settings.put("fs.s3a.path.style.access", "true");
    settings.put(
        "fs.s3a.aws.credentials.provider", "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider");
    settings.put("fs.s3a.access.key", S3Server.KEY_ID);
    settings.put("fs.s3a.secret.key", S3Server.SECRET);
    settings.put("fs.s3a.buffer.dir", directory.resolve("s3a").toString());
    settings.put("fs.s3a.input.stream.type", "classic");
    settings.put("fs.s3a.audit.enabled", "false");
    // Otherwise s3a copies with the SDK's asynchronous client, which is not on the class path.
    settings.put("fs.s3a.multipart.uploads.enabled", "false");
    if (bucket.faults().isEnabled(BucketMode.ENCRYPTION_REQUIRED)) {
      settings.put("fs.s3a.encryption.algorithm", "SSE-KMS");
    }
    return settings;
  }

  @Override
  public Map<String, String> mountOptions() {
    return mountOptions;
  }

  /** About half of the directories that have children get no marker. */
  @Override
  public URI create(Tree tree) {
    String prefix = "root-" + ++roots;
    bucket.write(prefix + "/", new byte[0]);
    tree.entries()
        .forEach(
            (key, entry) -> {
              boolean implied =
                  key.endsWith("/")
                      && tree.hasChildren(Tree.parent(key))
                      && key.hashCode() % 2 == 0;
              if (!implied) {
                bucket.write(prefix + "/" + key, entry.content().getBytes(UTF_8));
              }
              if (archives && entry.archived()) {
                bucket.archive(prefix + "/" + key);
              }
            });
    return URI.create("s3a://bucket/" + prefix);
  }

  /** A directory is the same with and without a marker. */
  @Override
  public Tree read(URI root) {
    String prefix = prefix(root);
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    bucket
        .objects(prefix)
        .tailMap(prefix, false)
        .forEach(
            (fullKey, object) -> {
              String key = fullKey.substring(prefix.length());
              entries.put(key, new Tree.Entry(object.text(), 0, object.attributes().isArchived()));
              for (String above = Tree.parent(key); !above.isEmpty(); above = Tree.parent(above)) {
                entries.putIfAbsent(above + "/", new Tree.Entry("", 0, false));
              }
            });
    return new Tree(entries);
  }

  @Override
  public void delete(URI root) {
    bucket.objects(prefix(root)).keySet().forEach(bucket::remove);
  }

  private static String prefix(URI root) {
    return root.getPath().substring(1) + "/";
  }

  @Override
  public void close() {
    server.close();
  }
}
