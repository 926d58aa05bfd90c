package io.cadastre.ufs.s3.check;

import io.cadastre.ufs.s3.S3Bucket;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockConfiguration;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The objects that a check writes. Nothing is written unless the bucket proves that it has no
 * default retention, and only one object is written until a delete has succeeded. The cleanup may
 * run beside a check that has timed out.
 */
final class ScratchObjects {
  /** Not empty, so that a read has something to decrypt. */
  private static final byte[] CONTENT = {'x'};

  /** The size of each object that {@link #put} writes. */
  static final int BYTES = CONTENT.length;

  /** MinIO lists the versions of `a/x` only when those of `a` are gone. */
  private static final int VERSION_ROUNDS = 2;

  private final S3Bucket bucket;
  private final CheckRun run;

  /** The keys of open uploads, by upload id. */
  private final Map<String, String> uploads = new ConcurrentHashMap<>();

  /** The keys that were put and not yet deleted. A listing may hide one of them. */
  private final Set<String> objects = ConcurrentHashMap.newKeySet();

  private final Map<S3Permission, UfsException> failures = new ConcurrentHashMap<>();
  private volatile ObjectLockConfiguration lock;
  private volatile Optional<Finding> obstacle;
  private volatile boolean versioned;
  private volatile boolean wrote;

  ScratchObjects(S3Bucket bucket, CheckRun run) {
    this.bucket = bucket;
    this.run = run;
  }

  /** Why the check may not write; empty if it may. The first call tries a write and a delete. */
  Optional<Finding> obstacle(StoreDeadline deadline) {
    if (obstacle == null) {
      obstacle = run.whyNoWrites().or(() -> open(deadline).map(Finding::skipped));
    }
    return obstacle;
  }

  private Optional<String> open(StoreDeadline deadline) {
    S3Permission step = S3Permission.GET_LOCK;
    try {
      if (lock(deadline).rule() != null && lock(deadline).rule().defaultRetention() != null) {
        return Optional.of("The bucket's default retention would lock each test object");
      }
      step = S3Permission.PUT;
      put("first", deadline);
      wrote = true;
      step = S3Permission.DELETE;
      delete(key("first"), null, deadline);
      return Optional.empty();
    } catch (UfsException e) {
      if (step == S3Permission.GET_LOCK && e.retryable()) {
        throw e;
      }
      failures.put(step, e);
      return Optional.of(
          switch (step) {
            case GET_LOCK ->
                "Cannot read the Object Lock settings, so a test object might get locked";
            case PUT -> "The first write has failed";
            default -> "The first delete has failed";
          });
    }
  }

  /** How the first request with this permission has failed, in {@link #obstacle}. */
  Optional<UfsException> failure(S3Permission step) {
    return Optional.ofNullable(failures.get(step));
  }

  /** Whether the first write has succeeded. */
  boolean wrote() {
    return wrote;
  }

  /** The bucket's Object Lock, without any field if it has none. */
  ObjectLockConfiguration lock(StoreDeadline deadline) {
    if (lock == null) {
      ObjectLockConfiguration found = null;
      try {
        found =
            bucket
                .send(
                    "read the Object Lock of",
                    "",
                    false,
                    deadline,
                    limits ->
                        bucket
                            .client()
                            .getObjectLockConfiguration(
                                get -> get.bucket(bucket.name()).overrideConfiguration(limits)))
                .objectLockConfiguration();
      } catch (UfsException e) {
        if (e.kind() != Kind.ABSENT && e.kind() != Kind.UNSUPPORTED) {
          throw e;
        }
      }
      lock = found == null ? ObjectLockConfiguration.builder().build() : found;
    }
    return lock;
  }

  /** The key of a path in the scratch directory, which the cleanup will remove. */
  String key(String name) {
    return bucket.keyOf(run.claim(name));
  }

  /** Writes a new object as the mount would, and returns its ETag. */
  String put(String name, StoreDeadline deadline) {
    String etag = bucket.create(key(name), CONTENT, Map.of(), deadline);
    objects.add(key(name));
    return etag;
  }

  /** Starts an upload, which the cleanup aborts if it is still open. Returns its id. */
  String beginUpload(String name, StoreDeadline deadline) {
    String key = key(name);
    String id =
        bucket
            .write(
                "start an upload to",
                key,
                Map.of(),
                deadline,
                limits ->
                    bucket
                        .client()
                        .createMultipartUpload(begin ->
                            begin.bucket(bucket.name()).key(key).overrideConfiguration(limits)))
            .uploadId();
    uploads.put(id, key);
    return id;
  }

