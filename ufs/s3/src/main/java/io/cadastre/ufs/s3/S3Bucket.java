package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.core.bucket.S3Product;
import io.cadastre.core.mount.CannedAcl;
import io.cadastre.core.time.Backoff;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectHead;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.objects.ObjectStore;
import io.cadastre.ufs.s3.RequestMeter.Attempts;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.RetryPause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsLocation;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * One bucket, and the prefix that is the store's root. Converts paths to keys, and sends each
 * request with its caller's remaining time. Failures are thrown as {@link UfsException}. A failed
 * change is UNKNOWN if any attempt may have been executed. Thread-safe; blocks.
 */
public final class S3Bucket implements ObjectStore, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(S3Bucket.class);

  /** The deadline and `s3.retries.max` end the retries; the latter is at most 20. */
  private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(25), 20);

  /** Enough for a provider to renew its token. The master waits longer, and rereads key files. */
  private static final int EXPIRED_TOKEN_RETRIES = 2;

  /** Every response of OpenStack Swift has this header. */
  private static final String SWIFT_HEADER = "x-trans-id";

  private final UfsLocation location;
  private final S3Client client;
  private final S3Options options;
  private final RequestMeter meter;
  private final ProductWatch watch;
  private final String prefix;
  private final KeyOrder order;
  private final DirectoryEntries directories = new DirectoryEntries(this);
  private final OwnMarkers ownMarkers = new OwnMarkers(this);
  private final GoogleWrites google = new GoogleWrites(this);
  private final AtomicBoolean warnedOfStorageClass = new AtomicBoolean();
  private volatile boolean closed;

  /** A listed key that is in a directory, while the store's order is unknown. */
  private volatile String sampleKey = "";

  private final EndpointFeature conditionalWrites;
  private final EndpointFeature conditionalDeletes;

  S3Bucket(UfsLocation location, S3Clients.Connected connected, RequestMeter meter) {
    this.location = location;
    this.client = connected.client();
    this.options = connected.options();
    this.meter = meter;
    this.watch = connected.watch();
    String path = location.path().substring(1);
    this.prefix = path.isEmpty() ? "" : path + "/";
    this.order = new KeyOrder(prefix, options.rangeTrust());
    boolean conditional = options.conditions() != S3Options.Conditions.OFF;
    this.conditionalWrites = new EndpointFeature(conditional);
    this.conditionalDeletes = new EndpointFeature(conditional);
  }

  public S3Client client() {
    return client;
  }

  public S3Options options() {
    return options;
  }

  /** The server, as far as the endpoint and the responses so far show it. */
  public S3Product product() {
    return watch.product();
  }

  /** A store that lists by key does not walk a directory tree. */
  boolean mayBeDirectoryTree() {
    return !options.aws() && !order().isByKey();
  }

  @Override
  public KeyOrder order() {
    return order;
  }

  DirectoryEntries directories() {
    return directories;
  }

  OwnMarkers ownMarkers() {
    return ownMarkers;
  }

  public GoogleWrites google() {
    return google;
  }

  String type() {
    return location.scheme();
  }

  public String name() {
    return location.authority();
  }

  @Override
  public String uriOf(String path) {
    return location.resolve(path).uri();
  }

  @Override
  public String keyOf(String path) {
    return prefix + path;
  }

  @Override
  public String uri(String key) {
    return location.scheme() + "://" + location.authority() + "/" + key;
  }

  StoreRequests requests() {
    return meter.counts();
  }

  @Override
  public void begin(StoreDeadline deadline) {
    deadline.check();
    if (closed) {
      throw new UfsException(Kind.UNAVAILABLE, "The store " + location + " is closed");
    }
  }

  /** Ozone lists each directory itself, and reads every subdirectory to fill a page. */
  @Override
  public ListQuery firstKeys(String keyPrefix, int count) {
    return product() == S3Product.OZONE
        ? new ListQuery(keyPrefix, "", "", "", count)
        : ObjectStore.super.firstKeys(keyPrefix, count);
  }

  /** Probes the store's order if it is unknown, and an earlier listing has shown a directory. */
  @Override
  public void learnOrder(StoreDeadline deadline) {
    order.probe(sampleKey).ifPresent(probe -> order.accept(probe, list(probe, deadline).listed()));
  }

  /** Sends one request. A page that may lack keys is truncated, and has no token. */
  @Override
  public ListPage list(ListQuery query, StoreDeadline deadline) {
    ListPage page = read("list", query.prefix(), deadline, limits -> list(query, limits));
    order.learn(product());
    order.takeWarning().ifPresent(warning -> LOG.warn("{}: {}", warning, uriOf("")));
    if (!order.isByKey()) {
      page.objects().stream()
          .map(ObjectStatus::key)
          .filter(key -> key.indexOf('/', prefix.length()) >= 0)
          .findFirst()
          .ifPresent(key -> sampleKey = key);
    }
    return page.objects().stream().anyMatch(o -> order.mayHideSiblings(query, o.key(), o.etag()))
        ? new ListPage(page.objects(), page.prefixes(), true, null)
        : page;
  }

  private ListPage list(ListQuery query, AwsRequestOverrideConfiguration limits) {
    ListPages.Taken taken = new ListPages.Taken();
    client.listObjectsV2(request ->
        request
            .bucket(name())
            .prefix(orNull(query.prefix()))
            .delimiter(orNull(query.delimiter()))
            .startAfter(orNull(query.startAfter()))
            .continuationToken(orNull(query.token()))
            .maxKeys(query.maxKeys())
            // A key may contain characters that XML cannot represent.
            .encodingType(EncodingType.URL)
            .overrideConfiguration(
                limits.toBuilder().putExecutionAttribute(ListPages.TAKEN, taken).build()));
    if (taken.page() == null) {
      throw SdkClientException.create("The store's response to a listing has no body");
    }
    return taken.page();
  }

  private static String orNull(String parameter) {
    return parameter.isEmpty() ? null : parameter;
  }

  /** Sends a request that covers several keys, so "not found" refers to the bucket. */
  <T> T read(
      String action,
      String key,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    try {
      return send(action, key, false, deadline, request);
    } catch (UfsException e) {
      throw e.kind() == Kind.ABSENT ? new UfsException(Kind.UNKNOWN, e.getMessage(), e) : e;
    }
  }

  /** Empty if the key or the bucket does not exist; the store does not say which. */
  public Optional<HeadObjectResponse> head(String key, StoreDeadline deadline) {
    try {
      return retrying(
          e -> e.kind() == Kind.REFUSED,
          EXPIRED_TOKEN_RETRIES,
          deadline,
          () -> headOnce(key, deadline));
    } catch (UfsException e) {
      if (e.kind() != Kind.REFUSED) {
        throw e;
      }
      // The response to HEAD has no error code. If the token has expired, a listing says so.
      checkExists(deadline);
      return headOnce(key, deadline);
    }
  }

  /** As {@link #head}, for a caller that sends a listing after a refusal. */
  public Optional<HeadObjectResponse> headOnce(String key, StoreDeadline deadline) {
    try {
      return Optional.of(
          send(
              "read",
              key,
              false,
              deadline,
              limits ->
                  client.headObject(
                      request -> request.bucket(name()).key(key).overrideConfiguration(limits))));
    } catch (UfsException e) {
      if (e.kind() == Kind.ABSENT) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public Optional<ObjectHead> headOf(String key, StoreDeadline deadline) {
    return head(key, deadline).map(response -> describe(key, response));
  }

  @Override
  public Optional<ObjectHead> quickHeadOf(String key, StoreDeadline deadline) {
    return headOnce(key, deadline).map(response -> describe(key, response));
  }

  public static boolean isSwift(SdkHttpResponse response) {
    return response.firstMatchingHeader(SWIFT_HEADER).isPresent();
  }

  /** Swift rounds the time up only in HEAD. */
  static ObjectHead describe(String key, HeadObjectResponse response) {
    return new ObjectHead(
        key,
        response.contentLength(),
        Objects.toString(response.eTag(), ""),
        response.lastModified(),
        Objects.toString(response.storageClassAsString(), ""),
        isSwift(response.sdkHttpResponse()),
        contentId(response));
  }

  private static String contentId(HeadObjectResponse response) {
    SdkHttpResponse http = response.sdkHttpResponse();
    return S3Product.isCeph(http::firstMatchingHeader)
        ? ObjectStatus.contentIdOf(
            Objects.requireNonNullElse(response.contentLength(), 0L),
            Objects.toString(response.eTag(), ""))
        : http.firstMatchingHeader("x-goog-generation").orElse("");
  }

  @Override
  public boolean hides(ObjectStatus object) {
    return options.hides(object);
  }

  /**
   * Reads an object. If it is longer than `most` bytes, returns the first `most + 1`.
   *
   * @throws UfsException ABSENT if the key or the bucket does not exist; otherwise as {@link #send}
   */
  public byte[] get(String key, int most, StoreDeadline deadline) {
    return get(key, null, most, deadline);
  }

  /**
   * @param version null for the current one
   */
  byte[] get(String key, String version, int most, StoreDeadline deadline) {
    return send(
        "read",
        key,
        false,
        deadline,
        limits ->
            client.getObject(
                request ->
                    request
                        .bucket(name())
                        .key(key)
                        .versionId(version)
                        .overrideConfiguration(limits),
                (answer, body) -> firstBytes(body, most + 1)));
  }

  static byte[] firstBytes(AbortableInputStream body, int most) {
    try {
      byte[] bytes = body.readNBytes(most);
      if (bytes.length == most) {
        // Otherwise the client would read the remaining bytes in order to reuse the connection.
        body.abort();
      }
      return bytes;
    } catch (IOException e) {
      throw RetryableException.create("The store's response was cut off", e);
    }
  }

  /** Creates an empty object; see {@link #create(String, byte[], Map, StoreDeadline)}. */
  String create(String key, RequestStamp stamp, StoreDeadline deadline) {
    Map<String, String> headers = Map.of(RequestStamp.HEADER, stamp.value());
    if (!key.endsWith("/")) {
      return create(key, new byte[0], headers, deadline);
    }
    String etag = directories.createMarker(key, headers, deadline);
    if (stamp.isOfCreate()) {
      ownMarkers.written(key, etag);
    }
    return etag;
  }

  /**
   * Creates an object. It replaces none, if the endpoint enforces conditions.
   *
   * @return its ETag
   * @throws UfsException PRECONDITION if the key exists; otherwise as {@link #change}
   */
  public String create(
      String key, byte[] bytes, Map<String, String> headers, StoreDeadline deadline) {
    return conditionalWrites.use(
        () -> put(key, bytes, headers, "*", deadline),
        () -> put(key, bytes, headers, null, deadline));
  }

  /**
   * Writes an object, and returns its ETag.
   *
   * @param ifNoneMatch null to replace any object
   */
  String put(
      String key,
      byte[] bytes,
      Map<String, String> headers,
      String ifNoneMatch,
      StoreDeadline deadline) {
    // A bucket with Object Lock requires a checksum, and every endpoint supports MD5.
    String checksum = Md5Utils.md5AsBase64(bytes);
    return write(
        "create",
        key,
        headers,
        deadline,
        limits ->
            client
                .putObject(
                    request ->
                        request
                            .bucket(name())
                            .key(key)
                            .ifNoneMatch(ifNoneMatch)
                            .contentMD5(checksum)
                            .overrideConfiguration(limits),
                    RequestBody.fromBytes(bytes))
                .eTag());
  }

  /**
   * Sends a request that creates an object, with these headers and the mount's encryption and ACL.
   *
   * <p>MinIO reports the remote tier of an object as its storage class, and refuses that name in a
   * request. The new object then gets the default class, as with MinIO's own client.
   *
   * @throws UfsException as {@link #change}
   */
  public <T> T write(
      String action,
      String key,
      Map<String, String> headers,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    try {
      return writeExactly(action, key, headers, deadline, request);
    } catch (UfsException e) {
      Map<String, String> others = new HashMap<>(headers);
      String storageClass = others.remove(ObjectHeaders.STORAGE_CLASS);
      if (storageClass == null || options.aws() || !S3Errors.isInvalidStorageClass(e)) {
        throw e;
      }
      if (!warnedOfStorageClass.getAndSet(true)) {
        LOG.warn(
            "The store refuses the storage class {} for a copy, so such copies get its default class: {}",
            storageClass,
            uri(key));
      }
      return writeExactly(action, key, others, deadline, request);
    }
  }

  private <T> T writeExactly(
      String action,
      String key,
      Map<String, String> headers,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    try {
      return change(
          action,
          key,
          deadline,
          limits -> {
            AwsRequestOverrideConfiguration.Builder withHeaders = limits.toBuilder();
            options.encryption().on(headers).forEach(withHeaders::putHeader);
            options.acl().ifPresent(acl -> withHeaders.putHeader(CannedAcl.HEADER, acl));
            return request.apply(withHeaders.build());
          });
    } catch (UfsException e) {
      throw S3Errors.withRemedyForWrite(e, options);
    }
  }

  /**
   * Deletes one key, whether or not it exists.
   *
   * @param etag the required ETag, in quotes, if the store enforces conditions; null for any
   * @throws UfsException PRECONDITION, ABSENT, and as {@link #change}
   */
  void delete(String key, String etag, StoreDeadline deadline) {
    if (etag == null) {
      deleteIf(key, null, deadline);
    } else {
      conditionalDeletes.use(
          () -> deleteIfUnchanged(key, etag, deadline), () -> deleteIf(key, null, deadline));
    }
  }

  /** Swift refuses the right ETag of a multipart object, so a lookup decides after a refusal. */
  private DeleteObjectResponse deleteIfUnchanged(String key, String etag, StoreDeadline deadline) {
    try {
      return deleteIf(key, etag, deadline);
    } catch (UfsException e) {
      boolean suspect = e.kind() == Kind.PRECONDITION && S3Errors.isFromSwift(e);
      if (suspect && hasEtag(key, etag, deadline)) {
        return deleteIf(key, null, deadline);
      }
      throw e;
    }
  }

  private boolean hasEtag(String key, String etag, StoreDeadline deadline) {
    try {
      return StampedObject.read(this, key, deadline)
          .filter(now -> etag.equals(now.status().condition()))
          .isPresent();
    } catch (UfsException unreadable) {
      return false;
    }
  }

  private DeleteObjectResponse deleteIf(String key, String etag, StoreDeadline deadline) {
    return change(
        "delete",
        key,
        deadline,
        limits ->
            client.deleteObject(request ->
                request.bucket(name()).key(key).ifMatch(etag).overrideConfiguration(limits)));
  }

  /**
   * Sends a request that changes something, and repeats it if it conflicts with a concurrent one.
   *
   * @throws UfsException as {@link #send}; UNKNOWN if any attempt may have been carried out. ABSENT
   *     and PRECONDITION are {@linkplain S3Errors#isDisputed disputed}
   */
  public <T> T change(
      String action,
      String key,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    return retrying(
        S3Errors::isConflict,
        options.retriesMax(),
        deadline,
        () -> send(action, key, true, deadline, request));
  }

  /** Retries a refusal that the SDK treats as final. */
  private static <T> T retrying(
      Predicate<UfsException> passing,
      int maxRetries,
      StoreDeadline deadline,
      Supplier<T> request) {
    for (int retries = 0; ; retries++) {
      try {
        return request.get();
      } catch (UfsException e) {
        long pauseMillis = BACKOFF.millis(retries);
        if (!passing.test(e)
            || retries == maxRetries
            || !deadline.retries()
            || 2 * pauseMillis > deadline.remainingMillis()) {
          throw e;
        }
        try {
          Thread.sleep(pauseMillis);
        } catch (InterruptedException interrupt) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  /**
   * Sends a request, with retries as far as the deadline allows.
   *
   * @throws UfsException UNAVAILABLE if it was not sent; ABSENT for a key; PRECONDITION, DENIED,
   *     REFUSED, UNSUPPORTED, UNKNOWN
   */
  public <T> T send(
      String action,
      String key,
      boolean changes,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    return retrying(
        e -> e.kind() == Kind.DENIED && e.retryable(),
        Math.min(EXPIRED_TOKEN_RETRIES, options.retriesMax()),
        deadline,
        () -> call(action, key, changes, deadline, request));
  }

  private <T> T call(
      String action,
      String key,
      boolean changes,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    begin(deadline);
    if (changes) {
      google.checkWritable();
    }
    Attempts attempts = new Attempts(deadline.cause());
    try {
      return outlastingThrottling(request, deadline, attempts);
    } catch (SdkException | IllegalStateException e) {
      if (closed) {
        throw S3Errors.failed(changes ? Kind.UNKNOWN : Kind.UNAVAILABLE, action, uri(key), e);
      }
      if (changes && attempts.onlyThrottled() && S3Errors.isSlowDown(e)) {
        UfsException throttled = S3Errors.failed(Kind.UNAVAILABLE, action, uri(key), e);
        throw throttled.afterChange(throttled.getMessage());
      }
      Kind kind = S3Errors.kindOf(e);
      // Only changes have conditions.
      boolean unclear = changes ? attempts.ambiguous() : kind == Kind.PRECONDITION;
      throw S3Errors.failed(unclear ? Kind.UNKNOWN : kind, action, uri(key), e);
    }
  }

  /** The SDK counts its retries, so this method sends the further ones. */
  private <T> T outlastingThrottling(
      Function<AwsRequestOverrideConfiguration, T> request,
      StoreDeadline deadline,
      Attempts attempts) {
    for (int more = 0; ; more++) {
      try {
        return request.apply(limits(more == 0 ? deadline : deadline.withRetries(false), attempts));
      } catch (AwsServiceException e) {
        if (!options.outlastsThrottling()
            || !S3Errors.isThrottling(e)
            || closed
            || !RetryPause.await(options.retriesMax() + more, 0, deadline)) {
          throw e;
        }
      }
    }
  }

  private AwsRequestOverrideConfiguration limits(StoreDeadline deadline, Attempts attempts) {
    Duration left = Duration.ofMillis(Math.max(1, deadline.remainingMillis()));
    AwsRequestOverrideConfiguration.Builder limits = AwsRequestOverrideConfiguration.builder();
    if (deadline.cause() == RequestCause.PROBE) {
      // Each mount has its own pool, so every voter would keep an idle socket for each mount.
      limits.putHeader("Connection", "close");
    }
    if (!deadline.retries()) {
      limits.addPlugin(client ->
          client.overrideConfiguration(
              override -> override.retryStrategy(AwsRetryStrategy.doNotRetry())));
    }
    return limits
        .apiCallTimeout(left)
        .apiCallAttemptTimeout(
            left.compareTo(options.requestTimeout()) < 0 ? left : options.requestTimeout())
        .putExecutionAttribute(RequestMeter.ATTEMPTS, attempts)
        .build();
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }
}
