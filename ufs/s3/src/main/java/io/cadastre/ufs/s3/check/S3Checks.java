package io.cadastre.ufs.s3.check;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.CopyMethod;
import io.cadastre.ufs.s3.HostRegion;
import io.cadastre.ufs.s3.MultipartCopier;
import io.cadastre.ufs.s3.ObjectAttachments;
import io.cadastre.ufs.s3.QueueOptions;
import io.cadastre.ufs.s3.S3Bucket;
import io.cadastre.ufs.s3.S3Credentials;
import io.cadastre.ufs.s3.S3Errors;
import io.cadastre.ufs.s3.S3Options;
import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.s3.request.Encryption;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.CommonChecks;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.WriteChecks;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ReplicationStatus;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Runs the checks of a bucket in order, for `fs check-mount`. One run, on one thread at a time. */
public final class S3Checks {
  private static final Set<String> WRONG_CREDENTIALS =
      Set.of(
          "InvalidAccessKeyId",
          "SignatureDoesNotMatch",
          "ExpiredToken",
          "InvalidSecurity",
          "InvalidToken",
          "InvalidTokenId",
          "TokenRefreshRequired");

  /** Garage sends the code AccessDenied with these texts. */
  private static final Pattern WRONG_KEY_OF_GARAGE =
      Pattern.compile("Forbidden: (Invalid signature|No such key)");

  private static final Set<String> WRONG_REGION =
      Set.of(
          "PermanentRedirect",
          "TemporaryRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException",
          "InvalidRegion",
          "InvalidRegionName");

  /** Before an emoji in UTF-8, and after it in UTF-16. */
  private static final String LATE_IN_UTF16 = "\uff5e";

  /** These sort differently as keys and as paths, and in UTF-8 and UTF-16. */
  private static final List<String> KEYS =
      List.of(
          "a-b/x", "a.b", "a/x", "a0", "b", "b-c/x", "\u4e2d", LATE_IN_UTF16, "\ud83d\ude00", "a");

  /** The check for replicas reads this many of the newest objects, and as many others. */
  private static final int REPLICA_SAMPLES = 5;

  /** No request can reveal this, because an idle Swift updates its listings immediately. */
  private static final Finding LATE_LISTINGS =
      Finding.warning(
          "Under load or after a fault, OpenStack Swift's listings lag behind its objects. A sync"
              + " can then drop a new file with its owner and mode, and the rename or delete of a"
              + " directory can leave new files behind",
          "Make the mount read-only, and give it a sync interval or a schedule");

  private final S3Bucket bucket;
  private final UnderFileSystem store;
  private final Optional<QueueOptions> queue;
  private final CheckRun run;
  private final ScratchObjects scratch;

  // The first request, a listing.
  private long sentMillis;
  private long answeredMillis;
  private SdkHttpResponse response;
  private UfsException refusal;
  private List<S3Object> files = List.of();

  private Optional<Finding> missingPermission = Optional.empty();

  public S3Checks(
      S3Bucket bucket, UnderFileSystem store, Optional<QueueOptions> queue, CheckRun run) {
    this.bucket = bucket;
    this.store = store;
    this.queue = queue;
    this.run = run;
    this.scratch = new ScratchObjects(bucket, run);
  }

  public void run() {
    run.require("connection", this::connection);
    run.check("clock", deadline -> clock());
    run.require("region", deadline -> region());
    run.require(S3Permission.LIST.action, deadline -> listing());
    if (bucket.google().applies()) {
      run.require("writes", deadline -> bucket.google().finding(run.request().writable()));
    }
    if (response != null && S3Bucket.isSwift(response)) {
      run.check("consistency", deadline -> LATE_LISTINGS);
    }
    CommonChecks.root(store, run);
    run.check("listing", deadline -> new PlainListing(bucket, deadline).compare(store, ""));
    try {
      permissions();
      if (run.request().writable()) {
        run.check("changes", writing(this::changes));
        run.check("key order", writing(this::keyOrder));
        run.check("part copy", writing(this::partCopy));
        run.check(
            "conditions", writing(deadline -> new ConditionCheck(bucket, scratch, deadline).run()));
        run.check("encryption", writing(this::encryption));
        run.check("acl", writing(deadline -> acl()));
      } else {
        run.checkByWriting("changes", this::changes);
      }
    } finally {
      run.cleanUp(store.uriOf(run.scratch()), scratch::remove);
    }
  }

  /** For a mount with a webhook, after {@link #run}. AWS reports replicas like other objects. */
  public void checkReplicas() {
    run.check("replicas", this::replicas);
  }

