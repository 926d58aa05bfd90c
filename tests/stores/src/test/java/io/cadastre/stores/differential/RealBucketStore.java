package io.cadastre.stores.differential;

import io.cadastre.ufs.s3.RealS3;
import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.s3.RealS3Server;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A bucket in a {@link RealS3} server, mounted with the default options. */
final class RealBucketStore extends BucketStore {
  private final Path keyId;
  private final Path secret;
  private final RealS3Server server;
  private final String bucket;
  private final BucketStore reference;
  private final Map<String, String> contentsByEtag = new HashMap<>();

  RealBucketStore(Path directory, RealS3 kind) throws IOException {
    super(directory);
    keyId = Files.writeString(directory.resolve("key-id"), S3Server.KEY_ID);
    secret = Files.writeString(directory.resolve("secret"), S3Server.SECRET);
    server = kind.start(directory.resolve("server"));
    bucket = server.newBucket();
    reference = kind.has(Limit.NO_MARKER_COPIES) ? new MemoryBucketStore(directory) : this;
  }

  /** S3A cannot rename a directory without copying its markers. */
  @Override
  public Store reference() {
    return reference;
  }

  @Override
  public Map<String, String> clientSettings() {
    Map<String, String> settings = super.clientSettings();
    settings.put(
        "fs.s3a.bucket." + reference.bucket() + ".endpoint", reference.endpoint().toString());
    if (server.kind().has(Limit.NO_EMPTY_CHUNKED_UPLOADS)) {
      settings.put("fs.s3a.http.signer.enabled", "true");
      settings.put("fs.s3a.http.signer.class", UnchunkedSigner.class.getName());
    }
    if (server.kind().has(Limit.NO_CONDITIONAL_CREATES)) {
      settings.put("fs.s3a.create.conditional.enabled", "false");
    }
    return settings;
  }

  @Override
  URI endpoint() {
    return server.endpoint();
  }

  @Override
  String bucket() {
    return bucket;
  }

  @Override
  public Map<String, String> mountOptions() {
    return Map.of(
        "s3.endpoint", endpoint().toString(),
        "s3.access.key.id", "file:" + keyId,
        "s3.secret.key", "file:" + secret);
  }

  @Override
  void write(String key, Tree.Entry entry) {
    server
        .client()
        .putObject(r -> r.bucket(bucket).key(key), RequestBody.fromString(entry.content()));
  }

  @Override
  SortedMap<String, Tree.Entry> objects(String prefix) {
    SortedMap<String, Tree.Entry> objects = new TreeMap<>();
    server
        .client()
        .listObjectsV2Paginator(r -> r.bucket(bucket).prefix(prefix))
        .contents()
        .forEach(object -> objects.put(object.key(), new Tree.Entry(content(object), 0, false)));
    return objects;
  }

  private String content(S3Object object) {
    if (object.size() == 0) {
      return "";
    }
    return contentsByEtag.computeIfAbsent(
        object.eTag(),
        etag ->
            server
                .client()
                .getObjectAsBytes(r -> r.bucket(bucket).key(object.key()))
                .asUtf8String());
  }

  @Override
  void remove(String key) {
    server.client().deleteObject(r -> r.bucket(bucket).key(key));
  }

  @Override
  public void close() {
    server.close();
    if (reference != this) {
      reference.close();
    }
  }
}