  /** Sends one part, and completes the upload with these conditions, which may be null. */
  void complete(String id, String ifNoneMatch, String ifMatch, StoreDeadline deadline) {
    String key = uploads.get(id);
    String etag =
        bucket
            .change(
                "upload a part of",
                key,
                deadline,
                limits ->
                    bucket
                        .client()
                        .uploadPart(
                            part ->
                                part.bucket(bucket.name())
                                    .key(key)
                                    .uploadId(id)
                                    .partNumber(1)
                                    .contentMD5(Md5Utils.md5AsBase64(CONTENT))
                                    .overrideConfiguration(limits),
                            RequestBody.fromBytes(CONTENT)))
            .eTag();
    CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    bucket.send(
        "complete the upload to",
        key,
        true,
        deadline,
        limits ->
            bucket
                .client()
                .completeMultipartUpload(complete ->
                    complete
                        .bucket(bucket.name())
                        .key(key)
                        .uploadId(id)
                        .multipartUpload(parts -> parts.parts(part))
                        .ifNoneMatch(ifNoneMatch)
                        .ifMatch(ifMatch)
                        .overrideConfiguration(limits)));
    uploads.remove(id);
  }

  void abort(String id, StoreDeadline deadline) {
    String key = uploads.get(id);
    try {
      bucket.change(
          "abort the upload to",
          key,
          deadline,
          limits ->
              bucket
                  .client()
                  .abortMultipartUpload(abort ->
                      abort
                          .bucket(bucket.name())
                          .key(key)
                          .uploadId(id)
                          .overrideConfiguration(limits)));
    } catch (UfsException e) {
      if (e.kind() != Kind.ABSENT) {
        throw e;
      }
    }
    uploads.remove(id);
  }

  void delete(String name, StoreDeadline deadline) {
    delete(key(name), null, deadline);
  }

  private void delete(String key, String version, StoreDeadline deadline) {
    Boolean marker =
        bucket
            .change(
                "delete",
                key,
                deadline,
                limits ->
                    bucket
                        .client()
                        .deleteObject(delete ->
                            delete
                                .bucket(bucket.name())
                                .key(key)
                                .versionId(version)
                                .overrideConfiguration(limits)))
            .deleteMarker();
    objects.remove(key);
    if (Boolean.TRUE.equals(marker)) {
      versioned = true;
    }
  }

  /** Removes what the run has claimed, and names whatever stays. */
  Finding remove(StoreDeadline deadline) {
    String prefix = bucket.directoryKey(run.scratch());
    Set<String> own = new HashSet<>(Set.of(prefix));
    for (String claimed : run.claimed()) {
      own.add(bucket.keyOf(claimed));
      // A store with real directories has created the parents too.
      for (String path = claimed; !path.equals(run.scratch()); path = UfsPath.parent(path)) {
        own.add(bucket.directoryKey(path));
      }
    }
    List.copyOf(objects).forEach(key -> delete(key, null, deadline));
    // The listing adds what renames and failed requests have left. Directories go last.
    keys(prefix, deadline).stream()
        .filter(own::contains)
        .sorted(Comparator.reverseOrder())
        .forEach(key -> delete(key, null, deadline));
    List.copyOf(uploads.keySet()).forEach(id -> abort(id, deadline));
    Optional<Finding> versions =
        versioned ? removeVersions(prefix, own, deadline) : Optional.empty();
    List<String> left = keys(prefix, deadline);
    if (!left.isEmpty()) {
      return Finding.failed(
          bucket.uri(left.get(0))
              + (own.contains(left.get(0))
                  ? " is still there after its delete"
                  : " was written by another program, and stays"),
          "");
    }
    return versions.orElse(Finding.ok("Nothing is left at " + bucket.uri(prefix)));
  }

  /** A check writes far fewer keys and versions than fit in a page. */
  private List<String> keys(String prefix, StoreDeadline deadline) {
    return PlainListing.page(bucket, prefix, null, null, deadline).contents().stream()
        .map(S3Object::key)
        .toList();
  }

  /** A mount needs neither permission for this, so a refusal is only a warning. */
  private Optional<Finding> removeVersions(String prefix, Set<String> own, StoreDeadline deadline) {
    try {
      for (int round = 0; round < VERSION_ROUNDS; round++) {
        ListObjectVersionsResponse all =
            bucket.send(
                "list the versions of",
                prefix,
                false,
                deadline,
                limits ->
                    bucket
                        .client()
                        .listObjectVersions(list ->
                            list.bucket(bucket.name())
                                .prefix(prefix)
                                .overrideConfiguration(limits)));
        // The markers go last, so that a failure does not bring an object back.
        Stream.concat(
                all.versions().stream().map(old -> Map.entry(old.key(), old.versionId())),
                all.deleteMarkers().stream()
                    .map(marker -> Map.entry(marker.key(), marker.versionId())))
            .filter(version -> own.contains(version.getKey()))
            .forEach(version -> delete(version.getKey(), version.getValue(), deadline));
      }
      return Optional.empty();
    } catch (UfsException e) {
      return Optional.of(
          Finding.warning(
              "Old versions and delete markers remain below "
                  + bucket.uri(prefix)
                  + ": "
                  + e.getMessage(),
              "Remove them with an identity that has s3:ListBucketVersions and"
                  + " s3:DeleteObjectVersion, or let a lifecycle rule expire them"));
    }
  }
}
