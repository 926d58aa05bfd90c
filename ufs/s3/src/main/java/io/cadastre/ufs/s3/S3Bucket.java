package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.RequestMeter.Attempts;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsLocation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * One bucket, and the prefix that is the root: turns paths into keys and sends requests, each with
 * the time that its caller has left. Failures come as {@link UfsException}; one of a change is
 * UNKNOWN if any attempt of it may have been carried out. Thread-safe; blocks.
 */
final class S3Bucket implements AutoCloseable {
  /** What a store says of a key that it may not delete, among others that it may. */
  private static final String DENIED = "AccessDenied";

  private static final byte[] NOTHING = {};

  private final UfsLocation location;
  private final S3Client client;
  private final S3Options options;
  private final RequestMeter meter;
  private final String prefix;
  private volatile boolean closed;
  // What the endpoint has said that it does not know; then it is not asked again.
  private volatile boolean conditionalWrites;
  private volatile boolean conditionalCopies;
  private volatile boolean conditionalDeletes;
  private volatile boolean manyDeletes = true;

  S3Bucket(UfsLocation location, S3Client client, S3Options options, RequestMeter meter) {
    this.location = location;
    this.client = client;
    this.options = options;
    this.meter = meter;
    String path = location.path().substring(1);
    this.prefix = path.isEmpty() ? "" : path + "/";
    boolean conditional = options.conditions() != S3Options.Conditions.OFF;
    this.conditionalWrites = conditional;
    this.conditionalCopies = conditional;
    this.conditionalDeletes = conditional;
  }

  /**
   * What to list.
   *
   * @param prefix of the keys wanted
   * @param delimited whether keys with a further slash are folded into common prefixes
   * @param startAfter key after which to begin; null for the first
   * @param token of the page before; null for the first page
   * @param maxKeys most keys and common prefixes
   */
  record Query(String prefix, boolean delimited, String startAfter, String token, int maxKeys) {
    /** The first few keys that begin like this. */
    static Query first(String prefix, int maxKeys) {
      return new Query(prefix, false, null, null, maxKeys);
    }

    /**
     * What follows a page that was truncated.
     *
     * @throws UfsException UNKNOWN if the store does not say how to get it
     */
    Query next(ListPage page) {
      if (page.nextToken() == null) {
        throw new UfsException(
            Kind.UNKNOWN,
            "The store truncated the listing of '" + prefix + "' without a continuation token",
            false,
            null);
      }
      return new Query(prefix, delimited, startAfter, page.nextToken(), maxKeys);
    }
  }

  S3Client client() {
    return client;
  }

  S3Options options() {
    return options;
  }

  String type() {
    return location.scheme();
  }

  String name() {
    return location.authority();
  }

  String uriOf(String path) {
    return location.resolve(path).uri();
  }

  /** The key of a file. */
  String keyOf(String path) {
    return prefix + path;
  }

  /** What the keys of all that is in a directory begin with; the key of its marker. */
  String directoryKey(String path) {
    return path.isEmpty() ? prefix : prefix + path + "/";
  }

  /** The URI of a key, for messages. */
  private String uri(String key) {
    return location.scheme() + "://" + location.authority() + "/" + key;
  }

  StoreRequests requests() {
    return meter.counts();
  }

  /**
   * To be called before anything is asked.
   *
   * @throws UfsException UNAVAILABLE if the deadline has passed or the store is closed
   */
  void begin(StoreDeadline deadline) {
    deadline.check();
    if (closed) {
      throw new UfsException(Kind.UNAVAILABLE, "The store " + location + " is closed");
    }
  }

  /**
   * By a listing: policies for a prefix do not cover questions about the whole bucket, and their
   * answers do not say why they are refused.
   */
  void checkExists(StoreDeadline deadline) {
    list(Query.first(prefix, 1), deadline);
  }

  ListPage list(Query query, StoreDeadline deadline) {
    return read("list", query.prefix(), deadline, limits -> list(query, limits));
  }

