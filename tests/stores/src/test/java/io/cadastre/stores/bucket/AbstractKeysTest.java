package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.BucketKeys;
import io.cadastre.client.KeyLease;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.KeyEntry;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.KeyPage.Outcome;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.s3.MemoryBucket;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** A mounted prefix of a bucket, whose own listings are the oracle for pages of keys. */
abstract class AbstractKeysTest extends AbstractMountedBucketTest {
  static final String ROOT = "root/";
  static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true);

  private static final Pattern OBJECT =
      Pattern.compile(
          "<Key>(.*?)</Key><LastModified>(.*?)</LastModified><ETag>(.*?)</ETag><Size>(.*?)</Size><StorageClass>(.*?)<");
  private static final Pattern COMMON_PREFIX = Pattern.compile("<Prefix>(.*?)</Prefix>");

  /** The requests that the master has sent to the bucket. */
  final AtomicInteger requests = new AtomicInteger();

  BucketKeys keys;

  @BeforeEach
  void countRequests() {
    master.caching();
    s3.between((request, store) -> {
      requests.incrementAndGet();
      return store.get();
    });
  }

  /** Mounts the prefix at {@code /m}, and loads nothing. */
  void startWith(String... objects) {
    Arrays.stream(objects).forEach(this::put);
    client = master.start().client().withTimeout(Duration.ofMinutes(2));
    keys = mountKeys("/m");
  }

  BucketKeys mountKeys(String path) {
    client.mount(
        path,
        "s3://bucket/root",
        MountOptions.DEFAULT
            .withWritable(true)
            .withMode(0755)
            .withShared(true)
            .withProperties(options));
    return keysOf(client, path);
  }

  static BucketKeys keysOf(MetadataClient caller, String path) {
    return caller.keys(
        caller.listMounts().value().getMountsList().stream()
            .filter(mount -> mount.getPath().equals(path))
            .findAny()
            .orElseThrow());
  }

  void restart() {
    await().until(() -> master.marksWaiting() == 0);
    master.restart();
    client = master.client();
    keys = keysOf(client, "/m");
  }

  void load(String path, LoadOptions how) {
    client.loadMetadata(path, how, progress -> {});
  }

  /** Writes an object as another program does, with new contents. */
  void put(String key) {
    write(ROOT + key, key.endsWith("/") ? "" : UUID.randomUUID().toString());
  }

  void leasedPut(BucketKeys through, String key) {
    KeyLease lease = through.beginWrite(List.of(key)).join();
    put(key);
    lease.end().join();
  }

  void leasedDelete(BucketKeys through, List<String> deleted) {
    KeyLease lease = through.beginDelete(deleted).join();
    deleted.forEach(key -> bucket.remove(ROOT + key));
    lease.end().join();
  }

  /** Requests a page, which must equal the bucket's if it is served. */
  KeyPage page(KeyQuery query) {
    KeyPage page = keys.list(query).join();
    if (page.getOutcome() == Outcome.SERVED) {
      assertThat(page).as("%s", query).isEqualTo(pageOfBucket(query));
    }
    return page;
  }

  Outcome outcome(String prefix) {
    return page(KeyQuery.of(prefix)).getOutcome();
  }

  void awaitOutcome(String prefix, Outcome expected) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> outcome(prefix), expected::equals);
  }

  void assertServedWithoutRequests(String... prefixes) {
    int before = requests.get();
    for (String prefix : prefixes) {
      assertThat(outcome(prefix)).as(prefix).isEqualTo(Outcome.SERVED);
    }
    assertThat(requests).hasValue(before);
  }

  static void assertFails(ErrorCode code, CompletableFuture<?> call) {
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private KeyPage pageOfBucket(KeyQuery query) {
    String xml = listBucket(query);
    KeyPage.Builder page = KeyPage.newBuilder().setOutcome(Outcome.SERVED);
    OBJECT
        .matcher(xml)
        .results()
        .forEach(object -> {
          assertThat(object.group(5)).as("the storage class in %s", query).isEqualTo("STANDARD");
          page.addObjectsBuilder()
              .setKey(relative(object.group(1)))
              .setMtimeMillis(Instant.parse(object.group(2)).getEpochSecond() * 1_000)
              .setEtag(object.group(3).replaceAll("&quot;|\"", ""))
              .setSize(Long.parseLong(object.group(4)));
        });
    COMMON_PREFIX
        .matcher(xml)
        .results()
        .forEach(found -> page.addCommonPrefixes(relative(found.group(1))));
    if (xml.contains("<IsTruncated>true")) {
      page.setNextAfter(
          Stream.concat(
                  page.getObjectsList().stream().map(KeyEntry::getKey),
                  page.getCommonPrefixesList().stream())
              .max(NamespacePath::compareNames)
              .orElseThrow());
    }
    return page.build();
  }

  private String listBucket(KeyQuery query) {
    String after = query.after().orElse("");
    // This bucket continues after a common prefix only from a position beyond its keys.
    boolean common =
        !query.delimiter().isEmpty()
            && after.startsWith(query.prefix())
            && after.length() > query.prefix().length()
            && after.endsWith("/");
    String position = ROOT + after + (common ? Character.toString(Character.MAX_CODE_POINT) : "");
    Map<String, String> parameters =
        Map.of(
            "list-type",
            "2",
            "encoding-type",
            "url",
            "prefix",
            ROOT + query.prefix(),
            "delimiter",
            query.delimiter(),
            "max-keys",
            String.valueOf(query.limit()),
            "start-after",
            query.after().isPresent() ? position : "");
    return new String(
        bucket
            .answer(new MemoryBucket.Request("GET", "", parameters, Map.of(), new byte[0]))
            .body(),
        StandardCharsets.UTF_8);
  }

  private static String relative(String encoded) {
    return URLDecoder.decode(encoded, StandardCharsets.UTF_8).substring(ROOT.length());
  }
}
