package io.cadastre.ufs.s3;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The objects of a {@link MemoryBucket}, their ETags and conditions. The bucket's lock guards them.
 */
final class BucketObjects {
  private final NavigableMap<String, StoredObject> objects =
      new TreeMap<>(NamespacePath::compareNames);
  private final List<MemoryBucket.Observer> observers = new ArrayList<>();
  private final BucketFaults faults;
  private final InstantSource clock;
  private final boolean conditions;
  private final int statusOfGone;
  private long uniqueEtags;

  BucketObjects(BucketFaults faults, InstantSource clock, boolean conditions, int statusOfGone) {
    this.faults = faults;
    this.clock = clock;
    this.conditions = conditions;
    this.statusOfGone = statusOfGone;
  }

  void observe(MemoryBucket.Observer observer) {
    observers.add(observer);
  }

  Instant now() {
    return clock.instant();
  }

  NavigableMap<String, StoredObject> all() {
    return Collections.unmodifiableNavigableMap(objects);
  }

  /** An existing object that matches a condition, which may be null. */
  StoredObject get(String key, String ifMatch) {
    StoredObject object = objects.get(key);
    if (object == null) {
      throw new BucketError(404, "NoSuchKey");
    }
    if (ifMatch != null && !object.matches(ifMatch)) {
      throw new BucketError(412, "PreconditionFailed");
    }
    return object;
  }

  StoredObject readable(String key, String ifMatch) {
    StoredObject object = get(key, ifMatch);
    if (object.attributes().isArchived()) {
      throw new BucketError(403, "InvalidObjectState");
    }
    return object;
  }

  StoredObject source(Request copy) {
    return readable(copy.sourceKey(), copy.header("x-amz-copy-source-if-match"));
  }

  StoredAttributes attributes(Map<String, String> headers) {
    return StoredAttributes.of(headers, faults.isEnabled(BucketMode.NEW_ETAGS));
  }

  /** The attributes that a request sets. S3 refuses a retention period that has already ended. */
  StoredAttributes requestedAttributes(Request request) {
    StoredAttributes attributes = attributes(request.headers());
    if (attributes.retentionEndsBy(now())) {
      throw new BucketError(400, "InvalidArgument");
    }
    return attributes;
  }

  /**
   * An object of a single part, not yet stored. With SSE-KMS, its ETag is not the content's MD5.
   */
  StoredObject create(StoredBytes content, StoredAttributes attributes) {
    boolean unique =
        faults.isEnabled(BucketMode.NEW_ETAGS)
            || attributes.headers().containsKey(StoredAttributes.KMS_KEY);
    String digest = unique ? "%032x".formatted(++uniqueEtags) : content.digest();
    return new StoredObject(
        content, '"' + digest + '"', now().truncatedTo(ChronoUnit.SECONDS), attributes);
  }

  /** Stores an object if the request's conditions hold. */
  void put(Request request, StoredObject object) {
    if (conditions
        && request.header("if-none-match") != null
        && objects.containsKey(request.key())) {
      throw new BucketError(412, "PreconditionFailed");
    }
    requireMatch(request.key(), request.header("if-match"));
    set(request.key(), object, request);
  }

  void delete(Request request, String key, String ifMatch) {
    requireMatch(key, ifMatch);
    set(key, null, request);
  }

  private void requireMatch(String key, String ifMatch) {
    if (conditions && ifMatch != null) {
      if (statusOfGone == 412 && !objects.containsKey(key)) {
        throw new BucketError(412, "PreconditionFailed");
      }
      get(key, ifMatch);
    }
  }

  /** Stores an object, or removes it if {@code after} is null, and notifies the observers. */
  void set(String key, StoredObject after, Request cause) {
    StoredObject before = after == null ? objects.remove(key) : objects.put(key, after);
    if (before != null || after != null) {
      faults.changed(key);
      observers.forEach(observer -> observer.changed(key, before, after, cause));
    }
  }

  /** Changes the attributes in place: the ETag and the time stay. */
  void update(String key, UnaryOperator<StoredAttributes> change) {
    StoredObject old = get(key, null);
    objects.put(
        key,
        new StoredObject(
            old.content(), old.etag(), old.modified(), change.apply(old.attributes())));
  }
}