  private ListPage list(Query query, AwsRequestOverrideConfiguration limits) {
    ListPages.Taken taken = new ListPages.Taken();
    client.listObjectsV2(
        request ->
            request
                .bucket(name())
                .prefix(query.prefix().isEmpty() ? null : query.prefix())
                .delimiter(query.delimited() ? "/" : null)
                .startAfter(query.token() == null ? query.startAfter() : null)
                .continuationToken(query.token())
                .maxKeys(query.maxKeys())
                // A key may have characters that XML cannot say.
                .encodingType(EncodingType.URL)
                .overrideConfiguration(
                    limits.toBuilder().putExecutionAttribute(ListPages.TAKEN, taken).build()));
    if (taken.page() == null) {
      throw SdkClientException.create("The store's response to a listing has no body");
    }
    return taken.page();
  }

  /** A request about more than one key: if something is absent, then it is the bucket. */
  private <T> T read(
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

  /** Empty if there is no such key, or no such bucket: the store does not say which. */
  Optional<HeadObjectResponse> head(String key, StoreDeadline deadline) {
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

  /**
   * All bytes of an object; one more than `most` if it is longer.
   *
   * @throws UfsException ABSENT if there is no such key, or no such bucket; as {@link #send}
   */
  byte[] get(String key, int most, StoreDeadline deadline) {
    return send(
        "read",
        key,
        false,
        deadline,
        limits ->
            client.getObject(
                request -> request.bucket(name()).key(key).overrideConfiguration(limits),
                (answer, body) -> firstBytes(body, most + 1)));
  }

  private static byte[] firstBytes(AbortableInputStream body, int most) {
    try {
      byte[] bytes = body.readNBytes(most);
      if (bytes.length == most) {
        // Else what is left would be read, so that the connection can be used again.
        body.abort();
      }
      return bytes;
    } catch (IOException e) {
      throw RetryableException.create("The store's response was cut off", e);
    }
  }

  /**
   * Creates an empty object, if the store can see to it only where there is none.
   *
   * @return its etag
   * @throws UfsException PRECONDITION if there is one; otherwise as {@link #change}
   */
  String create(String key, RequestStamp stamp, StoreDeadline deadline) {
    return create(key, HeadObjectResponse.builder().build(), stamp, deadline);
  }

  /**
   * As above, with the metadata of another object.
   *
   * @throws UfsException as above
   */
  String create(String key, HeadObjectResponse like, RequestStamp stamp, StoreDeadline deadline) {
    return create(key, NOTHING, like, stamp, deadline);
  }

  /**
   * Creates an object with these bytes.
   *
   * @throws UfsException as above
   */
  String create(String key, byte[] bytes, RequestStamp stamp, StoreDeadline deadline) {
    return create(key, bytes, HeadObjectResponse.builder().build(), stamp, deadline);
  }

  private String create(
      String key,
      byte[] bytes,
      HeadObjectResponse like,
      RequestStamp stamp,
      StoreDeadline deadline) {
    return whileKnown(
        conditionalWrites,
        () -> put(key, bytes, like, stamp, "*", deadline),
        () -> conditionalWrites = false,
        () -> put(key, bytes, like, stamp, null, deadline));
  }

  /**
   * Does something the newer way, or the older if the endpoint says that it does not know the
   * first. Some say only that an argument is invalid: if the older way works, it was that.
   */
  private static <T> T whileKnown(
      boolean known, Supplier<T> newer, Runnable forget, Supplier<T> older) {
    if (known) {
      try {
        return newer.get();
      } catch (UfsException e) {
        if (e.kind() != Kind.UNSUPPORTED && !S3Errors.isInvalidArgument(e)) {
          throw e;
        }
      }
      T answer = older.get();
      forget.run();
      return answer;
    }
    return older.get();
  }

  private String put(
      String key,
      byte[] bytes,
      HeadObjectResponse like,
      RequestStamp stamp,
      String ifNoneMatch,
      StoreDeadline deadline) {
    // Buckets with Object Lock take nothing without a checksum; this one every store knows.
    String checksum = Md5Utils.md5AsBase64(bytes);
    return change(
        "create",
        key,
        deadline,
        limits ->
            client
                .putObject(
                    request ->
                        request
                            .bucket(name())
                            .key(key)
                            .metadata(stamp.on(like.metadata()))
                            .contentType(like.contentType())
                            .contentEncoding(like.contentEncoding())
                            .contentDisposition(like.contentDisposition())
                            .contentLanguage(like.contentLanguage())
                            .cacheControl(like.cacheControl())
                            .ifNoneMatch(ifNoneMatch)
                            .contentMD5(checksum)
                            .overrideConfiguration(limits),
                    RequestBody.fromBytes(bytes))
                .eTag());
  }

  /**
   * Makes the object of an upload's parts, where there is none, if the store can see to that.
   *
   * @return its etag
   * @throws UfsException PRECONDITION if there is one; otherwise as {@link #change}
   */
  String complete(String key, String upload, List<CompletedPart> parts, StoreDeadline deadline) {
    return whileKnown(
        conditionalWrites,
        () -> complete(key, upload, parts, "*", deadline),
        () -> conditionalWrites = false,
        () -> complete(key, upload, parts, null, deadline));
  }

  private String complete(
      String key,
      String upload,
      List<CompletedPart> parts,
      String ifNoneMatch,
      StoreDeadline deadline) {
    return change(
        "copy to",
        key,
        deadline,
        limits ->
            client
                .completeMultipartUpload(
                    request ->
                        request
                            .bucket(name())
                            .key(key)
                            .uploadId(upload)
                            .multipartUpload(made -> made.parts(parts))
                            .ifNoneMatch(ifNoneMatch)
                            .overrideConfiguration(limits))
                .eTag());
  }

  /**
   * Copies an object by one request.
   *
   * @param etag the source must still have, in quotes
   * @param storageClass to keep; null for the bucket's own
   * @return the copy's etag
   * @throws UfsException PRECONDITION if the source has another etag, or if the destination exists
   *     and the store looks at that
   */
  String copy(
      String source, String etag, String destination, String storageClass, StoreDeadline deadline) {
    return whileKnown(
        conditionalCopies,
        () -> copy(source, etag, destination, storageClass, "*", deadline),
        () -> conditionalCopies = false,
        () -> copy(source, etag, destination, storageClass, null, deadline));
  }

  private String copy(
      String source,
      String etag,
      String destination,
      String storageClass,
      String ifNoneMatch,
      StoreDeadline deadline) {
    return change(
        "copy",
        source,
        deadline,
        limits ->
            client
                .copyObject(
                    request ->
                        request
                            .sourceBucket(name())
                            .sourceKey(source)
                            .copySourceIfMatch(etag)
                            .destinationBucket(name())
                            .destinationKey(destination)
                            .storageClass(storageClass)
                            .ifNoneMatch(ifNoneMatch)
                            .overrideConfiguration(limits))
                .copyObjectResult()
                .eTag());
  }

  /**
   * Deletes one key, whether it is there or not.
   *
   * @param etag it must have, in quotes, where the store looks at that; null for any
   * @throws UfsException PRECONDITION, ABSENT, and as {@link #change}
   */
  void delete(String key, String etag, StoreDeadline deadline) {
    whileKnown(
        etag != null && conditionalDeletes,
        () -> deleteIf(key, etag, deadline),
        () -> conditionalDeletes = false,
        () -> deleteIf(key, null, deadline));
  }

  private DeleteObjectResponse deleteIf(String key, String etag, StoreDeadline deadline) {
    return change(
        "delete",
        key,
        deadline,
        limits ->
            client.deleteObject(
                request ->
                    request.bucket(name()).key(key).ifMatch(etag).overrideConfiguration(limits)));
  }

  /**
   * Deletes up to 1,000 keys, with one request if the store and the keys allow it.
   *
   * @param proceed asked before each request
   * @return how many were deleted; fewer than all only if `proceed` returned false
   * @throws UfsException as {@link #change}; UNKNOWN if some may be gone and others are not
   */
  int deleteAll(List<String> keys, BooleanSupplier proceed, StoreDeadline deadline) {
    Map<Boolean, List<String>> sayable =
        keys.stream().collect(Collectors.partitioningBy(S3Bucket::isSayable));
    List<String> batch = sayable.get(true);
    boolean together =
        batch.size() > 1
            && manyDeletes
            && proceed.getAsBoolean()
            && deletedTogether(batch, deadline);
    int deleted = together ? batch.size() : 0;
    for (String key : together ? sayable.get(false) : keys) {
      if (!proceed.getAsBoolean()) {
        break;
      }
      try {
        delete(key, null, deadline);
      } catch (UfsException e) {
        throw deleted > 0 ? new UfsException(Kind.UNKNOWN, e.getMessage(), e.retryable(), e) : e;
      }
      deleted++;
    }
    return deleted;
  }

  /** Whether XML 1.0 can say a key: it has no way to write most control characters. */
  private static boolean isSayable(String key) {
    return key.codePoints()
        .allMatch(
            c ->
                (c >= ' ' && c <= '\ud7ff')
                    || (c >= '\ue000' && c <= '\ufffd')
                    || c >= Character.MIN_SUPPLEMENTARY_CODE_POINT
                    || c == '\t'
                    || c == '\n'
                    || c == '\r');
  }

  /** False if the store does not know how. */
  private boolean deletedTogether(List<String> keys, StoreDeadline deadline) {
    return whileKnown(
        manyDeletes,
        () -> {
          deleteMany(keys, deadline);
          return true;
        },
        () -> manyDeletes = false,
        () -> false);
  }

  private void deleteMany(List<String> keys, StoreDeadline deadline) {
    List<ObjectIdentifier> objects =
        keys.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList();
    DeleteObjectsResponse answer =
        change(
            "delete",
            keys.get(0),
            deadline,
            limits ->
                client.deleteObjects(
                    request ->
                        request
                            .bucket(name())
                            .delete(delete -> delete.objects(objects).quiet(true))
                            .overrideConfiguration(limits)));
    if (!answer.errors().isEmpty()) {
      throw notDeleted(answer.errors(), keys.size());
    }
  }

  private UfsException notDeleted(List<S3Error> errors, int asked) {
    boolean denied = errors.stream().allMatch(error -> DENIED.equals(error.code()));
    return new UfsException(
        denied && errors.size() == asked ? Kind.DENIED : Kind.UNKNOWN,
        "Cannot delete "
            + errors.size()
            + " of "
            + asked
            + " objects, first "
            + uri(errors.get(0).key())
            + ": "
            + errors.get(0).code(),
        !denied,
        null);
  }

  /**
   * Sends a request that changes something.
   *
   * @throws UfsException as {@link #send}; UNKNOWN if any attempt may have been carried out. ABSENT
   *     and PRECONDITION are {@linkplain S3Errors#isDisputed disputed}
   */
  <T> T change(
      String action,
      String key,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    return send(action, key, true, deadline, request);
  }

  /**
   * Sends a request, with retries as far as the deadline allows.
   *
   * @throws UfsException UNAVAILABLE if it was not sent; ABSENT for a key; PRECONDITION, DENIED,
   *     REFUSED, UNSUPPORTED, UNKNOWN
   */
  private <T> T send(
      String action,
      String key,
      boolean changes,
      StoreDeadline deadline,
      Function<AwsRequestOverrideConfiguration, T> request) {
    begin(deadline);
    Attempts attempts = new Attempts();
    Duration left = Duration.ofMillis(Math.max(1, deadline.remainingMillis()));
    AwsRequestOverrideConfiguration limits =
        AwsRequestOverrideConfiguration.builder()
            .apiCallTimeout(left)
            .apiCallAttemptTimeout(
                left.compareTo(options.requestTimeout()) < 0 ? left : options.requestTimeout())
            .putExecutionAttribute(RequestMeter.ATTEMPTS, attempts)
            .build();
    try {
      return request.apply(limits);
    } catch (SdkException | IllegalStateException e) {
      if (closed) {
        throw S3Errors.failed(changes ? Kind.UNKNOWN : Kind.UNAVAILABLE, action, uri(key), e);
      }
      Kind kind = S3Errors.kindOf(e);
      // Only changes have conditions.
      boolean unclear = changes ? attempts.ambiguous() : kind == Kind.PRECONDITION;
      throw S3Errors.failed(unclear ? Kind.UNKNOWN : kind, action, uri(key), e);
    }
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }
}