  private Finding replicas(StoreDeadline deadline) {
    Set<String> keys = new LinkedHashSet<>();
    files.stream()
        .filter(file -> file.lastModified() != null)
        .sorted(Comparator.comparing(S3Object::lastModified).reversed())
        .limit(REPLICA_SAMPLES)
        .forEach(file -> keys.add(file.key()));
    for (int i = 0; i < REPLICA_SAMPLES && !files.isEmpty(); i++) {
      keys.add(files.get(i * files.size() / REPLICA_SAMPLES).key());
    }
    int read = 0;
    for (String key : keys) {
      try {
        Optional<HeadObjectResponse> head = bucket.headOnce(key, deadline);
        if (head.filter(S3Checks::isReplica).isPresent()) {
          return Finding.warning(
              bucket.uri(key)
                  + " is a replica. MinIO sends no event for a replicated change, and Ceph only"
                  + " with s3:ObjectSynced:*",
              "Unless the store sends such events, give the mount a sync interval or a schedule");
        }
        read++;
      } catch (UfsException e) {
        // HEAD needs the right to read the object, and the customer's key if it has one.
        if (e.kind() != Kind.DENIED && e.kind() != Kind.REFUSED) {
          throw e;
        }
      }
    }
    return read == 0
        ? Finding.skipped("The mount has no readable object")
        : Finding.ok("No sampled object is a replica (objects: " + read + ")");
  }

  private static boolean isReplica(HeadObjectResponse object) {
    return object.replicationStatus() == ReplicationStatus.REPLICA;
  }

  private void permissions() {
    Optional<String> sample = files.stream().map(S3Object::key).findFirst();
    PermissionChecks checks = new PermissionChecks(bucket, queue, scratch, run, sample);
    for (S3Permission permission : checks.needed()) {
      if (permission != S3Permission.LIST) {
        run.check(permission.action, deadline -> checks.check(permission, deadline));
      }
    }
    missingPermission = checks.obstacleToChanges();
  }

  private Function<StoreDeadline, Finding> writing(Function<StoreDeadline, Finding> check) {
    return deadline ->
        scratch
            .obstacle(deadline)
            .or(() -> missingPermission)
            .orElseGet(() -> check.apply(deadline));
  }

  private Finding connection(StoreDeadline deadline) {
    String endpoint = bucket.options().endpoint().map(Object::toString).orElse("AWS");
    sentMillis = run.nowMillis();
    try {
      ListObjectsV2Response page =
          PlainListing.page(bucket, bucket.directoryKey(""), null, null, deadline);
      response = page.sdkHttpResponse();
      files = page.contents().stream().filter(object -> !object.key().endsWith("/")).toList();
    } catch (UfsException e) {
      refusal = e;
      if (e.getMessage().contains(S3Credentials.FAILED)
          || WRONG_CREDENTIALS.contains(S3Errors.code(e))
          || WRONG_KEY_OF_GARAGE.matcher(e.getMessage()).find()) {
        return Finding.failed(
            e.getMessage(),
            "Correct the mount's access key or profile, or the credentials of the masters' host");
      }
      if (S3Errors.code(e).equals("NoSuchBucket")) {
        return Finding.failed(
            e.getMessage(), "Correct the bucket's name or s3.endpoint, or create the bucket");
      }
      if (!(e.getCause() instanceof AwsServiceException answer) || e.retryable()) {
        return Finding.failed(
            e.getMessage(),
            "Check that this master can reach "
                + endpoint
                + ", and the options s3.endpoint, s3.path.style and s3.ca.file");
      }
      response = answer.awsErrorDetails().sdkHttpResponse();
    }
    answeredMillis = run.nowMillis();
    return Finding.ok(endpoint + " responds");
  }

