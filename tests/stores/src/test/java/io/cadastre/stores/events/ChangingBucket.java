package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountChanges;
import io.cadastre.core.testing.Checkout;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.MemoryStoreFixture;
import io.cadastre.ufs.s3.GoogleBucket;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.StoredObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.S3Client;

/** A bucket of AWS with the manual's notification, or one of Google, behind a gateway. */
final class ChangingBucket implements ChangingCloud {
  private static final String ROOT = GatewayFixture.ROOT;

  private final InstantSource clock;
  private final GoogleBucket google;
  private final MemoryBucket bucket;
  private final MemoryStoreFixture store;
  private final GatewayFixture lake;
  private final boolean isGoogle;
  private final List<String> subscribed;
  private final Map<String, StoredObject> prepared = new HashMap<>();

  ChangingBucket(Path directory, TestMaster master, InstantSource clock, boolean isGoogle)
      throws IOException {
    this.clock = clock;
    this.isGoogle = isGoogle;
    google = new GoogleBucket(clock);
    bucket = isGoogle ? google.bucket : new MemoryBucket(true, 404, clock);
    MemoryS3 server = new MemoryS3(bucket);
    store = new MemoryStoreFixture(directory.resolve("store"), server);
    lake = new GatewayFixture(directory, store, store.options(), master);
    subscribed =
        Files.readAllLines(Checkout.ROOT.resolve("docs/stores/events.md")).stream()
            .filter(line -> line.contains("\"Events\":"))
            .flatMap(line ->
                Pattern.compile("s3:([\\w:]+)").matcher(line).results().map(type -> type.group(1)))
            .toList();
    if (isGoogle) {
      server.between(google);
    } else {
      master
          .client()
          .updateMount(
              "/m",
              MountChanges.NONE.withSet(
                  Map.of(
                      "s3.events.secret",
                      "file:" + Files.writeString(directory.resolve("secret"), SECRET))));
      send("ObjectCreated:Put", "first");
    }
  }

  @Override
  public void prepare(String change, String directory) {
    String key = ROOT + directory + "/old";
    bucket.write(ROOT + directory + "/sibling", "sibling");
    bucket.write(key, "old");
    prepared.put(directory, bucket.object(key).orElseThrow());
    if (change.equals("remove a delete marker")) {
      bucket.remove(key);
    } else if (change.equals("restore from an archive")) {
      bucket.archive(key);
    }
  }

  @Override
  public void change(String change, String directory, String event) {
    String path = directory + (change.equals("write a new object") ? "/new" : "/old");
    String key = ROOT + path;
    switch (change) {
      case "write a new object", "overwrite" -> lake.put(lake.bare, path, "new");
      case "complete a multipart upload" -> lake.uploadInParts(lake.bare, path, "new");
      case "copy onto itself" -> bucket.write(key, "old");
      case "set tags" ->
          lake.bare.putObjectTagging(
              put -> put.bucket(lake.bucket).key(key).tagging(tags -> tags.tagSet(List.of())));
      case "set metadata" -> google.updated.put(key, clock.instant());
      case "change the storage class by a lifecycle rule" -> {
        bucket.archive(key);
        if (isGoogle) {
          google.updated.put(key, clock.instant());
        }
      }
      case "restore from an archive" -> bucket.restore(key);
      case "delete", "add a delete marker", "expire by a lifecycle rule" -> bucket.remove(key);
      case "remove a delete marker" -> bucket.undelete(key, prepared.get(directory));
      default -> throw new AssertionError("The model cannot " + change);
    }
    send(event, path);
  }

  /** A webhook parses the same messages as a queue. */
  private void send(String event, String path) {
    if (subscribed.stream().anyMatch(event::startsWith)) {
      ChangingCloud.post(
          lake.master,
          """
          {"Records":[{"eventSource":"aws:s3","eventName":"%s","s3":{"bucket":{"name":"%s"},"object":{"key":"%s"}}}]}
          """
              .formatted(event, lake.bucket, ROOT + path));
    }
  }

  @Override
  public Map<String, Listed> files() {
    Map<String, Listed> files = new TreeMap<>();
    bucket
        .objects(ROOT)
        .forEach((key, object) ->
            files.put(
                key.substring(ROOT.length()),
                listed(object, google.updated.getOrDefault(key, object.modified()))));
    return files;
  }

  @Override
  public Listed prepared(String directory) {
    return listed(prepared.get(directory), prepared.get(directory).modified());
  }

  private static Listed listed(StoredObject object, Instant time) {
    return new Listed(object.size(), time.getEpochSecond(), object.etag().replace("\"", ""));
  }

  /** Google lists no storage class, which means STANDARD. */
  @Override
  public void assertPagesEqual(String directory) {
    Function<S3Client, List<String>> page =
        client ->
            lake.list(client, directory + "/").stream()
                .map(line -> line.replace(" null", " STANDARD"))
                .toList();
    assertThat(page.apply(lake.s3)).isEqualTo(page.apply(lake.bare));
  }

  @Override
  public void close() {
    lake.close();
    store.close();
  }
}
