package io.cadastre.ufs.s3;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A bucket in memory that responds as S3 does, with the demanding behaviors of {@link BucketMode}.
 * It has no threads and draws no random numbers, so a simulation can call {@link #answer} directly.
 * {@link MemoryS3} serves it over HTTP. It keeps no versions, enforces no ACLs, and ignores bucket
 * names, signatures and checksums. Thread-safe: each request is one atomic step.
 *
 * <p>The methods that take a key act as another program would, without a request and without
 * faults.
 */
public final class MemoryBucket {
  /** How often a request that waits for a slow copy or completion reads the clock. */
  private static final long POLL_MILLIS = 10;

  private final BucketFaults faults = new BucketFaults();
  private final BucketCopies copies = new BucketCopies();
  private final BucketObjects objects;
  private final BucketReads reads;
  private final BucketWrites writes;
  private final BucketUploads uploads;

  /** A decoded request, with header names in lower case. The key is empty for the bucket itself. */
  public record Request(
      String method,
      String key,
      Map<String, String> query,
      Map<String, String> headers,
      byte[] body) {
    /** Decodes a path-style HTTP request. */
    public static Request of(
        String method, URI uri, Map<String, List<String>> headers, byte[] body) {
      return BucketWire.request(method, uri, headers, body);
    }

    public BucketOperation operation() {
      return BucketOperation.of(this);
    }

    public boolean changes() {
      return !method.equals("GET") && !method.equals("HEAD");
    }

    /** The key that a copy reads. */
    public String sourceKey() {
      return BucketWire.key(header("x-amz-copy-source"));
    }

    /** Whether the plain Java SDK sent the request. s3a puts its own name before the SDK's. */
    public boolean isFromMaster() {
      return headers.getOrDefault("user-agent", "").startsWith("aws-sdk-java");
    }

    String header(String name) {
      return headers.get(name);
    }
  }

  /** A response. */
  public record Answer(int status, Map<String, String> headers, byte[] body) {
    public static Answer of(int status, String body) {
      return new Answer(status, Map.of(), body.getBytes(StandardCharsets.UTF_8));
    }

    public static Answer error(int status, String code) {
      return of(
          status,
          "<Error><Code>" + code + "</Code><Message>" + code + ", says S3</Message></Error>");
    }
  }

  /** Is notified after each write or removal of an object, under the bucket's lock. */
  @FunctionalInterface
  public interface Observer {
    /**
     * @param before null if the key was free
     * @param after null if the object was removed
     * @param cause null if the test changed the object without a request
     */
    void changed(String key, StoredObject before, StoredObject after, Request cause);
  }

  /** A bucket that checks conditions as AWS does, on the system clock. */
  public MemoryBucket(BucketMode... modes) {
    this(true, 404);
    faults.enable(modes);
  }

  public MemoryBucket(boolean conditions, int statusOfGone) {
    this(conditions, statusOfGone, InstantSource.system());
  }

  /**
   * @param conditions whether changes honor {@code If-Match} and {@code If-None-Match}
   * @param statusOfGone for {@code If-Match} on a missing key: 404 as on AWS, or 412 as in the RFC
   */
  public MemoryBucket(boolean conditions, int statusOfGone, InstantSource clock) {
    objects = new BucketObjects(faults, clock, conditions, statusOfGone);
    reads = new BucketReads(objects);
    writes = new BucketWrites(objects, faults);
    uploads = new BucketUploads(objects);
  }

  public BucketFaults faults() {
    return faults;
  }

  public synchronized void observe(Observer observer) {
    objects.observe(observer);
  }

  /** Writes an object with the stamp of an earlier request by Cadastre. */
  public void write(String key, String text) {
    write(
        key,
        text.getBytes(StandardCharsets.UTF_8),
        Map.of(StoredAttributes.METADATA + RequestStamp.NAME, "earlier"));
  }

  public void write(String key, byte[] bytes) {
    write(key, bytes, Map.of());
  }

  /**
   * Writes an object with the attributes that these PutObject headers, in lower case, would set.
   */
  public void write(String key, byte[] bytes, Map<String, String> headers) {
    store(key, StoredBytes.of(bytes.clone()), headers);
  }

  /** Writes a text that is padded to a size with zeros, which take no memory. */
  public void writeLarge(String key, String text, long size, Map<String, String> headers) {
    store(key, new StoredBytes(text.getBytes(StandardCharsets.UTF_8), size), headers);
  }

  private synchronized void store(String key, StoredBytes content, Map<String, String> headers) {
    catchUp();
    objects.set(key, objects.create(content, objects.attributes(headers)), null);
  }

  public synchronized void remove(String key) {
    catchUp();
    objects.set(key, null, null);
  }

  /** Makes an earlier version current again, as the removal of a delete marker does. */
  public synchronized void undelete(String key, StoredObject version) {
    objects.set(key, version, null);
  }

  public synchronized void annotate(String key, String name, String text) {
    objects.update(key, old -> old.withAnnotation(name, text));
  }

  /** Moves an object to GLACIER, as a lifecycle rule does. Reads and copies then fail. */
  public synchronized void archive(String key) {
    objects.update(
        key,
        old ->
            old.with(StoredAttributes.STORAGE_CLASS, "GLACIER")
                .with(StoredAttributes.RESTORE, null));
  }

  /** Makes an archived object readable. Its storage class stays. */
  public synchronized void restore(String key) {
    String expiry = BucketWire.HTTP_DATE.format(objects.now().plus(Duration.ofDays(1)));
    String state = "ongoing-request=\"false\", expiry-date=\"" + expiry + '"';
    objects.update(key, old -> old.with(StoredAttributes.RESTORE, state));
  }

  public synchronized Optional<StoredObject> object(String key) {
    catchUp();
    return Optional.ofNullable(objects.all().get(key));
  }

  /** A snapshot of the objects whose keys have this prefix. */
  public synchronized NavigableMap<String, StoredObject> objects(String prefix) {
    catchUp();
    NavigableMap<String, StoredObject> found = new TreeMap<>();
    objects.all().tailMap(prefix).entrySet().stream()
        .takeWhile(entry -> entry.getKey().startsWith(prefix))
        .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
    return found;
  }

  /** The texts of the objects whose keys have this prefix. */
  public NavigableMap<String, String> contents(String prefix) {
    NavigableMap<String, String> contents = new TreeMap<>();
    objects(prefix).forEach((key, object) -> contents.put(key, object.text()));
    return contents;
  }

  /** The keys of the multipart uploads that are neither completed nor aborted. */
  public synchronized List<String> openUploads() {
    catchUp();
    return uploads.keys();
  }

  /** The number of copy requests that have not ended; see {@link BucketFaults#copyRate}. */
  public synchronized int runningCopies() {
    catchUp();
    return copies.count();
  }

  /** Finishes the slow completions that are running, without waiting for the clock. */
  public synchronized void finishCompletions() {
    uploads.finishDueBy(Instant.MAX);
  }

  /**
   * Never blocks. A slow copy or completion gets 504, and takes effect when its time has passed.
   */
  public synchronized Answer answer(Request request) {
    return submit(request).getNow(Answer.error(504, "GatewayTimeout"));
  }

  /** As {@link #answer}, but waits for a slow request. Returns null if interrupted. */
  synchronized Answer awaitAnswer(Request request) {
    CompletableFuture<Answer> answer = submit(request);
    try {
      while (!answer.isDone()) {
        wait(POLL_MILLIS);
        catchUp();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return answer.getNow(null);
  }

  private void catchUp() {
    copies.finishDueBy(objects.now());
    uploads.finishDueBy(objects.now());
  }

  private CompletableFuture<Answer> submit(Request request) {
    catchUp();
    try {
      faults.admit(request);
      return switch (request.operation()) {
        case COMPLETE_UPLOAD -> uploads.complete(request, faults.delayOfCompletion(request));
        case COPY_OBJECT -> {
          StoredObject source = objects.source(request);
          yield copy(source.size(), () -> writes.copy(request, source));
        }
        case COPY_PART -> {
          StoredBytes part = BucketUploads.rangeOf(request, objects.source(request).content());
          yield copy(part.size(), () -> uploads.copyPart(request, part));
        }
        default -> completedFuture(serve(request));
      };
    } catch (BucketError e) {
      Answer error = e.answer();
      return completedFuture(
          request.method().equals("HEAD") ? Answer.of(error.status(), "") : error);
    }
  }

  private CompletableFuture<Answer> copy(long bytes, Supplier<Answer> write) {
    Duration delay = faults.delayOfCopy(bytes);
    return delay.isZero()
        ? completedFuture(write.get())
        : copies.start(objects.now().plus(delay), write);
  }

  private Answer serve(Request request) {
    return switch (request.operation()) {
      case HEAD_BUCKET -> Answer.of(200, "");
      case LIST_OBJECTS -> reads.list(request.query());
      case HEAD_OBJECT -> reads.head(request);
      case GET_OBJECT -> reads.get(request);
      case GET_TAGS -> reads.tags(request);
      case PUT_OBJECT -> writes.put(request);
      case GET_ANNOTATIONS -> reads.annotations(request);
      case PUT_ANNOTATION -> writes.annotate(request);
      case PUT_TAGS -> writes.tag(request);
      case DELETE_OBJECT -> writes.delete(request);
      case DELETE_OBJECTS -> writes.deleteBatch(request);
      case LIST_UPLOADS -> uploads.list(request);
      case CREATE_UPLOAD -> uploads.create(request);
      case UPLOAD_PART -> uploads.uploadPart(request);
      case ABORT_UPLOAD -> uploads.abort(request);
      default -> throw new BucketError(501, "NotImplemented");
    };
  }
}