  private Finding clock() {
    try {
      String date = response.firstMatchingHeader("Date").orElse("");
      long millis =
          ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME)
              .toInstant()
              .toEpochMilli();
      return CheckRun.compareClocks(sentMillis, millis, answeredMillis);
    } catch (DateTimeParseException e) {
      return Finding.skipped("The store's response has no valid Date header");
    }
  }

  private Finding region() {
    S3Options options = bucket.options();
    String used = options.region().orElseGet(() -> HostRegion.of(options));
    Optional<String> actual =
        response.firstMatchingHeader("x-amz-bucket-region").filter(name -> !name.isEmpty());
    String remedy =
        "Set "
            + S3Options.REGION
            + actual.map(name -> "=" + name).orElse(" to the bucket's region");
    if (refusal != null
        && (WRONG_REGION.contains(S3Errors.code(refusal)) || response.statusCode() / 100 == 3)) {
      return Finding.failed(refusal.getMessage(), remedy);
    }
    if (options.hasAwsEndpoint() && !actual.orElse(used).equals(used)) {
      return Finding.warning(
          "The bucket is in " + actual.get() + ", but each master first asks " + used, remedy);
    }
    return Finding.ok(
        actual
            .map(name -> "The bucket is in " + name)
            .orElse("The store accepts the mount's region"));
  }

  private Finding listing() {
    if (refusal == null) {
      return Finding.ok("Allowed");
    }
    if (refusal.kind() != Kind.DENIED) {
      return Finding.failed(refusal);
    }
    Finding denied = PermissionChecks.denied(S3Permission.LIST, refusal);
    return Finding.failed(
        denied.detail(),
        denied.remedy()
            + ". For a Requester Pays bucket, set "
            + S3Options.REQUESTER_PAYS
            + "=true");
  }

  private Finding changes(StoreDeadline deadline) {
    // Other checks may have left no key, and so no directory.
    scratch.put("kept", deadline);
    return WriteChecks.change(store, run, deadline);
  }

  private Finding keyOrder(StoreDeadline deadline) {
    for (String key : KEYS) {
      try {
        scratch.put("keys/" + key, deadline);
      } catch (UfsException e) {
        // A store on a file system cannot have both `a` and `a/x`, and a mount never writes both.
        if (!key.equals("a") || deadline.expired()) {
          throw e;
        }
      }
    }
    String path = run.claim("keys");
    Finding all = compareListings(path, deadline);
    if (all.status() != Finding.Status.FAILED || !isListingRefused(path, deadline)) {
      return all;
    }
    scratch.delete("keys/" + LATE_IN_UTF16, deadline);
    Finding others = compareListings(path, deadline);
    return others.status() == Finding.Status.FAILED
        ? others
        : Finding.warning(
            "The store cannot list a directory whose names have both characters above U+FFFF, such"
                + " as emoji, and characters from U+E000 to U+FFFF, such as fullwidth forms, so"
                + " Cadastre refuses to list it",
            "Avoid one of the two kinds of names");
  }

  private Finding compareListings(String path, StoreDeadline deadline) {
    try {
      return new PlainListing(bucket, deadline).compare(store, path);
    } catch (UfsException e) {
      if (e.retryable()) {
        throw e;
      }
      return Finding.failed(e);
    }
  }

  /** A refusal is a limitation, whereas a silent omission is a fault. */
  private boolean isListingRefused(String path, StoreDeadline deadline) {
    try (UfsFlatListing listing = store.listFlat(path, null, null, deadline)) {
      boolean last = false;
      while (!last) {
        last = listing.next(deadline).last();
      }
      return false;
    } catch (UfsException e) {
      return !e.retryable();
    }
  }

  private Finding partCopy(StoreDeadline deadline) {
    String etag = Objects.toString(scratch.put("part-source", deadline), "");
    ObjectStatus source =
        new ObjectStatus(scratch.key("part-source"), ScratchObjects.BYTES, etag, null, "");
    Upload upload =
        new Upload(
            scratch.key("part"),
            scratch.beginUpload("part", deadline),
            etag,
            source.size(),
            List.of());
    try {
      new MultipartCopier(bucket, new CopyMethod(bucket, new ObjectAttachments(bucket)))
          .copyPart(source, upload, 1, deadline);
      return Finding.ok("The endpoint copies in parts; the speed of large copies is not checked");
    } catch (UfsException e) {
      if (S3Errors.isSmallPartRefused(e, bucket.options())) {
        return Finding.skipped("The endpoint copies no part of a small object: " + e.getMessage());
      }
      if (e.kind() != Kind.UNSUPPORTED && !S3Errors.isInvalidArgument(e)) {
        throw e;
      }
      return Finding.warning(
          "The endpoint has no UploadPartCopy with a range and a condition, so the rename of a large object can time out",
          "Raise s3.request.timeout and cadastre.master.ufs.deadline if you rename large objects");
    }
  }

  private Finding encryption(StoreDeadline deadline) {
    scratch.put("encryption", deadline);
    String key = scratch.key("encryption");
    Optional<HeadObjectResponse> head = bucket.head(key, deadline);
    String algorithm = head.map(HeadObjectResponse::serverSideEncryptionAsString).orElse("");
    Map<String, String> wanted = bucket.options().encryption().headers();
    if (!wanted.getOrDefault(Encryption.HEADER, algorithm).equals(algorithm)) {
      return Finding.failed(
          "The mount requests "
              + wanted.get(Encryption.HEADER)
              + ", but a new object has "
              + (algorithm.isEmpty() ? "no encryption" : algorithm),
          "Enable that encryption in the store, or remove " + Encryption.ALGORITHM);
    }
    if (algorithm.isEmpty()) {
      return Finding.ok("New objects are not encrypted, and the mount requests no encryption");
    }
    Optional<String> kmsKey = head.map(HeadObjectResponse::ssekmsKeyId);
    if (kmsKey.isPresent()) {
      try {
        bucket.get(key, 1, deadline);
      } catch (UfsException e) {
        return e.kind() == Kind.DENIED
            ? PermissionChecks.denied(S3Permission.DECRYPT, e)
            : Finding.failed(e);
      }
    }
    return Finding.ok("New objects have " + algorithm + kmsKey.map(id -> " with " + id).orElse(""));
  }

  /** The first write has proved this. */
  private Finding acl() {
    return Finding.ok(
        "The bucket accepts writes "
            + bucket.options().acl().map(acl -> "with the ACL " + acl).orElse("without an ACL"));
  }
}
