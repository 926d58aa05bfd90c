package io.cadastre.stores;

import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A prefix of a bucket, which the fixture changes with its own AWS client. Subclasses run the
 * server. Buckets have no modes or owners. An append replaces the object, and a directory exists
 * while a key is below it.
 */
public abstract class BucketFixture implements ReadableStore {
  public static final String PREFIX = "some/root/";

  private final URI endpoint;
  private final String bucket;
  private final Path secrets;
  private final S3Client client;

  public BucketFixture(Path directory, URI endpoint, String bucket) {
    this.endpoint = endpoint;
    this.bucket = bucket;
    secrets = directory;
    try {
      Files.createDirectories(secrets);
      Files.writeString(secrets.resolve("id"), S3Server.KEY_ID);
      Files.writeString(secrets.resolve("key"), S3Server.SECRET);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    client = S3Server.client(endpoint);
  }

  public final S3Client client() {
    return client;
  }

  /** The encryption that the fixture requests for its writes; null for none. */
  String encryption() {
    return null;
  }

  @Override
  public String uri() {
    return "s3://" + bucket + "/some/root";
  }

  @Override
  public Map<String, String> options() {
    return options(endpoint);
  }

  /** Mount options for a proxy in front of the server. */
  public final Map<String, String> options(URI proxy) {
    return Map.of(
        "s3.endpoint", proxy.toString(),
        "s3.access.key.id", "file:" + secrets.resolve("id"),
        "s3.secret.key", "file:" + secrets.resolve("key"));
  }

  @Override
  public void mkdirs(String path) {
    put(PREFIX + path + "/", 0);
  }

  @Override
  public void write(String path, int size) {
    put(PREFIX + path, size);
  }

  /** Writes an object at a whole key, which may be outside the prefix. */
  public final void put(String key, int size) {
    client.putObject(
        request -> request.bucket(bucket).key(key).serverSideEncryption(encryption()),
        RequestBody.fromBytes(new byte[size]));
  }

  @Override
  public void append(String path, int size) {
    long before = client.headObject(r -> r.bucket(bucket).key(PREFIX + path)).contentLength();
    write(path, (int) before + size);
  }

  @Override
  public void remove(String path) {
    keys(path).forEach(this::delete);
  }

  /** Deletes the bucket, and returns the sizes of its objects by key. */
  public final Map<String, Long> dropBucket() {
    Map<String, Long> sizes = new TreeMap<>();
    client
        .listObjectsV2Paginator(r -> r.bucket(bucket))
        .contents()
        .forEach(object -> sizes.put(object.key(), object.size()));
    sizes.keySet().forEach(this::delete);
    client.deleteBucket(request -> request.bucket(bucket));
    return sizes;
  }

  /** Creates the bucket, with objects of these sizes. */
  public final void makeBucket(Map<String, Long> sizes) {
    client.createBucket(request -> request.bucket(bucket));
    sizes.forEach((key, size) -> put(key, size.intValue()));
  }

  /** Removes one object, whatever is below its name. */
  public final void removeKey(String path) {
    delete(PREFIX + path);
  }

  private void delete(String key) {
    client.deleteObject(request -> request.bucket(bucket).key(key));
  }

  @Override
  public void move(String source, String destination) {
    for (String key : keys(source)) {
      String moved = PREFIX + destination + key.substring((PREFIX + source).length());
      client.copyObject(request ->
          request
              .sourceBucket(bucket)
              .sourceKey(key)
              .destinationBucket(bucket)
              .destinationKey(moved)
              .serverSideEncryption(encryption()));
      delete(key);
    }
  }

  @Override
  public List<String> entries(String path) {
    String top = PREFIX + path + "/";
    Set<String> directories = new TreeSet<>();
    List<String> entries = new ArrayList<>();
    client
        .listObjectsV2Paginator(r -> r.bucket(bucket).prefix(top))
        .contents()
        .forEach(object -> {
          String name = object.key().substring(top.length());
          for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
            directories.add(name.substring(0, end) + " d");
          }
          if (!name.isEmpty() && !name.endsWith("/")) {
            entries.add(name + " f" + object.size());
          }
        });
    entries.addAll(directories);
    entries.sort(null);
    return entries;
  }

  /** The key of this path and those below it. */
  private List<String> keys(String path) {
    return client
        .listObjectsV2Paginator(r -> r.bucket(bucket).prefix(PREFIX + path))
        .contents()
        .stream()
        .map(S3Object::key)
        .filter(key -> key.equals(PREFIX + path) || key.startsWith(PREFIX + path + "/"))
        .toList();
  }

  @Override
  public boolean hasModes() {
    return false;
  }

  @Override
  public boolean mayChangeOwners() {
    return false;
  }

  @Override
  public void close() {
    client.close();
  }
}
